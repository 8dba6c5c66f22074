/**
 * Some fields apply to a whole request, such as `validateOnly`, and so to each topic or partition in its
 * lists. For each API with such fields this file has a state in which they change the result, and a request
 * with two entries at each level. With the varied values no request changes the state.
 */
import { UNKNOWN_TOPIC_OR_PARTITION } from '../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { newTopic } from '../admin/topics.ts';
import { createOnOneLeader } from '../cluster/one-leader.ts';
import { findGroup, groupApis } from '../groups/classic-group.ts';
import { fetchOffset, offsetApis, storeOffsets } from '../groups/committed-offsets.ts';
import { consumerApis, openConsumers, untilAssigned } from '../groups/consumer-member.ts';
import { groupOffsetApis } from '../producers/transactional-offsets.ts';
import type { TransactionalProducer } from '../producers/transactional-producer.ts';
import { openPatientProducer, openProducer, transactionApis } from '../producers/transactions.ts';
import { oneRecordBatch } from '../records/waiting-fetch.ts';
import {
  clientEntity,
  describeQuotas,
  entitiesIn,
  matchName,
  quotaApis,
  quotaEntry,
  quotaFilter,
} from '../security/quotas.ts';

export interface PreparedRequest {
  readonly body: Tree;
  /** Reads what a request would have changed. */
  readonly state?: () => Promise<Value[]>;
}

export interface FieldState {
  readonly api: string;
  /** The lowest version with these fields, and the highest one with this form. */
  readonly versions: readonly [min: number, max: number];
  readonly alsoNeeds?: Readonly<Record<string, number>>;
  /** The varied values of the fields that are no flags. A flag gets the opposite of its default. */
  readonly values?: Tree;
  /** By field, the requirement that says what the field does. */
  readonly rules?: Readonly<Record<string, RequirementId>>;
  /** The fields of the response that depend on them, besides the error codes. */
  readonly shownIn?: readonly string[];
  /** A retriable error that is the final result in this state. */
  readonly lastingError?: number;
  prepare(context: CaseContext): Promise<PreparedRequest>;
}

const timeoutMs = 15_000;
const topicResource = 2;
const settings = { 'retention.ms': '90000000', 'retention.bytes': '900000000' };
const partitionIndexes = [0, 1];
const offsetTransactionApis = { ...transactionApis, ...groupOffsetApis };

/** Makes up two topic names with this stem. */
const twoNames = ({ topicName }: CaseContext, stem: string): string[] =>
  [1, 2].map((at) => topicName(`${stem}${at}`));

/** Creates two topics with two partitions each, and returns their names. */
async function twoTopics(context: CaseContext): Promise<string[]> {
  const names = twoNames(context, 't');
  for (const name of names) await context.client.createTopic(name, { partitions: 2, mayHaveMore: true });
  return names;
}

/** The suffixes of two groups with one coordinator, so that the client does not divide their request. */
async function twoGroups(context: CaseContext): Promise<string[]> {
  const byCoordinator = new Map<number, string>();
  for (;;) {
    const suffix = `g${byCoordinator.size}`;
    const node = await context.client.coordinatorOf('group', context.topicName(suffix));
    const other = byCoordinator.get(node);
    if (other !== undefined) return [other, suffix];
    byCoordinator.set(node, suffix);
  }
}

/**
 * Opens a producer that follows its coordinator, with a long transaction timeout if the broker accepts one.
 */
const lastingProducer = async (context: CaseContext): Promise<TransactionalProducer> =>
  ((await openPatientProducer(context)) ?? (await openProducer(context))).followCoordinator();

/** Reads metadata once the brokers know a newer topic, and so have applied the earlier changes too. */
function afterEarlierChanges(
  { client, topicName }: CaseContext,
  read: () => Promise<Value[]>,
): () => Promise<Value[]> {
  let reads = 0;
  return async () => {
    await client.createTopic(topicName(`later${reads++}`));
    return await read();
  };
}

