/**
 * Says which broker serves a request: a coordinator, the leader of partitions, the controller, every broker, or any.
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

/** A request about several ids: the field that lists them, and the field of the response that has a row for each. */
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

export const rowsOf = (value: Value | undefined): readonly Tree[] => (Array.isArray(value) ? value : []);

/** The id in an entry of a batch, or in a row of its response. */
export const keyOf = (entry: Value): Value | undefined =>
  typeof entry === 'string' ? entry : ((entry as Tree).groupId ?? (entry as Tree).transactionalId);

const anyBroker: Destination = { kind: 'any' };
const topicResource = 2;

const coordinator =
  (keyType: KeyType, field: string) =>
  (body: Tree): Destination => {
    const key = body[field];
    return typeof key === 'string' ? { kind: 'coordinator', keyType, key } : anyBroker;
  };

const batch = (keyType: KeyType, asked: string, answered: string) => (): Destination => ({
  kind: 'coordinators',
  keyType,
  asked,
  answered,
});

function partitionsIn(topics: readonly Tree[]): NamedPartition[] {
  return topics.flatMap((entry) => {
    const name = entry.name ?? entry.topic;
    const topic = String(name ?? entry.topicId);
    const listed = rowsOf(entry.partitions ?? entry.partitionData ?? entry.partitionIndexes);
    return listed.map((one: Tree | number) => ({
      topic,
      isId: name === undefined,
      partition:
        typeof one === 'number' ? one : Number(one.index ?? one.partition ?? one.partitionIndex ?? 0),
    }));
  });
}

const leaderOf = (topics: readonly Tree[]): Destination => ({
  kind: 'leader',
  partitions: partitionsIn(topics),
});
const leaderOfTopics = (body: Tree): Destination => leaderOf(rowsOf(body.topics));
const ofGroup = coordinator('group', 'groupId');
const ofTransaction = coordinator('transaction', 'transactionalId');
const controller = (): Destination => ({ kind: 'controller' });

/** Brokers learn of a changed setting at different times. A case that waits for it needs the broker that applies it. */
function describingBroker(body: Tree): Destination {
  const [first] = rowsOf(body.resources);
  if (first?.resourceType !== topicResource) return anyBroker;
  return leaderOf([{ name: first.resourceName ?? '', partitions: [0] }]);
}

const destinations: Readonly<Record<string, (body: Tree) => Destination>> = {
  Produce: (body) => leaderOf(rowsOf(body.topicData)),
  Fetch: leaderOfTopics,
  ListOffsets: leaderOfTopics,
  OffsetForLeaderEpoch: leaderOfTopics,
  DeleteRecords: leaderOfTopics,
  DescribeProducers: leaderOfTopics,
  WriteTxnMarkers: (body) => leaderOf(rowsOf(body.markers).flatMap(({ topics }) => rowsOf(topics))),
  DescribeConfigs: describingBroker,

  JoinGroup: ofGroup,
  SyncGroup: ofGroup,
  Heartbeat: ofGroup,
  LeaveGroup: ofGroup,
  ConsumerGroupHeartbeat: ofGroup,
  OffsetCommit: ofGroup,
  OffsetDelete: ofGroup,
  TxnOffsetCommit: ofGroup,
  OffsetFetch: (body) => (body.groups ? batch('group', 'groups', 'groups')() : ofGroup(body)),
  DescribeGroups: batch('group', 'groups', 'groups'),
  ConsumerGroupDescribe: batch('group', 'groupIds', 'groups'),
  DeleteGroups: batch('group', 'groupsNames', 'results'),
  ListGroups: () => ({ kind: 'all', answered: 'groups' }),

  InitProducerId: ofTransaction,
  AddPartitionsToTxn: (body) =>
    body.transactions
      ? batch('transaction', 'transactions', 'resultsByTransaction')()
      : coordinator('transaction', 'v3AndBelowTransactionalId')(body),
  AddOffsetsToTxn: ofTransaction,
  EndTxn: ofTransaction,
  DescribeTransactions: batch('transaction', 'transactionalIds', 'transactionStates'),
  ListTransactions: () => ({ kind: 'all', answered: 'transactionStates' }),

  CreateTopics: controller,
  DeleteTopics: controller,
  CreatePartitions: controller,
  ElectLeaders: controller,
  AlterUserScramCredentials: controller,
  AlterPartitionReassignments: controller,
  ListPartitionReassignments: controller,
};

export const destinationOf = (api: string, body: Tree): Destination => destinations[api]?.(body) ?? anyBroker;

/** Whether any `errorCode` or `partitionErrorCode` in the response is one of these. */
export function hasError(value: Value | undefined, codes: Pick<ReadonlySet<unknown>, 'has'>): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false;
  const { errorCode, partitionErrorCode } = value as Tree;
  if (codes.has(errorCode) || codes.has(partitionErrorCode)) return true;
  return Object.values(value).some((inner) => hasError(inner, codes));
}
