/**
 * Measures which bugs of the reference the cases for libraries find through `builtin:library`.
 *
 * Shape   a bug is found if a case fails or hangs with it at seed 1. The fixed examples run first, so their share is known too.
 * Units   real milliseconds.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { libraryCases } from '../../../conformance/library/library-cases.ts';
import { libraryModels } from '../../../conformance/properties/library/library-models.ts';
import { temporaryDirectory } from '../../../reference/hosts/node/launch/temporary-directory.ts';
import { flagsOf, refuse, wholeNumber } from '../../flags.ts';
import { changesOf, readBugs } from './bug-lists.ts';
import type { Mutation } from './instrument.ts';
import type { LibraryChanges, LibraryResult, LibraryTrial } from './library-worker.ts';
import { drawSample } from './sample.ts';

const help = `Runs the cases for libraries on bugs of the reference.

  npx node tools/mutants/score/library-score.ts --sample 200 --seed 7   mechanical mutants behind the operations of the models
  npx node tools/mutants/score/library-score.ts --bugs held-out         the listed bugs that clients have not found on three brokers; or known

--from 120 resumes at this mutant, and counts only from there.
`;
const { values } = flagsOf(help, {
  options: {
    sample: { type: 'string' },
    seed: { type: 'string' },
    from: { type: 'string' },
    bugs: { type: 'string' },
  },
});

const hungAfterMs = 15_000;
/** The second only shows whether a mutant changes a response. */
const seeds = [1, 2];
/** The operations execute only a part of this code, so more mutants are drawn than are tried. */
const mechanisms =
  /^reference\/(core\/fencing|storage\/(index|log|markers|retention|compaction)|cluster\/(controller|election|membership|quorum)|partitions\/(isr|replication|followers|leader-and-isr))\//;
const drawnForEach = 5;

const modelled = new Set([
  'log.flush',
  ...libraryModels.flatMap(({ operations, anyOperations = [] }) => [...operations, ...anyOperations]),
]);
const cases = libraryCases.filter(({ operations }) => operations.every((name) => modelled.has(name)));
const trialsAt = (seed: number, isDrawn: boolean): LibraryTrial[] =>
  cases.filter((each) => (each.isDrawn ?? false) === isDrawn).map(({ id }) => ({ caseId: id, seed }));
const [fixed, drawn] = [trialsAt(1, false), trialsAt(1, true)];
const say = (line: string): void => void process.stdout.write(`${line}\n`);

/** Replaces its thread after a trial that hangs or ends it. */
class Trials {
  readonly #changes: Omit<LibraryChanges, 'workDirectory'>;
  readonly #directory = temporaryDirectory('ktck-');
  #worker: Worker | undefined;
  #starts = 0;

  constructor(changes: Omit<LibraryChanges, 'workDirectory'>) {
    this.#changes = changes;
  }

  async run(trial: LibraryTrial): Promise<LibraryResult> {
    if (this.#worker === undefined) {
      const workerData = { ...this.#changes, workDirectory: `${this.#directory.path}/${this.#starts++}` };
      this.#worker = new Worker(new URL('library-worker.ts', import.meta.url), {
        workerData,
        resourceLimits: { maxOldGenerationSizeMb: 1_000 },
      });
      await once(this.#worker, 'message');
    }
    this.#worker.postMessage(trial);
    try {
      return (await once(this.#worker, 'message', { signal: AbortSignal.timeout(hungAfterMs) }))[0];
    } catch {
      await this.#worker.terminate();
      this.#worker = undefined;
      return { failure: 'no answer', responses: '', reached: [] };
    }
  }

  async stop(): Promise<void> {
    await this.#worker?.terminate();
    await this.#directory.remove();
  }
}

type Outcome = 'fixed' | 'drawn' | 'missed' | 'same';

async function outcomeOf(
  trials: Trials,
  unchanged: ReadonlyMap<LibraryTrial, LibraryResult>,
  { id }: Mutation,
): Promise<Outcome> {
  let hasChanged = false;
  for (const [trial, { reached, responses }] of unchanged) {
    if (hasChanged && trial.seed > 1) break;
    if (!reached.includes(id)) continue;
    const result = await trials.run({ ...trial, on: id });
    if (result.failure && trial.seed === 1) return fixed.includes(trial) ? 'fixed' : 'drawn';
    hasChanged ||= result.responses !== responses;
  }
  return hasChanged ? 'missed' : 'same';
}

async function scoreMutants(size: number, seed: number, first: number): Promise<void> {
  const { sample } = await drawSample(size * drawnForEach, seed, (file) => mechanisms.test(file));
  const trials = new Trials({ mutations: sample, replacements: [] });
  const unchanged = new Map<LibraryTrial, LibraryResult>();
  for (const trial of [...fixed, ...seeds.flatMap((each) => trialsAt(each, true))]) {
    unchanged.set(trial, await trials.run(trial));
    if (unchanged.get(trial)!.failure)
      throw new Error(`${trial.caseId} fails at seed ${trial.seed} without a mutant`);
  }
  const reached = new Set([...unchanged.values()].flatMap((result) => result.reached));
  const mutants = sample.filter(({ id }) => reached.has(id)).slice(0, size);
  const counts = { fixed: 0, drawn: 0, missed: 0, same: 0 };
  for (const [at, mutant] of [...mutants.entries()].slice(first - 1)) {
    const outcome = await outcomeOf(trials, unchanged, mutant);
    counts[outcome] += 1;
    const change = `${mutant.from} → ${mutant.to}`.replace(/\s+/g, ' ').slice(0, 160);
    say(`${at + 1}/${mutants.length} ${outcome} ${mutant.file}:${mutant.line} ${change}`);
  }
  await trials.stop();
  const changing = counts.fixed + counts.drawn + counts.missed;
  say(
    `Of ${changing + counts.same} mutants ${changing} change a response. The cases find ${counts.fixed + counts.drawn}, the fixed examples alone ${counts.fixed}.`,
  );
}

async function scoreBugs(list: 'known' | 'held-out'): Promise<void> {
  const bugs = readBugs(list).filter(({ foundBy }) => !foundBy?.equalNodes);
  let found = 0;
  for (const bug of bugs) {
    const trials = new Trials({ mutations: [], replacements: changesOf(bug) });
    const finders: string[] = [];
    for (const trial of [...fixed, ...drawn]) {
      const { failure } = await trials.run(trial);
      if (failure) finders.push(`${trial.caseId} (${failure})`);
    }
    await trials.stop();
    found += Number(finders.length > 0);
    say(`${bug.id}: ${finders.length > 0 ? `found by ${finders.join(', ')}` : 'not found'}`);
  }
  say(`${found} of ${bugs.length} bugs that clients have not found on three brokers are found.`);
}

if (values.bugs === 'known' || values.bugs === 'held-out') await scoreBugs(values.bugs);
else if (values.bugs !== undefined) refuse(help, `--bugs takes known or held-out, not '${values.bugs}'.`);
else
  await scoreMutants(
    wholeNumber(help, 'sample', values.sample ?? '200'),
    wholeNumber(help, 'seed', values.seed ?? '1', 0),
    wholeNumber(help, 'from', values.from ?? '1'),
  );
