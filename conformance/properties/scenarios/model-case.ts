/**
 * Makes cases of models: with drawn steps, with drawn steps and faults, and with the steps of a saved scenario.
 *
 * Shape   a drawn scenario that fails is shrunk on new topics, shown step by step, and kept as a file that `--cases` plays again.
 * Units   milliseconds of the subject's clock.
 */
import type { CaseContext, CaseDefinition } from '../../case.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { drawSteps, shrinkSteps } from './draw.ts';
import { hasFaults, type Model, type Step, scenarioOf, stepsText } from './model.ts';
import { type Failure, type Played, playSteps, Violation } from './play-steps.ts';

const mostAttempts = 150;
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

async function playDrawn(context: CaseContext, model: Model, withFaults: boolean): Promise<void> {
  const steps = await drawSteps(model, context.random(2 ** 31), withFaults);
  const { client } = context;
  const beganMs = (await client.now()).monotonicMs;
  const isLaterThan = (ms: number) => async (): Promise<boolean> =>
    client.clock === 'real' && (await client.now()).monotonicMs > beganMs + ms;
  const isTimeUp = isLaterThan(model.limits?.lastStepMs ?? lastStepMs);
  const { held, failure: first } = await playSteps(context, { model, steps, attempt: 0, isTimeUp });
  const failure = first && (await shrunk(context, model, first, isLaterThan(lastStepMs)));
  if (failure) context.keepScenario(scenarioOf(model, failure.steps));
  judge(context, { held, failure });
}

/** Failures with the same cause count as the same. One that has ended a broker has none, because no attempt can follow it. */
function causeOf({ error }: Failure): string | undefined {
  if (error instanceof Violation) return error.requirement;
  return error.ending.kind === 'unexpected' ? error.ending.diagnosis : undefined;
}

async function shrunk(
  context: CaseContext,
  model: Model,
  first: Failure,
  isTimeUp: () => Promise<boolean>,
): Promise<Failure> {
  const beforeStep = async (): Promise<void> => {
    if (await isTimeUp())
      throw new CaseEnded({ kind: 'inconclusive', reason: 'the time for shrinking is over' });
  };
  let shortest = first;
  let attempt = 0;
  const stillFails = async (steps: readonly Step[]): Promise<boolean> => {
    await beforeStep();
    const { failure } = await playSteps(context, {
      model,
      steps,
      attempt: ++attempt,
      isImpatient: true,
      beforeStep,
    });
    if (failure === undefined || causeOf(failure) !== causeOf(first)) return false;
    shortest = failure;
    return true;
  };
  // The first failure stands, whatever ends a later attempt.
  if (causeOf(first) !== undefined)
    await shrinkSteps(model, first.steps, stillFails, model.limits?.attempts ?? mostAttempts).catch(
      () => undefined,
    );
  return shortest;
}

function judge({ expect }: CaseContext, { held, failure }: Played): void {
  // The runner counts an unexpected ending against the first requirement of the model.
  if (failure?.error instanceof CaseEnded) throw failure.error;
  for (const requirement of held) expect(requirement, 'as the model', 'the answer').equals('as the model');
  if (failure === undefined) return;
  const { requirement, message, actual, expected } = failure.error;
  expect(requirement, actual, `${message} after ${stepsText(failure.steps)}`).equals(expected);
}
