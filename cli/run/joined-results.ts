/**
 * Joins the results of `ktck run --continue` with those of the run before it. A test that has failed once and
 * passes now may have a race, so its earlier attempts still count.
 */

import { attemptOf, hasFailed } from '../../conformance/judging/attempts.ts';
import { type CaseResult, caseName } from '../../conformance/judging/result.ts';
import { problemsOf } from '../../conformance/judging/verdict/problems/problems.ts';
import { resultAcrossRuns } from '../../conformance/judging/verdict/result-of.ts';

export const testNameOf = ({ caseId, axes }: CaseResult): string => caseName(caseId, axes);

/**
 * Whether a later run of the test must be judged together with this result. That includes a wrong answer of
 * the broker, which a later pass does not cancel.
 */
export const isUnsettled = (result: CaseResult): boolean =>
  hasFailed(result) ||
  result.verdict === 'inconclusive' ||
  problemsOf(result).some(({ kind }) => kind === 'data' || kind === 'wrong-answer');

/**
 * Joins the new results with the unsettled ones of the earlier run. The verdict of a test considers its
 * earlier attempts, as within one run. Only a case that has changed since begins anew.
 */
export function withEarlier(now: readonly CaseResult[], unsettled: readonly CaseResult[]): CaseResult[] {
  const results = new Map(now.map((result) => [testNameOf(result), result]));
  for (const earlier of unsettled) {
    const later = results.get(testNameOf(earlier));
    if (later === undefined) {
      if (hasFailed(earlier)) results.set(testNameOf(earlier), earlier);
    } else if (later.caseDigest === earlier.caseDigest && later.verdict !== 'inapplicable')
      results.set(testNameOf(earlier), resultAcrossRuns(earlier, later));
    else results.set(testNameOf(earlier), { ...later, replaces: attemptOf(earlier) });
  }
  return [...results.values()];
}
