/**
 * Makes cases of models: with drawn steps, with drawn steps and faults, and with the steps of a saved scenario.
 *
 * Shape   each failure of a drawn scenario is shrunk on new topics, shown step by step, and kept as a file that `--cases` plays again.
 * Units   milliseconds of the subject's clock.
 */
import type { CaseContext, CaseDefinition } from '../../case.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { drawSteps, shrinkSteps } from './draw.ts';
import { hasFaults, type Model, type Step, scenarioOf, stepsText } from './model.ts';
import { causeOf, type Failure, type Play, type Played, playSteps, Violation } from './play-steps.ts';

const mostAttempts = 150;
const mostNewStarts = 5;
/** On a real clock no step begins later than this after the case began, because the case must end within its limit. */
const lastStepMs = 100_000;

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
  run: async (context) => await playDrawn(context, model, true),
});

export const savedCase = (id: string, model: Model, steps: readonly Step[]): CaseDefinition => ({
  ...factsOf(model, hasFaults(model, steps)),
  id,
  why: `A saved scenario of the model ${model.name}: ${stepsText(steps)}.`,
  run: async (context) => judge(context, await playSteps(context, { model, steps, attempt: 0 })),
});

/** The plays of one case. Each has new topics. */
interface Plays {
  readonly context: CaseContext;
  readonly model: Model;
  attempt: number;
}

async function playDrawn(context: CaseContext, model: Model, withFaults: boolean): Promise<void> {
  const steps = await drawSteps(model, context.random(2 ** 31), withFaults);
  const { client } = context;
  const beganMs = (await client.now()).monotonicMs;
  const isLaterThan = (ms: number) => async (): Promise<boolean> =>
    client.clock === 'real' && (await client.now()).monotonicMs > beganMs + ms;
  const plays = { context, model, attempt: 0 };
  const played = await playPastFailures(plays, steps, isLaterThan(model.limits?.lastStepMs ?? lastStepMs));
  const counts = ({ error }: Failure): boolean =>
    !(error instanceof Violation) || context.enforces(error.requirement);
  const counted = played.failures.filter(counts);
  const budget = Math.ceil((model.limits?.attempts ?? mostAttempts) / counted.length);
  const shortest = [...counted];
  let isJudged = false;
  const conclude = (): void => {
    if (isJudged) return;
    isJudged = true;
    for (const failure of shortest) context.keepScenario(scenarioOf(model, failure.steps));
    judge(context, {
      ...played,
      failures: [...played.failures.filter((each) => !counts(each)), ...shortest],
    });
  };
  // The limit of a case is real time also on a virtual clock, and a failure must not be lost to it.
  context.atTimeLimit(conclude);
  for (const [at, first] of counted.entries())
    shortest[at] = await shrunk(plays, first, budget, isLaterThan(lastStepMs));
  conclude();
}

/** A failure that ends a play leaves its state unknown. Any part of a scenario is a scenario, so the rest is played on new topics. */
async function playPastFailures(
  plays: Plays,
  steps: readonly Step[],
  isTimeUp: () => Promise<boolean>,
): Promise<Played> {
  const { context, model } = plays;
  let last: Played | undefined = await playSteps(context, { model, steps, attempt: 0, isTimeUp });
  const newStarts = model.limits?.newStarts ?? mostNewStarts;
  const held = [...last.held];
  const failures = [...last.failures];
  while (last && last.rest.length > 0 && plays.attempt < newStarts && !(await isTimeUp())) {
    const play: Play = { model, steps: last.rest, attempt: ++plays.attempt, isTimeUp };
    // The first failure stands, and it may be the cause of whatever else ends a later play.
    last = await playSteps(context, play).catch(() => undefined);
    held.push(...(last?.held ?? []));
    for (const failure of last?.failures ?? [])
      if (failure.error instanceof Violation && !failures.some((each) => causeOf(each) === causeOf(failure)))
        failures.push(failure);
  }
  return { held, failures, rest: [] };
}

async function shrunk(
  plays: Plays,
  first: Failure,
  budget: number,
  isTimeUp: () => Promise<boolean>,
): Promise<Failure> {
  const { context, model } = plays;
  const beforeStep = async (): Promise<void> => {
    if (await isTimeUp())
      throw new CaseEnded({ kind: 'inconclusive', reason: 'the time for shrinking is over' });
  };
  let shortest = first;
  const stillFails = async (steps: readonly Step[]): Promise<boolean> => {
    await beforeStep();
    const play = { model, steps, attempt: ++plays.attempt, isImpatient: true, beforeStep };
    const same = (await playSteps(context, play)).failures.find((each) => causeOf(each) === causeOf(first));
    shortest = same ?? shortest;
    return same !== undefined;
  };
  // The first failure stands, whatever ends a later attempt.
  if (causeOf(first) !== undefined)
    await shrinkSteps(model, first.steps, stillFails, budget).catch(() => undefined);
  return shortest;
}

function judge({ expect }: CaseContext, { held, failures }: Played): void {
  const ending = failures.find(({ error }) => error instanceof CaseEnded)?.error;
  // The runner counts an unexpected ending against the first requirement of the model that has no check.
  for (const requirement of ending ? [] : held)
    expect(requirement, 'as the model', 'the response').equals('as the model');
  for (const { error, steps } of failures)
    if (error instanceof Violation)
      expect(error.requirement, error.actual, `${error.message} after ${stepsText(steps)}`).equals(
        error.expected,
      );
  if (ending) throw ending;
}
