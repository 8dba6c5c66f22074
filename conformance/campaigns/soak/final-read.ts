/** What the final read of a soak needs besides its readers, however the soak has ended. */
import type { Cluster } from '../../driver/cluster.ts';
import { vanishedAmong } from '../../testkit/cluster/vanished-partitions.ts';
import { type EnduringClient, finalReadMs } from './enduring-client.ts';
import type { Finding } from './history.ts';

/** Situations end their own faults. This starts the nodes that have crashed, if that is possible. */
export async function startEndedNodes(cluster: Cluster): Promise<void> {
  for (const nodes of [cluster.controllers, cluster.nodes])
    await Promise.allSettled(
      nodes.map(async (node) => (await cluster.isAlive(node)) || (await cluster.start(node))),
    );
}

/** The loss, if no broker knows some of these acknowledged partitions. */
export async function lossAmong(
  client: EnduringClient,
  partitions: readonly { readonly topic: string; readonly index: number }[],
): Promise<Finding | undefined> {
  const read = async (): Promise<typeof partitions> => await vanishedAmong(client, partitions);
  const [first, ...others] = await client.lastWithin(finalReadMs, read, ({ length }) => length === 0);
  if (first === undefined) return undefined;
  const partition = `${first.topic}-${first.index}`;
  const message = `no broker knows the partition ${partition}${others.length > 0 ? ` (and ${others.length} more)` : ''}`;
  return { requirement: 'GUA-010', consequence: 'lost', message, partition };
}
