import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { inEachVersion, type Question } from './response-fields.ts';

interface Setup {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly groupId: string;
  readonly bytes: Uint8Array;
}

/** Partition 1 exposes a broker that always answers with 0, and partition 7 does not exist. */
const partitions = [1, 7];
const timeoutMs = 30_000;
const byIndex = (topic: string, partition: number): Question['expected'] => ({
  'topics.name': [topic],
  'topics.partitions.partitionIndex': [partition],
});

/**
 * For each API a request about one partition, and the fields of the response that must name it. Whether the
 * request succeeds does not matter, because a refusal names its partition too.
 */
const questions: Readonly<Record<string, (setup: Setup) => Question>> = {
  Produce: ({ topic, topicId, bytes, partition }) => ({
    from: 3,
    body: {
      acks: -1,
      timeoutMs,
      topicData: [{ name: topic, topicId, partitionData: [{ index: partition, records: bytes }] }],
    },
    expected: {
      'responses.name': [topic],
      'responses.topicId': [topicId],
      'responses.partitionResponses.index': [partition],
    },
  }),
  Fetch: ({ topic, topicId, partition }) => ({
    from: 4,
    body: {
      replicaId: -1,
      maxBytes: 1_024,
      topics: [{ topic, topicId, partitions: [{ partition, fetchOffset: 0n, partitionMaxBytes: 1_024 }] }],
    },
    expected: {
      'responses.topic': [topic],
      'responses.topicId': [topicId],
      'responses.partitions.partitionIndex': [partition],
    },
  }),
  ListOffsets: ({ topic, partition }) => ({
    body: {
      replicaId: -1,
      timeoutMs,
      topics: [{ name: topic, partitions: [{ partitionIndex: partition, timestamp: -1n }] }],
    },
    expected: byIndex(topic, partition),
  }),
  OffsetForLeaderEpoch: ({ topic, partition }) => ({
    body: { replicaId: -1, topics: [{ topic, partitions: [{ partition, leaderEpoch: 0 }] }] },
    expected: { 'topics.topic': [topic], 'topics.partitions.partition': [partition] },
  }),
  DeleteRecords: ({ topic, partition }) => ({
    body: { timeoutMs, topics: [{ name: topic, partitions: [{ partitionIndex: partition, offset: 0n }] }] },
    expected: byIndex(topic, partition),
  }),
  DescribeProducers: ({ topic, partition }) => ({
    body: { topics: [{ name: topic, partitionIndexes: [partition] }] },
    expected: byIndex(topic, partition),
  }),
  ElectLeaders: ({ topic, partition }) => ({
    body: { timeoutMs, topicPartitions: [{ topic, partitions: [partition] }] },
    expected: {
      'replicaElectionResults.topic': [topic],
      'replicaElectionResults.partitionResult.partitionId': [partition],
    },
  }),
  AlterPartitionReassignments: ({ topic, partition }) => ({
    body: {
      timeoutMs,
      topics: [{ name: topic, partitions: [{ partitionIndex: partition, replicas: null }] }],
    },
    expected: { 'responses.name': [topic], 'responses.partitions.partitionIndex': [partition] },
  }),
  AlterReplicaLogDirs: ({ topic, partition }) => ({
    body: { dirs: [{ path: '/ktck-no-such-directory', topics: [{ name: topic, partitions: [partition] }] }] },
    expected: { 'results.topicName': [topic], 'results.partitions.partitionIndex': [partition] },
  }),
  OffsetCommit: ({ topic, topicId, groupId, partition }) => ({
    from: 2,
    body: {
      groupId,
      topics: [{ name: topic, topicId, partitions: [{ partitionIndex: partition, committedOffset: 1n }] }],
    },
    expected: { ...byIndex(topic, partition), 'topics.topicId': [topicId] },
  }),
  TxnOffsetCommit: ({ topic, groupId, partition }) => ({
    // From version 3 on the coordinator refuses an unknown member, so no transaction begins.
    from: 3,
    to: 4,
    body: {
      transactionalId: groupId,
      groupId,
      generationId: 5,
      memberId: 'unknown',
      topics: [{ name: topic, partitions: [{ partitionIndex: partition, committedOffset: 1n }] }],
    },
    expected: byIndex(topic, partition),
  }),
};

export default defineCase({
  id: 'protocol/fields-named-partitions',
  why: 'Clients find the result for a partition by its topic and number, not by its position in the response.',
  checks: ['RSP-001'],
  axes: { api: Object.keys(questions) },

  async run(context) {
    const { client, axis, topicName } = context;
    const api = String(axis.api);
    const topic = topicName();
    const { topicId } = await client.createTopic(topic, { partitions: 2 });
    const bytes = batch(records(1, await wallClock(client)));
    for (const partition of partitions) {
      const question = questions[api]!({
        topic,
        topicId,
        partition,
        groupId: topicName('group'),
        bytes,
      });
      if (client.version(api) < (question.from ?? 0))
        context.untestable(`the subject offers ${api} only before version ${question.from}`);
      await inEachVersion(context, 'RSP-001', api, question);
    }
  },
});
