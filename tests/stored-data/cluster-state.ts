/**
 * The state that the stored clusters have: records, a group of each protocol with offsets, and a committed,
 * an aborted and an open transaction. `writeState` makes it, and `stateOf` reads it as lines of text.
 *
 * Shape   ZooKeeper mode has no consumer protocol.
 */
import type { Client } from '../../conformance/driver/client/client.ts';
import { produceBody } from '../../conformance/driver/client/data-requests.ts';
import { preparation } from '../../conformance/driver/waits.ts';
import { ClassicRequests, encodeText } from '../../conformance/testkit/groups/classic-requests.ts';
import { TransactionalProducer } from '../../conformance/testkit/producers/transactional-producer.ts';
import { textBatch } from '../../conformance/testkit/records/batches.ts';
import type { RecordSpec } from '../../conformance/wire/batch.ts';
import type { Api, RequestOf, ResponseOf } from '../../conformance/wire/messages.ts';
import { batchesIn } from '../../reference/core/records/batch-cursor.ts';
import { isControlBatch, sizeInBytes } from '../../reference/core/records/batch-header.ts';
import { readRecords } from '../../reference/core/records/read-batch.ts';
import { compression } from '../../reference/testing/disk-log.ts';
import { hasError } from '../support/has-error.ts';

export const shapes = ['single', 'kraft', 'zk'] as const;
export type Shape = (typeof shapes)[number];

export const brokersOf = (shape: Shape): number => (shape === 'single' ? 1 : 2);

const TOPIC = 'orders';
const TRANSACTIONS = ['committed', 'aborted', 'open'];
const A_DAY_MS = '86400000';

/** Small internal topics. Nothing expires while a test looks, however old the files are. */
export const settingsOf = (shape: Shape): Record<string, string> => ({
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '2',
  'offsets.topic.replication.factor': shape === 'single' ? '1' : '2',
  'offsets.retention.minutes': '2147483647',
  'transaction.state.log.num.partitions': '2',
  'transaction.state.log.replication.factor': shape === 'single' ? '1' : '2',
  'transaction.state.log.min.isr': '1',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': A_DAY_MS,
  'log.retention.ms': '-1',
  ...(shape !== 'zk' && {
    'group.consumer.session.timeout.ms': A_DAY_MS,
    'group.consumer.max.session.timeout.ms': A_DAY_MS,
  }),
});

const textOf = (bytes: Uint8Array | null): string => new TextDecoder().decode(bytes ?? undefined);
const offsetOf = (partitionIndex: number, committedOffset: bigint) => [
  {
    name: TOPIC,
    partitions: [{ partitionIndex, committedOffset, committedMetadata: `at ${committedOffset}` }],
  },
];

export const recordOf = (value: string): RecordSpec => ({ key: null, value, timestamp: BigInt(Date.now()) });

/** Repeats a request until its response has no error code and is as wanted. */
export async function accepted<Name extends Api>(
  client: Client,
  api: Name,
  version: number,
  body: RequestOf<Name>,
  isWanted: (response: ResponseOf<Name>) => boolean = () => true,
): Promise<ResponseOf<Name>> {
  return await client.waitFor(
    preparation(`a broker that accepts ${api}`),
    async () => await client.call(api, version, body),
    (response) => !hasError(response) && isWanted(response),
    { intervalMs: 50 },
  );
}

export const producerOf = (client: Client, transactionalId: string): TransactionalProducer =>
  new TransactionalProducer(client, transactionalId, {
    timeoutMs: 900_000,
    versions: { InitProducerId: 4, Produce: 9, TxnOffsetCommit: 3, EndTxn: 3 },
    send: async (request) => await accepted(client, ...request),
  });

export async function writeState(client: Client, shape: Shape): Promise<void> {
  const topics = [{ name: TOPIC, numPartitions: 2, replicationFactor: brokersOf(shape) }];
  await accepted(client, 'CreateTopics', 7, { topics, timeoutMs: 30_000 });
  for (const keyType of [0, 1]) await accepted(client, 'FindCoordinator', 3, { key: 'any', keyType });
  await produce(client, TOPIC, 'plain');
  await joinClassic(client);
  if (shape !== 'zk') await joinConsumer(client);
  for (const [at, transactionalId] of TRANSACTIONS.entries())
    await transact(client, transactionalId, BigInt(at + 1));
}

export async function produce(client: Client, topic: string, value: string): Promise<void> {
  const records = textBatch([recordOf(value)]);
  await accepted(client, 'Produce', 9, produceBody(9, { topic, id: '', partition: 0, records }));
}

async function joinClassic(client: Client): Promise<void> {
  const member = new ClassicRequests('classic', {
    sessionTimeoutMs: 1_800_000,
    rebalanceTimeoutMs: 10_000,
    protocolType: 'example',
    protocols: [{ name: 'range', metadata: encodeText('subscription') }],
  });
  const { memberId, generationId } = await accepted(client, ...member.joinRequest(3));
  member.id = memberId;
  member.generation = generationId;
  const assignments = [{ memberId, assignment: encodeText('assignment') }];
  await accepted(client, ...member.syncRequest(3, null, { assignments }));
  await accepted(client, ...member.commitRequest(7, TOPIC, 1n, { topics: offsetOf(0, 1n) }));
}

