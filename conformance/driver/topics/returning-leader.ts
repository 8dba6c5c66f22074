/**
 * Some subjects give topics more replicas than a case has asked for. Another replica then takes over during a
 * restart, so that the case would not see what the restarted broker has recovered. A preferred election makes
 * it the leader again.
 */
import type { Client } from '../client/client.ts';
import { CaseEnded } from '../endings.ts';
import { runningNodes, type Session } from '../subject/session.ts';
import { describeTopics } from './leaders.ts';

/** How long the broker may take to catch up and be elected. */
const returnMs = 10_000;
const timeoutMs = 3_000;

/**
 * Requests preferred elections until the node leads those partitions of the topics whose preferred leader it
 * is. Returns whether that has happened in time.
 */
export async function returnLeadership(
  session: Session,
  client: Client,
  node: number,
  topics: ReadonlySet<string>,
): Promise<boolean> {
  const version = session.common('ElectLeaders')?.min;
  const elect = async (): Promise<boolean> => {
    const topicPartitions = await ledElsewhere(session, client, node, topics);
    if (topicPartitions.length > 0 && version !== undefined)
      await client.tryRequest('ElectLeaders', version, { topicPartitions, timeoutMs }, { timeoutMs });
    return topicPartitions.length === 0;
  };

  try {
    return await client.within(returnMs, elect, (leads) => leads || version === undefined, {
      intervalMs: 200,
    });
  } catch (error) {
    // The cases of ElectLeaders report its bugs.
    if (error instanceof CaseEnded && error.ending.kind !== 'gone') return false;
    throw error;
  }
}

/**
 * Lists the partitions that prefer the node and have another leader, as the first broker with any sees them.
 */
async function ledElsewhere(
  session: Session,
  client: Client,
  node: number,
  topics: ReadonlySet<string>,
): Promise<{ topic: string; partitions: number[] }[]> {
  for (const { id } of runningNodes(session)) {
    const connection = await client.connect(id);
    const described = await describeTopics(session, connection, null);
    await connection.close();

    const found = described
      .map(({ name, partitions }) => ({
        topic: name ?? '',
        partitions: partitions
          .filter(({ replicaNodes, leaderId }) => replicaNodes[0] === node && leaderId !== node)
          .map(({ partitionIndex }) => partitionIndex),
      }))
      .filter(({ topic, partitions }) => topics.has(topic) && partitions.length > 0);
    if (found.length > 0) return found;
  }
  return [];
}
