/**
 * Sums up the tests of one case, one for each set of parameters, into what the case has shown about its
 * requirements. The published results of a product keep only this much of each case.
 */

import type { Fault } from '../../../spec/requirements/faults.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { countBy } from '../../driver/count-by.ts';
import { failedChecks, hasRequiredGap, hasVerdict, isFollowUp } from '../attempts.ts';
import { type Claims, isEnforced } from '../claims.ts';
import type { RequirementState } from '../report.ts';
import type { CaseResult } from '../result.ts';
import { failsFirstTest } from './first-tests.ts';
import { gapRules } from './gap-rules.ts';
import { untestedFaults } from './untested-faults.ts';

export interface CaseOutcome {
  /** The number of its results with each verdict. */
  readonly counts: Readonly<Record<string, number>>;
  /**
   * The `checkedState` of each of its requirements, and `disputed` for those that its failures or gaps
   * dispute.
   */
  readonly states: Readonly<Record<string, string>>;
  /** For a requirement that has held: the faults that it speaks of, and under which it was not checked. */
  readonly untested?: Readonly<Record<string, readonly Fault[]>>;
  /** It has not run with all parameters that apply, or only in a short form. */
  readonly isPartial?: boolean;
  /**
   * It is the test that shows whether its feature exists at all (`first-tests.ts`), and the feature does not
   * work.
   */
  readonly breaksFeature?: boolean;
  /** It has failed, but only on one error code in place of another, and has made all its other checks. */
  readonly hasOnlyWrongCodes?: boolean;
}

export type CaseOutcomes = ReadonlyMap<string, CaseOutcome>;

/** Whether every result of the case has one of these verdicts. */
export const hasOnly = ({ counts }: CaseOutcome, ...verdicts: string[]): boolean =>
  Object.keys(counts).every((verdict) => verdicts.includes(verdict));

/**
 * Returns the state of a requirement by the checks in these results alone. Here `covered-pass` only means
 * that a check has held; assessment.ts says what is met.
 */
export function checkedState(id: string, results: readonly CaseResult[], claims?: Claims): RequirementState {
  const mine = results.filter((result) => result.reqs.includes(id));
  if (mine.length === 0) return 'not-selected';
  const requirement = requirements[id as RequirementId];
  if (claims && !mine.some(({ testedAs }) => isEnforced(requirement, { ...claims, ...testedAs })))
    return 'excluded';

  const has = (verdict: string, some = mine): boolean =>
    some.some((result) =>
      result.checks.some(
        (check) => check.req === id && check.verdict === verdict && !isFollowUp(check, result),
      ),
    );
  if (has('fail')) return 'covered-fail';
  if (has('warn')) return 'covered-warn';
  if (mine.some((result) => result.checks.some((check) => check.req === id && isFollowUp(check, result))))
    return 'undecided';

  const ended = mine.filter((result) => hasVerdict(result) && (!result.endedEarly || result.isDrawn));
  if (has('pass', ended)) return 'covered-pass';
  return mine.every((result) => result.verdict === 'inapplicable') ? 'excluded' : 'untestable';
}

/**
 * Whether the case has run in full, and each failed check is one error code in place of another. It is
 * `false` for a randomly generated case.
 */
function failsOnlyOnCodes(result: CaseResult): boolean {
  const { endedEarly, isDrawn, vacuity } = result;
  if (endedEarly || isDrawn || failedChecks(result).some(({ consequence }) => consequence !== 'code'))
    return false;
  return Object.entries(vacuity.need).every(([name, need]) => (vacuity.got[name] ?? 0) >= need);
}

/** Combines the results of one case, one for each set of parameters, into its outcome. */
function outcomeOf(results: readonly CaseResult[], claims?: Claims): CaseOutcome {
  const ids = [...new Set(results.flatMap(({ reqs }) => reqs))].filter((id) => id in requirements);
  const gaps = results.flatMap(({ gaps = [] }) => gaps).filter(({ isRequired }) => !isRequired);
  const stateOf = (id: string): string => {
    const state = checkedState(id, results, claims);
    if (state === 'covered-fail' || state === 'covered-warn' || state === 'excluded') return state;

    const byGaps = gaps.flatMap(({ cause, requirements }) =>
      requirements.includes(id) ? gapRules[cause].state : [],
    );
    if (byGaps.includes('disputed')) return 'disputed';
    // If one known client lacks an API version, a requirement about all clients stays open.
    const isOpen = byGaps.length > 0 || results.some(({ lacks }) => lacks);
    return state === 'covered-pass' && isOpen ? 'untestable' : state;
  };

  const untested = ids.flatMap((id) => {
    if (stateOf(id) !== 'covered-pass') return [];
    const faults = untestedFaults(
      id,
      results.filter((each) => checkedState(id, [each]) === 'covered-pass'),
    );
    return faults.length > 0 ? [[id, faults] as const] : [];
  });

  const failed = results.filter(({ verdict }) => verdict === 'fail');
  const disputed = [
    ...failed.flatMap(failedChecks).flatMap(({ disputes }) => disputes ?? []),
    ...gaps.flatMap(({ cause, requirements }) => (gapRules[cause].state === 'disputed' ? requirements : [])),
  ];
  const totals = results.flatMap(({ parameterSets }) => parameterSets ?? []);
  return {
    counts: countBy(results, ({ verdict }) => verdict),
    states: Object.fromEntries([
      ...disputed.map((id) => [id, 'disputed']),
      ...ids.map((id) => [id, stateOf(id)]),
    ]),
    ...(untested.length > 0 && { untested: Object.fromEntries(untested) }),
    isPartial:
      totals.some((total) => total > totals.length) ||
      results.some(
        (each) =>
          (each.isShortened && !each.isStep) ||
          hasRequiredGap(each) ||
          (each.endedEarly && each.verdict === 'warn'),
      ),
    breaksFeature: failsFirstTest(results),
    hasOnlyWrongCodes: failed.length > 0 && failed.every(failsOnlyOnCodes),
  };
}

/** Groups the results by case id, and combines those of each case into its outcome. */
export const caseOutcomes = (results: readonly CaseResult[], claims?: Claims): CaseOutcomes =>
  new Map([...Map.groupBy(results, ({ caseId }) => caseId)].map(([id, own]) => [id, outcomeOf(own, claims)]));
