/**
 * A consumer group: its members, what each of them is to read, and what it reads now.
 *
 * Shape   `apply` takes records, those of a request and those that were stored. `stored` tells the record
 *         that is there now, so that a change can be taken back.
 * Units   `targetAtMs` is wall time; an epoch counts the changes of the group.
 * Source  Apache Kafka 4.3.1, org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import { CommittedOffsets } from '../committed-offsets/committed-offsets.ts';
import { timeOf } from '../log/record-keys.ts';
import { type Assignment, assignmentOf, listOf } from './assignment.ts';
import { Lookups } from './lookups.ts';
import {
  type ConsumerMember,
  currentOf,
  currentValueOf,
  metadataOf,
  NO_PARTITIONS,
  newMember,
  subscriptionOf,
} from './member.ts';
import { MemberTimers } from './member-timers.ts';
import type { GroupRecord } from './records.ts';

/** The names that ListGroups and ConsumerGroupDescribe show. */
export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable';

/** The topics that a regular expression stands for. */
export interface Resolved {
  readonly topics: readonly string[];
  /** The metadata offset at which they were looked up. */
  readonly version: Int64;
  readonly atMs: number;
}

/** The epoch of a group before its first member. */
const FIRST_EPOCH = 1;
const GREATEST_EPOCH = 0x7fff_ffff;

export class ConsumerGroup {
  readonly id: string;
  readonly protocolType = 'consumer';
  readonly offsets: CommittedOffsets;
  readonly timers = new MemberTimers();
  epoch = FIRST_EPOCH;
  /** The epoch that the targets belong to. */
  targetEpoch = FIRST_EPOCH;
  targetAtMs = 0;
  /** Stands for the partitions of all topics that the members read. */
  metadataHash: Int64 = 0;
  /** These topics may have changed since. */
  isOutdated = true;
  readonly lookups = new Lookups();
  readonly members = new Map<string, ConsumerMember>();
  readonly targets = new Map<string, Assignment>();
  readonly expressions = new Map<string, Resolved>();
  /** How many members subscribe with each regular expression. */
  readonly expressionUsers = new Map<string, number>();
  readonly #instances = new Map<string, string>();
  /** Who has a partition, or is still giving it up: by topic id and number. */
  readonly #owners = new Map<string, Map<number, string>>();

  constructor(id: string, offsets = new CommittedOffsets()) {
    this.id = id;
    this.offsets = offsets;
  }

  get state(): ConsumerGroupState {
    if (this.members.size === 0) return 'Empty';
    if (this.epoch !== this.targetEpoch) return 'Assigning';
    for (const { epoch, progress } of this.members.values())
      if (epoch !== this.targetEpoch || progress !== 'STABLE') return 'Reconciling';
    return 'Stable';
  }

  /**
   * OURS: after the greatest epoch the group begins with 1 again, so epochs of a group are compared only for
   * equality.
   */
  get nextEpoch(): number {
    return this.epoch < FIRST_EPOCH || this.epoch === GREATEST_EPOCH ? FIRST_EPOCH : this.epoch + 1;
  }

  memberOfInstance(instanceId: string | null): ConsumerMember | undefined {
    const id = instanceId === null ? undefined : this.#instances.get(instanceId);
    return id === undefined ? undefined : this.members.get(id);
  }

  /** The member that a request names, or why it is none. */
  named(memberId: string, instanceId: string | null): ConsumerMember | number {
    if (instanceId === null) return this.members.get(memberId) ?? errorCodes.UNKNOWN_MEMBER_ID; // CGP-004
    const member = this.memberOfInstance(instanceId);
    if (member === undefined) return errorCodes.UNKNOWN_MEMBER_ID;
    return member.id === memberId ? member : errorCodes.FENCED_INSTANCE_ID; // CGP-008
  }

  ownerOf(topicId: string, partition: number): string | undefined {
    return this.#owners.get(topicId)?.get(partition);
  }

  /** The topics of a member by name, those of its expression included. */
  topicsOf({ topics, expression }: ConsumerMember): ReadonlySet<string> {
    return new Set([...topics, ...(this.expressions.get(expression)?.topics ?? [])]);
  }

  /** The topics of all members. */
  topics(): ReadonlySet<string> {
    const topics = new Set<string>();
    for (const member of this.members.values()) for (const topic of member.topics) topics.add(topic);
    for (const resolved of this.expressions.values()) for (const topic of resolved.topics) topics.add(topic);
    return topics;
  }

  /** Tells whether some member reads a topic. */
  subscriptions(): (topic: string) => boolean {
    const topics = this.topics();
    return (topic) => topics.has(topic);
  }

  apply(record: GroupRecord): void {
    switch (record.kind) {
      case 'ConsumerGroupMetadata':
        this.epoch = record.value?.epoch ?? FIRST_EPOCH;
        this.metadataHash = record.value?.metadataHash ?? 0;
        return;
      case 'ConsumerGroupPartitionMetadata':
        return; // The hash has taken its place.
      case 'ConsumerGroupTargetAssignmentMetadata':
        this.targetEpoch = record.value?.assignmentEpoch ?? FIRST_EPOCH;
        this.targetAtMs = timeOf(record.value?.assignmentTimestamp ?? 0);
        return;
      case 'ConsumerGroupTargetAssignmentMember':
        if (record.value === null) this.targets.delete(record.memberId);
        else this.targets.set(record.memberId, assignmentOf(record.value.topicPartitions));
        return;
      case 'ConsumerGroupRegularExpression':
        this.#applyExpression(record.regularExpression, record.value);
        return;
      default:
        this.#applyMember(record);
    }
  }

