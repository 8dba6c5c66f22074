/**
 * Recorded faults of releases of Apache Kafka. A failure that such a fault explains keeps its verdict, but
 * does not count for the exit code.
 *
 * Shape   pure functions. Only Apache Kafka itself has known bugs, whatever release another subject claims.
 * Source  spec/known-faults.json
 */
import { isDeepStrictEqual } from 'node:util';
import recorded from '../../spec/known-faults.json' with { type: 'json' };
import { ofAcknowledgedData } from '../../spec/requirements/ack.ts';
import { appliesTo } from '../driver/subject/releases.ts';
import type { CaseResult, CheckResult, KnownFault } from '../result.ts';

export const knownFaults: readonly KnownFault[] = recorded;

/** The fault that explains every failed check of the result, if the subject at this address has one. */
export function knownFaultOf(
  { caseId, verdict, checks }: Pick<CaseResult, 'caseId' | 'verdict' | 'checks'>,
  address: string,
  faults: readonly KnownFault[] = knownFaults,
): KnownFault | undefined {
  const release = releaseAt(address);
  if (verdict !== 'fail' || release === undefined) return undefined;
  const failed = checks.filter((check) => check.verdict === 'fail');
  // Any bug can harm acknowledged data, so those findings alone identify none.
  if (failed.every(({ req }) => ofAcknowledgedData.some((id) => id === req))) return undefined;
  return faults.find(
    (fault) =>
      [fault.case, ...(fault.alsoIn ?? [])].includes(caseId) &&
      appliesTo(release, fault.since, fault.until) &&
      failed.every((check) => causes(fault, check)),
  );
}

/** The result with the fault that explains it, which may have been recorded after the run. */
export function withKnownFault(result: CaseResult, address: string): CaseResult {
  const knownFault = knownFaultOf(result, address);
  return knownFault === undefined ? result : { ...result, knownFault, expectation: 'expected' };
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
export const causes = ({ failures }: KnownFault, check: CheckResult): boolean =>
  failures.some(
    ({ req, key, difference }) =>
      req === check.req &&
      key === check.key &&
      isDeepStrictEqual({ ...check.difference, ...difference }, check.difference),
  );
