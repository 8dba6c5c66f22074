/**
 * The tests that ran when a baseline was recorded, so that a run notices when one of them is skipped.
 *
 * Shape   pure functions. The id of a case stands for all values of its parameters.
 */

import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { grouped } from '../../driver/grouped.ts';
import { type Claims, isEnforced } from '../../judging/claims.ts';
import { type CaseResult, idOf } from '../../judging/result.ts';
import { nameOf } from '../../judging/verdict/comparison.ts';
import { isSkipped } from '../../judging/verdict/first-tests.ts';
import { ownResult } from '../../judging/verdict/open-answers.ts';
import { withRequiredGap } from '../../judging/verdict/result-gaps.ts';
import type { Baseline } from './baseline.ts';

/** Whether an entry of `tested` names this test. A case that could not start has no parameter values. */
const standsFor = (name: string, result: CaseResult): boolean =>
  name === result.caseId || name === nameOf(result) || idOf(name) === nameOf(result);

/** Whether the test ran when the baseline was recorded. */
export const wasTested = ({ tested = [] }: Baseline, result: CaseResult): boolean =>
  tested.some((name) => standsFor(name, result));

/**
 * Updates the list of tested cases with the results of one or more runs. A test that any of them has skipped
 * leaves it. Cases that did not run, or whose subject was gone, stay as they are.
 */
export function testedAfter(before: readonly string[], results: readonly CaseResult[]): string[] {
  const telling = results.map(ownResult).filter(({ ending }) => ending?.cause !== 'subject-gone');
  const listed = grouped(before, idOf);
  for (const [id, own] of grouped(telling, ({ caseId }) => caseId)) {
    const skipped = own.filter(isSkipped);
    const ran = new Set(own.map(nameOf));
    const names = [...(listed.get(id) ?? []), ...ran];
    // A budget or a selection may have left out values that the subject cannot run.
    const hasAllValues =
      names.includes(id) || own.every(({ parameterSets = 1 }) => ran.size >= parameterSets);
    const kept = names.filter((name) => !skipped.some((each) => standsFor(name, each)));
    listed.set(id, skipped.length === 0 && hasAllValues ? [id] : kept);
  }
  return [...new Set([...listed.values()].flat())].sort();
}

/**
 * Marks the result of a tested case that the subject no longer lets run, which makes the run undecided. A
 * generated test may lack its condition only because it has drawn other steps, and stays unmarked.
 */
export function markedIfUntested(baseline: Baseline, result: CaseResult, claims: Claims): CaseResult {
  const { reqs, isDrawn, ending, gaps = [] } = result;
  if (!isSkipped(ownResult(result)) || gaps.some(({ isRequired }) => isRequired)) return result;
  if (isDrawn && ending?.cause === 'declined') return result;

  const isClaimed = reqs.some((id) => isEnforced(requirements[id as RequirementId], claims));
  if (!isClaimed || !wasTested(baseline, result)) return result;
  return withRequiredGap({ ...result, expectation: 'new' }, 'not-offered', result.reason ?? 'it was skipped');
}

/** Whether `markedIfUntested` has marked the result. */
export const isNoLongerTested = (result: CaseResult): boolean =>
  isSkipped(ownResult(result)) && result.expectation === 'new';
