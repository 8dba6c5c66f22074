/**
 * Makes cases of models: with drawn steps, with drawn steps and faults, and with the steps of a saved scenario.
 *
 * Shape   a drawn scenario that fails is shortened on new topics, shown step by step, and kept as a file that `--cases` plays again.
 * Units   milliseconds of the subject's clock.
 */
import type { CaseContext, CaseDefinition } from '../../case.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { drawSteps, shrinkSteps } from './draw.ts';
import { type Model, type Step, stepText } from './model.ts';
import { playSteps, type Violation } from './play-steps.ts';

const mostAttempts = 150;
/** On a real clock no attempt begins later: a wrong answer can be waited for, and the case must end within its limit. */
const lastAttemptMs = 60_000;

const factsOf = ({ why, checks, apis, since, faults }: Model, withFaults: boolean) => ({
  why,
  apis,
  checks: withFaults ? [...checks, ...faults!.checks] : checks,
  ...(since === undefined ? {} : { since }),
  ...(withFaults ? { needs: ['lifecycle', 'crash'] as const, destructive: true } : {}),
});

export const drawnCase = (model: Model): CaseDefinition => ({
  ...factsOf(model, false),
  id: `properties/${model.name}`,
  axes: { history: [1, 2, 3] },
  run: async (context) => await playDrawn(context, model, false),
});

export const drawnCaseWithFaults = (model: Model): CaseDefinition => ({
  ...factsOf(model, true),
  id: `properties/${model.name}-with-faults`,
  run: async (context) => await playDrawn(context, model, true),
});

export function savedCase(id: string, model: Model, steps: readonly Step[]): CaseDefinition {
  const facts = factsOf(
    model,
    steps.some((step) => !(step.do in model.steps)),
  );
  return {
    ...facts,
    id,
    why: `A saved scenario: ${steps.map(stepText).join('; ')}.`,
    run: async (context) =>
      judge(context, facts.checks, await playSteps(context, { model, steps, attempt: 0 })),
  };
}

async function playDrawn(context: CaseContext, model: Model, withFaults: boolean): Promise<void> {
  const steps = await drawSteps(model, context.random(2 ** 31), withFaults);
  const endMs = (await context.client.now()).monotonicMs + lastAttemptMs;
  const first = await playSteps(context, { model, steps, attempt: 0 });
  const shortest = first && (await shortened(context, model, first, endMs));
  if (shortest) context.keepScenario({ schemaVersion: 1, model: model.name, steps: shortest.steps });
  judge(context, factsOf(model, withFaults).checks, shortest);
}

async function shortened(
  context: CaseContext,
  model: Model,
  first: Violation,
  endMs: number,
): Promise<Violation> {
  const { client } = context;
  let shortest = first;
  let attempt = 0;
  const stillFails = async (steps: readonly Step[]): Promise<boolean> => {
    if (client.clock === 'real' && (await client.now()).monotonicMs > endMs) return false;
    const again = await playSteps(context, { model, steps, attempt: ++attempt });
    if (again?.requirement !== first.requirement) return false;
    shortest = again;
    return true;
  };
  await shrinkSteps(model, first.steps, stillFails, mostAttempts).catch((error: unknown) => {
    // The violation stands, whatever becomes of a later attempt.
    if (!(error instanceof CaseEnded)) throw error;
  });
  return shortest;
}

function judge({ expect }: CaseContext, checks: Model['checks'], violation: Violation | undefined): void {
  if (violation === undefined) {
    for (const requirement of checks)
      expect(requirement, 'as the model', 'the answers').equals('as the model');
    return;
  }
  const { requirement, message, actual, expected, steps } = violation;
  expect(requirement, actual, `${message} after ${steps.map(stepText).join('; ')}`)
    .equals(expected)
    .orStop();
}