/** Asks for all topics, because a request that names one might create it. */
const partitionCounts = (context: CaseContext, names: readonly string[]): (() => Promise<Value[]>) =>
  afterEarlierChanges(context, async () => {
    const { client } = context;
    const version = client.version('Metadata', 9);
    const { topics } = await client.call('Metadata', version, { topics: version === 0 ? [] : null });
    return names.map((name) => topics.find((topic) => topic.name === name)?.partitions.length ?? 0);
  });

/** Builds the resource of DescribeConfigs that asks for the tested settings of a topic. */
const describedResource = (
  resourceName: string,
): { resourceType: number; resourceName: string; configurationKeys: string[] } => ({
  resourceType: topicResource,
  resourceName,
  configurationKeys: Object.keys(settings),
});

/** Defines the state in which the fields of an API that alters settings are tested. */
const alteration = (api: string, lastVersion: number): FieldState => ({
  api,
  versions: [0, lastVersion],
  rules: { validateOnly: 'CFG-010' },
  alsoNeeds: { DescribeConfigs: 0 },
  async prepare(context) {
    const names = await twoTopics(context);
    const configs = Object.entries(settings).map(([name, value]) => ({ name, value }));
    return {
      body: {
        resources: names.map((resourceName) => ({ resourceType: topicResource, resourceName, configs })),
      },
      state: afterEarlierChanges(context, async () => {
        const { results } = await context.client.call('DescribeConfigs', {
          resources: names.map(describedResource),
        });
        const described = results.flatMap((result) => result.configs);
        return configs.map(({ name, value }) =>
          described.some((each) => each.name === name && each.value === value),
        );
      }),
    };
  },
});

/** Returns a preparation in which each partition begins with a record of an open transaction. */
const withOpenTransaction =
  (fields: Tree, topicField: string, entryOf: (partition: number) => Tree): FieldState['prepare'] =>
  async (context) => {
    const led = await createOnOneLeader(context, 2, 2);
    const producer = await lastingProducer(context);
    for (const { topic, partitions } of led) {
      await producer.add(topic, ...partitions);
      for (const partition of partitions) await producer.write(topic, 'open', { partition });
    }
    const topics = led.map(({ topic, partitions }) => ({
      [topicField]: topic,
      partitions: partitions.map(entryOf),
    }));
    return { body: { replicaId: -1, ...fields, topics } };
  };

/** Builds the topics of a commit with one offset for each partition. */
const commitsOf = (names: readonly string[]): { name: string; partitions: Tree[] }[] =>
  names.map((name) => ({
    name,
    partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, committedOffset: 7n })),
  }));

/** Commits offsets of these groups in an open transaction, and returns their entries for OffsetFetch. */
async function withPendingOffsets(context: CaseContext, suffixes: readonly string[]): Promise<Tree[]> {
  const names = await twoTopics(context);
  const producer = await lastingProducer(context);
  const groupIds = suffixes.map((suffix) => context.topicName(suffix));
  for (const groupId of groupIds) {
    await producer.addOffsets(groupId);
    await producer.commitOffsets(groupId, commitsOf(names));
  }
  return groupIds.map((groupId) => ({ groupId, topics: names.map((name) => ({ name, partitionIndexes })) }));
}

/** Prepares a commit request of the only member of a new group, and the read that shows its effect. */
async function commitOfMember(context: CaseContext, generationField: string): Promise<PreparedRequest> {
  const names = await twoTopics(context);
  const group = await findGroup(context);
  const [member] = await group.stable({ sessionTimeoutMs: 120_000 });
  return {
    body: {
      groupId: group.id,
      memberId: member!.id,
      [generationField]: member!.generation,
      topics: commitsOf(names),
    },
    async state() {
      const offsets: Value[] = [];
      for (const name of names)
        for (const partition of partitionIndexes)
          offsets.push(
            (await fetchOffset(context.client, group.id, name, { partition })).committedOffset ?? -1n,
          );
      return offsets;
    },
  };
}

