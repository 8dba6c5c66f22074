/**
 * Compares the metadata logs of a stopped cluster: at each offset that several nodes have, they must have the same batch.
 *
 * Shape   logs may begin and end at different offsets. `ktck check` compares each snapshot with the log before it, so that with equal logs
 *         an equal metadata offset means equal metadata.
 */
import type { Cluster } from '../../driver/subject/cluster.ts';
import { metadataTopic } from '../../inspect/names.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import { storedBatches } from './log-files.ts';
import { difference, type ReplicaLog } from './replica-logs.ts';

/** What is wrong, as sentences. In ZooKeeper mode there are no such logs. */
export async function metadataProblems(cluster: Cluster): Promise<string[]> {
  if (cluster.controllers.length === 0) return [];
  const logs = [...cluster.nodes, ...cluster.controllers].map(async (node) => ({
    node,
    batches: await storedBatches(cluster.disk(node), `${metadataTopic}-0`),
  }));
  return sharedDifferences(await Promise.all(logs)).map((problem) => `${metadataTopic}: ${problem}`);
}

/** Compares each log with the longest one, where both have batches. */
export function sharedDifferences(logs: readonly ReplicaLog[]): string[] {
  const endOf = ({ batches }: ReplicaLog): bigint => batches.at(-1)?.baseOffset ?? -1n;
  const longest = logs.reduce((one, other) => (endOf(other) > endOf(one) ? other : one));
  return logs.flatMap((log) => {
    const [first] = log.batches;
    if (first === undefined) return [`node ${log.node} has no batches`];
    const from = longest.batches[0]!.baseOffset > first.baseOffset ? longest.batches[0]! : first;
    const shared = ({ node, batches }: ReplicaLog): ReplicaLog => ({
      node,
      batches: batches.filter((batch) => isBetween(batch, from.baseOffset, endOf(log))),
    });
    return difference(shared(longest), shared(log));
  });
}

const isBetween = ({ baseOffset }: ParsedBatch, from: bigint, last: bigint): boolean =>
  baseOffset >= from && baseOffset <= last;
