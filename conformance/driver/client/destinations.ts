/**
 * Says which broker serves a request: a coordinator, the leader of partitions, the controller, every broker,
 * or any.
 *
 * Shape   pure functions of API name and body. A body that lacks the deciding field may go to any broker.
 * Source  spec/protocol/messages/*Request.json
 */
import type { Tree, Value } from '../../wire/tree.ts';

export type KeyType = 'group' | 'transaction';

/** A topic by name or by id, and one of its partitions. */
export interface NamedPartition {
  readonly topic: string;
  readonly isId: boolean;
  readonly partition: number;
}

/**
 * A request about several ids: the field that lists them, and the field of the response that has a row for
 * each.
 */
export interface Batch {
  readonly kind: 'coordinators';
  readonly keyType: KeyType;
  readonly asked: string;
  readonly answered: string;
}

export type Destination =
  | { readonly kind: 'any' }
  | { readonly kind: 'controller' }
  | { readonly kind: 'coordinator'; readonly keyType: KeyType; readonly key: string }
  | Batch
  /** Each broker lists only what it coordinates, in the field `answered`. */
  | { readonly kind: 'all'; readonly answered: string }
  | { readonly kind: 'leader'; readonly partitions: readonly NamedPartition[] };

/** Returns the elements of a list in a message, or none if the list is null or absent. */
export const asList = (value: unknown): readonly Tree[] => (Array.isArray(value) ? value : []);

/** The id in an entry of a batch, or in a row of its response. */
export const keyOf = (entry: Value): Value | undefined =>
  typeof entry === 'string' ? entry : ((entry as Tree).groupId ?? (entry as Tree).transactionalId);

const anyBroker: Destination = { kind: 'any' };
const topicResource = 2;

/** Creates the rule that sends a request to the coordinator of the id in this field. */
const toCoordinator =
  (keyType: KeyType, field: string) =>
  (body: Tree): Destination => {
    const key = body[field];
    return typeof key === 'string' ? { kind: 'coordinator', keyType, key } : anyBroker;
  };

/** Creates the rule that divides a request about several ids among their coordinators. */
const toCoordinators = (keyType: KeyType, asked: string, answered: string) => (): Destination => ({
  kind: 'coordinators',
  keyType,
  asked,
  answered,
});

function partitionsIn(topics: readonly Tree[]): NamedPartition[] {
  return topics.flatMap((entry) => {
    const name = entry.name ?? entry.topic;
    const topic = String(name ?? entry.topicId);
    const listed = asList(entry.partitions ?? entry.partitionData ?? entry.partitionIndexes);
    return listed.map((one: Tree | number) => ({
      topic,
      isId: name === undefined,
      partition:
        typeof one === 'number' ? one : Number(one.index ?? one.partition ?? one.partitionIndex ?? 0),
    }));
  });
}

/** Returns the destination for a request about the partitions of these topics: their leader. */
const toLeader = (topics: readonly Tree[]): Destination => ({
  kind: 'leader',
  partitions: partitionsIn(topics),
});
const toLeaderOfTopics = (body: Tree): Destination => toLeader(asList(body.topics));
const toGroupCoordinator = toCoordinator('group', 'groupId');
const toTransactionCoordinator = toCoordinator('transaction', 'transactionalId');
const toController = (): Destination => ({ kind: 'controller' });

/**
 * Routes DescribeConfigs for a topic to the leader of its partition 0, and any other to any broker. Brokers
 * learn of a changed setting at different times. A case that waits for it needs the broker that applies it.
 */
function describingBroker(body: Tree): Destination {
  const [first] = asList(body.resources);
  if (first?.resourceType !== topicResource) return anyBroker;
  return toLeader([{ name: first.resourceName ?? '', partitions: [0] }]);
}

const destinations: Readonly<Record<string, (body: Tree) => Destination>> = {
  Produce: (body) => toLeader(asList(body.topicData)),
  Fetch: toLeaderOfTopics,
  ListOffsets: toLeaderOfTopics,
  OffsetForLeaderEpoch: toLeaderOfTopics,
  DeleteRecords: toLeaderOfTopics,
  DescribeProducers: toLeaderOfTopics,
  WriteTxnMarkers: (body) => toLeader(asList(body.markers).flatMap(({ topics }) => asList(topics))),
  DescribeConfigs: describingBroker,

  JoinGroup: toGroupCoordinator,
  SyncGroup: toGroupCoordinator,
  Heartbeat: toGroupCoordinator,
  LeaveGroup: toGroupCoordinator,
  ConsumerGroupHeartbeat: toGroupCoordinator,
  OffsetCommit: toGroupCoordinator,
  OffsetDelete: toGroupCoordinator,
  TxnOffsetCommit: toGroupCoordinator,
  OffsetFetch: (body) =>
    body.groups ? toCoordinators('group', 'groups', 'groups')() : toGroupCoordinator(body),
  DescribeGroups: toCoordinators('group', 'groups', 'groups'),
  ConsumerGroupDescribe: toCoordinators('group', 'groupIds', 'groups'),
  DeleteGroups: toCoordinators('group', 'groupsNames', 'results'),
  ListGroups: () => ({ kind: 'all', answered: 'groups' }),

  InitProducerId: toTransactionCoordinator,
  AddPartitionsToTxn: (body) =>
    body.transactions
      ? toCoordinators('transaction', 'transactions', 'resultsByTransaction')()
      : toCoordinator('transaction', 'v3AndBelowTransactionalId')(body),
  AddOffsetsToTxn: toTransactionCoordinator,
  EndTxn: toTransactionCoordinator,
  DescribeTransactions: toCoordinators('transaction', 'transactionalIds', 'transactionStates'),
  ListTransactions: () => ({ kind: 'all', answered: 'transactionStates' }),

  CreateTopics: toController,
  DeleteTopics: toController,
  CreatePartitions: toController,
  ElectLeaders: toController,
  AlterUserScramCredentials: toController,
  AlterPartitionReassignments: toController,
  ListPartitionReassignments: toController,
};

export const destinationOf = (api: string, body: Tree): Destination => destinations[api]?.(body) ?? anyBroker;

/** Whether any `errorCode` or `partitionErrorCode` in the response is one of these. */
export function hasError(value: Value | undefined, codes: Pick<ReadonlySet<unknown>, 'has'>): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false;
  const { errorCode, partitionErrorCode } = value as Tree;
  if (codes.has(errorCode) || codes.has(partitionErrorCode)) return true;
  return Object.values(value).some((inner) => hasError(inner, codes));
}
