/**
 * The active controller of a cluster in KRaft mode: finds it, and makes one of certain controllers active.
 *
 * Errors  `Stalled` if no controller, or none of the wanted ones, becomes active.
 */
import type { Cluster } from '../../driver/subject/cluster.ts';
import type { Tree } from '../../wire/tree.ts';
import { type EnduringClient, Stalled } from './enduring-client.ts';

/** Only the active controller returns the quorum. */
const describeQuorum = {
  topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
};
/** With three controllers, of which one is wanted, about every second attempt succeeds. */
const mostAttempts = 30;

export async function activeController(
  client: EnduringClient,
  controllers: readonly number[],
): Promise<number> {
  return await client.until('no controller is active', async () => {
    for (const node of controllers) {
      const answer = await client.ask(node, 'DescribeQuorum', 0, describeQuorum);
      const [topic] = (answer?.topics ?? []) as readonly Tree[];
      const [partition] = (topic?.partitions ?? []) as readonly Tree[];
      if (partition?.errorCode === 0) return partition.leaderId as number;
    }
    return undefined;
  });
}

/** Restarts the active controller until a wanted one has followed it. Returns that one if another was active before. */
export async function activate(
  client: EnduringClient,
  cluster: Cluster,
  wanted: readonly number[],
): Promise<number | undefined> {
  for (let attempt = 0; attempt < mostAttempts; attempt++) {
    const active = await activeController(client, cluster.controllers);
    if (wanted.includes(active)) return attempt === 0 ? undefined : active;
    await cluster.restart(active, 'clean');
  }
  throw new Stalled(`none of the controllers ${wanted.join(', ')} becomes active`);
}
