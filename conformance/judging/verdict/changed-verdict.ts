/** Gives the result of an attempt another verdict. */

import type { Cause } from '../../driver/endings.ts';
import { failedChecks } from '../attempts.ts';
import type { CaseResult, CheckResult, Verdict } from '../result.ts';
import { withoutRequiredGaps } from './result-gaps.ts';

/** Copies the result with another verdict and the fields of `more`, without known bugs and required gaps. */
export function withVerdict(result: CaseResult, verdict: Verdict, more: Partial<CaseResult>): CaseResult {
  const { knownFault: _fault, shownFaults: _shown, ...rest } = withoutRequiredGaps(result);
  return { ...rest, ...more, verdict };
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
