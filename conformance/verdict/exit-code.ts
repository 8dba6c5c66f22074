/** The exit code of a run; see docs/verdicts.md. */
import type { CaseResult, Verdict } from '../result.ts';

/** Whether the baseline of the run or a known bug of the release has exactly this failure, so that it does not count. */
export const isKnownFailure = ({ expectation, baselineRow, knownFault }: CaseResult): boolean =>
  knownFault !== undefined || (expectation === 'expected' && baselineRow !== undefined);

export function exitCodeOf(all: readonly CaseResult[], strict: boolean): number {
  const results = all.filter((result) => !isKnownFailure(result));
  const has = (...wanted: readonly Verdict[]): boolean =>
    results.some((result) => wanted.includes(result.verdict));
  if (has('kit-fault')) return 70;
  if (has('fail', 'crash', 'timeout')) return 1;
  if (has('inconclusive', 'harness-fault')) return 2;
  if (results.some((result) => result.claimedNotExercised)) return 2;
  if (strict && results.some((result) => result.verdict === 'untestable' && result.level === 'MUST'))
    return 2;
  return results.some(({ expectation }) => expectation === 'stale') ? 3 : 0;
}
