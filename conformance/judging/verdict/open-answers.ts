/**
 * Decides what follows from a wrong answer that a test has seen and could not judge.
 *
 * Shape   pure functions. The test is inconclusive. What it has shown about its own requirements still
 *         counts, so that one wrong field does not hide the results of every test that sees it.
 */
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { type Gap, isUndecided } from '../../driver/gaps.ts';
import { type Claims, isEnforced } from '../claims.ts';
import type { CaseResult, Verdict } from '../result.ts';
import { attributionOf } from './changed-verdict.ts';

const withoutFailure: readonly Verdict[] = ['pass', 'warn', 'untestable', 'inapplicable'];

/** Returns the requirements of a gap that can fail a subject with these claims. */
export const enforcedMustsOf = (gap: Gap, claims: Claims | undefined): string[] =>
  gap.requirements.filter((id) => {
    const requirement = id in requirements ? requirements[id as RequirementId] : undefined;
    return requirement?.level === 'MUST' && (claims === undefined || isEnforced(requirement, claims));
  });

/** Makes a test inconclusive if it would pass or be skipped although it has seen a wrong answer. */
export function withOpenAnswer(result: CaseResult, claims?: Claims): CaseResult {
  const { verdict, gaps = [] } = result;
  const gap = gaps.find((each) => isUndecided(each) && enforcedMustsOf(each, claims).length > 0);
  if (!gap || !withoutFailure.includes(verdict)) return result;
  return {
    ...result,
    verdict: 'inconclusive',
    ownVerdict: verdict,
    attribution: attributionOf('inconclusive'),
    expectation: 'unexpected',
    reason: [result.reason ?? [], `it has left open ${gap.text}`].flat().join('; '),
  };
}

export const hasOpenAnswer = ({ ownVerdict }: CaseResult): boolean => ownVerdict !== undefined;

/** Returns the requirements of the wrong answers because of which a test is inconclusive. */
export const openAnswersOf = (result: CaseResult): string[] =>
  hasOpenAnswer(result) ? result.gaps!.filter(isUndecided).flatMap(({ requirements }) => requirements) : [];

/** Returns the result with the verdict that its own checks give. The wrong answers remain as gaps. */
export function ownResult(result: CaseResult): CaseResult {
  if (result.ownVerdict === undefined) return result;
  const { ownVerdict, ...rest } = result;
  return { ...rest, verdict: ownVerdict, attribution: attributionOf(ownVerdict) };
}
