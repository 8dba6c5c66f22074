/**
 * Makes one of certain brokers the controller of a cluster in ZooKeeper mode.
 *
 * Shape   the others are paused while `/controller` is deleted, so that only the wanted ones take part in the election.
 * Errors  `Stalled` if none of them becomes the controller.
 */

import { KafkaClient } from '../../driver/client/kafka-client.ts';
import { Transcript } from '../../driver/client/transcript.ts';
import { jsonOf, ZooKeeper } from '../../driver/client/zookeeper.ts';
import type { Cluster } from '../../driver/subject/cluster.ts';
import type { Session } from '../../driver/subject/session.ts';
import type { EnduringClient } from './enduring-client.ts';

const path = '/controller';

export interface ControllerChoice {
  readonly session: Session;
  readonly cluster: Cluster;
  readonly client: EnduringClient;
  /** The brokers that may be the controller. */
  readonly wanted: readonly number[];
}

/** Returns the new controller if another broker had to resign, otherwise `undefined`. */
export async function chooseController(choice: ControllerChoice): Promise<number | undefined> {
  const connections = new KafkaClient(choice.session, new Transcript());
  try {
    const zookeeper = await ZooKeeper.open({ client: connections, cluster: choice.cluster });
    const elected = await elect(zookeeper, choice);
    await zookeeper.close();
    return elected;
  } finally {
    await connections.dispose();
  }
}

async function elect(
  zookeeper: ZooKeeper,
  { cluster, client, wanted }: ControllerChoice,
): Promise<number | undefined> {
  const chosen = async (): Promise<number | undefined> => {
    const id = jsonOf(await zookeeper.get(path)).brokerid as number;
    return wanted.includes(id) ? id : undefined;
  };
  if ((await chosen()) !== undefined) return undefined;
  const others = cluster.nodes.filter((node) => !wanted.includes(node));
  for (const node of others) await cluster.pause(node);
  try {
    await zookeeper.tryChange({ delete: path });
    return await client.until('none of the wanted brokers becomes the controller', chosen);
  } finally {
    for (const node of others) await cluster.resume(node);
  }
}
