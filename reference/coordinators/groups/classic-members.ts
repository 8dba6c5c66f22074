/**
 * Members of a consumer group that still use JoinGroup and SyncGroup. They get their partitions from the
 * broker, like all others.
 *
 * Shape   one function for each request.
 * Units   milliseconds.
 * Errors  those of the classic protocol, as values.
 * Source  Apache Kafka 4.3.1,
 *         org.apache.kafka.coordinator.group.GroupMetadataManager#classicGroupJoinToConsumerGroup; KIP-848
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { includes, listOf } from '../consumer-groups/assignment.ts';
import { Changes } from '../consumer-groups/changes.ts';
import type { ConsumerGroup } from '../consumer-groups/consumer-group.ts';
import { replaceStatic } from '../consumer-groups/heartbeat.ts';
import { type ConsumerMember, newMember, type Subscription } from '../consumer-groups/member.ts';
import { removeMembers } from '../consumer-groups/remove-members.ts';
import { keepSession, limitTime } from '../consumer-groups/sessions.ts';
import { allowsMigration } from '../consumer-groups/settings.ts';
import type { ConsumerGroupTools } from '../consumer-groups/tools.ts';
import { updateMember } from '../consumer-groups/update-member.ts';
import { assignmentBytes, partitionsIn, readSubscription, subscriptionOf } from './consumer-protocol.ts';
import type { JoinCommand } from './join.ts';
import type { MemberName } from './leave.ts';
import { type JoinAnswer, joinError, type SyncAnswer, syncError } from './member.ts';
import { sharedProtocols } from './protocol-change.ts';
import type { SyncCommand } from './sync.ts';

export function joinConsumerGroup(
  group: ConsumerGroup,
  command: JoinCommand,
  newId: string,
  tools: ConsumerGroupTools,
  now: Now,
  reply: (answer: JoinAnswer) => void,
): void {
  const { instanceId, protocols, idFirst } = command;
  const memberId = command.memberId || newId;
  const refuse = (errorCode: number): void => reply(joinError(errorCode, ''));
  const refused = refusalOf(group, command, tools);
  if (refused === errorCodes.NONE && command.memberId === '' && instanceId === null && idFirst) {
    reply(joinError(errorCodes.MEMBER_ID_REQUIRED, memberId));
    return;
  }
  const asked = readSubscription(protocols[0]?.metadata);
  if (refused !== errorCodes.NONE || asked === undefined) {
    refuse(refused || errorCodes.INCONSISTENT_GROUP_PROTOCOL);
    return;
  }
  const changes = new Changes(group);
  if (group.memberOfInstance(instanceId)?.classic === null) changes.departure = 'replaced'; // CGP-048
  const former = joining(changes, command, memberId);
  if (typeof former === 'number') {
    refuse(former);
    return;
  }
  const subscription = completed(subscriptionOf(command, asked), former);
  const owned = partitionsIn(asked.ownedPartitions, tools.image());
  updateMember(changes, { memberId, subscription, owned }, tools, now);
  const { epoch: generationId } = group.members.get(memberId)!;
  tools.write(changes, now, (errorCode, then) => {
    if (errorCode !== errorCodes.NONE) {
      refuse(errorCode); // CGP-053
      return;
    }
    awaitSync(group, memberId, tools, then);
    reply({
      errorCode,
      generationId,
      memberId,
      leader: '',
      skipAssignment: false,
      members: [],
      protocolType: group.protocolType,
      protocolName: protocols[0]!.name,
    });
  });
}

/** What JoinGroup leaves out stays as it was. */
const completed = (said: Subscription, former: ConsumerMember): Subscription => ({
  ...said,
  instanceId: said.instanceId ?? former.instanceId,
  rackId: said.rackId || former.rackId,
  rebalanceTimeoutMs: said.rebalanceTimeoutMs === -1 ? former.rebalanceTimeoutMs : said.rebalanceTimeoutMs,
  assignor: former.assignor,
});

/** A member that has joined has its rebalance timeout to ask for its partitions. */
function awaitSync(group: ConsumerGroup, memberId: string, tools: ConsumerGroupTools, now: Now): void {
  const member = group.members.get(memberId);
  group.timers.cancel(memberId, 'join', tools.timers);
  if (member === undefined) return;
  keepSession(group, member, tools, now);
  limitTime(group, memberId, 'sync', member.rebalanceTimeoutMs, tools, now); // CGP-028
}

function refusalOf(group: ConsumerGroup, command: JoinCommand, { config }: ConsumerGroupTools): number {
  const mayMigrate = allowsMigration(config(), 'classic') || allowsMigration(config(), 'consumer');
  if (!mayMigrate) return errorCodes.INCONSISTENT_GROUP_PROTOCOL;
  const isFull = group.members.size >= config().number('group.consumer.max.size');
  if (isFull && !group.members.has(command.memberId)) return errorCodes.GROUP_MAX_SIZE_REACHED;
  // The member itself counts, with the protocols that it had so far.
  const shared = sharedProtocols(group, command.protocols);
  return command.protocolType === group.protocolType && shared.size > 0
    ? errorCodes.NONE
    : errorCodes.INCONSISTENT_GROUP_PROTOCOL;
}

