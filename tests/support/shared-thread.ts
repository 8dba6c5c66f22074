/**
 * Runs one mutant after another in the same thread, which keeps the unchanged modules of the reference loaded
 * and optimised. With `KTCK_ALL_CASES=1`, as in the nightly workflow, each mutant has a fresh thread instead.
 */
import { Worker } from 'node:worker_threads';
import { openMutant } from '../../adapters/reference/mutant-adapter.ts';
import { freshThreads, MutantThread, type MutantThreads } from '../../adapters/reference/mutant-thread.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import type { Bug } from '../../conformance/mutants/source/format.ts';
import { isThorough } from './sim-run.ts';

/** A thread never frees the modules of its mutants, which take about 6 MB each. */
const mostMutants = 100;

const mutantsOf = new WeakMap<MutantThread, number>();
let spare: MutantThread | undefined;

const startThread = (): MutantThread =>
  new MutantThread(
    // Node.js calls its function that removes types experimental.
    new Worker(new URL('./shared-worker.ts', import.meta.url), {
      execArgv: ['--disable-warning=ExperimentalWarning'],
    }),
  );

const sharedThreads: MutantThreads = {
  async take(mutant, seed) {
    const thread = spare?.isIdle ? spare : startThread();
    spare = undefined;
    mutantsOf.set(thread, (mutantsOf.get(thread) ?? 0) + 1);

    thread.worker.ref();
    thread.worker.postMessage({ mutant, seed });
    return await thread.loaded();
  },

  async release(thread) {
    if (spare || !thread.isIdle || mutantsOf.get(thread)! >= mostMutants)
      return await freshThreads.release(thread);
    spare = thread;
    thread.worker.unref();
  },
};

/** Opens a mutant as `openMutant` does. The next mutant gets its thread once it has been stopped. */
export const openInSharedThread = async (mutant: Bug, address: string, seed: number): Promise<Subject> =>
  await openMutant(mutant, address, seed, isThorough ? freshThreads : sharedThreads);
