/**
 * The values in which the requests of the emulated clients differ, with their default settings.
 *
 * Source  spec/fixtures/client-requests.json; a test compares each field with it.
 */
import type { BatchSpec } from '../../wire/batch.ts';
import type { ClientKey } from './clients.ts';

/** Why a client sends Metadata: for the brokers, for all topics, or for the topic that it uses. */
export type Purpose = 'brokers' | 'list' | 'produce' | 'consume' | 'assign';

export interface SentValues {
  readonly allowsCreationFor: readonly Purpose[];
  readonly asksAllTopicsFor: readonly Purpose[];
  readonly produceTimeoutMs: number;
  /** The header of a batch without a producer id. Snappy is one raw block. */
  readonly batch: BatchSpec;
  readonly transactionTimeoutMs: number;
  /** The transaction timeout in an InitProducerId without a transactional id. */
  readonly idempotentTimeoutMs: number;
  readonly fetch: { readonly maxWaitMs: number; readonly maxBytes: number };
  readonly logStartOffset: bigint;
  readonly leaderEpochIn: readonly ('Fetch' | 'ListOffsets' | 'OffsetCommit')[];
  readonly listOffsets: { readonly timeoutMs?: number; readonly isolationLevel?: number };
  readonly join: { readonly sessionTimeoutMs: number; readonly rebalanceTimeoutMs: number };
  /** The name of each protocol, with the user data of its subscription in hex. */
  readonly assignors: Readonly<Record<string, string | null>>;
  readonly subscription: { readonly version: number; readonly rackId?: string };
  readonly assignment: { readonly version: number; readonly userData: Uint8Array | null };
  readonly committedMetadata: string | null;
  readonly requireStable: boolean;
  /** The client names the member in OffsetFetch, and in the metadata of a commit. */
  readonly namesMember?: boolean;
  readonly includeSynonyms?: boolean;
  /** The client asks for the authorized operations of a group. */
  readonly asksOperations?: boolean;
  /** The settings of the topic that its application creates. */
  readonly topicConfigs?: readonly { readonly name: string; readonly value: string }[];
  readonly createTimeoutMs: number;
  readonly deleteTimeoutMs: number;
}

const largestInt32 = 2 ** 31 - 1;

const usual: SentValues = {
  allowsCreationFor: ['brokers', 'list', 'produce', 'consume', 'assign'],
  asksAllTopicsFor: ['list'],
  produceTimeoutMs: 30_000,
  batch: { partitionLeaderEpoch: 0 },
  transactionTimeoutMs: 60_000,
  idempotentTimeoutMs: 0,
  fetch: { maxWaitMs: 500, maxBytes: 52_428_800 },
  logStartOffset: -1n,
  leaderEpochIn: ['Fetch', 'ListOffsets', 'OffsetCommit'],
  listOffsets: { timeoutMs: 30_000 },
  join: { sessionTimeoutMs: 45_000, rebalanceTimeoutMs: 300_000 },
  assignors: { range: '', roundrobin: '' },
  subscription: { version: 0 },
  assignment: { version: 0, userData: new Uint8Array(0) },
  committedMetadata: '',
  requireStable: true,
  createTimeoutMs: 30_000,
  deleteTimeoutMs: 30_000,
};

const librdkafka: SentValues = {
  ...usual,
  allowsCreationFor: ['produce'],
  idempotentTimeoutMs: -1,
  subscription: { version: 3, rackId: '' },
  includeSynonyms: true,
  createTimeoutMs: 60_000,
  deleteTimeoutMs: 60_000,
};

export const sentValues: Readonly<Record<ClientKey, SentValues>> = {
  java: {
    ...usual,
    batch: { partitionLeaderEpoch: -1 },
    idempotentTimeoutMs: largestInt32,
    assignors: { range: null, 'cooperative-sticky': 'ffffffff' },
    subscription: { version: 3 },
    assignment: { version: 3, userData: null },
  },
  librdkafka,
  kcat: {
    ...librdkafka,
    allowsCreationFor: ['list', 'produce'],
    leaderEpochIn: [],
    subscription: { version: 1 },
  },
  'franz-go': {
    ...usual,
    allowsCreationFor: [],
    produceTimeoutMs: 10_000,
    batch: { partitionLeaderEpoch: -1, codec: 'snappy' },
    transactionTimeoutMs: 40_000,
    fetch: { ...usual.fetch, maxWaitMs: 5_000 },
    join: { ...usual.join, rebalanceTimeoutMs: 60_000 },
    assignors: { 'cooperative-sticky': '00000000ffffffff' },
    subscription: { version: 3 },
    assignment: { version: 0, userData: null },
    namesMember: true,
    includeSynonyms: true,
    asksOperations: true,
    createTimeoutMs: 60_000,
    deleteTimeoutMs: 15_000,
  },
  sarama: {
    ...usual,
    allowsCreationFor: ['assign'],
    asksAllTopicsFor: ['brokers', 'list', 'produce', 'consume'],
    produceTimeoutMs: 10_000,
    batch: { partitionLeaderEpoch: 0, baseSequence: 0 },
    logStartOffset: 0n,
    leaderEpochIn: ['Fetch'],
    listOffsets: { isolationLevel: 0 },
    join: { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 60_000 },
    assignors: { range: null },
    subscription: { version: 1 },
    assignment: { version: 0, userData: null },
    requireStable: false,
    createTimeoutMs: 3_000,
    deleteTimeoutMs: 3_000,
  },
  'kafka-python': {
    ...usual,
    leaderEpochIn: ['Fetch', 'OffsetCommit'],
    listOffsets: { timeoutMs: 0 },
    asksOperations: true,
    requireStable: false,
    topicConfigs: [{ name: 'cleanup.policy', value: 'delete' }],
  },
  aiokafka: {
    ...usual,
    produceTimeoutMs: 40_000,
    batch: { partitionLeaderEpoch: -1, baseSequence: 0 },
    idempotentTimeoutMs: largestInt32,
    leaderEpochIn: [],
    join: { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000 },
    assignors: { roundrobin: '' },
    createTimeoutMs: 40_000,
    deleteTimeoutMs: 40_000,
  },
  kafkajs: {
    ...usual,
    allowsCreationFor: ['brokers', 'produce', 'consume', 'assign'],
    asksAllTopicsFor: ['brokers', 'list'],
    batch: { partitionLeaderEpoch: 0, producerEpoch: 0, baseSequence: 0 },
    idempotentTimeoutMs: 60_000,
    fetch: { maxWaitMs: 5_000, maxBytes: 10_485_760 },
    leaderEpochIn: [],
    join: { sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 60_000 },
    assignors: { RoundRobinAssigner: '' },
    committedMetadata: null,
    includeSynonyms: true,
    createTimeoutMs: 5_000,
    deleteTimeoutMs: 5_000,
  },
  'kafka-go': {
    ...usual,
    allowsCreationFor: ['brokers', 'list', 'consume', 'assign'],
    asksAllTopicsFor: ['brokers', 'list', 'produce'],
    produceTimeoutMs: 4_999,
    batch: { partitionLeaderEpoch: -1 },
    fetch: { maxWaitMs: 8_982, maxBytes: 1_000_070 },
    logStartOffset: 0n,
    leaderEpochIn: [],
    join: { sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 30_000 },
    assignors: { range: null, roundrobin: null },
    subscription: { version: 1 },
    assignment: { version: 1, userData: null },
    createTimeoutMs: largestInt32,
    deleteTimeoutMs: largestInt32,
  },
};
