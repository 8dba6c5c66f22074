/**
 * Chooses the slow test files that a run of `.ci/run` leaves out, so that it fits into its time limit.
 *
 * Units   seconds, as in the committed timings.
 */
import { shardsOf, type Timings } from './timings.ts';

const slowSeconds = 20;
const parts = 3;

/** These guard the verdict, the cases, the package or stored data, and run for every commit. */
const guards =
  /^tests\/(guarantees|package|stored-data)\/|^tests\/subjects\/(reference|seen-once|clients|node-exits|features)\./;

/** Returns two thirds of the other slow files. The seed says which third runs. */
export function leftOutFiles(timings: Timings, seed: number): string[] {
  const slow = Object.keys(timings).filter(
    (file) => file.endsWith('.long.test.ts') && timings[file]! >= slowSeconds && !guards.test(file),
  );
  return shardsOf(slow, timings, parts)
    .filter((_, at) => at !== Math.abs(seed) % parts)
    .flat();
}
