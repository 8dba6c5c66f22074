/**
 * Makes cases of models: with drawn steps, with drawn steps and faults, and with the steps of a saved scenario.
 *
 * Shape   each failure of a drawn scenario is shrunk on new topics, shown step by step, and kept as a file that `--cases` plays again.
 * Units   milliseconds of the subject's clock.
 */

import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext, CaseDefinition } from '../../case.ts';
import { isAboutData } from '../../driver/consequences.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { flushesOnRequest } from '../../testkit/records/flushing.ts';
import { drawSteps, shrinkSteps } from './draw.ts';
import { hasFaults, isKill, type Model, type Step, scenarioOf, stepsText, withCleanStop } from './model.ts';
import { causeOf, type Failure, type Play, type Played, playSteps, Violation } from './play-steps.ts';

const mostAttempts = 150;
const mostNewStarts = 5;
/** On a real clock no step begins later than this after the case began, because the case must end within its limit. */
const lastStepMs = 100_000;
/** On a real clock: the verdict is known by then. */
const shrinkingMs = 15_000;

function factsOf(model: Model, withFaults: boolean): Omit<CaseDefinition, 'id' | 'run'> {
  const { why, checks, apis, since, nodes, needs, waitsFor, faults } = model;
  return {
    why,
    apis,
    isDrawn: true,
    checks: withFaults ? [...checks, ...faults!.checks] : checks,
    ...(since === undefined ? {} : { since }),
    ...(nodes === undefined ? {} : { nodes }),
    ...(waitsFor === undefined ? {} : { waitsFor }),
    ...(needs === undefined ? {} : { needs }),
    ...(withFaults ? { needs: [...(needs ?? []), 'lifecycle', 'crash'], destructive: true } : {}),
    ...(withFaults && faults!.optionalConfig && { optionalConfig: faults!.optionalConfig }),
  };
}

/** Each history is another scenario. */
export const drawnCase = (model: Model, histories = 3): CaseDefinition => ({
  ...factsOf(model, false),
  id: `properties/${model.name}`,
  axes: { history: Array.from({ length: histories }, (_, at) => at + 1) },
  run: async (context) => await playDrawn(context, model, false),
});

/** One scenario, because each needs a cluster of its own. */
export const drawnCaseWithFaults = (model: Model): CaseDefinition => ({
  ...factsOf(model, true),
  id: `properties/${model.name}-with-faults`,
  ...(model.faults?.inShortForm !== undefined && { optionalAxes: { form: ['short'] } }),
  run: async (context) => await playDrawn(context, model, true),
});

/** Scenarios with faults that every run has, whatever its seed. */
export const fixedCase = (
  model: Model,
  scenarios: Readonly<Record<string, readonly Step[]>>,
): CaseDefinition => ({
  ...factsOf(model, true),
  id: `properties/${model.name}`,
  axes: { scenario: Object.keys(scenarios) },
  run: async (context) => await playOnce(context, model, scenarios[String(context.axis.scenario)]!),
});

const playOnce = async (context: CaseContext, model: Model, steps: readonly Step[]): Promise<void> =>
  await judged(context, model, async (plays) => {
    await play(plays, { steps, onFailure: plays.add });
  });

export const savedCase = (id: string, model: Model, steps: readonly Step[]): CaseDefinition => ({
  ...factsOf(model, hasFaults(model, steps)),
  id,
  why: `A saved scenario of the model ${model.name}: ${stepsText(steps)}.`,
  run: async (context) => await playOnce(context, model, steps),
});

/** The plays of one case, and what they have shown so far. Each has new topics. */
interface Plays {
  readonly context: CaseContext;
  readonly model: Model;
  count: number;
  flushes?: boolean;
  readonly held: RequirementId[];
  /** The shortest of each cause. */
  readonly failures: Map<string | undefined, Failure>;
  /** Notes a failure, unless one with its cause is known. */
  add(failure: Failure): void;
}

async function playable(plays: Plays, steps: readonly Step[]): Promise<readonly Step[]> {
  const { context, model } = plays;
  if (!model.faults?.needsFlush || !steps.some(isKill)) return steps;
  plays.flushes ??= await flushesOnRequest(context);
  if (plays.flushes) return steps;
  context.leaveOut('kills, which became clean stops because the subject does not apply flush.messages');
  return steps.map(withCleanStop);
}

async function play(plays: Plays, how: Omit<Play, 'model' | 'attempt'>): Promise<Played> {
  const steps = await playable(plays, how.steps);
  const played = await playSteps(plays.context, {
    ...how,
    steps,
    model: plays.model,
    attempt: plays.count++,
  });
  if (!how.isImpatient) plays.held.push(...played.held);
  return played;
}

/** Makes the checks of all failures that the work has seen, however it ends. */
async function judged(
  context: CaseContext,
  model: Model,
  work: (plays: Plays) => Promise<void>,
): Promise<void> {
  const failures: Plays['failures'] = new Map();
  const add = (failure: Failure): void =>
    void (failures.has(causeOf(failure)) || failures.set(causeOf(failure), failure));
  const plays: Plays = { context, model, count: 0, held: [], failures, add };
  let isJudged = false;
  const conclude = (): void => {
    if (isJudged) return;
    isJudged = true;
    judge(plays);
  };
  // A case has a time limit also on a virtual clock, and a failure must not be lost to it.
  context.atTimeLimit(conclude);
  await work(plays).finally(conclude);
}

