/**
 * The seed that chooses which rows of a slow table run. It changes nothing within a row, so a table whose
 * rows have all passed cannot fail because of it.
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

const secondsOfDay = 24 * 60 * 60;

/**
 * Returns the day of the last commit of a clone, counted from 1970 in UTC, and 1 without git or outside a
 * clone. All commits of a day thus take the same samples, and the next day takes the next ones.
 * In a source archive git would name the commit of a project around it.
 */
export function seedOfCommit(root: string): number {
  if (!existsSync(join(root, '.git'))) return 1;
  const { status, stdout } = spawnSync('git', ['log', '-1', '--no-show-signature', '--format=%ct'], {
    cwd: root,
    encoding: 'utf8',
  });
  return status === 0 ? Math.floor(Number(stdout) / secondsOfDay) : 1;
}

let ownSeed: number | undefined;

/** Returns `KTCK_SAMPLE`, or else `KTCK_SEED`, or else the day of the commit. */
export function sampleSeed(): number {
  const name = ['KTCK_SAMPLE', 'KTCK_SEED'].find((each) => process.env[each]);
  if (name === undefined) {
    ownSeed ??= seedOfCommit(join(import.meta.dirname, '../..'));
    return ownSeed;
  }

  // With any other value no row would run, and every table would pass.
  const value = process.env[name]!;
  if (!/^-?\d+$/.test(value)) throw new RangeError(`${name} must be a whole number, not "${value}".`);
  return Number(value);
}

/** The variables with which a command repeats the samples and simulations of this run. */
export function seedVariables(): string {
  const { KTCK_SEED, KTCK_ALL_CASES } = process.env;
  const rows = KTCK_ALL_CASES === '1' ? 'KTCK_ALL_CASES=1' : `KTCK_SAMPLE=${sampleSeed()}`;
  return KTCK_SEED ? `KTCK_SEED=${KTCK_SEED} ${rows}` : rows;
}

/** The line that says how to repeat a command with the same samples. */
export const repetitionLine = (command: string): string =>
  `To repeat this run with the same samples: ${seedVariables()} ${command}\n`;
