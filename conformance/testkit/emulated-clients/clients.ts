/**
 * The clients that ktck emulates: the versions that each can send, and what it does with its default
 * settings.
 *
 * Source  the files named at each client, and spec/protocol/client-usage.json for the highest versions on the
 *         wire.
 */
import type { VersionRange } from '../../driver/subject/ranges.ts';
import type { Codec } from '../../wire/compression.ts';
import { versionsOf } from '../../wire/schema.ts';
import type { ClientFeature } from './client-features.ts';

export type ClientApi = keyof typeof versionTable;

/** For each API, versions of which the broker has to advertise one. */
export type Detection = Readonly<Partial<Record<ClientApi, string>>>;

export type ClientKey =
  | 'java'
  | 'librdkafka'
  | 'kcat'
  | 'franz-go'
  | 'sarama'
  | 'kafka-python'
  | 'aiokafka'
  | 'kafkajs'
  | 'kafka-go';

export interface KnownClient {
  readonly key: ClientKey;
  readonly name: string;
  /** The client sends its highest version even if the range of the broker begins above it. */
  readonly ignoresMinVersion?: boolean;
  /**
   * The client turns a feature off unless the broker advertises these versions, although it then sends newer
   * ones.
   */
  readonly detects?: Readonly<
    Partial<Record<'format 1' | 'format 2' | 'coordinators' | 'compression', Detection>>
  >;
  /** Whether the default producer asks for a producer id, and whether it can do without one. */
  readonly producerId?: 'required' | 'optional';
  readonly asksControllerForId?: boolean;
  readonly acks: -1 | 1;
  /** The codecs with which its application writes. */
  readonly codecs: readonly Codec[];
  /** One Produce has the batches of several partitions. */
  readonly joinsPartitions?: boolean;
  /** TxnOffsetCommit names the member, where its version can. */
  readonly commitsAsMember?: boolean;
  /** The consumer of its transactional application joins no group. */
  readonly transactsAlone?: boolean;
  /** Its transactional application asks for the committed offset before its group exists. */
  readonly readsOffsetFirst?: boolean;
  readonly readsCommitted?: boolean;
  readonly readsOnlyInGroups?: boolean;
  readonly opensFetchSessions?: boolean;
  /** With `transaction.version` 2 the client leaves out AddPartitionsToTxn (KIP-890). */
  readonly hasTransactionsV2?: boolean;
  /** The client asks for ApiVersions v0 even if it cannot read the refusal of its own version. */
  readonly retriesApiVersions?: boolean;
  readonly skipsTagsWrongly?: boolean;
  readonly without?: readonly ClientFeature[];
  /** A command line tool that does not abort a transaction on demand. */
  readonly isTool?: boolean;
}

/** The versions that each client can send, in the order of `knownClients`. */
const versionTable = {
  ApiVersions: ['0-4', '0-3', '0-3', '0-5', '0-3', '0-4', '0', '0-2', '0'],
  Metadata: ['1-13', '0-13', '0-4', '0-13', '0-11', '0-13', '0-5', '0-6', '1-8'],
  Produce: ['3-13', '0-10', '0-7', '0-13', '0-9', '0-9', '0-7', '0-7', '0-8'],
  Fetch: ['4-18', '0-16', '0-11', '0-18', '0-12', '0-12', '0-11', '0-11', '2,5,10'],
  ListOffsets: ['1-11', '0-7', '0-2', '0-11', '0-6', '0-11', '0-3', '0-3', '1'],
  FindCoordinator: ['0-6', '0-2', '0-2', '0-6', '0-3', '0-6', '0-1', '0-2', '0'],
  JoinGroup: ['0-9', '0-5', '0-5', '0-9', '0-7', '0-7', '0-2,5', '0-5', '1-2'],
  SyncGroup: ['0-5', '0-3', '0-3', '0-5', '0-5', '0-5', '0-1,3', '0-3', '0'],
  Heartbeat: ['0-4', '0-3', '0-3', '0-4', '0-4', '0-4', '0-1', '0-3', '0'],
  LeaveGroup: ['0-5', '0-1', '0-1', '0-5', '0-4', '0-5', '0-1', '0-3', '0'],
  OffsetCommit: ['2-9', '0-9', '0-7', '0-10', '0-8', '0-8', '0-3', '0-5', '2'],
  OffsetFetch: ['1-9', '0-9', '0-7', '0-10', '0-7', '0-8', '0-3', '1-4', '1'],
  InitProducerId: ['0-5', '0-4', '0-4', '0-5', '0-4', '0-4', '0', '0-1', 'none'],
  AddPartitionsToTxn: ['0-3', '0', '0', '0-3', '0-3', '0-3', '0', '0-1', 'none'],
  EndTxn: ['0-5', '0-1', '0-1', '0-5', '0-3', '0-3', '0', '0-1', 'none'],
  CreateTopics: ['2-7', '0-4', '0-4', '0-7', '0-7', '0-7', '0-3', '0-3', '0-2'],
  DeleteTopics: ['1-6', '0-4', '0-1', '0-6', '0-6', '0-6', '0-3', '0-1', '0-1'],
  AddOffsetsToTxn: ['0-4', '0', 'none', '0-4', '0-3', '0-3', '0', '0-1', 'none'],
  TxnOffsetCommit: ['0-5', '0-3', 'none', '0-5', '0-3', '0-3', '0', '0-1', 'none'],
  DescribeConfigs: ['1-4', '0-1', 'none', '0-4', '0-4', '0-4', '0-2', '0-2', '0-3'],
  CreatePartitions: ['0-3', '0-2', 'none', '0-3', '0-3', '0-3', '0-1', '0-1', '0-1'],
  ListGroups: ['0-5', '0-5', 'none', '0-5', '0-4', '0-5', '0-1', '0-2', '0-2'],
  DescribeGroups: ['0-6', '0-5', 'none', '0-6', '0-5', '0-6', '0-3', '0-2', '0-5'],
} as const;