const counts = ({ context }: Plays, { error }: Failure): boolean =>
  !(error instanceof Violation) || context.enforces(error.requirement);

const hasEndedBroker = (failure: Failure): boolean => causeOf(failure) === undefined;

function inForm({ axis, leaveOut }: CaseContext, { faults }: Model, steps: readonly Step[]): readonly Step[] {
  if (axis.form !== 'short' || faults?.inShortForm === undefined) return steps;
  const places = steps.flatMap((step, at) => (step.do in faults.steps ? at : []));
  leaveOut(`${places.length - faults.inShortForm} of its ${places.length} faults, in its short form`);
  return steps.slice(0, places[faults.inShortForm]);
}

async function playDrawn(context: CaseContext, model: Model, withFaults: boolean): Promise<void> {
  const steps = inForm(context, model, await drawSteps(model, context.random(2 ** 31), withFaults));
  const { client } = context;
  const beganMs = (await client.now()).monotonicMs;
  const isLaterThan = (ms: number) => async (): Promise<boolean> =>
    client.clock === 'real' && (await client.now()).monotonicMs > beganMs + ms;
  await judged(context, model, async (plays) => {
    await playPastFailures(plays, steps, isLaterThan(model.limits?.lastStepMs ?? lastStepMs));
    const counted = [...plays.failures.values()].filter((failure) => counts(plays, failure));
    const budget = Math.ceil((model.limits?.attempts ?? mostAttempts) / counted.length);
    const now = counted.length > 0 && client.clock === 'real' ? await client.now() : undefined;
    if (now?.hurry) return;
    const playedMs = now ? now.monotonicMs - beganMs : 0;
    const isTimeUp = isLaterThan(Math.min(lastStepMs, playedMs + shrinkingMs));
    for (const first of counted) await shrink(plays, first, budget, isTimeUp);
  });
}

/** A failure that ends a play leaves its state unknown. Any part of a scenario is a scenario, so the rest is played on new topics. */
async function playPastFailures(
  plays: Plays,
  steps: readonly Step[],
  isTimeUp: () => Promise<boolean>,
): Promise<void> {
  let last: Played | undefined = await play(plays, { steps, isTimeUp, onFailure: plays.add });
  const newStarts = plays.model.limits?.newStarts ?? mostNewStarts;
  // The first failure may be the cause of a missing response in a later play, and of whatever else ends it.
  const onFailure = (failure: Failure): void => {
    if ((failure.error instanceof Violation && !failure.isDoubtful) || hasEndedBroker(failure))
      plays.add(failure);
  };
  let isImpatient = false;
  while (last && last.rest.length > 0 && plays.count <= newStarts && !(await isTimeUp())) {
    isImpatient ||= last.hasTimedOut === true && plays.context.client.clock === 'real';
    last = await play(plays, { steps: last.rest, isImpatient, isTimeUp, onFailure }).catch(() => undefined);
  }
}

/** Wrong records and a crash also count if only an attempt to shrink another failure has met them. */
async function shrink(
  plays: Plays,
  first: Failure,
  budget: number,
  isTimeUp: () => Promise<boolean>,
): Promise<void> {
  const beforeStep = async (): Promise<void> => {
    if ([...plays.failures.values()].some(hasEndedBroker) || (await isTimeUp()))
      throw new CaseEnded({ kind: 'inconclusive', cause: 'time-limit', reason: 'shrinking has ended' });
  };
  const onFailure = (failure: Failure): void => {
    const { error, isDoubtful } = failure;
    const isSerious =
      error instanceof Violation ? isAboutData(error.consequence) && !isDoubtful : hasEndedBroker(failure);
    if (causeOf(failure) === causeOf(first)) plays.failures.set(causeOf(first), failure);
    else if (isSerious) plays.add(failure);
  };
  const stillFails = async (steps: readonly Step[]): Promise<boolean> => {
    await beforeStep();
    const { failures } = await play(plays, { steps, isImpatient: true, beforeStep, onFailure });
    return failures.some((each) => causeOf(each) === causeOf(first));
  };
  // The first failure stands, whatever ends a later attempt.
  await shrinkSteps(plays.model, first.steps, stillFails, budget).catch(() => undefined);
}

function judge(plays: Plays): void {
  const { expect, keepScenario } = plays.context;
  const failures = [...plays.failures.values()];
  const ended = failures.find(hasEndedBroker) ?? failures.find(({ error }) => error instanceof CaseEnded);
  // The runner counts an unexpected ending against the first requirement of the model that has no check.
  for (const requirement of ended ? [] : plays.held)
    expect(requirement, 'as the model', 'the response').equals('as the model');
  for (const failure of failures) {
    const { error, steps, after } = failure;
    if (counts(plays, failure)) keepScenario(scenarioOf(plays.model, steps));
    if (!(error instanceof Violation)) continue;
    const label = `${error.message} after ${stepsText(steps)}`;
    expect(error.named, error.actual, label, { ...error.meaning, after }).equals(error.expected);
  }
  if (!(ended?.error instanceof CaseEnded)) return;
  const { ending } = ended.error;
  throw new CaseEnded(ending.kind === 'unexpected' ? { ...ending, after: ended.after } : ending);
}
