/**
 * Tears an append of a node. A limit on the size of files lets the kernel write only the first bytes.
 *
 * Shape   the write fails, so the node knows that it is incomplete, and may exit. No synced byte is removed.
 */
import { execFile } from 'node:child_process';
import { lstat } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ClusterMember } from '../cluster-member.ts';
import { nonEmptyFilesBelow } from '../unsynced-data.ts';
import type { ActiveFault } from './active-fault.ts';

const run = promisify(execFile);
/** In most formats these end in a length, in a header and in a payload. */
const tornLengths = [3, 13, 41, 67];

/** Says why this machine cannot tear appends, if it cannot. */
export const whyNoTornAppend = (): Promise<string | undefined> =>
  Promise.all([run('prlimit', ['--version']), processesOf(process.pid)]).then(
    () => undefined,
    () => 'it needs prlimit of util-linux, and ps',
  );

async function processesOf(group: number): Promise<string[]> {
  const { stdout } = await run('ps', ['-A', '-o', 'pid=', '-o', 'pgid=']);
  const rows = stdout.split('\n').map((line) => line.trim().split(/\s+/));
  return rows.filter(([, pgid]) => Number(pgid) === group).map(([pid]) => pid!);
}

/**
 * Returns a fault that acts only when `hasStruck` is polled: once a file of the node has grown, it limits the
 * file size so that the next append is torn. The limit lasts until the node ends, and `onLimit` is called
 * before it is set.
 */
export function tearAppend(
  { node, plan: { dataDir } }: Pick<ClusterMember, 'node' | 'plan'>,
  choice: number,
  onLimit?: () => void,
): ActiveFault {
  const tornBytes = tornLengths[choice % tornLengths.length]!;
  const lastSizes = new Map<string, number>();
  let limit: { readonly path: string; readonly sizeBytes: number } | undefined;

  const sizeOf = async (path: string): Promise<number> =>
    (await lstat(join(dataDir, path)).catch(() => undefined))?.size ?? 0;
  const isTorn = async (): Promise<boolean> => !!limit && (await sizeOf(limit.path)) === limit.sizeBytes;

  const limitGrowingFile = async (): Promise<void> => {
    const files = await nonEmptyFilesBelow(dataDir);
    // The limit applies to all files, so a write to a larger one would fail first.
    const [largest] = files
      .filter(({ path, stats }) => stats.size > (lastSizes.get(path) ?? Infinity))
      .sort((a, b) => b.stats.size - a.stats.size);
    for (const { path, stats } of files) lastSizes.set(path, stats.size);
    if (!largest) return;

    await node.pause();
    onLimit?.();
    limit = { path: largest.path, sizeBytes: (await sizeOf(largest.path)) + tornBytes };
    // A process that has ended, or belongs to another user, gets no limit.
    for (const pid of await processesOf(node.pid!))
      await run('prlimit', ['--pid', pid, `--fsize=${limit.sizeBytes}`, '--core=0']).catch(() => undefined);
    await node.resume();
  };

  return {
    async hasStruck() {
      if (!limit) await limitGrowingFile();
      return !node.isRunning || (await isTorn());
    },
    end: async () =>
      (await isTorn()) ? `only ${tornBytes} bytes of an append to ${limit!.path} were written` : undefined,
  };
}