const codecs: readonly Codec[] = ['gzip', 'snappy', 'lz4', 'zstd'];

export const knownClients: readonly KnownClient[] = [
  {
    // The versions that Apache Kafka 4.3.1 defines; the classic consumer names topics in its commits.
    key: 'java',
    name: 'Java 4.3.1',
    producerId: 'required',
    acks: -1,
    codecs,
    joinsPartitions: true,
    commitsAsMember: true,
    opensFetchSessions: true,
    hasTransactionsV2: true,
  },
  {
    // src/rdkafka_request.c, rdkafka_fetcher.c and rdkafka_feature.c of 2.15
    key: 'librdkafka',
    name: 'librdkafka 2.16',
    acks: -1,
    codecs,
    commitsAsMember: true,
    readsCommitted: true,
    retriesApiVersions: true,
  },
  {
    // The same files and rdkafka_msgset_writer.c of librdkafka 2.0.2
    key: 'kcat',
    name: 'kcat 1.7.1',
    detects: {
      'format 1': { Produce: '2', Fetch: '2' },
      'format 2': { Produce: '3', Fetch: '4' },
      coordinators: { FindCoordinator: '0' },
      compression: { Produce: '0' },
    },
    acks: -1,
    codecs,
    readsCommitted: true,
    retriesApiVersions: true,
    skipsTagsWrongly: true,
    transactsAlone: true,
    without: ['admin'],
    isTool: true,
  },
  {
    // pkg/kgo/broker.go, producer.go and consumer_group_848.go
    key: 'franz-go',
    name: 'franz-go 1.22',
    producerId: 'optional',
    acks: -1,
    codecs,
    joinsPartitions: true,
    commitsAsMember: true,
    opensFetchSessions: true,
    hasTransactionsV2: true,
  },
  {
    // broker.go, api_versions.go, encoder_decoder.go, and the versions that its requests take for the default
    // release 2.8
    key: 'sarama',
    name: 'sarama 1.62',
    ignoresMinVersion: true,
    transactsAlone: true,
    acks: 1,
    codecs,
    retriesApiVersions: true,
  },
  {
    // kafka/producer/kafka.py, sender.py and transaction_manager.py, consumer/fetcher.py, coordinator/base.py
    // and consumer.py
    key: 'kafka-python',
    name: 'kafka-python 3.0',
    producerId: 'required',
    acks: -1,
    codecs,
    joinsPartitions: true,
    commitsAsMember: true,
    readsOffsetFirst: true,
    opensFetchSessions: true,
  },
  {
    // aiokafka/protocol
    key: 'aiokafka',
    name: 'aiokafka 0.14',
    acks: 1,
    codecs,
    joinsPartitions: true,
  },
  {
    // src/protocol/requests, src/broker/index.js and src/producer/eosManager/index.js
    key: 'kafkajs',
    name: 'kafkajs 2.2.4',
    ignoresMinVersion: true,
    acks: -1,
    codecs: ['gzip', 'snappy'],
    joinsPartitions: true,
    readsCommitted: true,
    readsOffsetFirst: true,
    readsOnlyInGroups: true,
    asksControllerForId: true,
  },
  {
    // conn.go, transport.go, consumergroup.go and protocol/
    key: 'kafka-go',
    name: 'kafka-go 0.4',
    ignoresMinVersion: true,
    acks: -1,
    codecs,
    without: ['idempotence', 'transactions'],
  },
];

/** The highest of these versions that the broker advertises. */
export const highestCommon = (versions: string, offered: VersionRange | undefined): number | undefined =>
  versionsOf(versions).findLast((version) => offered && offered.min <= version && version <= offered.max);

/** The versions that the client can send, for example `0-2,5`. */
export const versionsOfClient = (client: KnownClient, api: ClientApi): string =>
  versionTable[api][knownClients.indexOf(client)]!;

/** The version that the client sends to a broker with this range, if it sends the request at all. */
export function negotiated(client: KnownClient, api: ClientApi, offered?: VersionRange): number | undefined {
  const range = offered && client.ignoresMinVersion ? { ...offered, min: 0 } : offered;
  return highestCommon(versionsOfClient(client, api), range);
}
