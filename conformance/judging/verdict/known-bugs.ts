/**
 * Recognises the known bugs of Apache Kafka in a failed test, so that they do not fail the run. The test
 * keeps its verdict. A known bug excuses only the failed checks that were recorded for it, and only on Apache
 * Kafka and brokers that derive from it.
 *
 * Source  spec/known-faults.json
 */
import { isDeepStrictEqual } from 'node:util';
import recorded from '../../../spec/known-faults.json' with { type: 'json' };
import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import type { Derivation } from '../../driver/subject/apache-release.ts';
import { appliesTo } from '../../driver/subject/releases.ts';
import type { CaseResult, CheckResult, KnownBug } from '../result.ts';
import { harmsData } from './data-rule.ts';

export const knownBugs: readonly KnownBug[] = recorded;

type BugFields = Pick<CaseResult, 'knownFault' | 'shownFaults'>;

/**
 * Returns the known bugs, of any release, whose recorded failures are among the failed checks of a case. A
 * bug is recognised only in its `case` and in those of `alsoIn`. Anywhere else it counts as an ordinary
 * failure. `alsoIn` has generated cases too, because these avoid a bug only if the user has named the
 * release.
 */
export function bugsMatching({ caseId, checks }: Pick<CaseResult, 'caseId' | 'checks'>): KnownBug[] {
  // Any bug can harm acknowledged data, so those checks identify none.
  const identifying = checks.filter(
    ({ req, verdict }) => verdict === 'fail' && !ofAcknowledgedData.some((id) => id === req),
  );
  return knownBugs.filter(
    (bug) =>
      [bug.case, ...(bug.alsoIn ?? [])].includes(caseId) && identifying.some((check) => causes(bug, check)),
  );
}

/**
 * Returns the fields of a result that name the known bugs of the subject at this address. A failure is known
 * if these bugs together explain every failed check. A bug applies to all releases from `since` to before
 * `until`, including those on which it was never tested. If ktck has only recognised the release, a failure
 * that harms data is not known, because only the user can accept that.
 */
export function recognisedBugs(
  { caseId, verdict, checks }: Pick<CaseResult, 'caseId' | 'verdict' | 'checks'>,
  address: string,
  basis: Derivation['basis'] = 'stated',
): BugFields {
  const release = releaseAt(address);
  if (verdict !== 'fail' || release === undefined) return {};

  const failed = checks.filter((check) => check.verdict === 'fail');
  const shownFaults = bugsMatching({ caseId, checks }).filter(({ since, until }) =>
    appliesTo(release, since, until),
  );
  const [knownFault] = shownFaults;
  if (knownFault === undefined) return {};

  const isExplained = failed.every((check) => shownFaults.some((bug) => causes(bug, check)));
  if (!isExplained || (basis !== 'stated' && failed.some(harmsData))) return { shownFaults };
  return shownFaults.length === 1 ? { knownFault } : { knownFault, shownFaults };
}

/** Returns the known bugs that a result shows, even if it has other failures too. */
export const bugsShownBy = ({ knownFault, shownFaults }: BugFields): readonly KnownBug[] =>
  shownFaults ?? (knownFault ? [knownFault] : []);

/** Finds the one of these bugs that has the signature of a failed check. */
export const bugCausing = (check: CheckResult, bugs: readonly KnownBug[]): KnownBug | undefined =>
  bugs.find((bug) => causes(bug, check));

/** Returns the bug that explains a failed check of a result, if the whole failure of the result is known. */
export const bugBehind = (check: CheckResult, result: BugFields): KnownBug | undefined =>
  result.knownFault && bugCausing(check, bugsShownBy(result));

/** Returns the result with the known bugs that explain it, which may have been recorded after the run. */
export function withKnownBugs(result: CaseResult, address: string, basis?: Derivation['basis']): CaseResult {
  const bugs = recognisedBugs(result, address, basis);
  if (bugs.knownFault) return { ...result, ...bugs };
  return bugs.shownFaults && !result.knownFault ? { ...result, ...bugs } : result;
}

/**
 * Returns the release of Apache Kafka at this address, or `undefined` for another subject. A mixed cluster
 * has none, because the failures of its reference nodes must count.
 */
const releaseAt = (address: string): string | undefined =>
  address.includes('mode=mixed') ? undefined : /^apache-kafka@(\d+\.\d+\.\d+)(?:\?|$)/.exec(address)?.[1];

/**
 * Whether the check is one of the recorded failures of the known bug. A recorded difference leaves out the
 * fields that vary from run to run.
 */
const causes = ({ failures }: KnownBug, check: CheckResult): boolean =>
  failures.some(
    ({ req, key, difference }) =>
      req === check.req &&
      key === check.key &&
      isDeepStrictEqual({ ...check.difference, ...difference }, check.difference),
  );
