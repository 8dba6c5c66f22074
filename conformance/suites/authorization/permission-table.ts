/**
 * The table of APIs and the permissions that they need, with one request for each row.
 *
 * Shape   a request that is allowed changes nothing but the case's own topic, group and transactional id: it
 *         is invalid, names something that does not exist, or only validates.
 * Source  observed on Apache Kafka 4.3.1 and 3.9.2
 */

import { noNode } from '../../driver/security/foreign-changes.ts';
import { metadataRequest } from '../../testkit/cluster/metadata.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import {
  allow,
  everyAclFilter,
  filterFor,
  type Operation,
  type ResourceType,
  refusalCodes,
} from '../../testkit/security/acls.ts';
import type { Tree } from '../../wire/tree.ts';

/** The topic, group and transactional id that the requests name. */
export interface Resources {
  readonly topic: string;
  readonly topicId: string;
  readonly groupId: string;
  readonly transactionalId: string;
  readonly nowMs: bigint;
}

export type Permission = readonly [Operation, ResourceType];

export interface Row {
  readonly api: string;
  /** Tells several rows of one API apart. */
  readonly form?: string;
  /** The first and the last version of the API to which the row applies. */
  readonly from?: number;
  readonly to?: number;
  /** The row applies only to a broker that has this version of this API, which came with the same feature. */
  readonly cameWith?: readonly [string, number];
  /** The request needs all these permissions; the first that is lacking gives the error code. */
  readonly needs: readonly Permission[];
  /** An operation on the cluster that allows the request in place of `needs`. */
  readonly or?: Operation;
  /** An operation on the cluster that allows the request in some releases or modes. It is not checked. */
  readonly perhaps?: Operation;
  /** The error code of a refusal, if it is not the usual one for the resource type. */
  readonly code?: number;
  /** The path of the error code in the response. */
  readonly field: string | ((version: number, lacking: ResourceType) => string);
  readonly body: (resources: Resources, version: number) => Tree;
}

const top = 'errorCode';
const inPartitions = 'topics.partitions.errorCode';
const noProducer = { producerId: 987_654_321n, producerEpoch: 0 };
const noMember = { memberId: 'no-member' };
const noPartition = 99;
const onCluster = (operation: Operation): readonly Permission[] => [[operation, 'Cluster']];

const produced = ({ topic: name, topicId, nowMs }: Resources, spec = {}): Tree => ({
  acks: 1,
  timeoutMs: 30_000,
  topicData: [{ name, topicId, partitionData: [{ index: 0, records: batch(records(1, nowMs), spec) }] }],
});

const fetched = ({ topic, topicId }: Resources): Tree => ({
  maxWaitMs: 0,
  minBytes: 0,
  topics: [{ topic, topicId, partitions: [{ partition: 0, fetchOffset: 0n, partitionMaxBytes: 1 }] }],
});

const offsets = [{ partitionIndex: 0, committedOffset: 0n, committedMetadata: '' }];

