/**
 * The thread of shared-thread.ts.
 *
 * Shape   a message either opens the next mutant, or is an operation for the current one.
 * Errors  a mutant that cannot be loaded ends the thread.
 */
import { parentPort } from 'node:worker_threads';
import { resolveSourcesQuickly } from '../../adapters/common/resolve-sources.ts';
import type { OperationName } from '../../conformance/driver/subject/operations.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import type { Bug } from '../../conformance/mutants/source/format.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { loadInThread } from './mutant-in-thread.ts';

type Message =
  | { readonly mutant: Bug; readonly seed: number }
  | { readonly id: number; readonly name: OperationName; readonly args: never };

resolveSourcesQuickly();
let subject: Subject;

parentPort!.on('message', async (message: Message) => {
  if ('mutant' in message) {
    const open = await loadInThread(message.mutant);
    subject = await open({ release: newestRelease, ...message.mutant }, undefined, message.seed);
    parentPort!.postMessage({ ready: true });
  } else {
    const answer = await subject.call(message.name, message.args);
    parentPort!.postMessage({ id: message.id, answer, nowMs: subject.virtualMs!() });
  }
});
