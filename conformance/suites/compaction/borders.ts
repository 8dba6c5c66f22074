/**
 * Reads cleaner-offset-checkpoint: the offset up to which each partition of a log directory is clean.
 *
 * Units   offsets are bigint; directories are numbered as in log.dirs.
 */
import type { CaseContext } from '../../case.ts';
import { checkpointRows, textOf } from '../../testkit/files/partition-directory.ts';

export const borderFile = 'cleaner-offset-checkpoint';

/** The first dirty offset of partition 0 in the checkpoint of one log directory, or `undefined`. */
export async function borderIn(
  { cluster }: CaseContext,
  topic: string,
  directory = 0,
): Promise<bigint | undefined> {
  const rows = checkpointRows(await textOf(cluster.disk(cluster.nodes[0]!, directory), borderFile), 3);
  const row = rows?.find(([name, partition]) => name === topic && partition === '0');
  return row === undefined ? undefined : BigInt(row[2]!);
}

/** Reads the checkpoint until the offset is as wanted or the time is up; returns the last offset. */
export async function untilBorder(
  context: CaseContext,
  topic: string,
  directory: number,
  isWanted: (border: bigint | undefined) => boolean,
): Promise<bigint | undefined> {
  for (let attempt = 1; ; attempt++) {
    const border = await borderIn(context, topic, directory);
    if (isWanted(border) || attempt === 600) return border;
    await context.client.sleep(100);
  }
}