async function joinConsumer(client: Client): Promise<void> {
  const member = { groupId: 'consumer', memberId: 'member' };
  const subscription = { rebalanceTimeoutMs: 10_000, subscribedTopicNames: [TOPIC], topicPartitions: [] };
  const { memberEpoch } = await accepted(client, 'ConsumerGroupHeartbeat', 1, { ...member, ...subscription });
  await accepted(client, 'OffsetCommit', 9, {
    ...member,
    generationIdOrMemberEpoch: memberEpoch,
    topics: offsetOf(0, 2n),
  });
}

/** Writes one record, and an offset of the group `transactional`. */
async function transact(client: Client, transactionalId: string, offset: bigint): Promise<void> {
  const producer = producerOf(client, transactionalId);
  await producer.init();
  await producer.add(TOPIC);
  await producer.write(TOPIC, [recordOf(transactionalId)]);
  await producer.addOffsets('transactional');
  await producer.commitOffsets('transactional', offsetOf(0, offset));
  if (transactionalId !== 'open')
    await endTransaction(client, transactionalId, transactionalId === 'committed');
}

/** Returns when the markers are written. */
export async function endTransaction(
  client: Client,
  transactionalId: string,
  committed: boolean,
): Promise<void> {
  const asked = { transactionalIds: [transactionalId] };
  const producer = producerOf(client, transactionalId);
  producer.take((await accepted(client, 'DescribeTransactions', 0, asked)).transactionStates[0]!);
  await producer.end(committed);
  await accepted(client, 'DescribeTransactions', 0, asked, ({ transactionStates: [state] }) =>
    state!.transactionState.startsWith('Complete'),
  );
}

export async function stateOf(client: Client, shape: Shape): Promise<string[]> {
  const lines = [...(await recordLines(client)), ...(await classicLines(client))];
  if (shape !== 'zk') lines.push(...(await consumerLines(client)));
  for (const groupId of ['classic', 'consumer', 'transactional']) {
    const { topics } = await accepted(client, 'OffsetFetch', 7, { groupId, topics: null });
    for (const one of topics!.flatMap(({ partitions }) => partitions))
      lines.push(`group ${groupId} has offset ${one.committedOffset}, "${one.metadata}"`);
  }
  for (const id of TRANSACTIONS) {
    const one = (await accepted(client, 'DescribeTransactions', 0, { transactionalIds: [id] }))
      .transactionStates[0]!;
    const topics = one.topics.map(({ topic }) => topic).sort();
    lines.push(
      `transaction ${id} is ${one.transactionState}, producer ${one.producerId} epoch ${one.producerEpoch}, in [${topics}]`,
    );
  }
  return lines;
}

/** Reads when the high watermark has reached the end of the log. */
async function recordLines(client: Client): Promise<string[]> {
  const fetch = async (isolationLevel: number, leastHighWatermark: number) => {
    const topics = [
      { topic: TOPIC, partitions: [{ partition: 0, fetchOffset: 0n, partitionMaxBytes: 1_000_000 }] },
    ];
    // Version 10 is served by the leader only.
    const body = { replicaId: -1, maxBytes: 1_000_000, sessionEpoch: -1, isolationLevel, topics };
    const answer = await accepted(
      client,
      'Fetch',
      10,
      body,
      (one) => one.responses[0]!.partitions[0]!.highWatermark >= leastHighWatermark,
    );
    return answer.responses[0]!.partitions[0]!;
  };
  const written = 6; // Four records and two markers.
  const { records } = await fetch(0, written);
  const { lastStableOffset, abortedTransactions } = await fetch(1, written);
  const values = batchesIn(records!).positions.flatMap((at) =>
    isControlBatch(records!, at)
      ? 'marker'
      : readRecords(records!, at, sizeInBytes(records!, at), compression).records.map(({ value }) =>
          textOf(value),
        ),
  );
  return [
    `records: ${values.join(', ')}`,
    `stable up to ${lastStableOffset}, aborted from ${abortedTransactions!.map(({ firstOffset }) => firstOffset)}`,
  ];
}

async function classicLines(client: Client): Promise<string[]> {
  const { groupState, members } = (await accepted(client, 'DescribeGroups', 4, { groups: ['classic'] }))
    .groups[0]!;
  return members.map(
    (one) =>
      `group classic is ${groupState} with ${one.memberId}: ${textOf(one.memberMetadata)}, ${textOf(one.memberAssignment)}`,
  );
}

async function consumerLines(client: Client): Promise<string[]> {
  const { members } = (await accepted(client, 'ConsumerGroupDescribe', 1, { groupIds: ['consumer'] }))
    .groups[0]!;
  return members.map(({ memberId, memberEpoch, assignment }) => {
    const partitions = assignment.topicPartitions.map((one) => `${one.topicName} ${one.partitions}`);
    return `group consumer has ${memberId} in epoch ${memberEpoch}: ${partitions}`;
  });
}
