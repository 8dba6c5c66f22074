/**
 * `npm run mutants`: the whole kill matrix, every mutant against every case, with precision: its own case on
 * all values of its axes, the others on the first of each.
 *
 * Shape   the mutants are divided into shares. Each share runs in a process of its own, which prints its
 *         results as lines of JSON: one process cannot load all mutants, because memory of ended threads is
 *         freed late.
 * Errors  for a share whose process fails, the command that repeats it is printed, and the exit code is 1.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { readBugs } from '../../conformance/mutants/source/catalogue.ts';
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import { firstOfEachAxis } from '../../conformance/runner/parameters.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { changedNeedsGit, changesIn } from '../changed-files.ts';
import { withCompileCache } from '../compile-cache.ts';
import { flags, jobs, only, usageError } from './command-line.ts';
import { isKilledByFile, tryMutant } from './kill.ts';
import { type Outcome, summary } from './kill-matrix.ts';
import type { KillResult } from './kill-result.ts';
import { recordKillingTests } from './killing-tests.ts';
import { selectChanged } from './mutant-selection.ts';
import { tryBugs } from './try-bugs.ts';

const isPart = flags.changed || flags.only !== undefined || flags.id !== undefined;
if (flags.write && (flags.share !== undefined || (isPart && !flags.own)))
  usageError('--write records a subset of the mutants only with --own, and never a share.');
if (!isShare(flags.share ?? '1/1')) usageError(`--share takes one like 2/4, not '${flags.share}'.`);

/** The first of four is `1/4`, the last `4/4`. */
function isShare(share: string): boolean {
  const [, number, of] = /^(\d{1,4})\/(\d{1,4})$/.exec(share)?.map(Number) ?? [];
  return number !== undefined && of !== undefined && number >= 1 && number <= of;
}

/** How many mutants one process loads at the most. */
const perProcess = 100;

/** The mutants of share `1/1`, `2/4` … */
function ofShare(mutants: readonly Mutant[], share: string): Mutant[] {
  const [number, of] = share.split('/').map(Number) as [number, number];
  return mutants.filter((_, at) => at % of === number - 1);
}

/** Tries mutants one after another in this process. */
async function tryHere(mutants: readonly Mutant[], report: (outcome: Outcome) => void): Promise<void> {
  const suite = await loadSuite();
  await tryBugs(mutants, async (mutant) => {
    const own = suite.filter((one) => one.id === mutant.killedBy);
    const release = mutant.release ?? newestRelease;
    const others = suite
      .filter((one) => one.id !== mutant.killedBy)
      .map((one) => firstOfEachAxis(one, release));
    const cases = flags.own ? own : [...own, ...others];
    report({ mutant, result: await tryMutant(mutant, cases, { untilKilled: flags.own }) });
  });
}

/** Tries a share in a process of its own. Returns false when that process failed. */
async function tryShare(
  share: string,
  mutants: readonly Mutant[],
  report: (outcome: Outcome) => void,
): Promise<boolean> {
  const args = ['--share', share, '--ndjson', ...(flags.own ? ['--own'] : [])];
  const more = [...(only ? ['--only', only] : []), ...(flags.changed ? ['--changed'] : [])];
  // With the ids, the process need not find out again which mutants have changed.
  const ids = ofShare(mutants, share).flatMap(({ id }) => ['--id', id]);
  const child = spawn(process.execPath, [process.argv[1]!, ...args, ...ids], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: withCompileCache(),
  });
  const closed = once(child, 'close');
  let missing = ofShare(mutants, share).length;
  for await (const line of createInterface({ input: child.stdout })) {
    missing -= 1;
    const { id, ...result } = JSON.parse(line) as KillResult & { readonly id: string };
    report({ mutant: mutants.find((mutant) => mutant.id === id)!, result });
  }
  const [status, signal] = (await closed) as [number | null, NodeJS.Signals | null];
  // An exception also ends a process with 1.
  if ((status === 0 || status === 1) && missing === 0) return true;
  process.stderr.write(
    `share ${share} ended with ${signal ?? status}: npm run mutants -- ${[...args, ...more].join(' ')}\n`,
  );
  return false;
}

