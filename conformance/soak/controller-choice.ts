/**
 * Makes one of certain nodes the active controller.
 *
 * Errors  `Stalled` if no controller, or none of the wanted ones, becomes active.
 */

import { jsonOf, ZooKeeper } from '../driver/client/zookeeper.ts';
import type { Cluster } from '../driver/subject/cluster.ts';
import { ofMetadataLog } from '../testkit/cluster/controllers.ts';
import { type EnduringClient, Stalled } from './enduring-client.ts';

const path = '/controller';
/** With three controllers, of which one is wanted, about every second attempt succeeds. */
const mostAttempts = 30;

/** Returns the new controller if another node had to resign. */
type Choice = (
  client: EnduringClient,
  cluster: Cluster,
  wanted: readonly number[],
) => Promise<number | undefined>;

/** Only the active controller returns the quorum. The others may not answer yet. */
async function activeController(client: EnduringClient, cluster: Cluster): Promise<number | undefined> {
  for (const node of cluster.controllers) {
    const partition = (await client.ask(node, 'DescribeQuorum', 0, ofMetadataLog))?.topics[0]?.partitions[0];
    if (partition?.errorCode === 0) return partition.leaderId;
  }
  return undefined;
}

/** Restarts the active controller until a wanted one has followed it. */
export const chooseInQuorum: Choice = async (client, cluster, wanted) => {
  for (let attempt = 0; attempt < mostAttempts; attempt++) {
    const leader = await client.until('no controller is active', () => activeController(client, cluster));
    if (wanted.includes(leader)) return attempt === 0 ? undefined : leader;
    await cluster.restart(leader, 'clean');
  }
  throw new Stalled(`none of the controllers ${wanted.join(', ')} becomes active`);
};

/**
 * The other brokers are paused while `/controller` is deleted, so that only the wanted ones take part in the
 * election.
 */
export const chooseInZooKeeper: Choice = async (client, cluster, wanted) => {
  const zookeeper = await ZooKeeper.open({ client: client.client, cluster });
  const chosen = async (): Promise<number | undefined> => {
    const id = jsonOf(await zookeeper.get(path)).brokerid as number;
    return wanted.includes(id) ? id : undefined;
  };
  let paused: number[] = [];
  try {
    if ((await chosen()) !== undefined) return undefined;
    paused = cluster.nodes.filter((node) => !wanted.includes(node));
    for (const node of paused) await cluster.pause(node);
    await zookeeper.tryChange({ delete: path });
    return await client.until('none of the wanted brokers becomes the controller', chosen);
  } finally {
    for (const node of paused) await cluster.resume(node);
    await zookeeper.close();
  }
};
