/**
 * Says for each requirement whether a run has met it, violated it or left it undecided. Any case can violate
 * a requirement, but only a case that fails on one of its mutants (brokers with a deliberate bug against it)
 * can meet it. These are its *deciding cases*. A requirement about faults must also have held under each of
 * them, in any case.
 */

import { featureOf } from '../../../../spec/features/index.ts';
import { faultsOfRequirement } from '../../../../spec/requirements/faults.ts';
import { type RequirementId, requirements } from '../../../../spec/requirements/index.ts';
import { zooKeeperFormOf } from '../../../case.ts';
import { type CaseOutcomes, hasOnly } from '../case-outcomes.ts';
import { decidingCases } from '../deciding-cases.ts';
import { untestedText } from '../untested-faults.ts';

/** The states of a violated requirement, the worst first. Only published results have `known-fault`. */
const violations = ['covered-fail', 'known-fault', 'covered-warn'];

interface Standing {
  readonly state: string;
  /** Why it is undecided. */
  readonly reason?: string;
}

/**
 * Whether the deciding cases meet the requirement: one has passed, and so has one for each further mutant,
 * unless the subject cannot run any of its cases.
 */
function hasPassed(id: string, byMutant: readonly (readonly string[])[], outcomes: CaseOutcomes): boolean {
  const hasEnded = (caseId: string, ...verdicts: string[]): boolean => {
    const outcome = outcomes.get(caseId);
    if (outcome === undefined || outcome.isPartial) return false;
    // A case that has failed only on a wrong error code still counts for the requirements that held in it.
    const isSpared = outcome.hasOnlyWrongCodes && outcome.states[id] === 'covered-pass';
    return hasOnly(outcome, 'inapplicable', ...verdicts, ...(isSpared ? ['fail'] : []));
  };
  const meets = (caseId: string): boolean =>
    hasEnded(caseId, 'pass', 'warn') && outcomes.get(caseId)!.states[id] === 'covered-pass';
  const hasNoObjection = (caseId: string): boolean => hasEnded(caseId, 'pass', 'warn', 'untestable');
  return (
    byMutant.flat().some(meets) && byMutant.every((cases) => cases.some(meets) || cases.every(hasNoObjection))
  );
}

/**
 * Returns a function that gives the state of a requirement by these outcomes. Libraries, directories and a
 * user's own requirements have no mutants, so that each case with a check decides.
 */
export function requirementStates(
  outcomes: CaseOutcomes,
  hasMutants = true,
  metInNpmStart?: ReadonlySet<string>,
): (id: string) => Standing {
  const checks = [...outcomes].flatMap(([caseId, { states }]) =>
    Object.entries(states).map(([id, state]) => ({ id, caseId, state })),
  );
  const byRequirement = Map.groupBy(checks, ({ id }) => id);

  /** Returns the case, and its form for ZooKeeper mode if that has applied to the subject. */
  const formsOf = (caseId: string): string[] => {
    const form = outcomes.get(zooKeeperFormOf(caseId));
    return form && !hasOnly(form, 'inapplicable') ? [caseId, zooKeeperFormOf(caseId)] : [caseId];
  };

  /** Says why the passes of a requirement prove nothing: a broker without the mechanism would pass too. */
  const cancellationOf = (id: string): string | undefined => {
    const firstTest = featureOf(id)?.firstTest?.case ?? '';
    if (outcomes.get(firstTest)?.breaksFeature)
      return `its cases passed, but ${firstTest} shows that the feature is absent or ignored`;

    const rule = hasMutants ? requirements[id as RequirementId]?.exceptionTo : undefined;
    if (rule === undefined || standingOf(rule).state === 'covered-pass') return undefined;
    return `its cases passed, but it is an exception to ${rule}, which this run has not shown to hold`;
  };

  /** Names the faults of the requirement under which no case has seen it hold, if there are any. */
  const missingFaultsOf = (id: string): string | undefined => {
    const held = byRequirement.get(id)!.filter(({ state }) => state === 'covered-pass');
    const untested = faultsOfRequirement(id).filter((fault) =>
      held.every(({ caseId }) => outcomes.get(caseId)!.untested?.[id]?.includes(fault)),
    );
    return untested.length > 0 ? untestedText(untested) : undefined;
  };

  /**
   * Returns the state of one requirement. It is undecided if a case has got a wrong answer about the same
   * behaviour, if its pass proves nothing, or if its case has violated another requirement.
   */
  const standingOf = (id: string): Standing => {
    const own = byRequirement.get(id) ?? [];
    const violation = violations.find((each) => own.some(({ state }) => state === each));
    if (violation !== undefined || own.length === 0) return { state: violation ?? 'not-selected' };

    const disputing = own.find(({ state }) => state === 'disputed')?.caseId;
    if (disputing)
      return { state: 'undecided', reason: `${disputing} has got a wrong answer about the same behaviour` };

    const named = (hasMutants && decidingCases[id]) || [own.map(({ caseId }) => caseId)];
    const byMutant = named.map((cases) => cases.flatMap(formsOf));
    if (metInNpmStart?.has(id) ?? hasPassed(id, byMutant, outcomes)) {
      const reason = metInNpmStart ? undefined : (cancellationOf(id) ?? missingFaultsOf(id));
      return reason ? { state: 'undecided', reason } : { state: 'covered-pass' };
    }
    if (own.every(({ state }) => state === 'excluded')) return { state: 'excluded' };

    const deciding = byMutant.flat();
    const failed =
      own.find(({ state }) => state === 'undecided')?.caseId ??
      deciding.find((caseId) => outcomes.get(caseId)?.counts.fail);
    if (failed) return { state: 'undecided', reason: `${failed} has violated another requirement` };
    return { state: deciding.every((caseId) => outcomes.has(caseId)) ? 'untestable' : 'not-selected' };
  };
  return standingOf;
}
