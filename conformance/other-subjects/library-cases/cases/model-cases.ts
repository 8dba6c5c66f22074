/**
 * Makes cases of the models for libraries: with drawn steps, with drawn steps and kills, and with the steps
 * of a saved scenario.
 *
 * Units   real milliseconds.
 */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { CaseEnded } from '../../../driver/endings.ts';
import { comparisonsOf } from '../../../faults/workload/comparisons.ts';
import type { Checks } from '../../../faults/workload/judge.ts';
import type { LibraryModel, LibraryStage } from '../../../properties/library/library-model.ts';
import { libraryModels } from '../../../properties/library/library-models.ts';
import { drawSteps } from '../../../properties/scenarios/draw.ts';
import { hasFaults, type Scenario, type Step, stepsText } from '../../../properties/scenarios/model.ts';
import { type Failure, playFrom } from '../../../properties/scenarios/play-steps.ts';
import {
  counts,
  judged,
  playOnce,
  playPastFailures,
  shrink,
  type Venue,
} from '../../../properties/scenarios/plays.ts';
import { sorted } from '../decision-vectors.ts';
import { directoryWith } from '../given-log.ts';
import { type FailureFacts, isUnsupported, type LibraryCase, type ModelContext } from '../library-case.ts';
import { Renumbering } from '../renumbering.ts';

const mostAttempts = 2_000;
/** After each kill a process has to start, which may compile its program. */
const shrinkingMs = { withoutKills: 5_000, withKills: 45_000 };

const asking =
  ({ call, offers, noteGap }: ModelContext): LibraryStage['ask'] =>
  async (operation, args) => {
    if (!offers(operation))
      return void noteGap('not-offered', `${operation}, which the library does not offer`, []);
    return await call(operation, args).catch((error: unknown) => {
      if (!isUnsupported(error)) throw error;
      return void noteGap('not-offered', `some ${operation}: ${error.message}`, []);
    });
  };

function withLargeNumbers(
  context: ModelContext,
  renumbering: Renumbering,
  { check, advise }: Checks,
): Pick<LibraryStage, keyof Checks | 'renumber' | 'directoryWith'> {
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

function venueOf(context: ModelContext, model: LibraryModel): Venue {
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
    async play(how) {
      const directory = mkdtempSync(join(context.directory, `${how.attempt}-`));
      const onFailure = (failure: Failure): void => {
        marks.set(failure, context.markExchange());
        how.onFailure?.(failure);
      };
      const renumbering = new Renumbering(context);
      let hasAnswered = false;
      let refusal: CaseEnded | undefined;
      const call: LibraryStage['call'] = async (operation, args) => {
        const answer = await renumbering.call(operation, args).catch((error: unknown) => {
          if (isUnsupported(error)) refusal = error;
          throw error;
        });
        hasAnswered = true;
        return 'state' in answer ? (sorted(answer) as typeof answer) : answer;
      };
      const unproven = new Set(model.conditional);
      const occurred: LibraryStage['occurred'] = (situations) => {
        for (const id of unproven) if (situations[id]) unproven.delete(id);
      };
      const stage = { directory, call, occurred, ask: asking({ ...context, call }) };
      const played = await playFrom(
        recorder,
        { ...how, model, onFailure },
        async (checks) =>
          await model.begin({ ...context, ...stage, ...withLargeNumbers(context, renumbering, checks) }),
      );
      if (refusal && !hasAnswered) throw refusal;
      // Without an answer the invariants have held only for the model's own decisions.
      return { ...played, held: played.held.filter((id) => hasAnswered && !unproven.has(id)) };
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

/** Leaves out as few optional parts as the library needs. */
async function playDrawn(context: ModelContext, model: LibraryModel, withFaults: boolean): Promise<void> {
  const drawn = await drawSteps(model, context.random(2 ** 31), withFaults);
  let refusal: CaseEnded | undefined;
  for (const parts of subsetsOf(Object.entries(model.optional ?? {}))) {
    const steps = parts.reduce((rest, [, without]) => rest.flatMap(without), drawn);
    try {
      await playAndShrink(context, model, steps, withFaults);
      for (const [name] of parts)
        context.noteGap('not-offered', `${name}, which the library does not support`, []);
      return;
    } catch (error) {
      if (!isUnsupported(error)) throw error;
      refusal ??= error;
    }
  }
  throw refusal;
}

async function playAndShrink(
  context: ModelContext,
  model: LibraryModel,
  steps: readonly Step[],
  withFaults: boolean,
): Promise<void> {
  await judged(venueOf(context, model), async (plays) => {
    await playPastFailures(plays, steps, async () => false);
    const counted = [...plays.failures.values()].filter((failure) => counts(plays, failure));
    for (const first of counted) {
      const endMs =
        performance.now() + shrinkingMs[withFaults ? 'withKills' : 'withoutKills'] / counted.length;
      await shrink(plays, first, mostAttempts, async () => performance.now() > endMs);
    }
  });
}

/** Each history is another scenario. */
const drawnCase = (model: LibraryModel, withFaults: boolean): LibraryCase => ({
  ...factsOf(model, withFaults),
  id: `properties/${model.name}${withFaults ? '-with-faults' : ''}`,
  ...(!withFaults && { axes: { history: ['1', '2', '3'] } }),
  run: async (context: ModelContext) => await playDrawn(context, model, withFaults),
});

export const savedLibraryCase = (id: string, model: LibraryModel, steps: readonly Step[]): LibraryCase => ({
  ...factsOf(model, hasFaults(model, steps)),
  id,
  why: `A saved scenario of the model ${model.name}: ${stepsText(steps)}.`,
  run: async (context: ModelContext) => await playOnce(venueOf(context, model), steps),
});

export const modelCases: readonly LibraryCase[] = libraryModels.flatMap((model) => [
  drawnCase(model, false),
  ...(model.faults ? [drawnCase(model, true)] : []),
]);
