/** Reads cleaner-offset-checkpoint, which has the first dirty offset of each partition of a log directory. */

import type { CaseContext } from '../../case.ts';
import { checkpointOffset, cleanerOffsetFile } from '../../testkit/files/partition-directory.ts';

const timeoutMs = 60_000;

/** The first dirty offset of partition 0, or `undefined`. Directories are numbered as in log.dirs. */
export const firstDirtyOffset = (
  { cluster }: CaseContext,
  topic: string,
  directory = 0,
): Promise<bigint | undefined> =>
  checkpointOffset(cluster.disk(cluster.nodes[0]!, directory), cleanerOffsetFile, topic);

/** Returns the last offset after a timeout; the checks that follow show whether the cleaner has run. */
export const untilDirtyOffset = (
  context: CaseContext,
  topic: string,
  directory: number,
  isDone: (offset: bigint | undefined) => boolean,
): Promise<bigint | undefined> =>
  context.client.within(timeoutMs, () => firstDirtyOffset(context, topic, directory), isDone);
