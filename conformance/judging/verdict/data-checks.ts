/**
 * Every test has two verdicts: that of its own checks, and that of the check of its acknowledged data. This
 * file joins them into one result, in which the worse one stands.
 */

import type { Gap } from '../../driver/gaps.ts';
import type { Derivation } from '../../driver/subject/apache-release.ts';
import { hasFailed, isGone } from '../attempts.ts';
import type { CaseResult, CheckResult, Evidence, ReadBack } from '../result.ts';
import { joinedEvidence, withGaps, withVerdict } from './change-result.ts';
import { harmsData } from './data-rule.ts';
import { bugBehind, withKnownBugs } from './known-bugs.ts';

export interface DataFacts {
  /** The log was read afterwards, and no acknowledged data was found to be missing. */
  readonly isLogChecked: boolean;
  /** Fetch has returned every record of the case afterwards. */
  readonly hasAllRecords?: boolean;
  readonly checks: readonly CheckResult[];
  readonly held: CaseResult['held'];
  readonly evidence: readonly Evidence[];
  readonly readBack: ReadBack | undefined;
  /** The kinds of faults that the runner has performed since the attempt began. */
  readonly faults?: readonly string[];
  readonly shown?: CaseResult['shown'];
  /** The parts of the check that were not done. */
  readonly gaps: readonly Gap[];
  /** Why the last read has left data undecided. */
  readonly whyUnread: string | undefined;
  /** Why no fault of a kind that the case has asked for could remove data. */
  readonly noEffect: string | undefined;
  /**
   * The release of Apache Kafka, as an address such as `apache-kafka@4.3.1`, whose known bugs may explain a
   * wrong answer.
   */
  readonly knownAs?: string;
  /** Whether the user has named that release (`stated`), or ktck has only recognised it. */
  readonly basis?: Derivation['basis'] | undefined;
}

const mark = '#acknowledged-';

/** Whether the check comes from the checker of acknowledged data, and not from the case. */
export const isOfChecker = ({ checkId }: CheckResult): boolean => checkId.includes(mark);

/** Marks checks as those of the checker of acknowledged data. */
export const asDataChecks = (checks: readonly CheckResult[]): CheckResult[] =>
  checks.map((check) => ({ ...check, checkId: check.checkId.replace('#', mark) }));

const isFailed = ({ verdict }: CheckResult): boolean => verdict === 'fail';

/**
 * Reclassifies a loss that a check has inferred from an offset as a wrong offset. It is for cases whose
 * records are all still served.
 */
const asWrongOffset = (check: CheckResult): CheckResult =>
  check.consequence === 'lost' &&
  (check.difference?.kind === 'log-start' || check.exchange?.fieldName === 'offset')
    ? { ...check, consequence: 'offset' }
    : check;

/**
 * Merges the checks and evidence about acknowledged data into the result of a case. Wrong data makes it a
 * failure, unread data inconclusive, and a fault without effect untestable.
 */
export function withData(own: CaseResult, data: DataFacts | undefined): CaseResult {
  if (data === undefined) return own;
  const { evidence, readBack, faults, shown, gaps, whyUnread, noEffect } = data;

  const result = {
    ...withDataChecks(
      withGaps(data.hasAllRecords ? { ...own, checks: own.checks.map(asWrongOffset) } : own, gaps),
      data.checks,
      data.held,
      data.basis,
    ),
    evidence: joinedEvidence(evidence, own.evidence),
    ...(readBack && { readBack }),
    ...(faults && { faults }),
    ...(shown && { shown }),
    ...(whyUnread && { whyUnread }),
  };

  if (data.knownAs !== undefined && result.verdict === 'fail' && !result.whyUnread && !result.endedEarly)
    return withKnownBugs(result, data.knownAs, data.basis);
  if (hasFailed(result) || result.verdict === 'kit-fault' || result.verdict === 'harness-fault')
    return result;
  if (result.whyUnread !== undefined) return asUnread(result, result.whyUnread);
  if (!noEffect || result.verdict !== 'pass') return result;
  return withVerdict(result, 'untestable', { ending: { cause: 'declined' }, reason: noEffect });
}

/** Makes the result inconclusive because its data could not be read back. */
export function asUnread(result: CaseResult, reason: string): CaseResult {
  const unread = withVerdict(result, 'inconclusive', { ending: { cause: 'not-read' }, reason });
  return result.ending ? { ...unread, endedEarly: true } : unread;
}

/**
 * Appends checks of acknowledged data to a result, and updates its verdict. A known bug stays only if it
 * explains their failures too, and the user has named its release.
 */
export function withDataChecks(
  result: CaseResult,
  checks: readonly CheckResult[],
  held: CaseResult['held'],
  basis: Derivation['basis'] = 'stated',
): CaseResult {
  if (checks.length === 0) return result;

  const verdict = verdictWith(result, checks);
  const added = {
    checks: [...result.checks, ...checks],
    reqs: [...new Set([...result.reqs, ...checks.map(({ req }) => req)])],
    ...(verdict !== 'pass' && !checks.every(isFailed) && { held: { ...result.held, ...held } }),
  };

  const isRecorded = checks
    .filter(isFailed)
    .every((check) => bugBehind(check, result) && (basis === 'stated' || !harmsData(check)));
  if (verdict === result.verdict && isRecorded) return { ...result, ...added };
  // Wrong data does not complete a case that had ended without a verdict.
  if (result.ending && verdict === 'fail') Object.assign(added, { endedEarly: true });
  // The user may want to accept the known bugs that the test has shown.
  const { knownFault, shownFaults = knownFault && [knownFault] } = result;
  return withVerdict(result, verdict, {
    ...added,
    ...(basis !== 'stated' && shownFaults && { shownFaults }),
  });
}

/**
 * Returns the verdict of a result once these checks of acknowledged data are added. A crash or timeout stays.
 */
function verdictWith(result: CaseResult, checks: readonly CheckResult[]): CaseResult['verdict'] {
  const { verdict, reqs, reason } = result;
  if (checks.some(isFailed)) return isGone(result) ? verdict : 'fail';
  // A case without checks of its own is `inapplicable` so far, and gets its verdict from these.
  const isOpen =
    verdict === 'inapplicable' &&
    reason === undefined &&
    checks.some((check) => check.verdict === 'pass' && reqs.includes(check.req));
  if (verdict !== 'pass' && !isOpen) return verdict;
  return checks.some((check) => check.verdict === 'warn') ? 'warn' : 'pass';
}
