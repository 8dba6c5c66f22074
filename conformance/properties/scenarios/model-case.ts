/**
 * Makes cases of models: with drawn steps, with drawn steps and faults, and with the steps of a saved
 * scenario.
 *
 * Shape   each failure of a drawn scenario is shrunk on new topics, shown step by step, and kept as a file
 *         that `--cases` plays again.
 * Units   milliseconds of the subject's clock.
 */

import { splitClause } from '../../../spec/requirements/clauses.ts';
import type { CaseContext, CaseDefinition } from '../../case.ts';
import type { Expect } from '../../driver/checks/expect.ts';
import { drawSequence } from '../../faults/rounds/sequence.ts';
import { drawShortSequence, shortSequences } from '../../faults/rounds/short-sequences.ts';
import { flushesOnRequest } from '../../testkit/records/flushing.ts';
import { drawSteps } from './draw.ts';
import { hasFaults, isKill, type Model, type Step, scenarioOf, stepsText, withCleanStop } from './model.ts';
import { type Play, playSteps } from './run-steps.ts';
import { counts, judged, playOnce, playPastFailures, playWritten, shrink, type Venue } from './scenario.ts';

const mostAttempts = 150;
/**
 * On a real clock no step begins later than this after the case began, because the case must end within its
 * limit. `length=whole` lifts this.
 */
const lastStepMs = 100_000;
/** On a real clock: the verdict is known by then. */
const shrinkingMs = 15_000;
/**
 * Without `--budget`, by the number of brokers: the real time for rounds of faults, and their number in a
 * simulation.
 */
const roundLimits: Readonly<Record<number, { readonly ms: number; readonly simulated: number }>> = {
  1: { ms: 20_000, simulated: 4 },
  3: { ms: 90_000, simulated: 34 },
  5: { ms: 45_000, simulated: 8 },
};
const roundsInShortForm = 4;
/** Enough for a final read to see an error twice, however quick the rounds are. */
const finalReadMs = 2_000;
/** The most time that slow rounds leave for their end, which needs no failover. */
const lastRepairMs = 15_000;

