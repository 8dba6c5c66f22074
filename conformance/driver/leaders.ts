/**
 * Partition leaders on a cluster of several nodes. Cases place their topics on the first node, or on the replicas that they name; requests
 * for partitions that are led by another node go to that node.
 *
 * Errors  `leaderOf` returns `undefined` if the partition has no leader, or one that is not among the nodes of the run.
 */
import type { Tree } from '../wire/tree.ts';
import type { Requester } from './client.ts';
import { type NamedPartition, rowsOf } from './destinations.ts';
import { unexpected } from './endings.ts';
import { perform } from './perform.ts';
import { versionUpTo } from './ranges.ts';
import type { Session } from './session.ts';

/** The fields of a CreateTopics request that assign every partition to these nodes, the preferred leader first. */
export const assignedTo = (brokerIds: readonly number[], partitions: number): Tree => ({
  numPartitions: -1,
  replicationFactor: -1,
  assignments: Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: [...brokerIds],
  })),
});

const mostAttempts = 600;

/**
 * The leader of each partition. While Metadata names a node that the runner has stopped, it asks again: the cluster has not noticed yet.
 * Attempts are counted, not time, so that a busy machine gets more of it.
 */
export async function runningLeadersOf(
  session: Session,
  connection: Requester,
  partitions: readonly NamedPartition[],
): Promise<(number | undefined)[]> {
  for (let attempt = 0; ; attempt++) {
    const leaders = await leadersOf(session, connection, partitions);
    const orphaned = partitions.find(
      (_, at) => leaders[at] !== undefined && session.isStopped?.(leaders[at]),
    );
    if (!orphaned) return leaders;
    if (attempt === mostAttempts) {
      const { topic, partition } = orphaned;
      unexpected('no-new-leader', `${topic}-${partition} is still led by a node that was stopped`);
    }
    await perform(session.subject, 'time.advance', { ms: 100 });
  }
}

/** The node that leads the partition, from one Metadata request. */
export const leaderOf = async (
  session: Session,
  connection: Requester,
  topic: string,
  partition: number,
): Promise<number | undefined> =>
  (await leadersOf(session, connection, [{ topic, partition, isId: false }]))[0];

/** Topics that are known only by id are looked up in the list of all topics. */
async function leadersOf(
  session: Session,
  connection: Requester,
  partitions: readonly NamedPartition[],
): Promise<(number | undefined)[]> {
  const hasIds = partitions.some(({ isId }) => isId);
  const names = hasIds ? null : [...new Set(partitions.map(({ topic }) => topic))];
  const described = await describeTopics(session, connection, names);
  return partitions.map(({ topic, isId, partition }) => {
    const found = described.find((each) => (isId ? each.topicId : each.name) === topic);
    const leader = rowsOf(found?.partitions).find((row) => row.partitionIndex === partition)?.leaderId;
    return session.nodes.find(({ id }) => id === leader)?.id;
  });
}

/** The topics in one Metadata response, for these names or for all; creates none from version 4 on. */
export async function describeTopics(
  session: Session,
  connection: Requester,
  names: readonly string[] | null,
): Promise<readonly Tree[]> {
  const range = session.common('Metadata');
  if (!range) return [];
  const version = versionUpTo(range, names === null ? 12 : 9);
  const body = await connection.call('Metadata', version, {
    topics: names?.map((name) => ({ name })) ?? (version === 0 ? [] : null),
    ...(version >= 4 ? { allowAutoTopicCreation: false } : {}),
  });
  return rowsOf(body.topics);
}
