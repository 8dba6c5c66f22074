/** An attempt whose failure does not count, although no retry has cleared it. */

import { failedChecks } from '../attempts.ts';
import type { Cause } from '../driver/endings.ts';
import type { CaseResult, CheckResult } from '../result.ts';

/** Its failed checks become inconclusive, and keep what they have found. */
export function undecided(result: CaseResult, cause: Cause<'inconclusive'>, why: string): CaseResult {
  const excusedBy = cause === 'machine' ? cause : 'neighbour';
  const checks = result.checks.map(
    (check): CheckResult =>
      check.verdict === 'fail' ? { ...check, verdict: 'inconclusive', excusedBy } : check,
  );
  const reason = `${why}. The case saw: ${failedChecks(result)[0]?.message ?? result.reason}`;
  return {
    ...result,
    verdict: 'inconclusive',
    attribution: 'environment',
    checks,
    ending: { cause },
    reason,
  };
}
