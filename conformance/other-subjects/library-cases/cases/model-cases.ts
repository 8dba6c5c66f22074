/**
 * Makes cases of the models for libraries. A model draws random steps, performs them on the library, and
 * predicts each result. Its cases run drawn steps, drawn steps with kills, or the steps of a saved scenario.
 *
 * Units   real milliseconds.
 */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { CaseEnded } from '../../../driver/endings.ts';
import { comparisonsOf } from '../../../faults/workload/comparisons.ts';
import type { Checks } from '../../../faults/workload/context.ts';
import type { LibraryModel, LibraryScenarioContext } from '../../../properties/library/library-model.ts';
import { libraryModels } from '../../../properties/library/library-models.ts';
import type { Failure } from '../../../properties/scenarios/failure.ts';
import { hasFaults, type Scenario, type Step, stepsText } from '../../../properties/scenarios/model.ts';
import { type RunRequest, runStepsFrom } from '../../../properties/scenarios/run-steps.ts';
import {
  runDrawnScenario,
  runWritten,
  type ScenarioPlan,
  type ScenarioTarget,
} from '../../../properties/scenarios/scenario.ts';
import { StepCoverage } from '../../../properties/scenarios/skipped-steps.ts';
import { sorted } from '../decision-vectors.ts';
import { directoryWith } from '../given-log.ts';
import { type FailureFacts, isUnsupported, type LibraryCase, type ModelContext } from '../library-case.ts';
import { Renumbering } from '../renumbering.ts';

const mostAttempts = 2_000;
/** After each kill a process has to start, which may compile its program. */
const shrinkingMs = { withoutKills: 5_000, withKills: 45_000 };

/**
 * Makes `ask`, which calls an optional operation. If the library lacks it, `ask` notes a gap and returns
 * `undefined`.
 */
const asking =
  ({ call, offers, noteGap }: ModelContext): LibraryScenarioContext['ask'] =>
  async (operation, args) => {
    if (!offers(operation))
      return void noteGap('not-offered', `${operation}, which the library does not offer`, []);
    return await call(operation, args).catch((error: unknown) => {
      if (!isUnsupported(error)) throw error;
      return void noteGap('not-offered', `some ${operation}: ${error.message}`, []);
    });
  };

/**
 * Makes the part of a model's context with which it tests large numbers. The model keeps counting with small
 * ones, and `renumbering` translates each call and answer.
 */
function withLargeNumbers(
  context: ModelContext,
  renumbering: Renumbering,
  { check, advise }: Checks,
): Pick<LibraryScenarioContext, keyof Checks | 'renumber' | 'directoryWith'> {
  const labelled =
    (compare: Checks['check']): Checks['check'] =>
    (id, what, ...values) =>
      compare(id, renumbering.labelOf(what), ...values);
  return {
    ...comparisonsOf({ check: labelled(check), advise: labelled(advise) }),
    renumber: (target) => {
      renumbering.target = target;
    },
    directoryWith: async (batch) => await directoryWith(context, batch),
  };
}

/**
 * Connects a model and a library to the code that runs and shrinks scenarios. Each run gets a new directory,
 * and tells `coverages` which steps it has performed.
 */
function targetOf(
  context: ModelContext,
  model: LibraryModel,
  coverages: readonly StepCoverage[] = [],
): ScenarioTarget {
  const marks = new WeakMap<Failure, (facts: FailureFacts) => void>();
  const paths = new WeakMap<object, string | undefined>();
  const keepScenario = (scenario: { readonly model: string }): void =>
    void paths.set((scenario as Scenario).steps, context.keepScenario(scenario));
  const recorder = { noteGap: context.noteGap, recentExchanges: () => [] };
  return {
    context: { ...context, keepScenario },
    model,
    beforeCheck: (failure) =>
      marks.get(failure)?.({
        about: failure.error.message,
        scenario: { steps: failure.steps.length, path: paths.get(failure.steps) },
        ...(model.showsSteps && { history: failure.shown.map((step) => stepsText([step])) }),
      }),
    async run(how) {
      const directory = mkdtempSync(join(context.directory, `${how.number}-`));
      const onFailure = (failure: Failure): void => {
        marks.set(failure, context.markExchange());
        how.onFailure?.(failure);
      };
      const renumbering = new Renumbering(context);
      let hasAnswered = false;
      let refusal: CaseEnded | undefined;
      const call: LibraryScenarioContext['call'] = async (operation, args) => {
        const answer = await renumbering.call(operation, args).catch((error: unknown) => {
          if (isUnsupported(error)) refusal = error;
          throw error;
        });
        hasAnswered = true;
        return 'state' in answer ? (sorted(answer) as typeof answer) : answer;
      };
      // Some requirements are tested only if their situation occurs. Until it does, they do not count as
      // held.
      const unproven = new Set(model.conditional);
      const occurred: LibraryScenarioContext['occurred'] = (situations) => {
        for (const id of unproven) if (situations[id]) unproven.delete(id);
      };
      const ofRun = { directory, call, occurred, ask: asking({ ...context, call }) };
      const afterStep: RunRequest['afterStep'] = (at, whySkipped) => {
        for (const coverage of coverages) coverage.note(how.steps[at]!, whySkipped);
        how.afterStep?.(at, whySkipped);
      };
      const result = await runStepsFrom(
        recorder,
        { ...how, model, onFailure, afterStep },
        async ({ skipStep, ...checks }) =>
          await model.begin({
            ...context,
            ...ofRun,
            skipStep,
            ...withLargeNumbers(context, renumbering, checks),
          }),
      );
      if (refusal && !hasAnswered) throw refusal;
      // Without an answer the invariants have held only for the model's own decisions.
      return { ...result, held: result.held.filter((id) => hasAnswered && !unproven.has(id)) };
    },
  };
}

