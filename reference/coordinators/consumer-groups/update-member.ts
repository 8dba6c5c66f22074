/**
 * What happens in a group when a member is heard of: its subscription, the targets of all members, and its
 * next step towards its own.
 *
 * Shape   `updateMember` puts records into `changes`. Members with the consumer protocol and with the classic
 *         one take the same way.
 * Units   milliseconds.
 * Source  Apache Kafka 4.3.1, org.apache.kafka.coordinator.group.GroupMetadataManager#consumerGroupHeartbeat
 */

import type { Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { type Access, UNRESTRICTED } from '../../security/authorization/access.ts';
import { isSame, listOf, NOTHING, type TopicPartitions } from './assignment.ts';
import { ASSIGNORS, type Reader } from './assignors.ts';
import type { Changes } from './changes.ts';
import type { ConsumerGroup } from './consumer-group.ts';
import { lookUpTopics } from './expressions.ts';
import {
  currentValueOf,
  isSameCurrent,
  isSameList,
  isSameSubscription,
  metadataOf,
  newMember,
  type Subscription,
} from './member.ts';
import { reconcile } from './reconcile.ts';
import { offeredAssignors, settingOf } from './settings.ts';
import type { ConsumerGroupTools } from './tools.ts';

export interface Report {
  readonly memberId: string;
  readonly subscription: Subscription;
  /** What the client still has, if it says so. */
  readonly owned: readonly TopicPartitions[] | undefined;
  /** The permissions of the member's client. Classic members have no regular expression, and need none. */
  readonly access?: Access | undefined;
}

export function updateMember(
  changes: Changes,
  { memberId, subscription, owned, access = UNRESTRICTED }: Report,
  tools: ConsumerGroupTools,
  now: Now,
): void {
  const { group } = changes;
  const former = group.members.get(memberId);
  if (former === undefined || !isSameSubscription(former, subscription))
    changes.put({ kind: 'ConsumerGroupMemberMetadata', memberId, value: metadataOf(subscription) });
  const { topics, expression } = former ?? newMember(memberId);
  const readsOther = !isSameList(topics, subscription.topics) || expression !== subscription.expression;
  const foundOther = lookUpTopics(changes, subscription.expression, access, tools, now);
  // A member without topics is a change, too: the group has one more.
  // A classic group that has not completed its first rebalance brings epoch 0, which means "joins" to a
  // member.
  refreshEpoch(changes, former === undefined || readsOther || foundOther || group.epoch <= 0, tools);
  assign(changes, tools, now);
  takeStep(changes, memberId, readsOther || foundOther, owned, tools);
}

/**
 * Begins the next epoch if the members read other topics, or if these have other partitions now.
 * @requirement CGP-012 CGP-037 CGP-054
 */
export function refreshEpoch(
  changes: Changes,
  isChanged: boolean,
  { hashes, image }: ConsumerGroupTools,
): void {
  const { group } = changes;
  if (!isChanged && !group.isOutdated) return;
  const metadataHash = hashes.ofAll(group.topics(), image());
  group.isOutdated = false;
  if (!isChanged && metadataHash === group.metadataHash) return;
  changes.put({ kind: 'ConsumerGroupMetadata', value: { epoch: group.nextEpoch, metadataHash } });
}

/** Gives every member a target for this epoch. */
function assign(changes: Changes, { config, image }: ConsumerGroupTools, now: Now): void {
  const { group } = changes;
  const intervalMs = settingOf(group.id, 'consumer.assignment.interval.ms', config(), image());
  // OURS: a time that is still to come was written before the clock was put back. Apache Kafka waits for it.
  const isSoon = now.wallMs >= group.targetAtMs && now.wallMs < group.targetAtMs + intervalMs;
  if (group.targetEpoch === group.epoch || isSoon) return; // CGP-051
  const topics = new Map<string, number>();
  const readers = [...group.members.values()].map((member): Reader => {
    const topicIds = new Set<string>();
    for (const name of group.topicsOf(member)) {
      const topic = image().topics.get(name);
      if (topic === undefined) continue;
      topics.set(topic.id, topic.partitions.size);
      topicIds.add(topic.id);
    }
    return {
      id: member.id,
      instanceId: member.instanceId,
      topicIds,
      target: group.targets.get(member.id) ?? NOTHING,
    };
  });
  const divide = ASSIGNORS.get(assignorOf(group, config()))!;
  const targets = divide(readers, topics);
  assert(targets.size === group.members.size, 'each member has a target');
  for (const [memberId, target] of targets) {
    const known = group.targets.get(memberId);
    if (known !== undefined && isSame(known, target)) continue;
    changes.put({
      kind: 'ConsumerGroupTargetAssignmentMember',
      memberId,
      value: { topicPartitions: listOf(target) },
    });
  }
  const value = { assignmentEpoch: group.epoch, assignmentTimestamp: now.wallMs };
  changes.put({ kind: 'ConsumerGroupTargetAssignmentMetadata', value });
}

/** The assignor that most members ask for; the first of the broker if nobody does. */
export function assignorOf({ members }: ConsumerGroup, config: BrokerConfig): string {
  const votes = new Map<string, number>();
  for (const { assignor } of members.values())
    if (assignor !== null && ASSIGNORS.has(assignor)) votes.set(assignor, (votes.get(assignor) ?? 0) + 1);
  const [most] = [...votes].sort(([a, m], [b, n]) => n - m || (a < b ? -1 : 1));
  return most?.[0] ?? offeredAssignors(config)[0]!;
}

function takeStep(
  changes: Changes,
  memberId: string,
  hasNewSubscription: boolean,
  owned: readonly TopicPartitions[] | undefined,
  { image }: ConsumerGroupTools,
): void {
  const { group } = changes;
  const member = group.members.get(memberId)!;
  const topicIds = new Set([...group.topicsOf(member)].map((name) => image().topics.get(name)?.id ?? ''));
  const isFree = (topicId: string, partition: number): boolean =>
    (group.ownerOf(topicId, partition) ?? memberId) === memberId;
  const next = reconcile(member, {
    target: group.targets.get(memberId) ?? NOTHING,
    targetEpoch: group.targetEpoch,
    topicIds,
    hasNewSubscription,
    owned,
    isFree,
  });
  assert(
    next.progress === 'UNREVOKED_PARTITIONS' || next.revoking.size === 0 || next.revoking === member.revoking,
    'a member is told to give up partitions only in the state for it',
  );
  if (!isSameCurrent(next, member))
    changes.put({ kind: 'ConsumerGroupCurrentMemberAssignment', memberId, value: currentValueOf(next) });
}
