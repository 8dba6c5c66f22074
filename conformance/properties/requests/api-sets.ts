/**
 * The sets of related APIs from which the steps of a sequence are drawn. Requests of one set work on the same
 * topics or groups, and so reach states that unrelated requests would not.
 */
import type { ApiName } from '../../../spec/protocol/api-keys.ts';
import type { Scalar } from './values.ts';

export interface ApiSet {
  readonly name: string;
  /** How often each API is drawn, relative to the others. */
  readonly apis: Readonly<Partial<Record<ApiName, number>>>;
  /**
   * The values to draw, by `Api.field`, in place of the usual ones of `values.ts`. `@name` is a prepared
   * topic, group or transaction, and `$name` a value that earlier responses decide.
   */
  readonly values?: Readonly<Record<string, readonly Scalar[]>>;
  /** Whether its requests change more than the topics, groups and users of their own sequence. */
  readonly needsOwnCluster?: boolean;
}

const records = { Produce: 4, Fetch: 4, ListOffsets: 3, DeleteRecords: 1, OffsetForLeaderEpoch: 1 };
const configs = { IncrementalAlterConfigs: 3, AlterConfigs: 2, DescribeConfigs: 3 };
const topics = { CreateTopics: 3, DeleteTopics: 2, CreatePartitions: 2, Metadata: 3 };
const offsets = { OffsetCommit: 3, OffsetFetch: 3, OffsetDelete: 1, DeleteGroups: 1 };
const groups = { ...offsets, DescribeGroups: 1, ListGroups: 2 };
const transactions = {
  InitProducerId: 2,
  AddPartitionsToTxn: 3,
  AddOffsetsToTxn: 2,
  TxnOffsetCommit: 2,
  EndTxn: 3,
};

export const apiSets: readonly ApiSet[] = [
  {
    name: 'topics',
    apis: {
      ...topics,
      DescribeTopicPartitions: 2,
      DescribeLogDirs: 2,
      AlterReplicaLogDirs: 1,
      ElectLeaders: 1,
      AlterPartitionReassignments: 1,
      ListPartitionReassignments: 1,
    },
  },
  { name: 'one-partition', apis: records },
  {
    name: 'idempotence',
    apis: { Produce: 6, Fetch: 1, DescribeProducers: 1, DeleteRecords: 1 },
    values: {
      'Produce.records': [
        'idempotent',
        'idempotent',
        'repeated',
        'sequence-gap',
        'newer-epoch',
        'older-epoch',
      ],
    },
  },
  {
    name: 'fetch-sessions',
    apis: { Fetch: 5, Produce: 1 },
    values: {
      'Fetch.sessionId': ['$session'],
      'Fetch.sessionEpoch': ['$sessionEpoch', '$sessionEpoch', '$sessionEpoch', '$sessionEpoch', 0, -1],
    },
  },
  { name: 'settings', apis: { ...configs, ListConfigResources: 1, Produce: 2 } },
  { name: 'committed-offsets', apis: { ...offsets, FindCoordinator: 1 } },
  { name: 'classic-groups', apis: { ...groups, JoinGroup: 5, SyncGroup: 4, Heartbeat: 3, LeaveGroup: 2 } },
  { name: 'consumer-groups', apis: { ...groups, ConsumerGroupHeartbeat: 10, ConsumerGroupDescribe: 2 } },
  {
    name: 'transactions',
    apis: {
      ...transactions,
      Produce: 4,
      Fetch: 1,
      ListOffsets: 1,
      OffsetFetch: 1,
      DescribeTransactions: 1,
      ListTransactions: 2,
      DescribeProducers: 1,
    },
    values: { 'Produce.transactionalId': ['@txn-open', '@txn-open', '@txn-unused', '@txn-committed'] },
  },
  {
    name: 'security',
    apis: {
      CreateAcls: 3,
      DescribeAcls: 2,
      DeleteAcls: 2,
      AlterClientQuotas: 2,
      DescribeClientQuotas: 2,
      AlterUserScramCredentials: 2,
      DescribeUserScramCredentials: 1,
    },
  },
  {
    name: 'mixed',
    apis: { ...topics, ...records, ...groups, ...transactions, ApiVersions: 1, DescribeCluster: 2 },
  },
  {
    name: 'brokers',
    apis: {
      ...configs,
      ApiVersions: 1,
      DescribeCluster: 1,
      DescribeQuorum: 2,
      UpdateFeatures: 2,
      UnregisterBroker: 1,
      AddRaftVoter: 1,
      RemoveRaftVoter: 1,
      WriteTxnMarkers: 1,
      SaslHandshake: 1,
      SaslAuthenticate: 1,
      CreateDelegationToken: 1,
      RenewDelegationToken: 1,
      ExpireDelegationToken: 1,
      DescribeDelegationToken: 1,
    },
    values: Object.fromEntries(
      Object.keys(configs).map((api) => [`${api}.resourceName`, ['$broker', '$allBrokers']]),
    ),
    needsOwnCluster: true,
  },
];

export const generatedApis: readonly string[] = [
  ...new Set(apiSets.flatMap(({ apis }) => Object.keys(apis))),
];
