/**
 * The consumer groups of one partition of `__consumer_offsets`: their heartbeats, their records, and the way
 * to the classic protocol and back.
 *
 * Shape   stands beside the classic groups of the partition, in the same map.
 * Units   milliseconds.
 * Errors  those of `PartitionWriter`; GROUP_ID_NOT_FOUND for a group that is not a consumer group.
 * Source  Apache Kafka 4.3.1, org.apache.kafka.coordinator.group.GroupMetadataManager
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import type { Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Expressions } from '../../core/ports/expressions.ts';
import { Changes } from '../consumer-groups/changes.ts';
import { ConsumerGroup } from '../consumer-groups/consumer-group.ts';
import { type HeartbeatAnswer, type HeartbeatCommand, heartbeat } from '../consumer-groups/heartbeat.ts';
import { encodeRecord, type GroupRecord, type StoredRecord } from '../consumer-groups/records.ts';
import { keepSession, limitRevocation } from '../consumer-groups/sessions.ts';
import { allowsMigration } from '../consumer-groups/settings.ts';
import type { ConsumerGroupTools } from '../consumer-groups/tools.ts';
import type { TopicHashes } from '../consumer-groups/topic-hashes.ts';
import { refreshEpoch } from '../consumer-groups/update-member.ts';
import type { CoordinatorRecord, PartitionWriter, Written } from '../log/partition-writer.ts';
import type { Timers } from '../log/timers.ts';
import type { AnyGroup } from './any-group.ts';
import { Group } from './group.ts';
import { groupKey, groupValue } from './group-records.ts';
import { hasOnlyClassicMembers, toClassicGroup, toConsumerGroup } from './protocol-change.ts';
import { type GroupTools, keepAlive, membersChanged } from './rebalance.ts';

/** The partition with the groups of both protocols. */
export interface GroupPartition extends GroupTools {
  readonly groups: Map<string, AnyGroup>;
  readonly writer: PartitionWriter;
  readonly hashes: TopicHashes;
  readonly expressions: Expressions;
  readonly image: () => MetadataImage;
  /** Answers whoever waits in this group, and stops its timers. */
  end(group: AnyGroup, errorCode: number): void;
}

export class ConsumerGroupShard implements ConsumerGroupTools {
  readonly timers: Timers;
  readonly config: () => BrokerConfig;
  readonly hashes: TopicHashes;
  readonly expressions: Expressions;
  readonly image: () => MetadataImage;
  readonly #partition: GroupPartition;

  constructor(partition: GroupPartition) {
    this.#partition = partition;
    this.timers = partition.timers;
    this.config = partition.config;
    this.hashes = partition.hashes;
    this.expressions = partition.expressions;
    this.image = partition.image;
  }

  /** The first member makes the group; a group with the classic protocol is taken over. */
  heartbeat(command: HeartbeatCommand, now: Now, reply: (answer: HeartbeatAnswer) => void): void {
    const changes = this.#changesFor(command);
    if (typeof changes === 'number') {
      reply({ errorCode: changes });
      return;
    }
    const answer = heartbeat(changes, command, this, now);
    if (typeof answer === 'number') {
      reply({ errorCode: answer });
      return;
    }
    const { group } = changes;
    this.write(changes, now, (errorCode, then) => {
      const member = group.members.get(command.memberId);
      if (member !== undefined && command.memberEpoch >= 0) keepSession(group, member, this, then);
      reply(errorCode === errorCodes.NONE ? answer : { errorCode });
    });
  }

