/** Gives a result another verdict, with the fields that follow from it. */

import type { Cause } from '../../driver/endings.ts';
import { failedChecks } from '../attempts.ts';
import type { Attribution, CaseResult, CheckResult, Verdict } from '../result.ts';
import { withoutRequiredGaps } from './result-gaps.ts';

/**
 * Returns the party that is responsible for a verdict: the kit, the adapter, the environment or the subject.
 */
export function attributionOf(verdict: Verdict): Attribution {
  if (verdict === 'kit-fault') return 'kit';
  if (verdict === 'harness-fault') return 'harness';
  return ['inapplicable', 'untestable', 'inconclusive'].includes(verdict) ? 'environment' : 'subject';
}

/**
 * Copies the result with another verdict and the fields of `more`. Attribution and expectation follow the
 * verdict; the known bugs and the required gaps are dropped.
 */
export function withVerdict(result: CaseResult, verdict: Verdict, more: Partial<CaseResult>): CaseResult {
  const { knownFault: _fault, shownFaults: _shown, ownVerdict: _own, ...rest } = withoutRequiredGaps(result);
  const expectation = verdict === 'pass' ? 'expected' : 'unexpected';
  return { ...rest, ...more, verdict, attribution: attributionOf(verdict), expectation };
}

/**
 * Turns a failure into an inconclusive result, although no retry has cleared it. Its failed checks become
 * inconclusive, and keep what they have found.
 */
export function undecided(result: CaseResult, cause: Cause<'inconclusive'>, why: string): CaseResult {
  const excusedBy = cause === 'machine' ? cause : 'neighbour';
  const checks = result.checks.map(
    (check): CheckResult =>
      check.verdict === 'fail' ? { ...check, verdict: 'inconclusive', excusedBy } : check,
  );
  const reason = `${why}. The case saw: ${failedChecks(result)[0]?.message ?? result.reason}`;
  return withVerdict(result, 'inconclusive', { checks, ending: { cause }, reason });
}
