/**
 * `npm run mutants -- --library` measures which bugs of the reference the cases for libraries find through
 * `builtin:library`.
 *
 * Shape   a bug is found if a case fails or hangs with it at seed 1. The fixed examples run first, so their
 *         share is known too.
 * Units   milliseconds of processor time.
 */

import type { Bug } from '../../../conformance/mutants/source/format.ts';
import { libraryCases } from '../../../conformance/other-subjects/library-cases/library-cases.ts';
import { libraryModels } from '../../../conformance/properties/library/library-models.ts';
import { temporaryDirectory } from '../../../reference/hosts/node/launch/temporary-directory.ts';
import { flags, numberOf } from '../command-line.ts';
import { say, tryBugs } from '../try-bugs.ts';
import { bugsOfList } from './bug-lists.ts';
import { drawSample } from './sample.ts';
import type { LibraryTrial, Setup, TrialResult } from './trial.ts';
import { TrialProcess } from './trial-process.ts';

const hungAfterMs = { fixed: 4_000, drawn: 15_000 };
/** The second only shows whether a mutant changes a response. */
const seeds = [1, 2];
/** The operations execute only a part of this code, so more mutants are drawn than are tried. */
const mechanisms =
  /^reference\/(core\/fencing|storage\/(index|log|markers|retention|compaction)|cluster\/(controller|election|membership|quorum)|partitions\/(isr|replication|followers|leader-and-isr))\//;
const drawnForEach = 5;

type SeededCase = Pick<LibraryTrial, 'caseId' | 'seed'>;

const modelled = new Set([
  'log.flush',
  ...libraryModels.flatMap(({ operations, anyOperations = [] }) => [...operations, ...anyOperations]),
]);
const cases = libraryCases.filter(({ operations }) => operations.every((name) => modelled.has(name)));
const trialsAt = (seed: number, isDrawn: boolean): SeededCase[] =>
  cases.filter((each) => (each.isDrawn ?? false) === isDrawn).map(({ id }) => ({ caseId: id, seed }));
const fixed = trialsAt(1, false);

const directory = temporaryDirectory('ktck-');
const processWith = (changes: Partial<Setup>): TrialProcess =>
  new TrialProcess({ isLibrary: true, onAtLoad: [], replacements: [], ...changes });

/** Without `on`, the result says which mutants would have made a difference. */
async function run(trials: TrialProcess, trial: SeededCase, on?: readonly string[]): Promise<TrialResult> {
  const endlessAfterMs = hungAfterMs[on && fixed.includes(trial) ? 'fixed' : 'drawn'];
  const switching = { on: on ?? [], isRecording: on === undefined, endlessAfterMs };
  const result = await trials.run({ ...trial, ...switching, directory: directory.path });
  return result.responses === undefined ? { ...result, failure: 'no answer' } : result;
}

/** A mutant that is missing here has changed no response. */
type Outcomes = Map<string, 'fixed' | 'drawn' | 'missed'>;

/** Tries the mutants together, and each half again if a response has changed. */
async function tryGroup(
  trials: TrialProcess,
  trial: SeededCase,
  responses: TrialResult['responses'],
  on: readonly string[],
  outcomes: Outcomes,
): Promise<void> {
  if (on.length === 0) return;
  const result = await run(trials, trial, on);
  if (result.responses === responses) return;
  if (on.length === 1) {
    const finder = fixed.includes(trial) ? 'fixed' : 'drawn';
    outcomes.set(on[0]!, result.failure && trial.seed === 1 ? finder : 'missed');
    return;
  }
  const half = Math.ceil(on.length / 2);
  for (const part of [on.slice(0, half), on.slice(half)])
    await tryGroup(trials, trial, responses, part, outcomes);
}

async function scoreMutants(size: number, seed: number): Promise<void> {
  const { sample } = await drawSample(size * drawnForEach, seed, (file) => mechanisms.test(file));
  const recording = processWith({ mutations: sample });
  const unchanged = new Map<SeededCase, TrialResult>();
  for (const trial of [...fixed, ...seeds.flatMap((each) => trialsAt(each, true))]) {
    unchanged.set(trial, await run(recording, trial));
    if (unchanged.get(trial)!.failure)
      throw new Error(`${trial.caseId} fails at seed ${trial.seed} without a mutant`);
  }
  const reached = new Set([...unchanged.values()].flatMap((result) => result.reached));
  const mutants = sample.filter(({ id }) => reached.has(id)).slice(0, size);
  recording.stop();
  const trials = processWith({ mutations: mutants });
  const outcomes: Outcomes = new Map();
  const count = (outcome: string): number => [...outcomes.values()].filter((each) => each === outcome).length;
  const summary = (): string =>
    `Of ${mutants.length} mutants ${outcomes.size} change a response. The cases find ${count('fixed') + count('drawn')}, the fixed examples alone ${count('fixed')}.`;
  for (const [trial, baseline] of unchanged) {
    const isOpen = (id: string): boolean =>
      !outcomes.has(id) || (trial.seed === 1 && outcomes.get(id) === 'missed');
    const open = mutants.map(({ id }) => id).filter((id) => baseline.reached.includes(id) && isOpen(id));
    // Groups pay only where few mutants change a response.
    const alone = open.filter((id) => fixed.includes(trial) || outcomes.has(id));
    const groups = [...alone.map((id) => [id]), open.filter((id) => !alone.includes(id))];
    await tryBugs(groups, (group) => tryGroup(trials, trial, baseline.responses, group, outcomes));
    say(`After ${trial.caseId}, seed ${trial.seed}: ${summary()}`);
  }
  trials.stop();
  for (const { file, line, from, to } of mutants.filter(({ id }) => outcomes.get(id) === 'missed'))
    say(`not found: ${file}:${line} ${`${from} → ${to}`.replace(/\s+/g, ' ')}`);
  say(summary());
}

async function findersOf(bug: Bug): Promise<string[]> {
  const trials = processWith({ replacements: [bug] });
  const finders: string[] = [];
  for (const { id } of libraryCases) {
    const { failure } = await run(trials, { caseId: id, seed: 1 });
    if (failure) finders.push(`${id} (${failure})`);
  }
  trials.stop();
  return finders;
}

async function scoreBugs(list: 'known' | 'held-out', from: number): Promise<void> {
  const bugs = bugsOfList(list)
    .filter(({ foundBy }) => !foundBy?.equalNodes)
    .slice(from - 1);
  const results = await tryBugs(bugs, findersOf, {
    lines: (finders, { id }) => [
      `${id}: ${finders.length > 0 ? `found by ${finders.join(', ')}` : 'not found'}`,
    ],
  });
  const found = results.filter((finders) => finders.length > 0).length;
  say(`${found} of ${bugs.length} bugs that clients have not found on three brokers are found.`);
}

export async function runLibrary(): Promise<number> {
  if (flags.bugs === 'known' || flags.bugs === 'held-out') await scoreBugs(flags.bugs, numberOf('from', 1));
  else await scoreMutants(numberOf('sample', 200), numberOf('seed', 1, 0));
  await directory.remove();
  return 0;
}
