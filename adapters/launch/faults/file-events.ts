/**
 * Freezes a node between two steps of its work on files, so that a kill meets that moment.
 *
 * Errors  none. If the system cannot watch the directory, the fault has no effect.
 */
import { Worker } from 'node:worker_threads';
import type { ClusterMember } from '../cluster-member.ts';
import type { ActiveFault } from './active-fault.ts';
import type { FileEvent, WatchOrder } from './file-watcher.ts';

const watcherFile = import.meta.url.endsWith('.ts') ? './file-watcher.ts' : './file-watcher.js';

/** Returns a sentence for the summary if this system reports file events too late for the fault. */
export const limitsOfFileEvents = (): string[] =>
  process.platform === 'darwin'
    ? ['A kill at a file often misses its moment, because macOS reports file events up to 50 ms late.']
    : [];

/**
 * Starts a watcher that freezes the node at its next file event whose kind is not in `struckKinds`. The end
 * of the fault resumes the node and adds that kind. If no such event came, it empties the set: the signal
 * races with the node, so each kind is worth another attempt.
 */
export async function freezeAtFileEvent(
  { node, plan }: Pick<ClusterMember, 'node' | 'plan'>,
  struckKinds: Set<string>,
): Promise<ActiveFault> {
  const workerData: WatchOrder = {
    directory: plan.dataDir,
    processGroup: node.pid!,
    ignoredKinds: [...struckKinds],
  };
  const watcher = new Worker(new URL(watcherFile, import.meta.url), { workerData });
  let struck: FileEvent | undefined;
  watcher.on('message', (event: FileEvent | undefined) => {
    struck = event;
  });

  // The first message says that the thread watches.
  await new Promise((resolve) => watcher.once('message', resolve).on('error', resolve));
  watcher.unref();

  return {
    hasStruck: async () => struck !== undefined,
    abandon: () => watcher.terminate(),

    async end() {
      await watcher.terminate();
      await node.resume();

      if (struck) struckKinds.add(struck.kind);
      else struckKinds.clear();
      return struck && `it was frozen when ${struck.text}`;
    },
  };
}
