/**
 * The values of each field of a generated request: those that clients usually send, and *edge values*, which
 * are unusual or invalid.
 *
 * A row applies to `field`, `parent.field` or `Api.field`; the most specific one counts. `@name` gets the
 * prefix of the sequence, and `$name` is one of references.ts. A step that leaves out a field has its first
 * value, so saved scenarios depend on that.
 */
import { noNode } from '../../driver/security/foreign-changes.ts';
import type { Field } from '../../wire/schema.ts';

export type Scalar = string | number | boolean | null;

export interface Values<Value = Scalar> {
  readonly usual: readonly Value[];
  readonly edges: readonly Value[];
}

/** Defines the usual values of a field, and its edge cases. */
const of = <Value = Scalar>(usual: readonly NoInfer<Value>[], ...edges: NoInfer<Value>[]): Values<Value> => ({
  usual,
  edges,
});

/** A timeout that outlasts any sequence, so that no timer changes a response. */
const longMs = 600_000;

const topics = ['@topic-plain', '@topic-plain', '@topic-empty', '@topic-compacted', '@topic-recreated'];
const topic = of(topics, '@topic-new', '@topic-deleted', '@topic-invalid!', '');
const classicGroups = ['@group-stable', '@group-static', '@group-left', '@group-offsets', '@group-new'];
const group = of([...classicGroups, '@group-consumer']);
const transactions = ['@txn-open', '@txn-open', '@txn-unused', '@txn-committed', '@txn-aborted'];
const users = ['@user-a', '@user-b'];
const noEpoch = of([-1, 0], 1);

/** For each setting two valid values, with which no record is deleted. */
export const settings: Readonly<
  Record<'topic' | 'group' | 'broker', Readonly<Record<string, readonly string[]>>>
> = {
  topic: {
    'retention.ms': ['86400000', '-1'],
    'cleanup.policy': ['compact', 'delete'],
    'max.message.bytes': ['500', '100000'],
    'message.timestamp.type': ['LogAppendTime', 'CreateTime'],
    'compression.type': ['gzip', 'uncompressed'],
    'min.cleanable.dirty.ratio': ['0.25', '0.75'],
  },
  group: {
    'consumer.session.timeout.ms': ['50000', '60000'],
    'consumer.heartbeat.interval.ms': ['6000', '7000'],
    'share.isolation.level': ['read_committed', 'read_uncommitted'],
  },
  broker: {
    'max.connections.per.ip': ['100000', '200000'],
    'producer.id.expiration.ms': ['90000000', '80000000'],
  },
};