function factsOf(model: LibraryModel, withFaults: boolean): Omit<LibraryCase, 'id' | 'run'> {
  const { why, checks, operations, anyOperations, since, until, faults } = model;
  return {
    why,
    operations,
    isDrawn: true,
    checks: withFaults ? [...faults!.checks, ...checks] : checks,
    ...(anyOperations && { anyOperations }),
    ...(since !== undefined && { since }),
    ...(until !== undefined && { until }),
    ...(withFaults && { kills: true }),
  };
}

/** All subsets, the smallest first. */
const subsetsOf = <Item>(items: readonly Item[]): Item[][] =>
  Array.from({ length: 2 ** items.length }, (_, mask) => items.filter((_item, at) => mask & (1 << at))).sort(
    (a, b) => a.length - b.length,
  );

/**
 * Draws a scenario and runs it. If the library answers `unsupported`, it tries again without optional parts
 * of the model, as few as possible. The result names the kinds of steps that were never performed, and
 * `overall` collects them across runs.
 */
async function drawAndRun(
  context: ModelContext,
  model: LibraryModel,
  withFaults: boolean,
  overall = new StepCoverage(),
): Promise<void> {
  const coverage = new StepCoverage();
  const seed = context.random(2 ** 31);
  const plan = { seed, withFaults, isTimeUp: async () => false, shrinkLimits: shrinkLimitsOf(withFaults) };
  let drawn: readonly Step[] = [];
  let refusal: CaseEnded | undefined;
  for (const parts of subsetsOf(Object.entries(model.optional ?? {}))) {
    const select: ScenarioPlan['select'] = (steps) => {
      drawn = steps;
      return parts.reduce((rest, [, without]) => rest.flatMap(without), steps);
    };
    try {
      await runDrawnScenario(targetOf(context, model, [coverage, overall]), { ...plan, select });
      for (const [name, without] of parts) {
        context.noteGap('not-offered', `${name}, which the library does not support`, []);
        for (const step of drawn.filter((each) => without(each).length === 0))
          overall.note(step, `the library does not support ${name}`);
      }
      for (const text of coverage.neverPerformed) context.noteGap('not-offered', text, []);
      return;
    } catch (error) {
      if (!isUnsupported(error)) throw error;
      refusal ??= error;
    }
  }
  throw refusal;
}

/** Shares the time for shrinking among the failures. */
const shrinkLimitsOf =
  (withFaults: boolean): ScenarioPlan['shrinkLimits'] =>
  async (failures) => {
    const endMs = performance.now() + shrinkingMs[withFaults ? 'withKills' : 'withoutKills'] / failures;
    return { attempts: mostAttempts, isTimeUp: async () => performance.now() > endMs };
  };

/**
 * Defines the case that draws a scenario from a model. Without faults it has three tests, each with another
 * scenario. `coverage` learns which steps all its runs perform.
 */
export const drawnLibraryCase = (
  model: LibraryModel,
  withFaults: boolean,
  coverage?: StepCoverage,
): LibraryCase => ({
  ...factsOf(model, withFaults),
  id: `properties/${model.name}${withFaults ? '-with-faults' : ''}`,
  ...(!withFaults && { axes: { history: ['1', '2', '3'] } }),
  run: async (context: ModelContext) => await drawAndRun(context, model, withFaults, coverage),
});

/** Defines the case that runs a user's steps, and passes only if it has performed all of them. */
export const savedLibraryCase = (id: string, model: LibraryModel, steps: readonly Step[]): LibraryCase => ({
  ...factsOf(model, hasFaults(model, steps)),
  id,
  why: `A saved scenario of the model ${model.name}: ${stepsText(steps)}.`,
  run: async (context: ModelContext) => await runWritten(targetOf(context, model), steps),
});

export const modelCases: readonly LibraryCase[] = libraryModels.flatMap((model) => [
  drawnLibraryCase(model, false),
  ...(model.faults ? [drawnLibraryCase(model, true)] : []),
]);
