/**
 * Topics of a cluster in ZooKeeper mode: their creation with any replicas, and the znodes of their
 * partitions.
 */

import type { Client } from '../../driver/client/client.ts';
import { jsonOf, type ZooKeeper } from '../../driver/client/zookeeper.ts';
import { promised } from '../../driver/waits.ts';
import { partitionState } from './replicas.ts';

export interface ZkClients {
  readonly client: Client;
  readonly zookeeper: ZooKeeper;
}

/** Creates the znode of a topic with these replicas, and does not wait for the controller. */
export async function storeAssignment(
  zookeeper: ZooKeeper,
  topic: string,
  replicas: readonly (readonly number[])[],
): Promise<void> {
  const data = JSON.stringify({ version: 1, partitions: { ...replicas } });
  await zookeeper.change({ create: `/brokers/topics/${topic}`, data });
}

/**
 * Creates a topic by its znode, and waits until Metadata shows a leader. Unlike in CreateTopics, partitions
 * may have different numbers of replicas. Brokers may be absent, but not those of all partitions.
 */
export async function createTopicByZnode(
  { client, zookeeper }: ZkClients,
  topic: string,
  replicas: readonly (readonly number[])[],
): Promise<void> {
  await storeAssignment(zookeeper, topic, replicas);
  const live = await zookeeper.children('/brokers/ids');
  const partition = replicas.findIndex((ids) => ids.some((id) => live.includes(String(id))));
  await client.waitFor(
    promised('STM-010', `a leader of ${topic}-${partition}`),
    async () => await partitionState(client, topic, { partition }),
    ({ leader }) => leader !== -1,
  );
}

/** Sends CreateTopics with these replicas, and returns the error code. */
export async function errorOfCreation(
  client: Client,
  name: string,
  replicas: readonly (readonly number[])[],
  validateOnly = false,
): Promise<number> {
  const assignments = replicas.map((brokerIds, partitionIndex) => ({
    partitionIndex,
    brokerIds: [...brokerIds],
  }));
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
  const body = { topics: [topic], timeoutMs: 3_000, validateOnly };
  const answer = await client.call('CreateTopics', client.version('CreateTopics', 7), body);
  return answer.topics[0]!.errorCode;
}

/** A partition as its state znode has it. */
export interface StoredPartition {
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  readonly controllerEpoch: number;
  /** The version of the znode. */
  readonly partitionEpoch: number;
}

/** The path of a partition's state znode. */
export const statePath = (topic: string, partition = 0): string =>
  `/brokers/topics/${topic}/partitions/${partition}/state`;

/** Reads the state of a partition from ZooKeeper; `undefined` if it has none, or a malformed one. */
export async function readStateZnode(
  zookeeper: ZooKeeper,
  topic: string,
  partition = 0,
): Promise<StoredPartition | undefined> {
  const znode = await zookeeper.get(statePath(topic, partition));
  if (znode === undefined) return undefined;
  const { leader, leader_epoch: leaderEpoch, isr, controller_epoch: controllerEpoch } = jsonOf(znode);
  if (!Array.isArray(isr) || typeof leaderEpoch !== 'number') return undefined;
  return {
    leader: leader as number,
    leaderEpoch,
    isr: isr as readonly number[],
    controllerEpoch: controllerEpoch as number,
    partitionEpoch: znode.version,
  };
}

type Condition = (state: StoredPartition) => boolean;

/** Waits for a stored state, and returns the last one for the check that follows. */
export const eventualStateZnode = async (
  { client, zookeeper }: ZkClients,
  topic: string,
  partition: number,
  isDone: Condition,
): Promise<StoredPartition | undefined> =>
  await client.eventually(
    async () => await readStateZnode(zookeeper, topic, partition),
    (state) => state !== undefined && isDone(state),
  );

/**
 * Waits for a stored state, by default for the first one, which STM-003 promises. A timeout ends the case as
 * `awaited` says.
 */
export const untilStateZnode = async (
  { client, zookeeper }: ZkClients,
  topic: string,
  partition: number,
  isDone: Condition = () => true,
  awaited = promised('STM-003', `the state znode of ${topic}-${partition}`),
): Promise<StoredPartition> =>
  await client.waitFor(awaited, async () => await readStateZnode(zookeeper, topic, partition), isDone);
