/**
 * Changes the gaps of a result, and derives from them the fields that earlier releases had in their place.
 */
import { type Gap, type GapCause, isUndecided } from '../../driver/gaps.ts';
import type { CaseResult } from '../result.ts';

/** Replaces the gaps of the result. */
function withOnlyGaps(result: CaseResult, gaps: readonly Gap[]): CaseResult {
  const {
    gaps: _gaps,
    leftOut: _leftOut,
    cannotMeet: _cannotMeet,
    claimedNotExercised: _claimed,
    ...rest
  } = result;
  const parts = gaps.filter((gap) => !gap.isRequired && !isUndecided(gap));
  const cannotMeet = [...new Set(parts.flatMap(({ requirements }) => requirements))];
  return {
    ...rest,
    ...(gaps.length > 0 && { gaps }),
    ...(parts.length > 0 && { leftOut: parts.map(({ text }) => text) }),
    ...(cannotMeet.length > 0 && { cannotMeet }),
    ...(gaps.some(({ isRequired }) => isRequired) && { claimedNotExercised: true }),
  };
}

/** Adds the gaps that the result does not have yet. */
export function withGaps(result: CaseResult, added: readonly Gap[]): CaseResult {
  const { gaps = [] } = result;
  const others = added.filter(({ text }) => !gaps.some((each) => each.text === text));
  return others.length === 0 ? result : withOnlyGaps(result, [...gaps, ...others]);
}

/** Notes that the test as a whole has not shown what the run needs of it. */
export const withRequiredGap = (result: CaseResult, cause: GapCause, text: string): CaseResult =>
  withGaps(result, [{ cause, text, requirements: result.reqs, isRequired: true }]);

export const withoutRequiredGaps = (result: CaseResult): CaseResult =>
  result.claimedNotExercised
    ? withOnlyGaps(result, result.gaps?.filter(({ isRequired }) => !isRequired) ?? [])
    : result;

export const withoutUndecidedGaps = (result: CaseResult): CaseResult =>
  result.gaps?.some(isUndecided)
    ? withOnlyGaps(
        result,
        result.gaps.filter((gap) => !isUndecided(gap)),
      )
    : result;
