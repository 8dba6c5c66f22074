/**
 * Chooses the slow test files that a run of `.ci/run` leaves out, so that it fits into its time limit.
 *
 * Units   seconds, as in the committed timings.
 */
import { shardsOf, type Timings } from './timings.ts';

const slowSeconds = 5;
const parts = 10;

/**
 * These run for every commit: the package, stored data, the cases, the laws of the exit code and the work of
 * `--quick`.
 */
const inEverySample = [
  'tests/package/',
  'tests/stored-data/',
  'tests/subjects/reference.',
  'tests/guarantees/gate-laws.',
  'tests/guarantees/gate-on-processes.',
  'tests/guarantees/quick-work.',
];

/** Returns nine tenths of the other slow files. The seed says which tenth runs. */
export function leftOutFiles(timings: Timings, seed: number): string[] {
  const slow = Object.keys(timings).filter(
    (file) =>
      file.endsWith('.long.test.ts') &&
      timings[file]! >= slowSeconds &&
      !inEverySample.some((start) => file.startsWith(start)),
  );
  return shardsOf(slow, timings, parts)
    .filter((_, at) => at !== Math.abs(seed) % parts)
    .flat();
}
