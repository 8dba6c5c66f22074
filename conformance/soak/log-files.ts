/** The log files of a partition: read them, and take away what a power failure would take. */

import type { Cluster, NodeDisk } from '../driver/subject/cluster.ts';
import {
  checkpointOffset,
  namesIn,
  recoveryPoints,
  segmentsOf,
} from '../testkit/files/partition-directory.ts';
import { lastOffset } from '../wire/batch.ts';
import type { ReplicaLog } from './replica-logs.ts';

/** All complete batches that these nodes have of a partition. */
export async function storedLogs(
  cluster: Cluster,
  topic: string,
  partition: number,
  nodes = cluster.nodes,
): Promise<ReplicaLog[]> {
  const logOf = async (node: number): Promise<ReplicaLog> => {
    const segments = await segmentsOf(cluster.disk(node), topic, partition);
    return { node, batches: segments.flatMap(({ stream }) => stream.batches) };
  };
  return await Promise.all(nodes.map(logOf));
}

/**
 * Cuts the last segment of a stopped node somewhere behind its recovery point, as a power failure does with
 * what was not flushed. Returns the number of bytes that are gone. Older segments are left intact.
 */
export async function loseUnflushed(
  disk: NodeDisk,
  topic: string,
  partition: number,
  random: (bound: number) => number,
): Promise<number> {
  if (!(await namesIn(disk, '')).includes(`${topic}-${partition}`)) return 0;
  const last = (await segmentsOf(disk, topic, partition)).at(-1);
  const flushedOffset = (await checkpointOffset(disk, recoveryPoints, topic, partition)) ?? 0n;
  const unflushed = last?.stream.batches.find((batch) => lastOffset(batch) >= flushedOffset);
  if (!last || !unflushed) return 0;
  const sizeBytes = unflushed.position + random(last.sizeBytes - unflushed.position);
  await disk.truncate(`${last.stem}.log`, sizeBytes);
  return last.sizeBytes - sizeBytes;
}
