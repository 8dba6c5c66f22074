/**
 * The state that the stored clusters have: records, a group of each protocol with offsets, and a committed, an aborted and an open
 * transaction. `writeState` makes it, and `stateOf` reads it as lines of text.
 *
 * Shape   ZooKeeper mode has no consumer protocol.
 */
import { batchesIn } from '../../reference/core/records/batch-cursor.ts';
import { isControlBatch, sizeInBytes } from '../../reference/core/records/batch-header.ts';
import { buildBatch } from '../../reference/core/records/build-batch.ts';
import { readRecords } from '../../reference/core/records/read-batch.ts';
import { compression, digest } from '../../reference/testing/disk-log.ts';
import type { Brokers } from './brokers.ts';

export const shapes = ['single', 'kraft', 'zk'] as const;
export type Shape = (typeof shapes)[number];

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

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array | null): string => new TextDecoder().decode(bytes ?? undefined);
const offsetOf = (partitionIndex: number, committedOffset: number) => [
  {
    name: TOPIC,
    partitions: [{ partitionIndex, committedOffset, committedMetadata: `at ${committedOffset}` }],
  },
];

export async function writeState(brokers: Brokers, shape: Shape): Promise<void> {
  const topics = [{ name: TOPIC, numPartitions: 2, replicationFactor: brokers.count }];
  await brokers.call('CreateTopics', 7, { topics, timeoutMs: 30_000 });
  for (const keyType of [0, 1]) await brokers.call('FindCoordinator', 3, { key: 'any', keyType });
  await produce(brokers, 'plain');
  await joinClassic(brokers);
  if (shape !== 'zk') await joinConsumer(brokers);
  for (const [at, transactionalId] of TRANSACTIONS.entries())
    await transact(brokers, transactionalId, at + 1);
}

async function produce(
  brokers: Brokers,
  value: string,
  producer?: { producerId: number; producerEpoch: number },
): Promise<void> {
  const record = { timestamp: Date.now(), key: null, value: bytesOf(value) };
  const ofProducer = producer && { ...producer, baseSequence: 0, transactional: true };
  const records = buildBatch({ records: [record], ...ofProducer }, { digest, compression });
  const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }];
  await brokers.call('Produce', 9, {
    transactionalId: producer ? value : null,
    acks: -1,
    timeoutMs: 30_000,
    topicData,
  });
}

async function joinClassic(brokers: Brokers): Promise<void> {
  const groupId = 'classic';
  const { memberId, generationId } = await brokers.call('JoinGroup', 3, {
    groupId,
    sessionTimeoutMs: 1_800_000,
    rebalanceTimeoutMs: 10_000,
    protocolType: 'example',
    protocols: [{ name: 'range', metadata: bytesOf('subscription') }],
  });
  const assignments = [{ memberId, assignment: bytesOf('assignment') }];
  await brokers.call('SyncGroup', 3, { groupId, memberId, generationId, assignments });
  await brokers.call('OffsetCommit', 7, {
    groupId,
    memberId,
    generationIdOrMemberEpoch: generationId,
    topics: offsetOf(0, 1),
  });
}

async function joinConsumer(brokers: Brokers): Promise<void> {
  const member = { groupId: 'consumer', memberId: 'member' };
  const subscription = { rebalanceTimeoutMs: 10_000, subscribedTopicNames: [TOPIC], topicPartitions: [] };
  const { memberEpoch } = await brokers.call('ConsumerGroupHeartbeat', 1, { ...member, ...subscription });
  await brokers.call('OffsetCommit', 9, {
    ...member,
    generationIdOrMemberEpoch: memberEpoch,
    topics: offsetOf(0, 2),
  });
}

/** Writes one record, and an offset of the group `transactional`. */
async function transact(brokers: Brokers, transactionalId: string, offset: number): Promise<void> {
  const given = await brokers.call('InitProducerId', 4, { transactionalId, transactionTimeoutMs: 900_000 });
  const producer = { producerId: Number(given.producerId), producerEpoch: given.producerEpoch };
  await brokers.call('AddPartitionsToTxn', 3, {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: producer.producerId,
    v3AndBelowProducerEpoch: producer.producerEpoch,
    v3AndBelowTopics: [{ name: TOPIC, partitions: [0] }],
  });
  await produce(brokers, transactionalId, producer);
  const ofGroup = { transactionalId, groupId: 'transactional', ...producer };
  await brokers.call('AddOffsetsToTxn', 3, ofGroup);
  await brokers.call('TxnOffsetCommit', 3, { ...ofGroup, topics: offsetOf(0, offset) });
  if (transactionalId !== 'open')
    await endTransaction(brokers, transactionalId, transactionalId === 'committed');
}

/** Returns when the markers are written. */
export async function endTransaction(
  brokers: Brokers,
  transactionalId: string,
  committed: boolean,
): Promise<void> {
  const asked = { transactionalIds: [transactionalId] };
  const { producerId, producerEpoch } = (await brokers.call('DescribeTransactions', 0, asked))
    .transactionStates[0]!;
  await brokers.call('EndTxn', 3, { transactionalId, producerId, producerEpoch, committed });
  await brokers.call('DescribeTransactions', 0, asked, ({ transactionStates: [state] }) =>
    state!.transactionState.startsWith('Complete'),
  );
}

export async function stateOf(brokers: Brokers, shape: Shape): Promise<string[]> {
  const lines = [...(await recordLines(brokers)), ...(await classicLines(brokers))];
  if (shape !== 'zk') lines.push(...(await consumerLines(brokers)));
  for (const groupId of ['classic', 'consumer', 'transactional']) {
    const { topics } = await brokers.call('OffsetFetch', 7, { groupId, topics: null });
    for (const one of topics.flatMap(({ partitions }) => partitions))
      lines.push(`group ${groupId} has offset ${one.committedOffset}, "${one.metadata}"`);
  }
  for (const id of TRANSACTIONS) {
    const one = (await brokers.call('DescribeTransactions', 0, { transactionalIds: [id] }))
      .transactionStates[0]!;
    const topics = one.topics.map(({ topic }) => topic).sort();
    lines.push(
      `transaction ${id} is ${one.transactionState}, producer ${one.producerId} epoch ${one.producerEpoch}, in [${topics}]`,
    );
  }
  return lines;
}

/** Reads when the high watermark has reached the end of the log. */
async function recordLines(brokers: Brokers): Promise<string[]> {
  const fetch = async (isolationLevel: number, leastHighWatermark: number) => {
    const topics = [
      { topic: TOPIC, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }] },
    ];
    // Version 10 is served by the leader only.
    const body = { replicaId: -1, maxBytes: 1_000_000, sessionEpoch: -1, isolationLevel, topics };
    const answer = await brokers.call(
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

async function classicLines(brokers: Brokers): Promise<string[]> {
  const { groupState, members } = (await brokers.call('DescribeGroups', 4, { groups: ['classic'] }))
    .groups[0]!;
  return members.map(
    (one) =>
      `group classic is ${groupState} with ${one.memberId}: ${textOf(one.memberMetadata)}, ${textOf(one.memberAssignment)}`,
  );
}

async function consumerLines(brokers: Brokers): Promise<string[]> {
  const { members } = (await brokers.call('ConsumerGroupDescribe', 1, { groupIds: ['consumer'] })).groups[0]!;
  return members.map(({ memberId, memberEpoch, assignment }) => {
    const partitions = assignment.topicPartitions.map((one) => `${one.topicName} ${one.partitions}`);
    return `group consumer has ${memberId} in epoch ${memberEpoch}: ${partitions}`;
  });
}
