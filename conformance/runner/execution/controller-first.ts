/**
 * Makes the controller of a cluster in ZooKeeper mode its first node. Cases place partitions there and cut
 * off the other brokers: the leader could not change its ISR if one of those were the controller.
 */
import { KafkaClient } from '../../driver/client/kafka-client.ts';
import { Transcript } from '../../driver/client/transcript.ts';
import type { NodeAddress } from '../../driver/subject/operations.ts';
import type { Session } from '../../driver/subject/session.ts';

/** Returns the session with the node that takes administrative requests first in `nodes`. */
export async function withControllerFirst(session: Session): Promise<Session> {
  const client = new KafkaClient(session, new Transcript());
  const controller = await client.administrator();
  await client.dispose();
  const isFirst = ({ id }: NodeAddress): number => (id === controller ? 0 : 1);
  return { ...session, nodes: session.nodes.toSorted((one, other) => isFirst(one) - isFirst(other)) };
}
