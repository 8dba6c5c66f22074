/**
 * The client APIs whose requests can list partitions, groups or transactional ids of several nodes. Each
 * listed item is an `Entry`. `spanning-requests.case.ts` compares its result in such a request with its
 * result alone.
 *
 * Shape   `prepare` gives an entry a state of its own, so that the result of another entry would show.
 *         `result` is the same for every request, whatever else it lists.
 */
import type { Client } from '../../driver/client/client.ts';
import { fetchBody, listOffsetsBody, produceBody } from '../../driver/client/data-requests.ts';
import { asList, type KeyType } from '../../driver/client/destinations.ts';
import { fetchOffset, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, records } from '../../testkit/records/batches.ts';
import { type BatchSpec, parseBatches } from '../../wire/batch.ts';
import type { Api } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';

export interface Entry {
  /** `topic-partition`, or the id of the group or transactional producer. */
  readonly key: string;
  /** Different for each entry, from 1. */
  readonly number: number;
  readonly exists: boolean;
  /** The partition, or the one that the group reads. */
  readonly topic: string;
  readonly id: string;
  readonly partition: number;
}

export interface Sending {
  readonly client: Client;
  readonly version: number;
  /** Counts the requests that have listed the entry, from 1. */
  readonly round: number;
  readonly nowMs: bigint;
}

export interface SpanningRequest {
  readonly api: Api;
  readonly versions?: { readonly from?: number; readonly to?: number };
  readonly lists: 'partition' | KeyType;
  /**
   * The field names of the list in the request and in the response. The second name is that of the partitions
   * within a topic.
   */
  readonly asked: readonly [string, string?];
  readonly answered: readonly [string, string?];
  /**
   * Set if `prepare` must run before each request, because a request uses up the state or the state expires.
   */
  readonly preparesEachRound?: true;
  prepare?(client: Client, entry: Entry): Promise<unknown>;
  /** The request with this entry alone. */
  body(entry: Entry, sending: Sending): Tree;
  result(row: Tree, entry: Entry, sending: Sending): unknown;
}

async function store(client: Client, entry: Entry, spec: BatchSpec = {}): Promise<void> {
  const content = records(entry.number, await wallClock(client), `${entry.key} `);
  await client.store(entry.topic, entry.partition, batch(content, spec));
}

const commit = async (client: Client, { key, topic, number }: Entry): Promise<void> =>
  await storeOffsets(client, key, [{ topic, offset: BigInt(number) }]);

const ofPartitions = {
  lists: 'partition',
  asked: ['topics', 'partitions'],
  answered: ['topics', 'partitions'],
  prepare: store,
} as const;
const ofGroups = { lists: 'group', asked: ['groups'], answered: ['groups'], prepare: commit } as const;

const newValue = ({ key }: Entry, { round, nowMs }: Sending): string =>
  `${key} in round ${round} at ${nowMs}`;
const newLogStart = ({ number }: Entry, { round }: Sending): bigint => BigInt(number * round);

const produce: SpanningRequest = {
  ...ofPartitions,
  api: 'Produce',
  asked: ['topicData', 'partitionData'],
  answered: ['responses', 'partitionResponses'],
  body(entry, sending) {
    const record = { key: 'k', value: newValue(entry, sending), timestamp: sending.nowMs };
    return produceBody(sending.version, { ...entry, records: batch([record]) });
  },
  async result({ baseOffset }, entry, sending) {
    const log = contents(await sending.client.fetchAll(entry.topic, entry.partition));
    const copies = log.filter(({ value }) => value === newValue(entry, sending));
    return { storedCopies: copies.length, isAtBaseOffset: copies[0]?.offset === baseOffset };
  },
};

const fetch: SpanningRequest = {
  ...ofPartitions,
  api: 'Fetch',
  answered: ['responses', 'partitions'],
  body: (entry, { version }) => fetchBody(version, { ...entry, offset: 0n }),
  // A broker may leave the records of a partition for a later response.
  result({ highWatermark, records: bytes }, { key }) {
    const served = bytes instanceof Uint8Array ? contents(parseBatches(bytes, { tolerant: true })) : [];
    const wrong = served.filter(({ value }, at) => value !== `${key} ${at}`);
    return { highWatermark, wrongRecords: wrong.map(({ value }) => value) };
  },
};

