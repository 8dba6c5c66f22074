/**
 * Several fake brokers in ZooKeeper mode: their registration, their proposals as leaders, and
 * what the controller stores for them.
 */

import type { CaseContext } from '../../case.ts';
import type { Client, NodeRequest } from '../../driver/client/client.ts';
import { jsonOf, type ZooKeeper } from '../../driver/client/zookeeper.ts';
import { untilListed } from '../cluster/replicas.ts';
import { readStateZnode } from '../cluster/zk-topics.ts';
import { FakeZkBroker, requestedPartitions } from './fake-zk-broker.ts';
import { isApi } from './own-requests.ts';

/** Registers a broker, and waits until Metadata lists it. */
export async function joinFakeBroker(
  context: Pick<CaseContext, 'client' | 'cluster'>,
  id: number,
  rack?: string | null,
): Promise<FakeZkBroker> {
  const { client, cluster } = context;
  const fake = await FakeZkBroker.open(context, id);
  const registration = await fake.registration(cluster.nodes[0]!);
  await fake.register(context, rack === undefined ? registration : { ...registration, rack });
  await untilListed(client, id, 'MEM-007');
  return fake;
}

/**
 * Proposes an ISR for partition 0 with AlterPartition, with the epochs of its state znode. Returns the error
 * code.
 */
export async function errorOfProposal(
  client: Client,
  leader: FakeZkBroker,
  topic: string,
  isr: readonly number[],
): Promise<number | undefined> {
  const state = await readStateZnode(leader.zookeeper, topic);
  const partition = {
    partitionIndex: 0,
    leaderEpoch: state?.leaderEpoch ?? -1,
    partitionEpoch: state?.partitionEpoch ?? -1,
    newIsrWithEpochs: isr.map((brokerId) => ({ brokerId, brokerEpoch: -1n })),
    leaderRecoveryState: 0,
  };
  const topics = [{ topicId: await client.topicId(topic), partitions: [partition] }];
  const answer = await client.call('AlterPartition', 3, {
    brokerId: leader.id,
    brokerEpoch: leader.epoch,
    topics,
  });
  return answer.errorCode || answer.topics[0]?.partitions[0]?.errorCode;
}

/** Whether the broker gets StopReplica for the topic with this `delete_partition`. */
export async function getsStopReplica(
  fake: FakeZkBroker,
  topic: string,
  deletePartition: boolean,
): Promise<boolean> {
  const isSeen = (requests: readonly NodeRequest[]): boolean =>
    requests
      .filter(isApi('StopReplica'))
      .flatMap(requestedPartitions)
      .some((row) => row.topic === topic && row.deletePartition === deletePartition);
  return isSeen(await fake.eventually(isSeen));
}

/** Whether the znode of the topic disappears while these brokers answer the controller. */
export async function isTopicZnodeDeleted(
  client: Client,
  fakes: readonly FakeZkBroker[],
  topic: string,
): Promise<boolean> {
  const isGone = async (): Promise<boolean> => {
    for (const fake of fakes) {
      for (let seen = -1; seen < fake.requests.length; await fake.serve()) seen = fake.requests.length;
    }
    return (await fakes[0]!.zookeeper.get(`/brokers/topics/${topic}`)) === undefined;
  };
  return await client.eventually(isGone, Boolean);
}

/** The replicas of each partition in the znode of the topic. */
export const storedReplicas = async (zookeeper: ZooKeeper, topic: string): Promise<(readonly number[])[]> =>
  Object.values(
    jsonOf(await zookeeper.get(`/brokers/topics/${topic}`)).partitions ?? {},
  ) as (readonly number[])[];