const onTopics: readonly Row[] = [
  {
    api: 'Produce',
    from: 3,
    needs: [['Write', 'Topic']],
    field: 'responses.partitionResponses.errorCode',
    body: (resources) => produced(resources),
  },
  {
    api: 'Fetch',
    from: 4,
    needs: [['Read', 'Topic']],
    field: 'responses.partitions.errorCode',
    body: fetched,
  },
  {
    api: 'ListOffsets',
    needs: [['Describe', 'Topic']],
    field: inPartitions,
    body: ({ topic }) => ({
      replicaId: -1,
      topics: [{ name: topic, partitions: [{ partitionIndex: 0, timestamp: -1n }] }],
    }),
  },
  {
    api: 'Metadata',
    needs: [['Describe', 'Topic']],
    field: 'topics.errorCode',
    body: ({ topic }, version) => metadataRequest(version, [topic]),
  },
  {
    api: 'Metadata',
    form: 'by id',
    from: 12,
    needs: [['Describe', 'Topic']],
    field: 'topics.errorCode',
    body: ({ topicId }) => ({ topics: [{ name: null, topicId }] }),
  },
  {
    api: 'DescribeTopicPartitions',
    needs: [['Describe', 'Topic']],
    field: 'topics.errorCode',
    body: ({ topic }) => ({ topics: [{ name: topic }] }),
  },
  {
    api: 'OffsetForLeaderEpoch',
    from: 2,
    needs: [['Describe', 'Topic']],
    or: 'ClusterAction',
    field: inPartitions,
    body: ({ topic }) => ({ topics: [{ topic, partitions: [{ partition: 0, leaderEpoch: 0 }] }] }),
  },
  {
    api: 'DescribeProducers',
    needs: [['Read', 'Topic']],
    field: inPartitions,
    body: ({ topic }) => ({ topics: [{ name: topic, partitionIndexes: [0] }] }),
  },
  {
    api: 'DeleteRecords',
    needs: [['Delete', 'Topic']],
    field: inPartitions,
    body: ({ topic }) => ({
      timeoutMs: 30_000,
      topics: [{ name: topic, partitions: [{ partitionIndex: 0, offset: 0n }] }],
    }),
  },
  {
    api: 'CreateTopics',
    from: 1,
    needs: [['Create', 'Topic']],
    or: 'Create',
    field: 'topics.errorCode',
    body: ({ topic }) => ({
      timeoutMs: 30_000,
      validateOnly: true,
      topics: [{ name: topic, numPartitions: 1, replicationFactor: 1 }],
    }),
  },
  {
    api: 'CreatePartitions',
    needs: [['Alter', 'Topic']],
    field: 'results.errorCode',
    body: ({ topic }) => ({
      timeoutMs: 30_000,
      validateOnly: true,
      topics: [{ name: topic, count: 2, assignments: null }],
    }),
  },
];

const onGroups: readonly Row[] = [
  {
    api: 'FindCoordinator',
    form: 'group',
    needs: [['Describe', 'Group']],
    field: (version) => (version < 4 ? top : 'coordinators.errorCode'),
    body: ({ groupId }, version) => (version < 4 ? { key: groupId } : { coordinatorKeys: [groupId] }),
  },
  {
    api: 'OffsetCommit',
    from: 2,
    needs: [
      ['Read', 'Group'],
      ['Read', 'Topic'],
    ],
    field: inPartitions,
    body: ({ groupId, topic: name, topicId }) => ({
      groupId,
      memberId: '',
      topics: [{ name, topicId, partitions: offsets }],
    }),
  },
  {
    api: 'OffsetFetch',
    from: 1,
    needs: [
      ['Describe', 'Group'],
      ['Describe', 'Topic'],
    ],
    field: (version, lacking) =>
      `${version < 8 ? '' : 'groups.'}${lacking === 'Topic' || version < 2 ? inPartitions : top}`,
    body: ({ groupId, topic: name, topicId }, version) =>
      version < 8
        ? { groupId, topics: [{ name, partitionIndexes: [0] }] }
        : { groups: [{ groupId, topics: [{ name, topicId, partitionIndexes: [0] }] }] },
  },
  {
    api: 'OffsetDelete',
    needs: [
      ['Delete', 'Group'],
      ['Read', 'Topic'],
    ],
    field: (_version, lacking) => (lacking === 'Topic' ? inPartitions : top),
    body: ({ groupId, topic }) => ({
      groupId,
      topics: [{ name: topic, partitions: [{ partitionIndex: noPartition }] }],
    }),
  },
  {
    api: 'JoinGroup',
    needs: [['Read', 'Group']],
    field: top,
    body: ({ groupId }) => ({
      groupId,
      ...noMember,
      sessionTimeoutMs: 30_000,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: new Uint8Array(0) }],
    }),
  },
  {
    api: 'SyncGroup',
    needs: [['Read', 'Group']],
    field: top,
    body: ({ groupId }, version) => ({
      groupId,
      ...noMember,
      generationId: 1,
      ...(version >= 5 && { protocolType: 'consumer', protocolName: 'range' }),
    }),
  },
  {
    api: 'Heartbeat',
    needs: [['Read', 'Group']],
    field: top,
    body: ({ groupId }) => ({ groupId, ...noMember, generationId: 1 }),
  },
  {
    api: 'LeaveGroup',
    needs: [['Read', 'Group']],
    field: top,
    body: ({ groupId }, version) => ({ groupId, ...(version < 3 ? noMember : { members: [noMember] }) }),
  },
  {
    api: 'DescribeGroups',
    needs: [['Describe', 'Group']],
    field: 'groups.errorCode',
    body: ({ groupId }) => ({ groups: [groupId] }),
  },
  {
    api: 'ConsumerGroupHeartbeat',
    cameWith: ['ConsumerGroupHeartbeat', 1],
    needs: [
      ['Read', 'Group'],
      ['Describe', 'Topic'],
    ],
    field: top,
    body: ({ groupId, topic }) => ({ groupId, ...noMember, memberEpoch: 5, subscribedTopicNames: [topic] }),
  },
  {
    api: 'ConsumerGroupDescribe',
    cameWith: ['ConsumerGroupHeartbeat', 1],
    needs: [['Describe', 'Group']],
    field: 'groups.errorCode',
    body: ({ groupId }) => ({ groupIds: [groupId] }),
  },
];

