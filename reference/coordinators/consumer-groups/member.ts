/**
 * One member of a consumer group: what it asks for, and which partitions it has.
 *
 * Shape   immutable. Each half is the value of one record, and is read from it and written to it here.
 * Units   milliseconds; an epoch is that of the group, −2 for a static member that is away for a moment.
 * Source  Apache Kafka 4.3.1, org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroupMember
 */
import type { ConsumerGroupCurrentMemberAssignmentValue as CurrentValue } from '../../core/protocol/generated/ConsumerGroupCurrentMemberAssignmentValue.ts';
import type {
  ClassicMemberMetadata,
  ConsumerGroupMemberMetadataValue as MetadataValue,
} from '../../core/protocol/generated/ConsumerGroupMemberMetadataValue.ts';
import { isSame, listOf, NOTHING, type Owned } from './assignment.ts';

export type { ClassicMemberMetadata } from '../../core/protocol/generated/ConsumerGroupMemberMetadataValue.ts';

/** What the member has said about itself. */
export interface Subscription {
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  /** Sorted. */
  readonly topics: readonly string[];
  /** A regular expression for more topics; empty for none. */
  readonly expression: string;
  readonly assignor: string | null;
  /** Set for a member that uses JoinGroup and SyncGroup. */
  readonly classic: ClassicMemberMetadata | null;
}

/** How far the member has come towards its target. */
export type Progress =
  /** It has all that it is to have. */
  | 'STABLE'
  /** It has to give up partitions first. */
  | 'UNREVOKED_PARTITIONS'
  /** Partitions that it is to have are still with other members. */
  | 'UNRELEASED_PARTITIONS';

/** Which partitions the member has. */
export interface CurrentAssignment {
  readonly epoch: number;
  readonly previousEpoch: number;
  readonly progress: Progress;
  readonly assigned: Owned;
  /** It still has them, and has been told to give them up. */
  readonly revoking: Owned;
}

export interface ConsumerMember extends Subscription, CurrentAssignment {
  readonly id: string;
}

export const STATIC_MEMBER_AWAY = -2;

const PROGRESS: readonly Progress[] = ['STABLE', 'UNREVOKED_PARTITIONS', 'UNRELEASED_PARTITIONS'];

export const newMember = (id: string): ConsumerMember => ({
  id,
  instanceId: null,
  rackId: null,
  clientId: '',
  clientHost: '',
  rebalanceTimeoutMs: -1,
  topics: [],
  expression: '',
  assignor: null,
  classic: null,
  ...NO_PARTITIONS,
});

/** The assignment of a member that has just joined. */
export const NO_PARTITIONS: CurrentAssignment = {
  epoch: 0,
  previousEpoch: 0,
  progress: 'STABLE',
  assigned: NOTHING,
  revoking: NOTHING,
};

export const metadataOf = (member: Subscription): MetadataValue => ({
  instanceId: member.instanceId,
  rackId: member.rackId,
  clientId: member.clientId,
  clientHost: member.clientHost,
  subscribedTopicNames: member.topics,
  subscribedTopicRegex: member.expression,
  rebalanceTimeoutMs: member.rebalanceTimeoutMs,
  serverAssignor: member.assignor,
  classicMemberMetadata: member.classic,
});

export const subscriptionOf = (value: MetadataValue): Subscription => ({
  instanceId: value.instanceId,
  rackId: value.rackId,
  clientId: value.clientId,
  clientHost: value.clientHost,
  topics: value.subscribedTopicNames,
  expression: value.subscribedTopicRegex ?? '',
  rebalanceTimeoutMs: value.rebalanceTimeoutMs,
  assignor: value.serverAssignor,
  classic: value.classicMemberMetadata?.supportedProtocols.length
    ? lasting(value.classicMemberMetadata)
    : null,
});

/** The bytes of a record are valid only while it is read. */
const lasting = ({ sessionTimeoutMs, supportedProtocols }: ClassicMemberMetadata): ClassicMemberMetadata => ({
  sessionTimeoutMs,
  supportedProtocols: supportedProtocols.map(({ name, metadata }) => ({
    name,
    metadata: Uint8Array.from(metadata),
  })),
});

export const currentValueOf = (current: CurrentAssignment): CurrentValue => ({
  memberEpoch: current.epoch,
  previousMemberEpoch: current.previousEpoch,
  state: PROGRESS.indexOf(current.progress),
  assignedPartitions: withEpochs(current.assigned),
  partitionsPendingRevocation: withEpochs(current.revoking),
});

const withEpochs = (owned: Owned): CurrentValue['assignedPartitions'] =>
  listOf(owned).map((list) => ({ ...list, assignmentEpochs: [...owned.get(list.topicId)!.values()] }));

/** A state of a later release is taken for one that still has to give something up. */
export const currentOf = (value: CurrentValue): CurrentAssignment => ({
  epoch: value.memberEpoch,
  previousEpoch: value.previousMemberEpoch,
  progress: PROGRESS[value.state] ?? 'UNREVOKED_PARTITIONS',
  assigned: ownedOf(value.assignedPartitions, value.memberEpoch),
  revoking: ownedOf(value.partitionsPendingRevocation, value.memberEpoch),
});

/** Records of releases before 4.3 have no epochs for partitions. */
const ownedOf = (lists: CurrentValue['assignedPartitions'], memberEpoch: number): Owned =>
  new Map(
    lists.map(({ topicId, partitions, assignmentEpochs }) => [
      topicId,
      new Map(partitions.map((partition, i) => [partition, assignmentEpochs?.[i] ?? memberEpoch])),
    ]),
  );

/** Whether two requests of a member say the same. */
export const isSameSubscription = (one: Subscription, other: Subscription): boolean =>
  one.instanceId === other.instanceId &&
  one.rackId === other.rackId &&
  one.clientId === other.clientId &&
  one.clientHost === other.clientHost &&
  one.rebalanceTimeoutMs === other.rebalanceTimeoutMs &&
  one.expression === other.expression &&
  one.assignor === other.assignor &&
  one.classic === other.classic &&
  isSameList(one.topics, other.topics);

export const isSameList = (one: readonly string[], other: readonly string[]): boolean =>
  one.length === other.length && one.every((each, i) => each === other[i]);

export const isSameCurrent = (one: CurrentAssignment, other: CurrentAssignment): boolean =>
  one.epoch === other.epoch &&
  one.previousEpoch === other.previousEpoch &&
  one.progress === other.progress &&
  isSame(one.assigned, other.assigned) &&
  isSame(one.revoking, other.revoking);
