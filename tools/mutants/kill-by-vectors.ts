/**
 * Runs vectors on a mutant whose bug no request to a broker shows.
 *
 * Shape   `killedBy` of such a mutant is the path of a file in `spec/vectors`.
 * Units   `hungAfterMs` is real time.
 * Errors  a mutant that ends its thread, or hangs, is killed.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import type { Kill } from './kill-result.ts';

const hungAfterMs = 20_000;

/** For each file of vectors that has run, its first difference on the unchanged server. */
const controls = new Map<string, string | undefined>();

export const isKilledByVectors = ({ killedBy }: Mutant): boolean => killedBy.startsWith('spec/vectors/');

export async function tryOnVectors(mutant: Mutant): Promise<Kill> {
  if ((await differenceOn(mutant)) === undefined) return { killers: [], killed: false, kitBugs: [] };
  if (!controls.has(mutant.killedBy))
    controls.set(mutant.killedBy, await differenceOn({ ...mutant, to: mutant.from, also: [] }));
  const failedControl = controls.get(mutant.killedBy);
  return { killers: [mutant.killedBy], killed: failedControl === undefined, failedControl, kitBugs: [] };
}

/** Runs the vectors in a thread of their own, and returns the first difference. */
async function differenceOn(mutant: Mutant): Promise<string | undefined> {
  const worker = new Worker(new URL('../../tests/vectors/mutant-worker.ts', import.meta.url), {
    workerData: mutant,
  });
  const signal = AbortSignal.timeout(hungAfterMs);
  const [difference] = await Promise.race([
    once(worker, 'message', { signal }),
    once(worker, 'exit', { signal }).then(() => ['its thread ended']),
  ]).catch((error: Error) => [error.message]);
  await worker.terminate();
  return difference;
}
