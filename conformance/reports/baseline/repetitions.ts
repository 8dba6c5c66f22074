/** Decides which tests run again, alone, because they differ from the baseline, and which need no retry. */
import { hasFailed } from '../../judging/attempts.ts';
import type { CaseResult } from '../../judging/result.ts';
import { nameOf } from '../../judging/result.ts';
import { changeOfRow, fewestPasses, rowsNaming } from '../../judging/verdict/comparison.ts';
import { failsAsExpected, type Terms, withProblems } from '../../judging/verdict/problems/problems.ts';
import { isNoLongerTested } from '../../judging/verdict/problems/tested-cases.ts';

/** Whether the attempt has failed, and the baseline accepts all its problems. */
export const isListed = (attempt: CaseResult, terms: Terms | undefined): boolean =>
  terms?.baseline !== undefined && hasFailed(attempt) && failsAsExpected(withProblems(attempt, terms));

/**
 * Returns how often a test with this result is repeated in all: twice if a failure that the baseline lists
 * seems to be fixed, and once if its condition has newly not occurred. A generated test is not repeated,
 * because with another seed it may never meet the listed bug.
 */
export function repetitionsOf(result: CaseResult, terms: Terms | undefined): number {
  const baseline = terms?.baseline?.content;
  if (baseline === undefined || result.isDrawn || result.knownFault) return 0;
  if (result.verdict === 'untestable')
    return Number(isNoLongerTested(baseline, result, terms?.subject?.claims));

  const seemsFixed = rowsNaming(baseline, result).some(
    (row) =>
      !row.intermittent && changeOfRow(baseline, row, nameOf(result), [result]).cause === 'too few passes',
  );
  return seemsFixed ? fewestPasses - 1 : 0;
}