/** Derives the definition of a case from a model, except its id and its code. */
function factsOf(model: Model, withFaults: boolean): Omit<CaseDefinition, 'id' | 'run'> {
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

/** Defines the case that plays drawn scenarios of a model without faults, one for each history. */
export const drawnCase = (model: Model, histories = 3): CaseDefinition => ({
  ...factsOf(model, false),
  id: `properties/${model.name}`,
  axes: { history: Array.from({ length: histories }, (_, at) => at + 1) },
  optionalAxes: { length: ['whole'] },
  run: async (context) => await playDrawn(context, model, false),
});

/** Turns off shrinking and new starts on the same cluster for a model whose faults outlast its topics. */
const playedOnce = (model: Model): Model =>
  model.attemptsOnNewClusters
    ? { ...model, limits: { lastStepMs, ...model.limits, attempts: 0, newStarts: 0 } }
    : model;

/**
 * Defines the case that plays a model with faults. It has one scenario, because each needs a cluster of its
 * own.
 */
export const drawnCaseWithFaults = (model: Model): CaseDefinition => ({
  ...factsOf(model, true),
  id: `properties/${model.name}-with-faults`,
  optionalAxes: { length: ['whole'], ...(model.faults?.inShortForm !== undefined && { form: ['short'] }) },
  run: async (context) => await playDrawn(context, playedOnce(model), true),
});

/**
 * Defines the case that plays as many rounds of faults as there is time for. On three brokers the parameter
 * `sequence` selects one of the short sequences instead.
 */
export const roundsCase = (model: Model): CaseDefinition => ({
  ...factsOf(model, true),
  id: `properties/${model.name}`,
  optionalAxes: {
    length: ['whole'],
    form: ['short'],
    ...(model.nodes === 3 && { sequence: shortSequences }),
  },
  run: async (context) => await playRounds(context, model),
});

/** Defines the case that plays these steps, as far as the subject allows them. */
export const savedCase = (id: string, model: Model, steps: readonly Step[]): CaseDefinition => ({
  ...factsOf(model, hasFaults(model, steps)),
  id,
  why: `A saved scenario of the model ${model.name}: ${stepsText(steps)}.`,
  run: async (context) => await playOnce(venueOf(context, model), steps),
});

/** Defines the case that plays a user's saved scenario, and passes only if it has performed every step. */
export const writtenCase = (id: string, model: Model, steps: readonly Step[]): CaseDefinition => ({
  ...savedCase(id, model, steps),
  run: async (context) => await playWritten(venueOf(context, model), steps),
});

/**
 * Returns what plays the steps of a model in a case. A whole sequence has the time limit of a case for each
 * step.
 */
function venueOf(context: CaseContext, model: Model, isWhole = true): Venue {
  let flushes: boolean | undefined;
  const playable = async (steps: readonly Step[]): Promise<readonly Step[]> => {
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
    async play(how) {
      const beforeStep = async (index: number): Promise<void> => {
        if (isWhole) context.renewTimeLimit();
        await how.beforeStep?.(index);
      };
      const steps = await playable(how.steps);
      const afterStep: Play['afterStep'] = (at, whySkipped) => {
        const hasLostKill = isKill(how.steps[at]!) && !isKill(steps[at]!);
        how.afterStep?.(at, hasLostKill ? 'a kill needs a subject that applies flush.messages' : whySkipped);
      };
      return await playSteps(context, { ...how, model, beforeStep, afterStep, steps });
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

/** Draws a scenario, plays it past its failures, and shrinks these. */
async function playDrawn(context: CaseContext, model: Model, withFaults: boolean): Promise<void> {
  const steps = inForm(context, model, await drawSteps(model, context.random(2 ** 31), withFaults));
  const { client } = context;
  const beganMs = (await client.now()).monotonicMs;
  const isLaterThan = (ms: number) => async (): Promise<boolean> =>
    client.clock === 'real' && (await client.now()).monotonicMs > beganMs + ms;
  const isWhole = context.axis.length === 'whole';
  await judged(venueOf(context, model, isWhole), async (plays) => {
    await playPastFailures(
      plays,
      steps,
      isLaterThan(isWhole ? Infinity : (model.limits?.lastStepMs ?? lastStepMs)),
    );
    const counted = [...plays.failures.values()].filter((failure) => counts(plays, failure));
    const budget = Math.ceil((model.limits?.attempts ?? mostAttempts) / counted.length);
    const now = counted.length > 0 && client.clock === 'real' ? await client.now() : undefined;
    const playedMs = now ? now.monotonicMs - beganMs : 0;
    const isTimeUp = isLaterThan(Math.min(isWhole ? Infinity : lastStepMs, playedMs + shrinkingMs));
    for (const first of counted) await shrink(plays, first, budget, isTimeUp);
  });
}

/** Draws the rounds of faults as steps, as many as the form of the case and its clock permit. */
function roundsOf(context: CaseContext, { faults, nodes = 1 }: Model): Step[] {
  const { axis, client, random } = context;
  const [name, { fields }] = Object.entries(faults!.steps)[0]!;
  const rounds =
    axis.sequence === undefined
      ? drawSequence(context, nodes > 1, random)
      : drawShortSequence(context, String(axis.sequence), random);
  const steps = rounds.map((round): Step => {
    if ('fault' in round) return { do: 'boundary', ...round };
    if ('situation' in round) return { do: 'situation', ...round };
    return { do: name, ...Object.fromEntries(Object.entries(round).filter(([field]) => field in fields)) };
  });
  if (axis.form === 'short') return steps.slice(0, roundsInShortForm);
  return client.clock === 'real' || axis.length === 'whole'
    ? steps
    : steps.slice(0, roundLimits[nodes]!.simulated);
}

/** Returns the usual time between two of these moments, which a single long interval does not change. */
function medianInterval(timesMs: readonly number[]): number {
  const intervals = timesMs.slice(1).map((ms, at) => ms - timesMs[at]!);
  return intervals.sort((a, b) => a - b)[Math.floor((intervals.length - 1) / 2)]!;
}

/**
 * Plays rounds for as long as there is time. The saved scenario ends with the first round that has shown
 * wrong data.
 */
async function playRounds(context: CaseContext, model: Model): Promise<void> {
  const { client, axis, evidence, openEnded } = context;
  const firstRound = openEnded?.firstRound ?? 1;
  const steps = roundsOf(context, model).slice(firstRound - 1, openEnded?.mostRounds);
  // The one broker that clients see behind a single address is a cluster, and has failovers.
  const { hidesNodes } = context.cluster.design;
  const limitMs = roundLimits[hidesNodes ? 3 : (model.nodes ?? 1)]!.ms;
  const timesMs: number[] = [];
  let hasEnded = false;
  let hasWrongData = false;
  let earlierFindings: number | undefined;
  const isOver = async (): Promise<boolean> => {
    const played = timesMs.push((await client.now()).monotonicMs) - 1;
    const findings = openEnded?.findings() ?? 0;
    earlierFindings ??= findings;
    hasWrongData = findings > earlierFindings;
    if (openEnded?.mustEnd(hasWrongData)) return true;

    const isSimulated = client.clock === 'virtual';
    const hasUsualLength = isSimulated
      ? played >= roundLimits[model.nodes ?? 1]!.simulated
      : timesMs.at(-1)! - timesMs[0]! > limitMs && played >= (openEnded?.leastRounds ?? 0);
    if (axis.length === 'whole') return hasUsualLength && openEnded?.mayBeWhole() === false;
    if (played === 0 || isSimulated) return false;

    // The next round, the last repair and the final read must fit into a budget.
    const roundMs = medianInterval(timesMs);
    const neededMs = roundMs + Math.min(2 * roundMs, lastRepairMs);
    if (openEnded?.leftMs) return openEnded.leftMs() < neededMs;
    if (openEnded && openEnded.runLeftMs() < neededMs + finalReadMs) {
      context.noteGap('time', `the rounds after round ${played}, for lack of time`, 'all');
      return true;
    }
    return axis.sequence === undefined && hasUsualLength;
  };
  const beforeStep = (index: number): void => {
    if (index > 0) evidence('rounds');
    if (!openEnded) return;

    openEnded.nextRound = hasEnded || index + 1 >= steps.length ? undefined : firstRound + index + 1;
    if (!hasWrongData) openEnded.scenario = scenarioOf(model, steps.slice(0, hasEnded ? index : index + 1));
  };
  const noteEnd = async (): Promise<boolean> => {
    hasEnded = await isOver();
    return hasEnded;
  };
  // A crash while the clients make their first state costs only the first round.
  if (openEnded && steps.length > 1) openEnded.nextRound = firstRound + 1;
  await playOnce(venueOf(context, model), steps, { isOver: noteEnd, beforeStep });
}
