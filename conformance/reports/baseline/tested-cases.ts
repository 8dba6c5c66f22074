/**
 * The cases that had a verdict when a baseline was recorded, so that a run notices when they have none.
 *
 * Shape   pure functions. An id stands for all values of the case's axes.
 */

import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { grouped } from '../../driver/grouped.ts';
import { type Claims, isEnforced } from '../../judging/claims.ts';
import type { CaseResult } from '../../judging/result.ts';
import { caseName, idOf } from '../../judging/result.ts';
import { isRandomScenario } from '../../judging/verdict/comparison.ts';
import { withRequiredGap } from '../../judging/verdict/result-gaps.ts';
import { type Baseline, type BaselineRow, standsFor } from './baseline.ts';

const testNameOf = ({ caseId, axes }: CaseResult): string => caseName(caseId, axes);

const isSkipped = ({ verdict }: CaseResult): boolean =>
  verdict === 'inapplicable' || verdict === 'untestable';

/**
 * Updates the baseline's list of tested cases with these results. Cases that did not run, or whose subject
 * was gone, stay as they are.
 */
export function testedAfter(before: readonly string[], results: readonly CaseResult[]): string[] {
  const telling = results.filter(({ ending }) => ending?.cause !== 'subject-gone');
  const listed = grouped(before, idOf);
  for (const [id, own] of grouped(telling, ({ caseId }) => caseId)) {
    const skipped = own.filter(isSkipped);
    const kept = (listed.get(id) ?? []).filter((name) => !skipped.some((each) => standsFor(name, each)));
    // A budget or a selection may have left out values that the subject cannot run.
    const hasAllValues = own.every(({ parameterSets = 1 }) => own.length >= parameterSets);
    const isWhole = skipped.length === 0 && (hasAllValues || kept.includes(id));
    listed.set(id, isWhole ? [id] : [...kept, ...own.filter((each) => !isSkipped(each)).map(testNameOf)]);
  }
  return [...new Set([...listed.values()].flat())].sort();
}

/**
 * Marks the result of a listed case that the subject no longer lets run, which makes the run undecided. A
 * random history may lack its condition only because it has drawn other steps, and stays unmarked.
 */
export function markedIfUntested(
  { tested = [], applicable = tested, failures }: Baseline,
  result: CaseResult,
  claims: Claims,
): CaseResult {
  const { verdict, reqs, claimedNotExercised } = result;
  if (!isSkipped(result) || claimedNotExercised) return result;
  if (isRandomScenario(result) && result.ending?.cause === 'declined') return result;
  const listed = verdict === 'inapplicable' ? applicable : tested;
  const isClaimed = reqs.some((id) => isEnforced(requirements[id as RequirementId], claims));
  if (!isClaimed || !listed.some((name) => idOf(name) === result.caseId && standsFor(name, result)))
    return result;

  const isByChance = (row: BaselineRow): boolean =>
    row.diagnosis === verdict && row.intermittent === true && row.cases.includes(testNameOf(result));
  if (failures.some(isByChance)) return result;
  return withRequiredGap({ ...result, expectation: 'new' }, 'not-offered', result.reason ?? 'it was skipped');
}

/**
 * The results of listed cases whose condition did not occur. On an unchanged broker chance has decided that.
 */
export const declinedAmong = (results: readonly CaseResult[], { tested = [] }: Baseline): CaseResult[] =>
  results.filter((each) => each.ending?.cause === 'declined' && tested.some((name) => standsFor(name, each)));
