/**
 * The data of the case `protocol/independent-entries`, which sends the entries of a request (topics,
 * partitions, groups) alone and together, and expects the same results. For each API this file prepares
 * entries with different outcomes, some of them errors. Quotas, credentials and markers are absent, because
 * the cases of QTA-026, AUN-018, AUN-020 and MARK-014 mix such entries.
 */

import type { CaseContext } from '../../case.ts';
import type { Requester } from '../../driver/client/client.ts';
import { groupIdFor } from '../../driver/client/ids.ts';
import { promised } from '../../driver/waits.ts';
import { atLeaderOf, describeLogDirs } from '../../testkit/admin/log-dirs.ts';
import { createWithOneLeader } from '../../testkit/cluster/one-leader.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { fetchStableOffset } from '../../testkit/groups/committed-offsets.ts';
import { consumerApis, openConsumers, untilAssigned } from '../../testkit/groups/consumer-member.ts';
import { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, flipBit, records } from '../../testkit/records/batches.ts';
import type { Tree, Value } from '../../wire/tree.ts';

export interface Entries {
  readonly entries: readonly Value[];
  /** The partitions of its topic that one broker leads, if the subject has chosen them. */
  readonly partitions?: readonly number[];
  /** The sender of the request: by default the client, which chooses the broker. */
  readonly requester?: Requester;
  body(entries: readonly Value[]): Tree;
  /** Reads what the entries have changed. With `together`, it returns the state even if no change appears. */
  readonly effect?: (sent: 'alone' | 'together') => Promise<Tree>;
}

export interface EntryList {
  /** The lowest version with this list, and the highest one that has names in it. */
  readonly versions: readonly [min: number, max: number];
  readonly alsoNeeds?: readonly string[];
  /** Its request changes the state, so the single requests get a state of their own. */
  readonly changes?: boolean;
  /** The list of the response whose results are identified only by their position. */
  readonly unnamedResults?: string;
  /** Creates the topics or groups that the entries refer to. `name` makes their names. */
  prepare(context: CaseContext, name: (suffix: string) => string): Promise<Entries>;
}

type Prepare = EntryList['prepare'];

const timeoutMs = 15_000;
const unknownPartition = 99;
const unknownBroker = 987_654;
const topicResource = 2;

/** Three partitions of one leader, with three, no and five records. */
async function threePartitions(context: CaseContext, topic: string): Promise<[number, number, number]> {
  const { client } = context;
  const [second = 1, third = 2] = (await createWithOneLeader(context, topic, 3)).others;
  const now = await wallClock(client);
  await client.store(topic, 0, batch(records(3, now)));
  await client.store(topic, third, batch(records(5, now)));
  return [0, second, third];
}

/** The entries are partitions of one topic. */
const ofPartitions =
  (
    entriesOf: (partitions: [number, number, number]) => Value[],
    body: (name: string, partitions: readonly Value[]) => Tree,
  ): Prepare =>
  async (context, name) => {
    const partitions = await threePartitions(context, name('t'));
    return { partitions, entries: entriesOf(partitions), body: (some) => body(name('t'), some) };
  };

/**
 * The entries are a topic with one partition, a missing one, and one with two partitions and another
 * retention.
 */
const ofTopics =
  (entryOf: (name: string, at: number) => Value, body: Entries['body']): Prepare =>
  async ({ client }, name) => {
    await client.createTopic(name('one'));
    await client.createTopic(name('two'), { partitions: 2, optionalConfigs: { 'retention.ms': '86400000' } });
    return { entries: ['one', 'missing', 'two'].map(name).map(entryOf), body };
  };

async function commit(
  { client }: CaseContext,
  groupId: string,
  name: string,
  offsets: Record<number, bigint>,
): Promise<void> {
  const partitions = Object.entries(offsets).map(([index, committedOffset]) => ({
    partitionIndex: Number(index),
    committedOffset,
  }));
  await client.call('OffsetCommit', client.version('OffsetCommit', 8), {
    groupId,
    topics: [{ name, partitions }],
  });
}

/** The entries are two groups with different offsets, and a missing one. */
const ofGroups =
  (body: (groups: readonly Value[], topic: string) => Tree): Prepare =>
  async (context, name) => {
    await context.client.createTopic(name('t'));
    await commit(context, groupIdFor(name('one')), name('t'), { 0: 1n });
    await commit(context, groupIdFor(name('two')), name('t'), { 0: 2n });
    return {
      entries: ['one', 'missing', 'two'].map(name).map(groupIdFor),
      body: (groups) => body(groups, name('t')),
    };
  };