const ownTransaction: Permission = ['Write', 'TransactionalId'];

const onTransactions: readonly Row[] = [
  {
    api: 'FindCoordinator',
    form: 'transaction',
    from: 1,
    needs: [['Describe', 'TransactionalId']],
    field: (version) => (version < 4 ? top : 'coordinators.errorCode'),
    body: ({ transactionalId: key }, version) => ({
      keyType: 1,
      ...(version < 4 ? { key } : { coordinatorKeys: [key] }),
    }),
  },
  {
    api: 'InitProducerId',
    needs: [ownTransaction],
    field: top,
    body: ({ transactionalId }) => ({ transactionalId, transactionTimeoutMs: 60_000 }),
  },
  {
    api: 'InitProducerId',
    form: 'no transactional id',
    needs: [['Write', 'Topic']],
    or: 'IdempotentWrite',
    code: refusalCodes.Cluster,
    field: top,
    body: () => ({ transactionalId: null, transactionTimeoutMs: 60_000 }),
  },
  {
    api: 'AddPartitionsToTxn',
    to: 3,
    needs: [ownTransaction, ['Write', 'Topic']],
    field: 'resultsByTopicV3AndBelow.resultsByPartition.partitionErrorCode',
    body: ({ transactionalId, topic }) => ({
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: noProducer.producerId,
      v3AndBelowProducerEpoch: 0,
      v3AndBelowTopics: [{ name: topic, partitions: [0] }],
    }),
  },
  {
    api: 'Produce',
    form: 'transactional',
    from: 3,
    cameWith: ['EndTxn', 0],
    needs: [ownTransaction, ['Write', 'Topic']],
    field: 'responses.partitionResponses.errorCode',
    body: (resources) => ({
      ...produced(resources, { transactional: true, ...noProducer, baseSequence: 0 }),
      transactionalId: resources.transactionalId,
    }),
  },
  {
    api: 'AddOffsetsToTxn',
    needs: [ownTransaction, ['Read', 'Group']],
    field: top,
    body: ({ transactionalId, groupId }) => ({ transactionalId, groupId, ...noProducer }),
  },
  {
    api: 'TxnOffsetCommit',
    needs: [ownTransaction, ['Read', 'Group'], ['Read', 'Topic']],
    field: inPartitions,
    body: ({ transactionalId, groupId, topic }) => ({
      transactionalId,
      groupId,
      ...noProducer,
      topics: [{ name: topic, partitions: [{ ...offsets[0], partitionIndex: noPartition }] }],
    }),
  },
  {
    api: 'EndTxn',
    needs: [ownTransaction],
    field: top,
    body: ({ transactionalId }) => ({ transactionalId, ...noProducer, committed: false }),
  },
  {
    api: 'DescribeTransactions',
    needs: [['Describe', 'TransactionalId']],
    field: 'transactionStates.errorCode',
    body: ({ transactionalId }) => ({ transactionalIds: [transactionalId] }),
  },
];

