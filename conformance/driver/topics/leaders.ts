/**
 * Partition leaders on a cluster of several nodes. Cases place their topics on the first node, or on the
 * replicas that they name; requests for partitions that are led by another node go to that node.
 *
 * Errors  `leaderOf` returns `undefined` if the partition has no leader, or one that is not among the nodes
 *         of the run.
 */

import type { ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Requester } from '../client/client.ts';
import type { NamedPartition } from '../client/destinations.ts';
import { unexpected } from '../endings.ts';
import { perform } from '../subject/perform.ts';
import { versionUpTo } from '../subject/ranges.ts';
import type { Session } from '../subject/session.ts';
import { thresholds } from '../thresholds.ts';
import { poll } from '../waits.ts';

/**
 * The fields of a CreateTopics request that assign every partition to these nodes, the preferred leader
 * first.
 */
export const assignedTo = (brokerIds: readonly number[], partitions: number): Tree => ({
  numPartitions: -1,
  replicationFactor: -1,
  assignments: Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: [...brokerIds],
  })),
});

/**
 * The leader of each partition. While Metadata names a node that the runner has stopped, it asks again: the
 * cluster has not noticed yet. A timeout ends the case.
 */
export async function runningLeadersOf(
  session: Session,
  connection: Requester,
  partitions: readonly NamedPartition[],
): Promise<(number | undefined)[]> {
  const isStopped = (leader: number | undefined): boolean =>
    leader !== undefined && !!session.isStopped?.(leader);
  const { value: leaders, timedOut } = await poll(
    async (ms) => await perform(session.subject, 'time.advance', { ms }),
    async () => await leadersOf(session, connection, partitions),
    (found) => !found.some(isStopped),
    { timeoutMs: thresholds.recoveryMs },
  );
  if (!timedOut) return leaders;
  const { topic, partition } = partitions[leaders.findIndex(isStopped)]!;
  return unexpected('no-new-leader', `${topic}-${partition} is still led by a node that was stopped`);
}

/**
 * Whether the topic, or this partition of it, lacks a leader although the requirements promise a failover:
 * the runner has stopped one broker, which has one of at least three replicas, and the others are in sync.
 */
export async function isFailoverOverdue(
  session: Session,
  connection: Requester,
  topic: string,
  partition?: number,
): Promise<boolean> {
  const [lost, ...others] = session.nodes.filter(({ id }) => session.isStopped?.(id));
  const isControllerLost = [...(session.controllers ?? []), session.zookeeper].some(
    (node) => node !== undefined && session.isStopped?.(node),
  );
  if (lost === undefined || others.length > 0 || isControllerLost) return false;

  const [found] = await describeTopics(session, connection, [topic]);
  return (found?.partitions ?? []).some(
    ({ partitionIndex, leaderId, replicaNodes, isrNodes }) =>
      partitionIndex === (partition ?? partitionIndex) &&
      (leaderId === -1 || leaderId === lost.id) &&
      replicaNodes.length >= 3 &&
      replicaNodes.includes(lost.id) &&
      replicaNodes.every((id) => id === lost.id || isrNodes.includes(id)),
  );
}

/** The node that leads the partition, from one Metadata request. */
export const leaderOf = async (
  session: Session,
  connection: Requester,
  topic: string,
  partition: number,
): Promise<number | undefined> =>
  (await leadersOf(session, connection, [{ topic, partition, isId: false }]))[0];

/**
 * Returns the leader of each partition, from one Metadata request. Topics that are known only by id are
 * looked up in the list of all topics, and so are those that a request by name could create.
 */
async function leadersOf(
  session: Session,
  connection: Requester,
  partitions: readonly NamedPartition[],
): Promise<(number | undefined)[]> {
  const needsAll = session.learnt?.createsNamedTopics || partitions.some(({ isId }) => isId);
  const names = needsAll ? null : [...new Set(partitions.map(({ topic }) => topic))];
  const described = await describeTopics(session, connection, names);
  return partitions.map(({ topic, isId, partition }) => {
    const found = described.find((each) => (isId ? each.topicId : each.name) === topic);
    const leader = found?.partitions.find((row) => row.partitionIndex === partition)?.leaderId;
    return session.nodes.find(({ id }) => id === leader)?.id;
  });
}

export type DescribedTopic = ResponseOf<'Metadata'>['topics'][number];

/** The topics in one Metadata response, for these names or for all; creates none from version 4 on. */
export async function describeTopics(
  session: Session,
  connection: Requester,
  names: readonly string[] | null,
): Promise<readonly DescribedTopic[]> {
  const range = session.common('Metadata');
  if (!range) return [];
  const version = versionUpTo(range, names === null ? 12 : 9);
  const body = await connection.call('Metadata', version, {
    topics: names?.map((name) => ({ name })) ?? (version === 0 ? [] : null),
    ...(version >= 4 ? { allowAutoTopicCreation: false } : {}),
  });
  return body.topics;
}