/** Prints each result on standard error. */
function progress(total: number): (outcome: Outcome) => void {
  let done = 0;
  return ({ mutant, result }) => {
    done += 1;
    const seconds = (result.elapsedMs / 1000).toFixed(1);
    const verdict = result.killed ? 'killed' : 'SURVIVED';
    process.stderr.write(
      `${done}/${total} ${mutant.id} ${verdict} in ${seconds} s, ${result.disturbed} others notice\n`,
    );
    if (result.failedControl) process.stderr.write(`  without the mutant: ${result.failedControl}\n`);
    for (const bug of result.kitBugs) process.stderr.write(`  bug in ktck: ${bug}\n`);
  };
}

/** Tries all mutants; returns null when the process of a share failed. */
async function tryAll(mutants: readonly Mutant[]): Promise<Outcome[] | null> {
  const outcomes: Outcome[] = [];
  const say = flags.ndjson
    ? ({ mutant, result }: Outcome) =>
        process.stdout.write(`${JSON.stringify({ id: mutant.id, ...result })}\n`)
    : progress(mutants.length);
  const report = (outcome: Outcome): void => {
    outcomes.push(outcome);
    say(outcome);
  };
  if (flags.share !== undefined) {
    await tryHere(mutants, report);
  } else {
    const count = Math.ceil(mutants.length / perProcess);
    const shares = Array.from({ length: count }, (_, at) => `${at + 1}/${count}`);
    const whole = await tryBugs(shares, (share) => tryShare(share, mutants, report), { jobs });
    if (whole.includes(false)) return null;
  }
  return outcomes.sort((a, b) => mutants.indexOf(a.mutant) - mutants.indexOf(b.mutant));
}

function say(outcomes: readonly Outcome[]): void {
  process.stdout.write(`${summary(outcomes).join('\n')}\n`);
  for (const { mutant, result } of outcomes.filter((each) => !each.result.killed)) {
    process.stdout.write(`survived: ${mutant.id} (${mutant.killedBy}): ${repeating(mutant)}\n`);
    if (result.failedControl)
      process.stdout.write(`  Its test must first pass without the mutant: ${result.failedControl}\n`);
  }
}

/** The command that runs a mutant on its own case again. */
function repeating(mutant: Mutant): string {
  if (isKilledByFile(mutant)) return `npm run mutants -- --own --only ${mutant.id}`;
  const release = mutant.release === undefined ? '' : ` --release ${mutant.release}`;
  return `npm run ktck -- run builtin:mutant/${mutant.id} --select ${mutant.killedBy}${release}`;
}

/** With `--changed` only those that must run again; prints how many are left out. */
function selected(mutants: readonly Mutant[]): readonly Mutant[] {
  if (!flags.changed) return mutants;
  const changes = changesIn(join(import.meta.dirname, '../..')) ?? usageError(changedNeedsGit);
  const selection = selectChanged(mutants, changes);
  if (flags.share === undefined)
    process.stdout.write(
      `The changes since the branch main concern ${selection.changed} mutants; ${selection.leftOut} others are left out (npm run mutants -- --own runs all).\n`,
    );
  return selection.selected;
}

export async function runMutants(): Promise<number> {
  const ofRequirements = await loadMutants();
  const all = [...ofRequirements, ...(flags.own ? (readBugs('safety') as Mutant[]) : [])];
  const known = selected(all.filter((mutant) => mutant.id.includes(only)));
  const mutants = flags.id
    ? known.filter(({ id }) => flags.id!.includes(id))
    : ofShare(known, flags.share ?? '1/1');
  if (mutants.length === 0) {
    const share = flags.share === undefined ? '' : `, --share ${flags.share}`;
    process.stderr.write(`No mutant is in this selection (--only ${only}${share}).\n`);
    return 64;
  }
  const outcomes = await tryAll(mutants);
  if (outcomes === null) return 1;
  if (!flags.ndjson) say(outcomes);
  const survived = outcomes.some(({ result }) => !result.killed);
  if (flags.write) recordKillingTests(outcomes, ofRequirements);
  return survived ? 1 : 0;
}