/** The settings of all brokers together have the empty name. */
const configured = [
  {
    form: 'topic',
    type: 'Topic',
    resource: ({ topic }: Resources) => ({ resourceType: 2, resourceName: topic }),
  },
  { form: 'brokers', type: 'Cluster', resource: () => ({ resourceType: 4, resourceName: '' }) },
  {
    form: 'group',
    type: 'Group',
    cameWith: ['ListConfigResources', 1],
    resource: ({ groupId }: Resources) => ({ resourceType: 32, resourceName: groupId }),
  },
] as const;

const onConfigs: readonly Row[] = configured.flatMap(({ type, resource, ...row }): Row[] => [
  {
    ...row,
    api: 'DescribeConfigs',
    needs: [['DescribeConfigs', type]],
    field: 'results.errorCode',
    body: (resources) => ({ resources: [{ ...resource(resources), configurationKeys: ['retention.ms'] }] }),
  },
  ...['AlterConfigs', 'IncrementalAlterConfigs'].map(
    (api): Row => ({
      ...row,
      api,
      needs: [['AlterConfigs', type]],
      field: 'responses.errorCode',
      body: (resources) => ({ validateOnly: true, resources: [{ ...resource(resources), configs: [] }] }),
    }),
  ),
]);

const unusedAcl = ({ topic }: Resources): Tree =>
  allow({ principal: 'User:ktck-no-user' }, 'Read', 'Topic', topic);
const voter = { clusterId: 'another-cluster', voterId: noNode, voterDirectoryId: 'AAAAAAAAAAAAAAAAAAAAgA' };

const onTheCluster: readonly Row[] = [
  { api: 'DescribeLogDirs', from: 3, needs: onCluster('Describe'), field: top, body: () => ({ topics: [] }) },
  {
    api: 'AlterReplicaLogDirs',
    needs: onCluster('Alter'),
    field: 'results.partitions.errorCode',
    body: ({ topic }) => ({
      dirs: [{ path: '/ktck-no-directory', topics: [{ name: topic, partitions: [noPartition] }] }],
    }),
  },
  {
    api: 'ElectLeaders',
    needs: onCluster('Alter'),
    field: (version) => (version < 1 ? 'replicaElectionResults.partitionResult.errorCode' : top),
    body: ({ topic }) => ({ timeoutMs: 30_000, topicPartitions: [{ topic, partitions: [noPartition] }] }),
  },
  {
    api: 'AlterPartitionReassignments',
    needs: onCluster('Alter'),
    field: top,
    body: ({ topic }) => ({
      timeoutMs: 30_000,
      topics: [{ name: topic, partitions: [{ partitionIndex: 0, replicas: null }] }],
    }),
  },
  {
    api: 'ListPartitionReassignments',
    needs: onCluster('Describe'),
    field: top,
    body: () => ({ timeoutMs: 30_000, topics: null }),
  },
  {
    api: 'ListConfigResources',
    from: 1,
    needs: onCluster('DescribeConfigs'),
    field: top,
    body: () => ({ resourceTypes: [4] }),
  },
  {
    api: 'DescribeAcls',
    needs: onCluster('Describe'),
    field: top,
    body: ({ topic }) => ({ ...everyAclFilter, resourceNameFilter: topic, patternTypeFilter: 3 }),
  },
  {
    api: 'CreateAcls',
    needs: onCluster('Alter'),
    field: 'results.errorCode',
    body: (resources) => ({ creations: [{ ...unusedAcl(resources), resourceName: '' }] }),
  },
  {
    api: 'DeleteAcls',
    needs: onCluster('Alter'),
    field: 'filterResults.errorCode',
    body: (resources) => ({ filters: [filterFor(unusedAcl(resources))] }),
  },
  {
    api: 'DescribeClientQuotas',
    needs: onCluster('DescribeConfigs'),
    field: top,
    body: () => ({ components: [], strict: true }),
  },
  {
    api: 'AlterClientQuotas',
    needs: onCluster('AlterConfigs'),
    field: 'entries.errorCode',
    body: ({ groupId }) => ({
      validateOnly: true,
      entries: [{ entity: [{ entityType: 'client-id', entityName: groupId }], ops: [] }],
    }),
  },
  {
    api: 'DescribeUserScramCredentials',
    needs: onCluster('Describe'),
    field: top,
    body: ({ groupId }) => ({ users: [{ name: groupId }] }),
  },
  {
    api: 'AlterUserScramCredentials',
    needs: onCluster('Alter'),
    field: 'results.errorCode',
    body: ({ groupId }) => ({ deletions: [{ name: groupId, mechanism: 1 }], upsertions: [] }),
  },
  {
    api: 'DescribeQuorum',
    needs: onCluster('Describe'),
    field: top,
    body: () => ({ topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] }),
  },
  {
    api: 'UpdateFeatures',
    from: 1,
    needs: onCluster('Alter'),
    field: top,
    body: () => ({ timeoutMs: 30_000, validateOnly: true, featureUpdates: [] }),
  },
  { api: 'UnregisterBroker', needs: onCluster('Alter'), field: top, body: () => ({ brokerId: noNode }) },
  {
    api: 'AddRaftVoter',
    needs: onCluster('Alter'),
    field: top,
    body: () => ({ ...voter, timeoutMs: 1_000, listeners: [] }),
  },
  { api: 'RemoveRaftVoter', needs: onCluster('Alter'), field: top, body: () => voter },
];

