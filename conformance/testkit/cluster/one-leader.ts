/** Partitions for one request, also on a cluster that places the partitions itself. */
import type { CaseContext } from '../../case.ts';

export interface LedTogether {
  readonly topicId: string;
  /** The partitions besides 0 that its leader leads too. */
  readonly others: readonly number[];
}

/** Creates a topic with so many partitions that an even placement gives `count` of them to each broker. */
export async function createWithOneLeader(
  { client, cluster, untestable }: CaseContext,
  topic: string,
  count: number,
): Promise<LedTogether> {
  const partitions = client.versions('CreateTopics') ? count * cluster.nodes.length : count;
  const { topicId } = await client.createTopic(topic, { partitions, mayHaveMore: true });
  const leader = await client.leaderOf(topic, 0);
  const others: number[] = [];
  for (let index = 1; index < partitions && others.length < count - 1; index++)
    if ((await client.leaderOf(topic, index)) === leader) others.push(index);
  if (others.length < count - 1) untestable(`the case needs ${count} partitions with one leader`);
  return { topicId, others };
}