  /** What the record of the same key says now. */
  stored(record: GroupRecord): GroupRecord {
    switch (record.kind) {
      case 'ConsumerGroupMetadata':
        return { ...record, value: { epoch: this.epoch, metadataHash: this.metadataHash } };
      case 'ConsumerGroupPartitionMetadata':
        return record;
      case 'ConsumerGroupTargetAssignmentMetadata':
        return {
          ...record,
          value: { assignmentEpoch: this.targetEpoch, assignmentTimestamp: this.targetAtMs },
        };
      case 'ConsumerGroupTargetAssignmentMember': {
        const target = this.targets.get(record.memberId);
        return { ...record, value: target === undefined ? null : { topicPartitions: listOf(target) } };
      }
      case 'ConsumerGroupRegularExpression': {
        const known = this.expressions.get(record.regularExpression);
        return { ...record, value: known === undefined ? null : { ...known, timestamp: known.atMs } };
      }
      case 'ConsumerGroupMemberMetadata': {
        const member = this.members.get(record.memberId);
        return { ...record, value: member === undefined ? null : metadataOf(member) };
      }
      case 'ConsumerGroupCurrentMemberAssignment': {
        const member = this.members.get(record.memberId);
        return { ...record, value: member === undefined ? null : currentValueOf(member) };
      }
    }
  }

  /** The records that delete the group. @requirement CGP-052 */
  *tombstones(): Iterable<GroupRecord> {
    for (const memberId of this.members.keys()) yield* tombstonesOf(memberId);
    for (const regularExpression of this.expressions.keys())
      yield { kind: 'ConsumerGroupRegularExpression', regularExpression, value: null };
    yield { kind: 'ConsumerGroupTargetAssignmentMetadata', value: null };
    yield { kind: 'ConsumerGroupPartitionMetadata', value: null };
    yield { kind: 'ConsumerGroupMetadata', value: null };
  }

  #applyExpression(
    expression: string,
    value: { readonly topics: readonly string[]; readonly version: Int64; readonly timestamp: Int64 } | null,
  ): void {
    if (value === null) {
      this.expressions.delete(expression);
      this.lookups.forget(expression);
    } else {
      const { topics, version, timestamp } = value;
      this.expressions.set(expression, { topics, version, atMs: timeOf(timestamp) });
    }
  }

  #applyMember(
    record: Extract<
      GroupRecord,
      { readonly kind: 'ConsumerGroupMemberMetadata' | 'ConsumerGroupCurrentMemberAssignment' }
    >,
  ): void {
    const { memberId } = record;
    const known = this.members.get(memberId);
    if (record.value === null && known === undefined) return;
    const member = known ?? newMember(memberId);
    if (record.kind === 'ConsumerGroupCurrentMemberAssignment')
      this.#replace(known, {
        ...member,
        ...(record.value === null ? NO_PARTITIONS : currentOf(record.value)),
      });
    else
      this.#replace(
        known,
        record.value === null ? undefined : { ...member, ...subscriptionOf(record.value) },
      );
  }

  #replace(former: ConsumerMember | undefined, member: ConsumerMember | undefined): void {
    if (former !== undefined) this.#forget(former);
    if (member === undefined) return;
    this.members.set(member.id, member);
    this.#countUser(member.expression, 1);
    if (member.instanceId !== null) this.#instances.set(member.instanceId, member.id);
    for (const owned of [member.assigned, member.revoking])
      for (const [topicId, partitions] of owned) {
        const owners = this.#owners.get(topicId) ?? new Map<number, string>();
        for (const partition of partitions.keys()) owners.set(partition, member.id);
        this.#owners.set(topicId, owners);
      }
  }

  #countUser(expression: string, by: number): void {
    if (expression === '') return;
    const count = (this.expressionUsers.get(expression) ?? 0) + by;
    if (count === 0) this.expressionUsers.delete(expression);
    else this.expressionUsers.set(expression, count);
  }

  #forget({ id, instanceId, expression, assigned, revoking }: ConsumerMember): void {
    this.members.delete(id);
    this.#countUser(expression, -1);
    if (instanceId !== null && this.#instances.get(instanceId) === id) this.#instances.delete(instanceId);
    for (const owned of [assigned, revoking])
      for (const [topicId, partitions] of owned) {
        const owners = this.#owners.get(topicId);
        for (const partition of partitions.keys())
          if (owners?.get(partition) === id) owners.delete(partition);
        if (owners?.size === 0) this.#owners.delete(topicId);
      }
  }
}

/** The records that take a member out, in the order in which Apache Kafka accepts them. */
export const tombstonesOf = (memberId: string): GroupRecord[] => [
  { kind: 'ConsumerGroupCurrentMemberAssignment', memberId, value: null },
  { kind: 'ConsumerGroupTargetAssignmentMember', memberId, value: null },
  { kind: 'ConsumerGroupMemberMetadata', memberId, value: null },
];