/** These rows remove the group and the topic, so they come last. */
const deletions: readonly Row[] = [
  {
    api: 'DeleteGroups',
    needs: [['Delete', 'Group']],
    field: 'results.errorCode',
    body: ({ groupId }) => ({ groupsNames: [groupId] }),
  },
  {
    api: 'DeleteTopics',
    needs: [['Delete', 'Topic']],
    field: 'responses.errorCode',
    body: ({ topic }, version) => ({
      timeoutMs: 30_000,
      ...(version < 6 ? { topicNames: [topic] } : { topics: [{ name: topic }] }),
    }),
  },
];

export const clientRows: readonly Row[] = [
  ...onTopics,
  ...onGroups,
  ...onTransactions,
  ...onConfigs,
  ...onTheCluster,
  ...deletions,
];

const noEpoch = { controllerId: noNode, controllerEpoch: -1, brokerEpoch: 0n };

/** Requests that brokers and controllers send to a broker. */
export const nodeRows: readonly Row[] = [
  {
    api: 'Fetch',
    form: 'follower',
    from: 4,
    needs: onCluster('ClusterAction'),
    code: refusalCodes.Topic,
    field: 'responses.partitions.errorCode',
    body: (resources, version) => ({
      ...fetched(resources),
      ...(version < 15 ? { replicaId: noNode } : { replicaState: { replicaId: noNode, replicaEpoch: 1n } }),
    }),
  },
  {
    api: 'AddPartitionsToTxn',
    from: 4,
    needs: onCluster('ClusterAction'),
    field: top,
    body: ({ transactionalId, topic }) => ({
      transactions: [
        { transactionalId, ...noProducer, verifyOnly: true, topics: [{ name: topic, partitions: [0] }] },
      ],
    }),
  },
  {
    api: 'WriteTxnMarkers',
    needs: onCluster('ClusterAction'),
    perhaps: 'Alter',
    field: 'markers.topics.partitions.errorCode',
    body: ({ topic }) => ({
      markers: [{ ...noProducer, topics: [{ name: topic, partitionIndexes: [noPartition] }] }],
    }),
  },
  ...['LeaderAndIsr', 'StopReplica', 'UpdateMetadata'].map(
    (api): Row => ({ api, from: 3, needs: onCluster('ClusterAction'), field: top, body: () => noEpoch }),
  ),
  {
    api: 'ControlledShutdown',
    from: 2,
    needs: onCluster('ClusterAction'),
    field: top,
    body: () => ({ brokerId: noNode, brokerEpoch: 0n }),
  },
  ...['AlterPartition', 'AllocateProducerIds'].map(
    (api): Row => ({
      api,
      needs: onCluster('ClusterAction'),
      field: top,
      body: () => ({ brokerId: noNode, brokerEpoch: 0n }),
    }),
  ),
];