/** Spaces separate the fields that share a row. */
const rows: Readonly<Record<string, Values>> = {
  // Topics
  'name topic topicName topicNames': topic,
  topicId: of(['$topicId'], '$formerTopicId'),
  'index partition partitions partitionIndex partitionIndexes': of([0, 0, 1], 2, -1),
  timeoutMs: of([10_000]),
  validateOnly: of([false, false, false, true]),
  allowAutoTopicCreation: of([false]),
  'Metadata.topicId DeleteTopics.topicId': of(['$noId', '$noId', '$topicId'], '$formerTopicId'),
  'CreateTopics.topics.name': of(['@topic-new', '@topic-deleted', '@topic-empty'], '@topic-invalid!', ''),
  numPartitions: of([2, 1, 3], 0, -2),
  replicationFactor: of(['$replicas'], 0, 999),
  count: of([3, 4], 2, 1, 0),
  'brokerIds replicas': of(['$leader'], noNode),
  responsePartitionLimit: of([2000, 1, 2, 3]),
  electionType: of([0, 1]),
  path: of(['$logDir'], '/no/such/directory'),

  // Records
  'Produce.transactionalId': of([null]),
  acks: of([-1, '$leaderAcks'], 2),
  records: of(
    ['two', 'unordered', 'gzip', 'lz4', 'snappy', 'zstd', 'tombstone', 'large', 'no-key'],
    ...['no-timestamp', 'wrong-crc', 'repeated', 'sequence-gap', 'older-epoch'],
  ),
  'replicaId replicaEpoch logStartOffset': of([-1]),
  replicaDirectoryId: of(['$noId']),
  highWatermark: of(['9223372036854775807']),
  clusterId: of([null]),
  maxWaitMs: of([10]),
  minBytes: of([0, 1], 100_000),
  'maxBytes partitionMaxBytes': of([1_000_000], 1, 0),
  isolationLevel: of([0, 1]),
  sessionId: of([0]),
  sessionEpoch: of([-1], 1),
  'currentLeaderEpoch leaderEpoch committedLeaderEpoch': noEpoch,
  lastFetchedEpoch: of([-1], 0, 1),
  fetchOffset: of([0, 0, 1, 2, 3, 5, 7], 99, -1),
  offset: of([1, 0, 2, 5, 6, -1], 99, -2),
  timestamp: of([-1, -2, -3, 0, '$time+2', '$time+5', '$time+9'], -4, -5, '$time+99'),
  maxNumOffsets: of([1]),
  'Fetch.rackId': of(['', 'rack']),

  // Groups
  'groupId groupIds groups groupsNames': group,
  'JoinGroup.groupId SyncGroup.groupId Heartbeat.groupId LeaveGroup.groupId': of(classicGroups, ''),
  memberId: of(['$member'], '', 'unknown'),
  'generationId generationIdOrMemberEpoch memberEpoch': of(
    ['$generation'],
    '$generation+1',
    '$generation-1',
    -1,
  ),
  'groupInstanceId instanceId': of(['$instance'], null, 'other'),
  'JoinGroup.memberId': of(['$member', '$member', ''], 'unknown'),
  'OffsetFetch.memberId': of([null], '$member', 'unknown'),
  'OffsetFetch.memberEpoch': of([-1], '$generation'),
  sessionTimeoutMs: of([longMs / 2], 1, 2 ** 31 - 1),
  rebalanceTimeoutMs: of([longMs / 2]),
  protocolType: of(['consumer'], 'connect', ''),
  'protocols.name protocolName': of(['range', 'range', 'roundrobin']),
  metadata: of(['$subscription']),
  assignment: of(['$assignment'], ''),
  'reason rackId': of([null, 'text']),
  committedOffset: of([3, 0, 1, 2, 4, 99], -1),
  committedMetadata: of(['', 'text', null], '$longText'),
  'retentionTimeMs commitTimestamp': of([-1]),
  statesFilter: of(['Stable', 'Empty', 'CompletingRebalance'], 'stable', 'unknown'),
  typesFilter: of(['classic', 'consumer'], 'Classic', 'unknown'),
  'FindCoordinator.key coordinatorKeys': of(['@group-new', '@txn-new'], ''),
  keyType: of([0, 1]),
  'ConsumerGroupHeartbeat.groupId': of(
    ['@group-consumer', '@group-consumer', '@group-new', '@group-offsets'],
    '',
  ),
  'ConsumerGroupHeartbeat.memberId': of(['member']),
  'ConsumerGroupHeartbeat.memberEpoch': of(['$generation', '$generation', 0, 0, -1], '$generation+1', -2),
  subscribedTopicNames: of(topics, '@topic-new'),
  // No response shows when a valid expression has been resolved.
  subscribedTopicRegex: of([null], '('),
  serverAssignor: of([null, 'uniform', 'range'], 'unknown'),

  // Transactions
  'transactionalId transactionalIds v3AndBelowTransactionalId': of(transactions, '@txn-new', ''),
  // Whether two groups share a partition of __consumer_offsets is a choice of the broker.
  'AddOffsetsToTxn.groupId TxnOffsetCommit.groupId': of(['@group-stable']),
  'InitProducerId.transactionalId': of([...transactions, '@txn-new', null], ''),
  'producerId v3AndBelowProducerId producerIdFilters': of(['$producer'], '$unknownProducer'),
  'producerEpoch v3AndBelowProducerEpoch': of(['$epoch'], '$epoch+1', '$epoch-1'),
  'InitProducerId.producerId': of([-1, '$producer'], '$unknownProducer'),
  transactionTimeoutMs: of([longMs, longMs + 1], 0, 2 ** 31 - 1),
  'enable2Pc keepPreparedTxn': of([false]),
  // Other epochs would keep the coordinator from ending the transaction.
  'markers.producerEpoch': of(['$epoch']),
  'markers.producerId': of(['$producer']),
  'coordinatorEpoch transactionVersion': of([0]),
  stateFilters: of(['Ongoing', 'Empty', 'CompleteCommit', 'CompleteAbort'], 'unknown'),
  durationFilter: of([-1, -1, longMs]),
  transactionalIdPattern: of([null, '.*open'], '', '('),

  // Settings
  'resources.resourceType': of(['$resourceType']),
  'resources.resourceName': of([...topics, '@group-settings'], ...topic.edges),
  'configs.name configurationKeys': of(
    Object.keys(settings.topic).map((_, at) => `$setting+${at}`),
    'unknown.setting',
  ),
  'configs.value': of(['$value', '$value+1'], 'invalid', null),
  configOperation: of([0, 0, 0, 1], 2, 3),
  resourceTypes: of([2, 32, 16], 99),

  // Security
  resourceType: of([2, 3, 5], 1),
  resourceTypeFilter: of([1, 1, 2, 3]),
  resourceName: of(['@acl', '@acl-b'], ''),
  resourceNameFilter: of([null, '@acl', '@acl-b']),
  resourcePatternType: of([3, 4], 1, 2),
  patternTypeFilter: of([1, 2, 3, 4]),
  'principal principalFilter': of(['User:@user-a', 'User:@user-a', 'User:@user-b'], '@user-a'),
  'creations.host': of(['*', '127.0.0.1']),
  hostFilter: of([null, null, '*']),
  'creations.operation': of([3, 4, 2, 8], 1),
  'creations.permissionType': of([3, 2], 1),
  'operation permissionType': of([1, 1, 1, 3]),
  entityType: of(['user', 'client-id'], 'unknown'),
  'entityName match principalName': of(users),
  matchType: of([0], 1, 2, 9),
  'ops.key': of(['producer_byte_rate', 'consumer_byte_rate', 'request_percentage'], 'unknown'),
  'ops.value': of([1024, 2048, 4096], 0, -1, 1.5),
  remove: of([false, false, true]),
  'users.name deletions.name upsertions.name': of(users, ''),
  mechanism: of([1, 2], 0),
  iterations: of([4096, 8192], 1, 99_999),
  hmac: of(['$hmac'], 'unknown'),
  'salt saltedPassword authBytes': of(['0123456789abcdef0123456789abcdef']),
  'SaslHandshake.mechanism': of(['UNKNOWN']),
  principalType: of(['User'], 'Group'),
  'ownerPrincipalType ownerPrincipalName': of([null]),
  'maxLifetimeMs renewPeriodMs expiryTimePeriodMs': of([7_200_000, 3_600_000, -1]),

  // The cluster. No request names a node or a feature that it has.
  'clientSoftwareName clientSoftwareVersion': of(['ktck'], '', 'in valid'),
  endpointType: of([1], 2, 9),
  'DescribeQuorum.topicName': of(['__cluster_metadata'], '@topic-new'),
  'DescribeQuorum.partitionIndex': of([0], 1),
  feature: of(['unknown.feature']),
  maxVersionLevel: of([1, 0], -1),
  upgradeType: of([1, 2, 3], 0),
  'brokerId voterId': of([noNode]),
  voterDirectoryId: of(['unknownDirectoryAAAAAA']),
  'listeners.name': of(['CONTROLLER']),
  'listeners.host': of(['127.0.0.1']),
  port: of([1]),
};

