/** Returns copies of a result with another verdict, other gaps or more evidence. Results never change. */

import type { Cause } from '../../driver/endings.ts';
import { type Gap, type GapCause, isUndecided } from '../../driver/gaps.ts';
import { failedChecks } from '../attempts.ts';
import type { CaseResult, CheckResult, Evidence, Verdict } from '../result.ts';

function withoutGaps({ gaps = [], ...rest }: CaseResult, isRemoved: (gap: Gap) => unknown): CaseResult {
  const others = gaps.filter((gap) => !isRemoved(gap));
  return others.length > 0 ? { ...rest, gaps: others } : rest;
}

/** Adds the gaps that the result does not have yet. */
export function withGaps(result: CaseResult, added: readonly Gap[]): CaseResult {
  const { gaps = [] } = result;
  const others = added.filter(({ text }) => !gaps.some((each) => each.text === text));
  return others.length === 0 ? result : { ...result, gaps: [...gaps, ...others] };
}

/** Notes that the test as a whole has not shown what the run needs of it. */
export const withRequiredGap = (result: CaseResult, cause: GapCause, text: string): CaseResult =>
  withGaps(result, [{ cause, text, requirements: result.reqs, isRequired: true }]);

export const withoutRequiredGaps = (result: CaseResult): CaseResult =>
  withoutGaps(result, ({ isRequired }) => isRequired);

export const withoutUndecidedGaps = (result: CaseResult): CaseResult => withoutGaps(result, isUndecided);

/** Copies the result with another verdict and the fields of `more`, without known bugs and required gaps. */
export function withVerdict(result: CaseResult, verdict: Verdict, more: Partial<CaseResult>): CaseResult {
  const { knownFault: _bug, shownFaults: _shown, ...rest } = withoutRequiredGaps(result);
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

/** Puts later evidence before the earlier one. The later output of a node replaces its earlier output. */
export const joinedEvidence = (later: readonly Evidence[], earlier: readonly Evidence[]): Evidence[] => [
  ...later,
  ...earlier.filter(({ of }) => of === undefined || !later.some((each) => each.of === of)),
];
