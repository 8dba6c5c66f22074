/**
 * Makes the case of a model whose steps are rounds: quick faults, one after another, while clients work. On a
 * real cluster nobody knows in advance how long a round takes, so the case draws many, and decides before
 * each one whether there is time for it. `openEnded` is the runner's side of such a case, with its time
 * budget and the round at which it continues after a crash.
 */
import type { CaseContext, CaseDefinition } from '../../case.ts';
import { drawSequence } from '../../faults/rounds/sequence.ts';
import { drawShortSequence, shortSequences } from '../../faults/rounds/short-sequences.ts';
import { type Model, type Step, scenarioOf } from './model.ts';
import { factsOf, targetOf } from './model-case.ts';
import { runOnce } from './scenario.ts';

/**
 * The real time for the rounds without `--budget`, and their number in a simulation, by the number of
 * brokers.
 */
const roundLimits: Readonly<Record<number, { readonly ms: number; readonly simulated: number }>> = {
  1: { ms: 20_000, simulated: 4 },
  3: { ms: 90_000, simulated: 34 },
  5: { ms: 45_000, simulated: 8 },
};
const roundsInShortForm = 4;
/** The time for the final read. It is enough to see an error twice, however quick the rounds are. */
const finalReadMs = 2_000;
/** The most time that slow rounds leave for their end, which needs no failover. */
const lastRepairMs = 15_000;

/**
 * Defines the case that runs as many rounds of faults as there is time for. On three brokers the parameter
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
  run: async (context) => await runRounds(context, model),
});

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
 * Runs rounds for as long as there is time. The saved scenario ends with the first round that has shown
 * wrong data.
 */
async function runRounds(context: CaseContext, model: Model): Promise<void> {
  const { client, axis, evidence, openEnded } = context;
  const firstRound = openEnded?.firstRound ?? 1;
  const steps = roundsOf(context, model).slice(firstRound - 1, openEnded?.mostRounds);
  // The one broker that clients see behind a single address is a cluster, and has failovers.
  const { hidesNodes } = context.cluster.design;
  const limitMs = roundLimits[hidesNodes ? 3 : (model.nodes ?? 1)]!.ms;
  const timesMs: number[] = [];
  let hasEnded = false;
  let hasWrongData = false;
  let earlierViolations: number | undefined;

  // Before each round: have the rounds reached their usual length, or the end of the budget?
  const isOver = async (): Promise<boolean> => {
    const finished = timesMs.push((await client.now()).monotonicMs) - 1;
    const violations = openEnded?.findings() ?? 0;
    earlierViolations ??= violations;
    hasWrongData = violations > earlierViolations;
    if (openEnded?.mustEnd(hasWrongData)) return true;

    const isSimulated = client.clock === 'virtual';
    const hasUsualLength = isSimulated
      ? finished >= roundLimits[model.nodes ?? 1]!.simulated
      : timesMs.at(-1)! - timesMs[0]! > limitMs && finished >= (openEnded?.leastRounds ?? 0);
    if (axis.length === 'whole') return hasUsualLength && openEnded?.mayBeWhole() === false;
    if (finished === 0 || isSimulated) return false;

    // The next round, the last repair and the final read must fit into a budget.
    const roundMs = medianInterval(timesMs);
    const neededMs = roundMs + Math.min(2 * roundMs, lastRepairMs);
    if (openEnded?.leftMs) return openEnded.leftMs() < neededMs;
    if (openEnded && openEnded.runLeftMs() < neededMs + finalReadMs) {
      context.noteGap('time', `the rounds after round ${finished}, for lack of time`, 'all');
      return true;
    }
    return axis.sequence === undefined && hasUsualLength;
  };

  // The runner learns how far the rounds have come, so that it can go on after a crash, and save the
  // scenario.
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
  await runOnce(targetOf(context, model), steps, { isOver: noteEnd, beforeStep });
}
