/**
 * `npm run mutants -- --bugs planted`: looks for known mistakes in replication, with new seeds.
 *
 * Shape   the simulator has to find each bug within the stated number of
 *         seeds; its case has to fail; the counterexample of the model with the same mistake has to lose a
 *         record. Without a bug the simulator has to find nothing.
 * Errors  exit code 1 if a bug is not found, with the command that repeats the search.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readBugs } from '../../conformance/mutants/source/catalogue.ts';
import type { Bug } from '../../conformance/mutants/source/format.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { jobs, numberOf, only, usageError } from './command-line.ts';
import { tryMutant } from './kill.ts';
import { tryBugs } from './try-bugs.ts';

const seed = numberOf('seed', 1 + (Date.now() % 1_000_000));
const runs = numberOf('runs', 40);
const beganMs = performance.now();
const endMs = beganMs + numberOf('minutes', 30) * 60_000;

interface Outcome {
  readonly isFound: boolean;
  readonly text: string;
}

interface Ended {
  readonly output: string;
  /** `null` if the time was over. */
  readonly code: number | null;
}

/** Runs a program until it ends or the time is over. */
async function run(...args: readonly string[]): Promise<Ended> {
  const timeout = Math.max(1, Math.ceil(endMs - performance.now()));
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'], timeout });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
  });
  const [code] = (await once(child, 'close')) as [number | null];
  return { output, code };
}

async function simulated({ id, simulation }: Bug): Promise<Outcome> {
  const { within } = simulation!;
  const { output, code } = await run('tests/replication/planted-bugs.ts', id, String(seed));
  const found = Number(/^Seed (\d+)/.exec(output)?.[1]) - seed + 1;
  const repeat = `node tests/replication/planted-bugs.ts ${id} ${seed}`;
  return code === 0
    ? { isFound: true, text: `simulator: seed ${found} of ${within}` }
    : { isFound: false, text: `simulator: NOT in ${code === null ? 'time' : `${within} seeds`}: ${repeat}` };
}

async function modelled({ id, model }: Bug): Promise<Outcome | undefined> {
  if (model === undefined) return undefined;
  const { output, code } = await run('tests/replication/counterexample.ts', id);
  const steps = output.split('\n').filter((line) => /^[A-Z]/.test(line)).length;
  return code === 0
    ? { isFound: true, text: `model: ${steps} steps` }
    : { isFound: false, text: `model: NOT: node tests/replication/counterexample.ts ${id}` };
}

async function judged(bug: Bug): Promise<Outcome | undefined> {
  const { killedBy } = bug;
  if (killedBy === undefined) return undefined;
  const cases = (await loadSuite()).filter(({ id }) => id === killedBy);
  const mutant = { ...bug, killedBy, requirement: cases[0]!.checks[0]! };
  const { killers } = await tryMutant(mutant, cases, { untilKilled: true });
  return killers.includes(killedBy)
    ? { isFound: true, text: `case: ${killedBy}` }
    : { isFound: false, text: `case: NOT ${killedBy}` };
}

export async function runPlanted(): Promise<number> {
  const chosen = readBugs('planted').filter(({ id }) => id.includes(only));
  if (chosen.length === 0) usageError(`No planted bug has '${only}' in its id.`);
  const results = await tryBugs(
    chosen,
    async (bug) =>
      [await simulated(bug), await judged(bug), await modelled(bug)].flatMap((each) => each ?? []),
    { jobs, lines: (outcomes, { id }) => [id, ...outcomes.map(({ text }) => text)] },
  );
  const { output, code } = await run(
    ...['cli/ktck.ts', 'sim', '--time', '30s', '--runs', String(runs), '--seed', String(seed)],
    ...['--jobs', String(jobs)],
  );
  process.stdout.write(
    code === 0 ? `no bug\n  nothing in ${runs} seeds\n` : `${output}without a bug: exit code ${code}\n`,
  );
  const found = results.filter((outcomes) => outcomes.every(({ isFound }) => isFound)).length;
  const seconds = Math.round((performance.now() - beganMs) / 1_000);
  process.stdout.write(`${found} of ${results.length} planted bugs found, in ${seconds} s\n`);
  return found === results.length && code === 0 ? 0 : 1;
}