const committedIn = async (
  { client }: CaseContext,
  name: string,
  partitionIndexes: number[],
): Promise<Tree> =>
  await client.request('OffsetFetch', client.version('OffsetFetch', 7), {
    groupId: groupIdFor(name),
    topics: [{ name, partitionIndexes }],
  });

/** Offset commits, of which that for partition 1 has too much metadata. */
const commitEntries = [0, 1, unknownPartition, 2].map((partitionIndex) => ({
  partitionIndex,
  committedOffset: BigInt(10 + partitionIndex),
  committedMetadata: 'm'.repeat(partitionIndex === 1 ? 5_000 : partitionIndex),
}));

/** The entries set retention.ms of the topics of `ofTopics`, the first one to an invalid value. */
const alteration = (more: Tree): Prepare =>
  ofTopics(
    (resourceName, at) => ({
      resourceType: topicResource,
      resourceName,
      configs: [{ name: 'retention.ms', value: at === 0 ? 'never' : '90000000', ...more }],
    }),
    (resources) => ({ resources }),
  );

export const entryLists: Readonly<Record<string, EntryList>> = {
  Produce: {
    versions: [3, 12],
    changes: true,
    async prepare(context, name) {
      const { client } = context;
      const [first, second, third] = await threePartitions(context, name('t'));
      const good = batch(records(2, await wallClock(client)));
      return {
        partitions: [first, second, third],
        entries: [
          { index: first, records: good },
          { index: second, records: flipBit(good, good.length - 1, 0) },
          { index: unknownPartition, records: good },
          { index: third, records: good },
        ],
        body: (partitionData) => ({
          transactionalId: null,
          acks: -1,
          timeoutMs,
          topicData: [{ name: name('t'), partitionData }],
        }),
        async effect() {
          const partitions: Tree[] = [];
          for (const index of [first, second, third])
            partitions.push({ index, endOffset: await client.endOffset(name('t'), index) });
          return { partitions };
        },
      };
    },
  },
  Fetch: {
    versions: [4, 12],
    prepare: ofPartitions(
      ([first, second, third]) =>
        [
          [first, 1],
          [second, 7],
          [unknownPartition, 0],
          [third, 4],
        ].map(([partition, offset]) => ({
          partition: partition!,
          fetchOffset: BigInt(offset!),
          partitionMaxBytes: 1_048_576,
        })),
      (topic, partitions) => ({ maxWaitMs: 100, minBytes: 1, topics: [{ topic, partitions }] }),
    ),
  },
  ListOffsets: {
    versions: [1, 11],
    prepare: ofPartitions(
      ([first, second, third]) =>
        [
          [first, -2],
          [second, -1],
          [unknownPartition, -1],
          [third, -1],
        ].map(([index, timestamp]) => ({ partitionIndex: index!, timestamp: BigInt(timestamp!) })),
      (name, partitions) => ({ replicaId: -1, topics: [{ name, partitions }] }),
    ),
  },
  OffsetForLeaderEpoch: {
    versions: [2, 4],
    prepare: ofPartitions(
      (all) => [unknownPartition, ...all].map((partition) => ({ partition, leaderEpoch: 0 })),
      (topic, partitions) => ({ topics: [{ topic, partitions }] }),
    ),
  },
  DeleteRecords: {
    versions: [0, 2],
    changes: true,
    prepare: ofPartitions(
      ([first, second, third]) =>
        [
          [first, 2],
          [second, 7],
          [unknownPartition, 0],
          [third, -1],
        ].map(([index, offset]) => ({ partitionIndex: index!, offset: BigInt(offset!) })),
      (name, partitions) => ({ timeoutMs, topics: [{ name, partitions }] }),
    ),
  },
  DescribeProducers: {
    versions: [0, 0],
    prepare: ofPartitions(
      (all) => [unknownPartition, ...all],
      (name, partitionIndexes) => ({ topics: [{ name, partitionIndexes }] }),
    ),
  },
  Metadata: {
    versions: [4, 13],
    prepare: ofTopics(
      (name) => ({ name }),
      (topics) => ({ topics, allowAutoTopicCreation: false }),
    ),
  },
  DescribeTopicPartitions: {
    versions: [0, 0],
    prepare: ofTopics(
      (name) => ({ name }),
      (topics) => ({ topics }),
    ),
  },
  CreateTopics: {
    versions: [2, 7],
    changes: true,
    async prepare({ client }, name) {
      await client.createTopic(name('old'));
      const topics = Object.entries({ one: 1, old: 1, invalid: 0, two: 2 });
      return {
        entries: topics.map(([suffix, numPartitions]) => ({
          name: name(suffix),
          numPartitions,
          replicationFactor: 1,
        })),
        body: (some) => ({ topics: some, timeoutMs }),
      };
    },
  },
  CreatePartitions: {
    versions: [0, 3],
    changes: true,
    prepare: ofTopics(
      (name) => ({ name, count: 2, assignments: null }),
      (topics) => ({ topics, timeoutMs }),
    ),
  },
  DeleteTopics: {
    versions: [1, 5],
    changes: true,
    prepare: ofTopics(
      (name) => name,
      (topicNames) => ({ topicNames, timeoutMs }),
    ),
  },
  DescribeConfigs: {
    versions: [1, 4],
    prepare: ofTopics(
      (resourceName, at) => ({
        resourceType: topicResource,
        resourceName,
        configurationKeys: [at === 0 ? 'cleanup.policy' : 'retention.ms'],
      }),
      (resources) => ({ resources }),
    ),
  },
  AlterConfigs: { versions: [0, 2], changes: true, prepare: alteration({}) },
  IncrementalAlterConfigs: { versions: [0, 1], changes: true, prepare: alteration({ configOperation: 0 }) },
  OffsetCommit: {
    versions: [2, 9],
    alsoNeeds: ['OffsetFetch'],
    changes: true,
    async prepare(context, name) {
      const topic = name('t');
      await context.client.createTopic(topic, { partitions: 3 });
      return {
        entries: commitEntries,
        body: (partitions) => ({ groupId: groupIdFor(topic), topics: [{ name: topic, partitions }] }),
        effect: async () => await committedIn(context, topic, [0, 1, 2]),
      };
    },
  },
  OffsetFetch: {
    versions: [8, 9],
    alsoNeeds: ['OffsetCommit'],
    prepare: ofGroups((ids, name) => ({
      groups: ids.map((groupId) => ({ groupId, topics: [{ name, partitionIndexes: [0] }] })),
    })),
  },
  OffsetDelete: {
    versions: [0, 0],
    alsoNeeds: ['OffsetCommit', 'OffsetFetch'],
    changes: true,
    async prepare(context, name) {
      const topic = name('t');
      await context.client.createTopic(topic, { partitions: 4 });
      await commit(context, groupIdFor(topic), topic, { 0: 1n, 2: 2n, 3: 3n });
      return {
        entries: [0, 1, unknownPartition, 2].map((partitionIndex) => ({ partitionIndex })),
        body: (partitions) => ({ groupId: groupIdFor(topic), topics: [{ name: topic, partitions }] }),
        effect: async () => await committedIn(context, topic, [0, 1, 2, 3]),
      };
    },
  },
  DescribeGroups: {
    versions: [0, 6],
    alsoNeeds: ['OffsetCommit'],
    prepare: ofGroups((groups) => ({ groups })),
  },
  DeleteGroups: {
    versions: [0, 2],
    alsoNeeds: ['OffsetCommit'],
    changes: true,
    prepare: ofGroups((groupsNames) => ({ groupsNames })),
  },
  DescribeTransactions: {
    versions: [0, 0],
    alsoNeeds: ['InitProducerId', 'AddPartitionsToTxn'],
    async prepare(context, name) {
      await context.client.createTopic(name('t'));
      const [open, empty] = [
        await openProducer(context, { name: 'open' }),
        await openProducer(context, { name: 'empty' }),
      ];
      await open.add(name('t'));
      const entries = [open.transactionalId, name('missing'), empty.transactionalId];
      return { entries, body: (transactionalIds) => ({ transactionalIds }) };
    },
  },
  TxnOffsetCommit: {
    versions: [0, 4],
    alsoNeeds: [...Object.keys(transactionApis), 'AddOffsetsToTxn', 'OffsetFetch'],
    changes: true,
    async prepare(context, name) {
      const topic = name('t');
      await context.client.createTopic(topic, { partitions: 3 });
      const producer = new TransactionalProducer(context.client, name('producer'));
      await producer.init();
      await producer.addOffsets(groupIdFor(topic));
      const { transactionalId, producerId, producerEpoch } = producer;
      return {
        entries: commitEntries,
        body: (partitions) => ({
          transactionalId,
          producerId,
          producerEpoch,
          groupId: groupIdFor(topic),
          topics: [{ name: topic, partitions }],
        }),
        async effect(sent) {
          const { client } = context;
          await producer.end(true);
          const read = (): ReturnType<typeof fetchStableOffset> =>
            fetchStableOffset(client, groupIdFor(topic), topic);
          const isStored = ({ committedOffset = -1n }): boolean => committedOffset >= 0n;
          if (sent === 'together') await client.eventually(read, isStored);
          else
            await client.waitFor(
              promised('TXN-012', 'the offset of the committed transaction'),
              read,
              isStored,
            );
          return await committedIn(context, topic, [0, 1, 2]);
        },
      };
    },
  },
  FindCoordinator: {
    versions: [4, 6],
    alsoNeeds: ['OffsetCommit'],
    prepare: ofGroups((coordinatorKeys) => ({ coordinatorKeys })),
  },
  LeaveGroup: {
    versions: [3, 5],
    alsoNeeds: Object.keys(groupApis),
    changes: true,
    async prepare(context, name) {
      if (context.client.version('JoinGroup') < 5) context.untestable('static members need JoinGroup v5');
      const group = await findGroup({ ...context, topicName: () => name('group') });
      await group.gather([
        await group.member({ instanceId: 'stays' }),
        await group.member({ instanceId: 'leaves' }),
      ]);
      return {
        entries: [
          { groupInstanceId: 'stays', memberId: 'ktck-nobody' },
          { groupInstanceId: 'leaves', memberId: '' },
          { groupInstanceId: 'missing', memberId: '' },
        ],
        body: (members) => ({ groupId: group.id, members }),
      };
    },
  },
  ElectLeaders: {
    versions: [0, 2],
    changes: true,
    prepare: ofTopics(
      (topic) => ({ topic, partitions: [0, 1] }),
      (topicPartitions) => ({ topicPartitions, timeoutMs }),
    ),
  },
  AlterPartitionReassignments: {
    versions: [0, 1],
    // A cancellation without a reassignment, a missing topic and an unknown broker have different errors.
    prepare: ofTopics(
      (name, at) => ({
        name,
        partitions: [{ partitionIndex: 0, replicas: at === 0 ? null : [unknownBroker] }],
      }),
      (topics) => ({ topics, timeoutMs }),
    ),
  },
  ListPartitionReassignments: {
    versions: [0, 0],
    prepare: ofTopics(
      (name) => ({ name, partitionIndexes: [0, 1] }),
      (topics) => ({ topics, timeoutMs }),
    ),
  },
  DescribeLogDirs: {
    versions: [0, 5],
    async prepare(context, name) {
      const { client } = context;
      const topic = name('t');
      return {
        entries: [unknownPartition, ...(await threePartitions(context, topic))],
        requester: await client.connect(await client.leaderOf(topic)),
        body: (partitions) => ({ topics: [{ topic, partitions }] }),
      };
    },
  },
  AlterReplicaLogDirs: {
    versions: [0, 2],
    alsoNeeds: ['DescribeLogDirs'],
    async prepare(context, name) {
      const { client, untestable } = context;
      const topic = name('t');
      const [first, , third] = await threePartitions(context, topic);
      const directories = await describeLogDirs(await atLeaderOf(client, topic), [
        { topic, partitions: [first] },
      ]);
      const own =
        directories.find(({ replicas }) => replicas.length > 0) ??
        untestable('DescribeLogDirs does not list the partition');
      return {
        entries: [
          { path: '/ktck-no-such-directory', topics: [{ name: topic, partitions: [third] }] },
          { path: own.path, topics: [{ name: topic, partitions: [first] }] },
        ],
        requester: await client.connect(await client.leaderOf(topic)),
        body: (dirs) => ({ dirs }),
      };
    },
  },
  ConsumerGroupDescribe: {
    versions: [0, 1],
    alsoNeeds: [...Object.keys(consumerApis), 'OffsetCommit'],
    async prepare(context, name) {
      await context.client.createTopic(name('t'));
      await commit(context, groupIdFor(name('classic')), name('t'), { 0: 1n });
      const members = await openConsumers({ ...context, topicName: () => name('stable') }, 1, {
        topics: [name('t')],
      });
      await untilAssigned(context, members, 1);
      return { entries: ['classic', 'stable', 'missing'].map(name), body: (groupIds) => ({ groupIds }) };
    },
  },
};
