/**
 * Tells the author of an unfinished broker what to build next. The *stages* are groups of features in the
 * order in which a broker is built, and the *first test* of a feature shows whether a broker has it at all.
 *
 * The next stage is the first one with a failed case, or for which the broker lacks an API or a version. A
 * stage without APIs also counts if its first tests cannot run, unless the broker has gone on to a later
 * stage.
 */

import { type Feature, features } from '../../../../spec/features/index.ts';
import { nextStageText, type Stage, stages } from '../../../../spec/features/stages.ts';
import { hasFailed } from '../../attempts.ts';
import type { ApiVersions } from '../../baseline.ts';
import { featureOfResult, firstResultsOf, isFirstTest, isSkipped } from '../first-tests.ts';
import { failsAsExpected } from '../problems/problems.ts';
import { advertisedBy, lackingVersions } from './features.ts';
import type { RunFacts } from './run-facts.ts';

export interface NextStage {
  /** One or two sentences. */
  readonly text: string;
  /** Whether these results show that the earlier stages pass: their first tests ran, and nothing failed. */
  readonly isReached: boolean;
}

/**
 * Advises the stage that the broker's author should build next. Returns `undefined` for a broker that has all
 * stages and passes their first tests, or that derives from Apache Kafka.
 */
export function nextStage(run: RunFacts): NextStage | undefined {
  if (run.header?.subject.derivedFrom) return undefined;
  const firstTests = run.cases.filter(({ caseId }) => isFirstTest(caseId));
  return firstOpenStage({ ...run, cases: firstTests }) && firstOpenStage(run);
}

/**
 * Finds the first stage with work left, and describes that work: APIs to implement, cases to fix, features to
 * make testable or to claim. Returns `undefined` if that work is a single bug in a stage that is built.
 */
function firstOpenStage(run: RunFacts): NextStage | undefined {
  const advertised = advertisedBy(run);
  if (advertised === undefined) return undefined;

  const { claims, untestableFeatures = {} } = run.header!.subject;
  const open = stages.map((stage) => featuresOf(stage, claims.features));
  for (const [at, own] of open.entries()) {
    const begun = open.slice(at + 1).flatMap((later) => later.filter((each) => isBegun(each, advertised)));
    const apis = lackingVersions(own, advertised);
    const [failed, ...more] = failedCases(own, run);
    const untestable = own.find(({ id }) => begun.length === 0 && id in untestableFeatures)?.id;
    const unclaimed = own.map(({ id }) => id).filter((id) => claims.features?.includes(id) === false);
    const tasks = [
      apis[0] && `implement ${apis.join(', ')}`,
      failed && `make ${failed}${more[0] ? ` and ${more.length} more` : ''} pass`,
      untestable && `${untestable} cannot be tested yet, because ${untestableFeatures[untestable]}`,
      unclaimed[0] && `add ${unclaimed.join(', ')} to claims.features`,
    ].filter((task) => task !== undefined);
    if (tasks.length === 0) continue;
    if (tasks.length === 1 && failed && more.length === 0 && !isFirstTest(failed)) return undefined;

    const further = lackingVersions(begun, advertised).filter((api) => !apis.includes(api));
    const rest = further.length > 0 ? ` Later stages also lack ${further.join(', ')}.` : '';
    const earlier = open.slice(0, at).flat();
    const isReached = earlier.every((feature) => isSettled(feature, run));
    return { text: `${nextStageText(stages[at]!, tasks)}${rest}`, isReached };
  }
  return undefined;
}

/**
 * Whether the first test of the feature has passed, cannot run on this subject, or has failed as expected.
 */
function isSettled(feature: Feature, { cases }: RunFacts): boolean {
  const results = firstResultsOf(feature, cases);
  return (
    results.length > 0 &&
    results.every(
      (each) => ['pass', 'warn'].includes(each.verdict) || isSkipped(each) || failsAsExpected(each),
    )
  );
}

/**
 * Returns the features of a stage. Before the last claimed stage it omits the unclaimed ones, which the
 * broker leaves out on purpose.
 */
function featuresOf(stage: Stage, claimed: readonly string[] = []): Feature[] {
  const last = stages.findLastIndex((each) => each.features.some((id) => claimed.includes(id)));
  const isLeftOut = ({ id }: Feature): boolean => stages.indexOf(stage) < last && !claimed.includes(id);
  return features.filter((feature) => stage.features.includes(feature.id) && !isLeftOut(feature));
}

/** Whether the feature has essential APIs, and the broker advertises all of them. */
const isBegun = ({ apis = {} }: Feature, advertised: ApiVersions): boolean =>
  Object.keys(apis).length > 0 && Object.keys(apis).every((api) => api in advertised);

/** Returns the ids of the cases of these features that have a new failure, with first tests first. */
function failedCases(own: readonly Feature[], { cases }: RunFacts): string[] {
  const ids = cases
    .filter((each) => hasFailed(each) && !failsAsExpected(each) && own.includes(featureOfResult(each)!))
    .map(({ caseId }) => caseId);
  return [...new Set([...ids.filter(isFirstTest), ...ids])];
}
