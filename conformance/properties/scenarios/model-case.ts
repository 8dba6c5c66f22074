/**
 * Makes the cases of a model for brokers: with drawn steps, with drawn steps and faults, and with the steps
 * of a saved scenario. It sets the limits within which `scenario.ts` runs and shrinks them.
 */

import { splitClause } from '../../../spec/requirements/clauses.ts';
import type { CaseContext, CaseDefinition } from '../../case.ts';
import type { Expect } from '../../driver/checks/expect.ts';
import { flushesOnRequest } from '../../testkit/records/flushing.ts';
import { hasFaults, isKill, type Model, type Step, stepsText, withCleanStop } from './model.ts';
import { type RunRequest, runSteps } from './run-steps.ts';
import { runDrawnScenario, runOnce, runWritten, type ScenarioTarget } from './scenario.ts';

const mostAttempts = 150;
/**
 * On a real clock no step begins later than this after the case began, because the case must end within its
 * limit. The parameter `length=whole` lifts this.
 */
const lastStepMs = 100_000;
/** The time for shrinking on a real clock. It is short, because the verdict is known by then. */
const shrinkingMs = 15_000;

/** Derives the definition of a case from a model, except its id and its code. */
export function factsOf(model: Model, withFaults: boolean): Omit<CaseDefinition, 'id' | 'run'> {
  const { why, checks, apis, since, nodes, needs, waitsFor, faults } = model;
  return {
    why,
    apis,
    isDrawn: true,
    ...(model.isOpenEnded && { isOpenEnded: true }),
    checks: withFaults ? [...checks, ...faults!.checks] : checks,
    ...(since === undefined ? {} : { since }),
    ...(nodes === undefined ? {} : { nodes }),
    ...(waitsFor === undefined ? {} : { waitsFor }),
    ...(needs === undefined ? {} : { needs }),
    ...(withFaults ? { needs: [...(needs ?? []), 'restart', 'kill'], destructive: true } : {}),
    ...(withFaults && faults!.optionalConfig && { optionalConfig: faults!.optionalConfig }),
  };
}

/**
 * Defines the case that runs a model without faults. It has `histories` tests, each with another drawn
 * scenario.
 */
export const drawnCase = (model: Model, histories = 3): CaseDefinition => ({
  ...factsOf(model, false),
  id: `properties/${model.name}`,
  axes: { history: Array.from({ length: histories }, (_, at) => at + 1) },
  optionalAxes: { length: ['whole'] },
  run: async (context) => await drawAndRun(context, model, false),
});

/** Turns off shrinking and new starts on the same cluster for a model whose faults outlast its topics. */
const withoutFurtherRuns = (model: Model): Model =>
  model.attemptsOnNewClusters
    ? { ...model, limits: { lastStepMs, ...model.limits, attempts: 0, newStarts: 0 } }
    : model;

/**
 * Defines the case that runs a model with faults. It has one scenario, because each needs a cluster of its
 * own.
 */
export const drawnCaseWithFaults = (model: Model): CaseDefinition => ({
  ...factsOf(model, true),
  id: `properties/${model.name}-with-faults`,
  optionalAxes: { length: ['whole'], ...(model.faults?.inShortForm !== undefined && { form: ['short'] }) },
  run: async (context) => await drawAndRun(context, withoutFurtherRuns(model), true),
});

/** Defines the case that runs these steps, as far as the subject allows them. */
export const savedCase = (id: string, model: Model, steps: readonly Step[]): CaseDefinition => ({
  ...factsOf(model, hasFaults(model, steps)),
  id,
  why: `A saved scenario of the model ${model.name}: ${stepsText(steps)}.`,
  run: async (context) => await runOnce(targetOf(context, model), steps),
});

/** Defines the case that runs a user's saved scenario, and passes only if it has performed every step. */
export const writtenCase = (id: string, model: Model, steps: readonly Step[]): CaseDefinition => ({
  ...savedCase(id, model, steps),
  run: async (context) => await runWritten(targetOf(context, model), steps),
});

/**
 * Connects a model and the context of a case to the code that runs and shrinks scenarios. With `isWhole`,
 * each step gets the whole time limit of a case.
 */
export function targetOf(context: CaseContext, model: Model, isWhole = true): ScenarioTarget {
  let flushes: boolean | undefined;
  const offeredSteps = async (steps: readonly Step[]): Promise<readonly Step[]> => {
    if (!model.faults?.needsFlush || !steps.some(isKill)) return steps;
    flushes ??= await flushesOnRequest(context);
    if (flushes) return steps;
    context.noteGap(
      'not-offered',
      'kills, which became clean stops because the subject does not apply flush.messages',
      [],
    );
    return steps.map(withCleanStop);
  };
  const expect: Expect = (id, ...check) =>
    model.mayViolate?.some((each) => each === splitClause(id).requirement)
      ? context.expect.undeclared(id, ...check)
      : context.expect(id, ...check);

  return {
    context: { ...context, expect },
    model,
    hasRealClock: context.client.clock === 'real',
    reportsAtOnce: model.isOpenEnded === true,
    async run(how) {
      const beforeStep = async (index: number): Promise<void> => {
        if (isWhole) context.renewTimeLimit();
        await how.beforeStep?.(index);
      };
      const steps = await offeredSteps(how.steps);
      const afterStep: RunRequest['afterStep'] = (at, whySkipped) => {
        const hasLostKill = isKill(how.steps[at]!) && !isKill(steps[at]!);
        how.afterStep?.(at, hasLostKill ? 'a kill needs a subject that applies flush.messages' : whySkipped);
      };
      return await runSteps(context, { ...how, model, beforeStep, afterStep, steps });
    },
  };
}

/** Cuts the steps after the first faults if the case runs in its short form, and says so in the result. */
function inForm({ axis, noteGap }: CaseContext, { faults }: Model, steps: readonly Step[]): readonly Step[] {
  if (axis.form !== 'short' || faults?.inShortForm === undefined) return steps;
  const places = steps.flatMap((step, at) => (step.do in faults.steps ? at : []));
  noteGap(
    'time',
    `${places.length - faults.inShortForm} of its ${places.length} faults, because the case was shortened`,
    [],
  );
  return steps.slice(0, places[faults.inShortForm]);
}

/** Runs a drawn scenario within the time limit of a case. */
async function drawAndRun(context: CaseContext, model: Model, withFaults: boolean): Promise<void> {
  const { client, axis, random } = context;
  const isWhole = axis.length === 'whole';
  const beganMs = (await client.now()).monotonicMs;
  const elapsedMs = async (): Promise<number> =>
    client.clock === 'real' ? (await client.now()).monotonicMs - beganMs : 0;
  let shrinkEndMs: number | undefined;

  await runDrawnScenario(targetOf(context, model, isWhole), {
    seed: random(2 ** 31),
    withFaults,
    select: (drawn) => inForm(context, model, drawn),
    isTimeUp: async () =>
      (await elapsedMs()) > (isWhole ? Infinity : (model.limits?.lastStepMs ?? lastStepMs)),
    async shrinkLimits(failures) {
      shrinkEndMs ??= Math.min(isWhole ? Infinity : lastStepMs, (await elapsedMs()) + shrinkingMs);
      const attempts = Math.ceil((model.limits?.attempts ?? mostAttempts) / failures);
      return { attempts, isTimeUp: async () => (await elapsedMs()) > shrinkEndMs! };
    },
  });
}
