/**
 * Turns the results of a run into the states of requirements and features, the next stage and the exit code.
 * Every command and format asks here, so that they agree. An import rule keeps the folder `run` private.
 */

import { requirementIds, requirements } from '../../../spec/requirements/index.ts';
import type { RequirementState, Summary } from '../report.ts';
import { type CaseOutcomes, caseOutcomes } from './case-outcomes.ts';
import { type CoreFaultResult, coreFaultResults } from './run/core-fault-results.ts';
import { type Demands, type Exit, exitOf } from './run/exit.ts';
import { advertisedBy, type FeatureResult, featureResults } from './run/features.ts';
import { type NextStage, nextStage } from './run/next-stage.ts';
import { npmStartOutcome, npmStartText } from './run/npm-start.ts';
import { requirementStates } from './run/requirements.ts';
import { cutsOf, hasMutants, type RunFacts } from './run/run-facts.ts';

export { answerOf } from './run/exit.ts';
export { ownTitle } from './run/features.ts';
export { selectingFlags } from './run/run-facts.ts';
export type { CoreFaultResult, FeatureResult, RunFacts };

export interface Assessment extends Exit, Pick<Summary, 'requirements'> {
  readonly features: readonly FeatureResult[];
  /**
   * Whether the cluster has survived each of the main faults (`core-faults.ts`). Only a run on a broker has
   * them, and `npm start` has none.
   */
  readonly coreFaults: readonly CoreFaultResult[];
  /** The ids of the known bugs because of which tests have left something out. */
  readonly avoidedBugs: readonly string[];
  readonly nextStage: NextStage | undefined;
  /** The flags and events that have kept cases from running. */
  readonly whyPartial: readonly string[];
}

/**
 * Derives the states of requirements and features, the next stage and the exit code from a report. Published
 * results have `outcomes` in place of cases.
 */
export function assess(
  run: RunFacts & { readonly outcomes?: CaseOutcomes },
  demands: Demands = {},
): Assessment {
  const { outcomes = caseOutcomes(run.cases, run.header?.subject.claims) } = run;
  const npmStart = run.header?.invocation?.npmStart;
  const ofNpmStart = npmStart && npmStartOutcome(npmStart, run);

  const standingOf = requirementStates(outcomes, hasMutants(run), ofNpmStart?.met);
  const states = requirementIds.map((id) => {
    const { level, profile } = requirements[id];
    const { state, reason } = standingOf(id);
    return { id, level, profile, state: state as RequirementState, ...(reason && { reason }) };
  });

  const hasFaults = advertisedBy(run) && !ofNpmStart && run.cases.length > 0;
  const coreFaults = hasFaults ? coreFaultResults({ ...run, outcomes }) : [];
  const avoided = run.cases.flatMap(({ gaps = [] }) => gaps.flatMap(({ knownBug }) => knownBug ?? []));
  const features = featureResults({ ...run, requirements: states, outcomes, ofNpmStart, coreFaults });
  return {
    requirements: states,
    features,
    coreFaults,
    avoidedBugs: [...new Set(avoided)].sort((a, b) => a.localeCompare(b, 'en', { numeric: true })),
    nextStage: nextStage(run),
    whyPartial: [ofNpmStart ? npmStartText : [], cutsOf(run)].flat(),
    ...exitOf(run, features, demands),
  };
}
