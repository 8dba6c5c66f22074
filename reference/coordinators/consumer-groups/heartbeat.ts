/**
 * ConsumerGroupHeartbeat: a member joins, is still there, or leaves.
 *
 * Shape   `heartbeat` gives the answer and puts what it changes into `changes`; the coordinator writes that
 *         and answers then.
 * Units   milliseconds; member epochs −1 and −2 leave for good and for a moment.
 * Errors  UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, FENCED_MEMBER_EPOCH, UNRELEASED_INSTANCE_ID and
 *         GROUP_MAX_SIZE_REACHED.
 * Source  Apache Kafka 4.3.1, org.apache.kafka.coordinator.group.GroupMetadataManager#consumerGroupHeartbeat;
 *         KIP-848
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { Access } from '../../security/authorization/access.ts';
import { isSame, isWithin, listOf, NOTHING, sinceEpoch, type TopicPartitions } from './assignment.ts';
import type { Changes } from './changes.ts';
import { tombstonesOf } from './consumer-group.ts';
import {
  type ConsumerMember,
  currentValueOf,
  metadataOf,
  newMember,
  STATIC_MEMBER_AWAY,
  type Subscription,
} from './member.ts';
import { removeMembers } from './remove-members.ts';
import { settingOf } from './settings.ts';
import type { ConsumerGroupTools } from './tools.ts';
import { updateMember } from './update-member.ts';

type Request = Messages['ConsumerGroupHeartbeatRequest'];
export type HeartbeatAnswer = Draft<Messages['ConsumerGroupHeartbeatResponse']>;

export interface HeartbeatCommand extends Request {
  readonly clientId: string;
  readonly clientHost: string;
  readonly access?: Access;
}

/** The member epochs that ask for something else. */
const JOINS = 0;
const LEAVES = -1;

/** The answer, or why there is none. @requirement CGP-001 */
export function heartbeat(
  changes: Changes,
  command: HeartbeatCommand,
  tools: ConsumerGroupTools,
  now: Now,
): HeartbeatAnswer | number {
  const { memberId, memberEpoch } = command;
  if (memberEpoch < JOINS) return leave(changes, command, tools);
  const { group } = changes;
  const isFull = group.members.size >= tools.config().number('group.consumer.max.size'); // CGP-029
  if (isFull && !group.members.has(memberId)) return errorCodes.GROUP_MAX_SIZE_REACHED;
  const former = memberEpoch === JOINS ? joining(changes, command) : present(changes, command);
  if (typeof former === 'number') return former;
  const owned = command.topicPartitions ?? undefined;
  updateMember(
    changes,
    { memberId, subscription: subscriptionOf(former, command), owned, access: command.access },
    tools,
    now,
  );
  const member = group.members.get(memberId)!;
  const saysAll =
    command.rebalanceTimeoutMs !== -1 &&
    owned !== undefined &&
    (command.subscribedTopicNames !== null || command.subscribedTopicRegex !== null);
  const isTold = memberEpoch === JOINS || saysAll || !isSame(former.assigned, member.assigned); // CGP-032
  return {
    errorCode: errorCodes.NONE,
    memberId,
    memberEpoch: member.epoch,
    heartbeatIntervalMs: settingOf(group.id, 'consumer.heartbeat.interval.ms', tools.config(), tools.image()),
    assignment: isTold ? { topicPartitions: listOf(member.assigned) } : null,
  };
}

/** A field that is absent stands for what the member has said before. @requirement CGP-021 CGP-038 CGP-044 */
const subscriptionOf = (former: ConsumerMember, command: HeartbeatCommand): Subscription => ({
  instanceId: command.instanceId ?? former.instanceId,
  rackId: command.rackId ?? former.rackId,
  clientId: command.clientId,
  clientHost: command.clientHost,
  rebalanceTimeoutMs:
    command.rebalanceTimeoutMs === -1 ? former.rebalanceTimeoutMs : command.rebalanceTimeoutMs,
  topics: command.subscribedTopicNames ? [...new Set(command.subscribedTopicNames)].sort() : former.topics,
  expression: command.subscribedTopicRegex ?? former.expression,
  assignor: command.serverAssignor ?? former.assignor,
  classic: null,
});

/**
 * A new member, or one that begins anew. A static member takes the place of its former self if that has left.
 */
function joining(changes: Changes, { memberId, instanceId }: HeartbeatCommand): ConsumerMember | number {
  const { group } = changes;
  const former = group.memberOfInstance(instanceId);
  if (former === undefined) return group.members.get(memberId) ?? newMember(memberId);
  const hasLeft = former.epoch === STATIC_MEMBER_AWAY || former.classic !== null;
  return hasLeft ? replaceStatic(changes, former, memberId) : errorCodes.UNRELEASED_INSTANCE_ID; // CGP-008
}

/** Gives the place of a static member, and its partitions, to its next member id. */
export function replaceStatic(changes: Changes, former: ConsumerMember, memberId: string): ConsumerMember {
  const { group } = changes;
  const target = group.targets.get(former.id);
  changes.put(...tombstonesOf(former.id));
  changes.put(
    { kind: 'ConsumerGroupMemberMetadata', memberId, value: metadataOf(former) },
    {
      kind: 'ConsumerGroupTargetAssignmentMember',
      memberId,
      value: { topicPartitions: target === undefined ? [] : listOf(target) },
    },
    {
      kind: 'ConsumerGroupCurrentMemberAssignment',
      memberId,
      value: currentValueOf({ ...former, epoch: JOINS, previousEpoch: JOINS }),
    },
  );
  return group.members.get(memberId)!;
}

function present({ group }: Changes, command: HeartbeatCommand): ConsumerMember | number {
  const member = group.named(command.memberId, command.instanceId);
  if (typeof member === 'number') return member;
  return isCurrent(member, command.memberEpoch, command.topicPartitions ?? undefined)
    ? member
    : errorCodes.FENCED_MEMBER_EPOCH; // CGP-004
}

/** The response with the last epoch may have been lost; then the client has nothing that it must not have. */
const isCurrent = (
  { epoch, previousEpoch, assigned }: ConsumerMember,
  memberEpoch: number,
  owned: readonly TopicPartitions[] | undefined,
): boolean =>
  memberEpoch === epoch ||
  // CGP-025
  (memberEpoch < epoch && memberEpoch === previousEpoch && owned !== undefined && isWithin(owned, assigned));

/** @requirement CGP-005 CGP-035 */
function leave(
  changes: Changes,
  { memberId, memberEpoch, instanceId }: HeartbeatCommand,
  tools: ConsumerGroupTools,
): HeartbeatAnswer | number {
  const member = changes.group.named(memberId, instanceId);
  if (typeof member === 'number') return member;
  if (memberEpoch === LEAVES || instanceId === null) removeMembers(changes, [member], tools);
  else {
    // It may come back with another id, and gets the same partitions again.
    const assigned = sinceEpoch(member.assigned, JOINS);
    const away = { ...member, epoch: STATIC_MEMBER_AWAY, assigned, revoking: NOTHING }; // CGP-008
    changes.put({ kind: 'ConsumerGroupCurrentMemberAssignment', memberId, value: currentValueOf(away) });
  }
  return { errorCode: errorCodes.NONE, memberId, memberEpoch };
}