export const spanningRequests: Readonly<Record<string, SpanningRequest>> = {
  OffsetFetch: {
    ...ofGroups,
    api: 'OffsetFetch',
    versions: { from: 8, to: 9 },
    body: ({ key, topic }) => ({
      groups: [{ groupId: key, topics: [{ name: topic, partitionIndexes: [0] }] }],
    }),
    result: ({ topics }) => ({
      committedOffsets: asList(asList(topics)[0]?.partitions).map((row) => row.committedOffset),
    }),
  },
  Produce: { ...produce, versions: { from: 3, to: 12 } },
  ProduceById: { ...produce, versions: { from: 13 } },
  Fetch: { ...fetch, versions: { from: 4, to: 12 } },
  FetchById: { ...fetch, versions: { from: 13 } },
  ListOffsets: {
    ...ofPartitions,
    api: 'ListOffsets',
    versions: { from: 1 },
    body: (entry, { version }) => listOffsetsBody(version, { ...entry, timestamp: -1n }),
    result: ({ offset }) => ({ offset }),
  },
  OffsetForLeaderEpoch: {
    ...ofPartitions,
    api: 'OffsetForLeaderEpoch',
    body: ({ topic, partition }, { version }) => ({
      ...(version >= 3 && { replicaId: -1 }),
      topics: [{ topic, partitions: [{ partition, leaderEpoch: 0 }] }],
    }),
    result: ({ endOffset }) => ({ endOffset }),
  },
  DeleteRecords: {
    ...ofPartitions,
    api: 'DeleteRecords',
    preparesEachRound: true,
    body(entry, sending) {
      const partitions = [{ partitionIndex: entry.partition, offset: newLogStart(entry, sending) }];
      return { topics: [{ name: entry.topic, partitions }], timeoutMs: 5_000 };
    },
    result: ({ lowWatermark }, entry, sending) => ({
      isLowWatermarkAsAsked: lowWatermark === newLogStart(entry, sending),
    }),
  },
  DescribeProducers: {
    ...ofPartitions,
    api: 'DescribeProducers',
    asked: ['topics', 'partitionIndexes'],
    prepare: async (client, entry) =>
      await store(client, entry, { ...(await client.initProducerId()), baseSequence: 0 }),
    body: ({ topic, partition }) => ({ topics: [{ name: topic, partitionIndexes: [partition] }] }),
    result: ({ activeProducers }) => ({ producerIds: asList(activeProducers).map((row) => row.producerId) }),
  },
  FindCoordinator: {
    api: 'FindCoordinator',
    versions: { from: 4 },
    lists: 'group',
    asked: ['coordinatorKeys'],
    answered: ['coordinators'],
    body: ({ key }) => ({ keyType: 0, coordinatorKeys: [key] }),
    // Where nodes forward requests, each may name another one.
    async result(row, _, { client }) {
      const { brokers } = await client.call('Metadata', client.version('Metadata', 9), { topics: [] });
      const listed = brokers.find(({ nodeId }) => nodeId === row.nodeId);
      return { hasAddressOfMetadata: listed?.host === row.host && listed?.port === row.port };
    },
  },
  DescribeGroups: {
    ...ofGroups,
    api: 'DescribeGroups',
    body: ({ key }) => ({ groups: [key] }),
    result: ({ groupState }) => ({ groupState }),
  },
  ConsumerGroupDescribe: {
    ...ofGroups,
    api: 'ConsumerGroupDescribe',
    asked: ['groupIds'],
    preparesEachRound: true,
    prepare: async (client, { key, topic }) =>
      await client.call('ConsumerGroupHeartbeat', client.version('ConsumerGroupHeartbeat'), {
        groupId: key,
        memberId: key,
        memberEpoch: 0,
        rebalanceTimeoutMs: 60_000,
        subscribedTopicNames: [topic],
        topicPartitions: [],
      }),
    body: ({ key }) => ({ groupIds: [key] }),
    result: ({ members }, { key }) => ({ hasItsMember: asList(members).some((row) => row.memberId === key) }),
  },
  DeleteGroups: {
    ...ofGroups,
    api: 'DeleteGroups',
    asked: ['groupsNames'],
    answered: ['results'],
    preparesEachRound: true,
    body: ({ key }) => ({ groupsNames: [key] }),
    result: async (_, { key, topic }, { client }) => ({
      offsetAfterwards: (await fetchOffset(client, key, topic)).committedOffset,
    }),
  },
  DescribeTransactions: {
    api: 'DescribeTransactions',
    lists: 'transaction',
    asked: ['transactionalIds'],
    answered: ['transactionStates'],
    prepare: async (client, { key }) => await new TransactionalProducer(client, key).init(),
    body: ({ key }) => ({ transactionalIds: [key] }),
    result: ({ producerId }) => ({ producerId }),
  },
};

/** One request with all these entries. */
export function bodyOf(request: SpanningRequest, entries: readonly Entry[], sending: Sending): Tree {
  const [outer, inner] = request.asked;
  const listOf = (some: readonly Entry[]): Tree[] =>
    some.flatMap((entry) => asList(request.body(entry, sending)[outer]));
  const first = request.body(entries[0]!, sending);
  if (inner === undefined) return { ...first, [outer]: listOf(entries) };
  const topics = [...new Set(entries.map(({ topic }) => topic))]
    .map((name) => listOf(entries.filter(({ topic }) => topic === name)))
    .map((parts) => ({ ...parts[0], [inner]: parts.flatMap((part) => asList(part[inner])) }));
  return { ...first, [outer]: topics };
}

/** The rows of the response that name the entry. */
export function rowsFor({ answered: [outer, inner] }: SpanningRequest, response: Tree, entry: Entry): Tree[] {
  const rows = asList(response[outer]);
  if (inner === undefined)
    return rows.filter((row) => (row.groupId ?? row.transactionalId ?? row.key) === entry.key);
  return rows
    .filter((row) => (row.name ?? row.topic) === entry.topic || row.topicId === entry.id)
    .flatMap((row) => asList(row[inner]))
    .filter((row) => (row.partitionIndex ?? row.index ?? row.partition) === entry.partition);
}