function joining(changes: Changes, command: JoinCommand, memberId: string): ConsumerMember | number {
  const { group } = changes;
  if (command.instanceId === null) return group.members.get(memberId) ?? newMember(memberId);
  const former = group.memberOfInstance(command.instanceId);
  if (command.memberId !== '') return group.named(memberId, command.instanceId);
  return former === undefined ? newMember(memberId) : replaceStatic(changes, former, memberId);
}

export function syncConsumerGroup(
  group: ConsumerGroup,
  command: SyncCommand,
  tools: ConsumerGroupTools,
  now: Now,
  reply: (answer: SyncAnswer) => void,
): void {
  const member = classicMember(group, command.memberId, command.instanceId, command.generation);
  if (typeof member === 'number') {
    reply(syncError(member));
    return;
  }
  const [protocol] = member.classic.supportedProtocols;
  const { protocolType = group.protocolType, protocolName = protocol!.name } = command;
  if (protocolType !== group.protocolType || protocolName !== protocol!.name)
    reply(syncError(errorCodes.INCONSISTENT_GROUP_PROTOCOL));
  else if (group.targetEpoch !== member.epoch && member.progress !== 'UNREVOKED_PARTITIONS') {
    awaitJoin(group, member, tools, now);
    reply(syncError(errorCodes.REBALANCE_IN_PROGRESS));
  } else {
    const assignment = assignmentBytes(member.assigned, protocol!.metadata, tools.image());
    tools.write(new Changes(group), now, (errorCode, then) => {
      group.timers.cancel(member.id, 'sync', tools.timers);
      keepSession(group, member, tools, then);
      reply(
        errorCode === errorCodes.NONE
          ? { errorCode, protocolType, protocolName, assignment }
          : syncError(errorCode),
      );
    });
  }
}

/** @requirement CGP-046 */
export function heartbeatConsumerGroup(
  group: ConsumerGroup,
  { memberId, groupInstanceId }: MemberName,
  generation: number,
  tools: ConsumerGroupTools,
  now: Now,
): number {
  const member = classicMember(group, memberId, groupInstanceId, generation);
  if (typeof member === 'number') return member;
  keepSession(group, member, tools, now);
  const mustJoin =
    member.epoch !== group.targetEpoch ||
    member.progress === 'UNREVOKED_PARTITIONS' ||
    (member.progress === 'UNRELEASED_PARTITIONS' && !isWaiting(group, member));
  if (mustJoin) awaitJoin(group, member, tools, now);
  return mustJoin ? errorCodes.REBALANCE_IN_PROGRESS : errorCodes.NONE;
}

/** Whether another member still has a partition that this one is to get. */
const isWaiting = (group: ConsumerGroup, { id, assigned }: ConsumerMember): boolean =>
  listOf(group.targets.get(id) ?? new Map()).some(({ topicId, partitions }) =>
    partitions.some(
      (partition) =>
        !includes(assigned, topicId, partition) && group.ownerOf(topicId, partition) !== undefined,
    ),
  );

/** @requirement CGP-036 */
export function leaveConsumerGroup(
  group: ConsumerGroup,
  names: readonly MemberName[],
  tools: ConsumerGroupTools,
  now: Now,
): number[] {
  const found = names.map(({ memberId, groupInstanceId }) =>
    memberId === ''
      ? (group.memberOfInstance(groupInstanceId) ?? errorCodes.UNKNOWN_MEMBER_ID)
      : group.named(memberId, groupInstanceId),
  );
  const changes = new Changes(group);
  removeMembers(changes, [...new Set(found.filter((member) => typeof member !== 'number'))], tools);
  // An error that comes at once means that nothing was written; nobody waits for the replicas.
  let refused: number = errorCodes.NONE;
  tools.write(changes, now, (errorCode) => {
    refused = errorCode;
  });
  return found.map((member) => (typeof member === 'number' ? member : refused));
}

type ClassicMember = ConsumerMember & { readonly classic: NonNullable<ConsumerMember['classic']> };

function classicMember(
  group: ConsumerGroup,
  memberId: string,
  instanceId: string | null,
  generation: number,
): ClassicMember | number {
  const member = group.named(memberId, instanceId);
  if (typeof member === 'number') return member;
  const { classic } = member;
  if (classic === null) return errorCodes.UNKNOWN_MEMBER_ID;
  return generation === member.epoch ? { ...member, classic } : errorCodes.ILLEGAL_GENERATION; // CGP-027
}

/** A member that was told to join again has its rebalance timeout for it. */
function awaitJoin(
  group: ConsumerGroup,
  { id, rebalanceTimeoutMs }: ConsumerMember,
  tools: ConsumerGroupTools,
  now: Now,
): void {
  if (!group.timers.has(id, 'join')) limitTime(group, id, 'join', rebalanceTimeoutMs, tools, now);
}
