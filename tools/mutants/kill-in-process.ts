/**
 * Runs the test of a mutant that ends or hangs a node. It gets a process of its own, because a node may not
 * start at all, or keep its test busy forever.
 */
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { TrialProcess } from './score/trial-process.ts';

/** A test counts as endless after this processor time plus a multiple of its time without the mutant. */
const leastEndlessAfterMs = 8_000;
const timesOfControl = 4;

/**
 * Returns whether the test does not pass. A node that is busy without progress lets it end at either limit,
 * that of the test or that of the processor time. Without the mutant the test takes `controlMs`.
 */
export async function failsInProcess(mutant: Mutant, caseId: string, controlMs: number): Promise<boolean> {
  const running = new TrialProcess({ onAtLoad: [mutant.id], replacements: [mutant], mutations: [] });
  const { verdict } = await running
    .run({
      caseId,
      release: mutant.release ?? newestRelease,
      mode: mutant.mode === 'zk' ? 'zk' : 'kraft',
      on: [],
      isRecording: false,
      isOneOperation: true,
      endlessAfterMs: leastEndlessAfterMs + timesOfControl * controlMs,
    })
    .finally(() => running.stop());
  return ['crash', 'endless', 'fail', 'inconclusive'].includes(verdict);
}
