/**
 * Chooses the slow test files that a run of `.ci/run` leaves out, so that it fits into its time limit.
 *
 * Units   seconds, as in the committed timings.
 */
import { shardsOf, type Timings } from './timings.ts';

const slowSeconds = 20;
const parts = 6;

/** These guard the verdict, the cases, the package or stored data, and run for every commit. */
const guards =
  /^tests\/(guarantees|package|stored-data)\/|^tests\/subjects\/(reference|seen-once|clients|node-exits|features)\./;

/** Returns five sixths of the other slow files. The seed says which sixth runs. */
export function leftOutFiles(timings: Timings, seed: number): string[] {
  const slow = Object.keys(timings).filter(
    (file) => file.endsWith('.long.test.ts') && timings[file]! >= slowSeconds && !guards.test(file),
  );
  return shardsOf(slow, timings, parts)
    .filter((_, at) => at !== Math.abs(seed) % parts)
    .flat();
}