/** The number of entries of a list, or of a struct that may be null. `twice` repeats an entry. */
type Size = number | null | 'twice';

const sizeRows: Readonly<Record<string, Values<Size>>> = {
  'forgottenTopicsData CreateTopics.assignments': of<Size>([0], 1),
  'CreatePartitions.assignments': of<Size>([null], 1, 0),
  'AlterConfigs.resources protocols WriteTxnMarkers.topics WriteTxnMarkers.partitionIndexes': of<Size>(
    [1, 1, 2],
    0,
  ),
  cursor: of<Size>([null, null, 1]),
  'replicaState markers dirs listeners transactions': of<Size>([1]),
  'brokerIds replicas': of<Size>([1], 0, 'twice'),
  'DescribeQuorum.topics DescribeQuorum.partitions members SyncGroup.assignments': of<Size>([1], 0, 'twice'),
  'CreateTopics.configs deletions statesFilter typesFilter stateFilters producerIdFilters': of<Size>(
    [0, 0, 1, 2],
    'twice',
  ),
  'Metadata.topics OffsetFetch.topics DescribeLogDirs.topics ListPartitionReassignments.topics': of<Size>(
    [1, 2, null],
    0,
    'twice',
  ),
  'users owners subscribedTopicNames': of<Size>([1, 2, null], 0, 'twice'),
  'ConsumerGroupHeartbeat.topicPartitions': of<Size>([0, 0, 1, null]),
  // No client sends these without entries, except to ask about everything.
  'DescribeTopicPartitions.topics configurationKeys': of<Size>([1, 2], 'twice'),
  'entity renewers OffsetFetch.groups': of<Size>([1, 2]),
};

/** Returns a function that finds the most specific row of the table for the path of a field. */
function lookUpIn<Row>(table: Readonly<Record<string, Row>>): (path: readonly string[]) => Row | undefined {
  const byName = new Map(
    Object.entries(table).flatMap(([names, row]) => names.split(' ').map((name) => [name, row])),
  );
  return (path) => {
    const [api, parent, field] = [path[0], path.at(-2), path.at(-1)!];
    return (
      byName.get(`${api}.${parent}.${field}`) ??
      byName.get(`${api}.${field}`) ??
      byName.get(`${parent}.${field}`) ??
      byName.get(field)
    );
  };
}

const [rowAt, sizeRowAt] = [lookUpIn(rows), lookUpIn(sizeRows)];

/** Returns the values to draw for a field. The path begins with the API, and ends with the field. */
export function valuesAt(path: readonly string[], { type }: Field): Values {
  const values = rowAt(path) ?? (type === 'bool' ? of([false, true]) : undefined);
  if (values === undefined) throw new Error(`${path.join('.')} has no row in values.ts`);
  return values;
}

/** Returns the lengths to draw for a list. */
export const sizesAt = (path: readonly string[]): Values<Size> =>
  sizeRowAt(path) ?? of<Size>([1, 1, 2], 0, 'twice');