  #changesFor({ groupId, memberEpoch }: HeartbeatCommand): Changes | number {
    const known = this.#partition.groups.get(groupId);
    if (known instanceof ConsumerGroup) return new Changes(known);
    if (memberEpoch !== 0) return errorCodes.GROUP_ID_NOT_FOUND; // CGP-004
    if (known === undefined || known.state === 'Empty')
      return new Changes(new ConsumerGroup(groupId, known?.offsets)); // CGP-017
    const mayChange =
      allowsMigration(this.config(), 'consumer') &&
      known.members.size <= this.config().number('group.consumer.max.size');
    return (mayChange ? toConsumerGroup(known, this) : undefined) ?? errorCodes.GROUP_ID_NOT_FOUND; // CGP-016
  }

  holds(group: ConsumerGroup): boolean {
    return this.#partition.groups.get(group.id) === group;
  }

  write(changes: Changes, now: Now, written: (errorCode: number, now: Now) => void): void {
    const { group, records, undo, departure } = changes;
    const { writer, groups, end } = this.#partition;
    if (records.length === 0) {
      writer.whenCommitted(now, written);
      return;
    }
    const former = groups.get(group.id);
    assert(
      !(former instanceof ConsumerGroup) || former === group,
      'a group that was replaced is not changed',
    );
    const replaced = former instanceof Group ? [{ key: groupKey(group.id), value: null }] : [];
    let isAppended = false;
    const make = () => encoded(group.id, records, replaced);
    const done: Written = (errorCode, then) => {
      if (!isAppended) undo(); // CGP-030
      written(errorCode, then);
    };
    const appended = (): void => {
      isAppended = true;
      groups.set(group.id, group);
      if (former instanceof Group) {
        end(former, errorCodes.REBALANCE_IN_PROGRESS);
        this.loaded(group, now);
      }
      this.#followMembers(group, records, now);
    };
    writer.write(make, now, done, { appended });
    if (isAppended && departure !== undefined && hasOnlyClassicMembers(group))
      this.#becomeClassic(changes, now);
  }

  /** Timers of members that have gone end; who has to give up partitions has a limited time for it. */
  #followMembers(group: ConsumerGroup, records: readonly GroupRecord[], now: Now): void {
    for (const record of records) {
      if (record.kind !== 'ConsumerGroupCurrentMemberAssignment') continue;
      const member = group.members.get(record.memberId);
      if (member === undefined) group.timers.stop(record.memberId, this.timers);
      else limitRevocation(group, member, this, now);
    }
  }

  /**
   * The last member with the consumer protocol has gone. The others keep their generation, so that they can
   * commit before they join.
   */
  #becomeClassic({ group: former, departure, before }: Changes, now: Now): void {
    const fits = former.members.size <= this.config().number('group.max.size');
    if (!fits || !allowsMigration(this.config(), 'classic')) return;
    const { writer, groups, end } = this.#partition;
    // CGP-023
    const group = toClassicGroup(former, departure === 'removed' ? before.epoch : former.epoch, this, now);
    const assignments = new Map([...group.members].map(([id, { assignment }]) => [id, assignment]));
    const make = () => [
      ...[...former.tombstones()].map((record) => encodeRecord(former.id, record)),
      { key: groupKey(group.id), value: groupValue(group, assignments) },
    ];
    const appended = (): void => {
      end(former, errorCodes.NONE);
      groups.set(group.id, group);
      for (const member of group.members.values()) keepAlive(group, member, this.#partition, now);
      if (former.epoch !== before.targetEpoch) membersChanged(group, this.#partition, now); // CGP-016
    };
    writer.write(make, now, () => undefined, { appended });
  }

  /** Takes a record that was stored. */
  replay({ groupId: id, record }: StoredRecord): void {
    const { groups } = this.#partition;
    const known = groups.get(id);
    if (!(known instanceof ConsumerGroup) && record.value === null) return;
    const group = known instanceof ConsumerGroup ? known : new ConsumerGroup(id, known?.offsets);
    group.apply(record);
    const isDeleted = record.kind === 'ConsumerGroupMetadata' && record.value === null; // CGP-039
    if (!isDeleted) groups.set(id, group);
    else if (group.offsets.isEmpty) groups.delete(id);
    else groups.set(id, new Group(id, group.offsets));
  }

  /** Members have their whole time to find the coordinator again. @requirement CGP-014 */
  loaded(group: ConsumerGroup, now: Now): void {
    for (const member of group.members.values()) {
      keepSession(group, member, this, now);
      limitRevocation(group, member, this, now);
    }
  }

  /** Begins an epoch that no member caused. */
  rebalance(group: ConsumerGroup, now: Now): void {
    const changes = new Changes(group);
    refreshEpoch(changes, true, this);
    this.write(changes, now, () => undefined);
  }
}

/** One after the other: each has the group id, so they may be much larger than the request. */
function* encoded(
  groupId: string,
  records: readonly GroupRecord[],
  first: readonly CoordinatorRecord[],
): Iterable<CoordinatorRecord> {
  yield* first;
  for (const record of records) yield encodeRecord(groupId, record);
}