export const fieldStates: Readonly<Record<string, FieldState>> = {
  'Metadata-unknown': {
    api: 'Metadata',
    versions: [4, 13],
    rules: { allowAutoTopicCreation: 'META-006' },
    lastingError: UNKNOWN_TOPIC_OR_PARTITION,
    async prepare(context) {
      const names = twoNames(context, 'missing');
      return {
        body: { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false },
        state: partitionCounts(context, names),
      };
    },
  },
  Metadata: {
    api: 'Metadata',
    versions: [8, 10],
    rules: { includeTopicAuthorizedOperations: 'META-011', includeClusterAuthorizedOperations: 'META-011' },
    shownIn: ['topicAuthorizedOperations', 'clusterAuthorizedOperations'],
    prepare: async (context) => ({ body: { topics: (await twoTopics(context)).map((name) => ({ name })) } }),
  },
  CreateTopics: {
    api: 'CreateTopics',
    versions: [1, 7],
    rules: { validateOnly: 'TOP-018' },
    async prepare(context) {
      const names = twoNames(context, 'new');
      const topics = names.map((name) => newTopic(name) as Tree);
      return { body: { topics, timeoutMs }, state: partitionCounts(context, names) };
    },
  },
  CreatePartitions: {
    api: 'CreatePartitions',
    versions: [0, 3],
    rules: { validateOnly: 'TOP-033' },
    async prepare(context) {
      const names = await twoTopics(context);
      const topics = names.map((name) => ({ name, count: 3, assignments: null }));
      return { body: { topics, timeoutMs }, state: partitionCounts(context, names) };
    },
  },
  DescribeConfigs: {
    api: 'DescribeConfigs',
    versions: [1, 4],
    rules: { includeSynonyms: 'CFG-018', includeDocumentation: 'CFG-019' },
    shownIn: ['synonyms', 'documentation'],
    async prepare(context) {
      const names = twoNames(context, 't');
      for (const name of names) await context.client.createTopic(name, { optionalConfigs: settings });
      return { body: { resources: names.map(describedResource) } };
    },
  },
  AlterConfigs: alteration('AlterConfigs', 2),
  IncrementalAlterConfigs: alteration('IncrementalAlterConfigs', 1),
  AlterClientQuotas: {
    api: 'AlterClientQuotas',
    versions: [0, 1],
    alsoNeeds: quotaApis,
    rules: { validateOnly: 'QTA-025' },
    async prepare(context) {
      const ids = twoNames(context, 'client');
      const entries = ids.map((id) =>
        quotaEntry(clientEntity(id), { producer_byte_rate: 1e9, consumer_byte_rate: 1e9 }),
      );
      return {
        // `ops` comes first, because request-fields.ts divides an entry by its first list.
        body: { entries: entries.map(({ ops, entity }) => ({ ops, entity })) },
        state: afterEarlierChanges(context, async () => {
          const found: string[] = [];
          for (const id of ids)
            found.push(
              ...entitiesIn(await describeQuotas(context.client, [quotaFilter('client-id', matchName, id)])),
            );
          return found;
        }),
      };
    },
  },
  Produce: {
    api: 'Produce',
    versions: [3, 12],
    rules: { acks: 'PRD-002' },
    values: { acks: 2 },
    async prepare(context) {
      const { client } = context;
      const led = await createOnOneLeader(context, 2, 2);
      const records = await oneRecordBatch(client);
      const topicData = led.map(({ topic, partitions }) => ({
        name: topic,
        partitionData: partitions.map((index) => ({ index, records })),
      }));
      return {
        body: { transactionalId: null, acks: -1, timeoutMs, topicData },
        async state() {
          const ends: bigint[] = [];
          for (const { topic, partitions } of led)
            for (const partition of partitions) ends.push(await client.endOffset(topic, partition));
          return ends;
        },
      };
    },
  },
  Fetch: {
    api: 'Fetch',
    versions: [4, 12],
    alsoNeeds: transactionApis,
    values: { isolationLevel: 1 },
    shownIn: ['records'],
    rules: { isolationLevel: 'MARK-003' },
    prepare: withOpenTransaction({ maxWaitMs: 100, minBytes: 1 }, 'topic', (partition) => ({
      partition,
      fetchOffset: 0n,
      partitionMaxBytes: 1_048_576,
    })),
  },
  ListOffsets: {
    api: 'ListOffsets',
    versions: [2, 9],
    alsoNeeds: transactionApis,
    values: { isolationLevel: 1 },
    shownIn: ['offset'],
    rules: { isolationLevel: 'LOF-001' },
    prepare: withOpenTransaction({}, 'name', (partitionIndex) => ({ partitionIndex, timestamp: -1n })),
  },
  FindCoordinator: {
    api: 'FindCoordinator',
    versions: [4, 6],
    // A group and a transactional id may have the same coordinator, so only an unknown type shows a
    // difference.
    values: { keyType: 99 },
    rules: { keyType: 'TOP-027' },
    prepare: async (context) => ({ body: { coordinatorKeys: twoNames(context, 'key') } }),
  },
  OffsetCommit: {
    api: 'OffsetCommit',
    versions: [2, 9],
    alsoNeeds: { ...groupApis, ...offsetApis },
    rules: { generationIdOrMemberEpoch: 'GOF-005', memberId: 'GOF-005' },
    values: { generationIdOrMemberEpoch: 1_000, memberId: 'ktck-nobody', groupInstanceId: 'ktck-nobody' },
    prepare: async (context) => await commitOfMember(context, 'generationIdOrMemberEpoch'),
  },
  TxnOffsetCommit: {
    api: 'TxnOffsetCommit',
    versions: [3, 4],
    rules: { generationId: 'TXN-013', memberId: 'TXN-013' },
    alsoNeeds: { ...groupApis, ...offsetTransactionApis },
    values: {
      producerEpoch: 0,
      generationId: 1_000,
      memberId: 'ktck-nobody',
      groupInstanceId: 'ktck-nobody',
    },
    async prepare(context) {
      const { body } = await commitOfMember(context, 'generationId');
      const producer = await lastingProducer(context);
      // After a second initialisation and a commit, both coordinators know that epoch 0 is fenced.
      await producer.init();
      await producer.addOffsets(String(body.groupId));
      await producer.commitOffsets(String(body.groupId), commitsOf(twoNames(context, 't')));
      const { transactionalId, producerId, producerEpoch } = producer;
      return { body: { ...body, transactionalId, producerId, producerEpoch } };
    },
  },
  OffsetFetch: {
    api: 'OffsetFetch',
    versions: [7, 7],
    rules: { requireStable: 'TXN-012' },
    alsoNeeds: offsetTransactionApis,
    prepare: async (context) => ({ body: (await withPendingOffsets(context, ['group']))[0]! }),
  },
  'OffsetFetch-groups': {
    api: 'OffsetFetch',
    versions: [8, 9],
    rules: { requireStable: 'TXN-012' },
    alsoNeeds: offsetTransactionApis,
    prepare: async (context) => ({
      body: { groups: await withPendingOffsets(context, await twoGroups(context)) },
    }),
  },
  DescribeGroups: {
    api: 'DescribeGroups',
    versions: [3, 6],
    rules: { includeAuthorizedOperations: 'ACL-018' },
    alsoNeeds: offsetApis,
    shownIn: ['authorizedOperations'],
    async prepare(context) {
      const topic = context.topicName();
      await context.client.createTopic(topic);
      const groups = (await twoGroups(context)).map((suffix) => context.topicName(suffix));
      for (const groupId of groups) await storeOffsets(context.client, groupId, [{ topic, offset: 0n }]);
      return { body: { groups } };
    },
  },
  ConsumerGroupDescribe: {
    api: 'ConsumerGroupDescribe',
    versions: [0, 1],
    alsoNeeds: consumerApis,
    shownIn: ['authorizedOperations'],
    async prepare(context) {
      const topic = context.topicName();
      await context.client.createTopic(topic);
      const groupIds: string[] = [];
      for (const group of await twoGroups(context)) {
        const [member] = await openConsumers(context, 1, { topics: [topic], group });
        await untilAssigned(context, [member!], 1);
        groupIds.push(member!.groupId);
      }
      return { body: { groupIds } };
    },
  },
};
