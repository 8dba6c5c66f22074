/**
 * The requests that `errors-during-a-fault` sends again and again while one broker is lost. All are valid,
 * and depend on that broker as their leader or coordinator.
 */
import type { faultErrors } from '../../../spec/protocol/fault-errors.ts';
import type { CaseContext } from '../../case.ts';
import { fetchBody, listOffsetsBody } from '../../driver/client/data-requests.ts';
import { Coordinator } from '../../testkit/cluster/coordinator.ts';
import type { Partition } from '../../testkit/cluster/partition-requests.ts';
import { ClassicRequests } from '../../testkit/groups/classic-requests.ts';
import { Commits, commitApis, commitRequest, topicsToCommit } from '../../testkit/groups/commits.ts';
import { openFailoverProducer } from '../../testkit/producers/failover-producer.ts';
import { producerIdRequest } from '../../testkit/producers/producer-ids.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import type { Request } from '../../wire/messages.ts';

export type ValidRequest = Request<keyof typeof faultErrors>;

/** The broker that will be lost, a partition that it leads, and one that it follows. */
export interface Roles {
  readonly node: number;
  readonly led: Partition;
  readonly followed: Partition;
}

const timeoutMs = 200;

export async function partitionRequests(partition: Partition, value: string): Promise<ValidRequest[]> {
  const { topic, index, brokers } = partition;
  const { client } = brokers;
  const place = { topic, id: '', partition: index };
  const [metadata, fetch] = [client.version('Metadata', 9), client.version('Fetch', 12)];
  const listOffsets = client.version('ListOffsets', 7);
  const requests: ValidRequest[] = [
    ['Metadata', metadata, { topics: [{ name: topic }] }],
    partition.produceRequest(await partition.batchOf(value), { timeoutMs }),
    ['Fetch', fetch, fetchBody(fetch, { ...place, offset: 0n, maxWaitMs: 0 })],
    ['ListOffsets', listOffsets, listOffsetsBody(listOffsets, { ...place, timestamp: -1n })],
  ];
  if (!client.versions('OffsetForLeaderEpoch')) return requests;
  const version = client.version('OffsetForLeaderEpoch', 4);
  const topics = [{ topic, partitions: [{ partition: index, leaderEpoch: 0 }] }];
  return [...requests, ['OffsetForLeaderEpoch', version, { ...(version >= 3 && { replicaId: -1 }), topics }]];
}

/**
 * Returns the requests of a group whose coordinator is `node`. The member is unknown to the coordinator, so
 * that no request waits for a rebalance.
 */
export async function groupRequests(context: CaseContext, { node, led }: Roles): Promise<ValidRequest[]> {
  if (!context.canCheck(commitApis)) return [];
  const { client, topicName } = context;
  const coordinator = await Coordinator.on(node, led.brokers, 'group', topicName, 'group');
  const { key } = coordinator;
  const commit = commitRequest(led.brokers, key, topicsToCommit(led.topic, 0, 1n));
  await coordinator.ask(commit);
  const ofOffsets: ValidRequest[] = [
    ['FindCoordinator', client.version('FindCoordinator', 3), { key }],
    commit,
    new Commits(coordinator, led.topic, 1).fetchRequest,
  ];
  if (!context.canCheck({ JoinGroup: 0, SyncGroup: 0, Heartbeat: 0 })) return ofOffsets;
  const member = Object.assign(new ClassicRequests(key), { id: 'removed', generation: 1 });
  return [
    ...ofOffsets,
    member.joinRequest(client.version('JoinGroup', 7)),
    member.syncRequest(client.version('SyncGroup', 5), 'range'),
    member.heartbeatRequest(client.version('Heartbeat', 4)),
  ];
}

/**
 * Returns the requests of transactions whose coordinator is `node`. The first batch and the first offsets go
 * to other brokers, which may have to ask that coordinator.
 */
export async function transactionRequests(
  context: CaseContext,
  { node, followed }: Roles,
): Promise<ValidRequest[]> {
  if (!context.canCheck(transactionApis)) return [];
  const { client, topicName } = context;
  const { brokers, topic, index } = followed;
  const begin = async (name: string) => {
    const coordinator = await Coordinator.on(node, brokers, 'transaction', topicName, name);
    const producer = await openFailoverProducer(coordinator);
    await producer.add(topic, index);
    return producer;
  };
  const [writing, ending] = [await begin('writing'), await begin('ending')];
  const { key: transactionalId } = await Coordinator.on(node, brokers, 'transaction', topicName, 'starting');
  const records = [await followed.recordOf('in a transaction')];
  const [, version, produce] = writing.produceRequest(topic, records, { partition: index });
  const requests: ValidRequest[] = [
    ['Produce', version, { ...produce, timeoutMs }],
    writing.addRequest([[topic, index]]),
    ending.endRequest(false),
    producerIdRequest(client),
    [
      'InitProducerId',
      client.version('InitProducerId', 4),
      { transactionalId, transactionTimeoutMs: 60_000 },
    ],
  ];
  if (!context.canCheck({ ...commitApis, AddOffsetsToTxn: 0, TxnOffsetCommit: 0 })) return requests;
  const { key: groupId } = await Coordinator.on(
    brokers.others(node)[0]!,
    brokers,
    'group',
    topicName,
    'other',
  );
  await writing.addOffsets(groupId);
  return [
    ...requests,
    writing.addOffsetsRequest(groupId),
    writing.commitOffsetsRequest({ groupId, topics: topicsToCommit(topic, 0, 1n) }),
  ];
}
