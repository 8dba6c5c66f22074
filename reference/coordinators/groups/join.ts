/**
 * JoinGroup: who takes part in the next generation.
 *
 * Shape   `joinGroup` decides by what the request says about the member: a new one, one that has just got its
 *         id, or one that is known.
 * Units   milliseconds.
 * Errors  the first that applies of GROUP_MAX_SIZE_REACHED, INCONSISTENT_GROUP_PROTOCOL,
 *         UNKNOWN_SERVER_ERROR, UNKNOWN_MEMBER_ID and FENCED_INSTANCE_ID; MEMBER_ID_REQUIRED, with an id, for
 *         a new dynamic member.
 * Source  kafka@4.3.1:group-coordinator/src/main/java/org/apache/kafka/coordinator/group/GroupMetadataManager.java#classicGroupJoin;
 *         KIP-345, KIP-394, KIP-814
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { randomUuid } from '../../cluster/metadata/random-uuid.ts';
import type { Now } from '../../core/base/actor.ts';
import { NOT_APPENDED } from '../log/partition-writer.ts';
import type { Group } from './group.ts';
import {
  type JoinAnswer,
  joinError,
  type Member,
  NO_ASSIGNMENT,
  type Protocol,
  sameProtocols,
} from './member.ts';
import {
  answerJoin,
  beginRebalance,
  completeJoin,
  forgetMember,
  type GroupTools,
  keepAlive,
  membersChanged,
} from './rebalance.ts';

export interface JoinCommand {
  readonly groupId: string;
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly protocolType: string;
  readonly protocols: readonly Protocol[];
  /** A new dynamic member gets its id first, and joins with it. */
  readonly idFirst: boolean;
  /** The leader may be told that there is nothing to assign. */
  readonly canSkipAssignment: boolean;
}

type Reply = (answer: JoinAnswer) => void;

/** A new member whose client has gone would stay for ever, because it sends no heartbeats while it waits. */
const NEW_MEMBER_TIMEOUT_MS = 300_000;
/** Longer names are left out of the member id, which must fit into a text of the protocol. */
const LONGEST_NAME = 255;

export function joinGroup(
  group: Group,
  command: JoinCommand,
  tools: GroupTools,
  now: Now,
  reply: Reply,
): void {
  const { memberId, instanceId } = command;
  if (!hasRoom(group, memberId, tools)) {
    reply(joinError(errorCodes.GROUP_MAX_SIZE_REACHED, '')); // GRP-019
    turnAway(group, memberId, tools, now); // GRP-027
  } else if (!group.supports(command.protocolType, command.protocols))
    reply(joinError(errorCodes.INCONSISTENT_GROUP_PROTOCOL, memberId)); // GRP-008
  else if (memberId === '') joinNew(group, command, tools, now, reply);
  else if (instanceId !== null && group.pendingJoin.has(memberId))
    reply(joinError(errorCodes.UNKNOWN_SERVER_ERROR, '')); // GRP-026
  else if (group.pendingJoin.has(memberId)) {
    tools.timers.cancel(group.pendingJoin.get(memberId));
    group.pendingJoin.delete(memberId);
    addMember(group, memberId, command, tools, now, reply);
  } else {
    const member = group.named(memberId, instanceId);
    if (typeof member === 'number') reply(joinError(member, memberId));
    else joinAgain(group, member, command, tools, now, reply);
  }
}

/** `group.max.size` counts those that have joined; who is in stays in. */
function hasRoom(group: Group, memberId: string, { config }: GroupTools): boolean {
  const most = config().number('group.max.size');
  const known = group.members.get(memberId);
  if (group.state === 'PreparingRebalance') return known?.join !== undefined || group.waitingForJoin < most;
  return known !== undefined || group.members.size < most; // GRP-046
}

/**
 * The others no longer wait for a client that has found the group full. OURS: Apache Kafka 4.3.1 removes it,
 * but ends the rebalance only at the next request or timeout.
 */
function turnAway(group: Group, memberId: string, tools: GroupTools, now: Now): void {
  tools.timers.cancel(group.pendingJoin.get(memberId));
  group.pendingJoin.delete(memberId);
  const member = group.members.get(memberId);
  if (member !== undefined) forgetMember(group, member, tools);
  if (group.state === 'PreparingRebalance') membersChanged(group, tools, now);
}

function joinNew(group: Group, command: JoinCommand, tools: GroupTools, now: Now, reply: Reply): void {
  const { instanceId, clientId } = command;
  const id = newMemberId(instanceId ?? clientId, tools); // WIRE-028
  const former = group.memberOfInstance(instanceId);
  if (former !== undefined) replaceMember(group, former, id, command, tools, now, reply);
  else if (instanceId === null && command.idFirst) {
    group.pendingJoin.set(
      id,
      tools.timers.start(now, command.sessionTimeoutMs, (then) => forgetId(group, id, tools, then)),
    );
    reply(joinError(errorCodes.MEMBER_ID_REQUIRED, id)); // GRP-003, GRP-049
  } else addMember(group, id, command, tools, now, reply);
}

export function newMemberId(name: string, { random }: Pick<GroupTools, 'random'>): string {
  const uuid = randomUuid(random, 'member-id').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  return `${name.length > LONGEST_NAME ? 'member' : name}-${uuid}`;
}

/** An id that was given out and not used within the session timeout. @requirement GRP-024 */
function forgetId(group: Group, id: string, tools: GroupTools, now: Now): void {
  group.pendingJoin.delete(id);
  if (group.state === 'PreparingRebalance' && group.allJoined) completeJoin(group, tools, now);
}

function memberOf(id: string, command: JoinCommand, join: Reply): Member {
  const { instanceId, clientId, clientHost, sessionTimeoutMs, rebalanceTimeoutMs, protocols } = command;
  return {
    id,
    instanceId,
    clientId,
    clientHost,
    sessionTimeoutMs,
    rebalanceTimeoutMs,
    protocols,
    join,
    assignment: NO_ASSIGNMENT,
    isNew: true,
    sync: undefined,
    session: undefined,
  };
}

function addMember(
  group: Group,
  id: string,
  command: JoinCommand,
  tools: GroupTools,
  now: Now,
  reply: Reply,
): void {
  const member = memberOf(id, command, reply);
  if (group.members.size === 0) group.protocolType = command.protocolType;
  if (group.isFirstRebalance) group.hasNewcomer = true; // GRP-018, GRP-045
  group.add(member);
  keepAlive(group, member, tools, now, NEW_MEMBER_TIMEOUT_MS);
  membersChanged(group, tools, now);
}

/** A known member joins again. Only what may change the assignment begins a rebalance. */
function joinAgain(
  group: Group,
  member: Member,
  command: JoinCommand,
  tools: GroupTools,
  now: Now,
  reply: Reply,
): void {
  const leadsStable = group.state === 'Stable' && group.leaderId === member.id;
  const isSame = sameProtocols(member.protocols, command.protocols); // GRP-042
  if (group.state !== 'PreparingRebalance' && isSame && !leadsStable) {
    group.setJoin(member, reply);
    answerJoin(group, member); // GRP-005, GRP-041
    return;
  }
  member.sessionTimeoutMs = command.sessionTimeoutMs;
  member.rebalanceTimeoutMs = command.rebalanceTimeoutMs;
  group.update(member, command.protocols, reply);
  membersChanged(group, tools, now);
}

/**
 * A static member has started again: it takes the place, and the assignment, of its former self.
 * @requirement GRP-013
 */
function replaceMember(
  group: Group,
  former: Member,
  id: string,
  command: JoinCommand,
  tools: GroupTools,
  now: Now,
  reply: Reply,
): void {
  const { leaderId } = group;
  const { clientId, clientHost, assignment } = former;
  const member = { ...memberOf(id, command, reply), clientId, clientHost, assignment, isNew: false };
  const { join, sync } = former;
  tools.timers.cancel(former.session);
  group.replace(former, member);
  former.join = undefined;
  former.sync = undefined;
  join?.(joinError(errorCodes.FENCED_INSTANCE_ID, former.id)); // GRP-012
  sync?.({
    errorCode: errorCodes.FENCED_INSTANCE_ID,
    protocolType: null,
    protocolName: null,
    assignment: NO_ASSIGNMENT,
  });
  keepAlive(group, member, tools, now);
  if (group.state === 'CompletingRebalance')
    beginRebalance(group, tools, now); // The leader may have assigned to the former id.
  else if (group.state !== 'Stable' || group.chosenProtocol() !== group.protocolName)
    membersChanged(group, tools, now);
  else storeReplacement(group, former, member, leaderId, command, tools, now);
}

/** Nothing changes for the others, but the new id must outlive a restart. @requirement GRP-013 */
function storeReplacement(
  group: Group,
  former: Member,
  member: Member,
  formerLeader: string | null,
  { canSkipAssignment }: JoinCommand,
  tools: GroupTools,
  now: Now,
): void {
  const assignments = new Map([...group.members].map(([each, { assignment }]) => [each, assignment]));
  tools.store(group, assignments, now, (errorCode, then, firstOffset) => {
    if (errorCode !== errorCodes.NONE) {
      // The client joins again without an id. Until then the place belongs to the member that the log names.
      const { join } = member;
      group.setJoin(member, undefined);
      if (firstOffset === NOT_APPENDED) {
        tools.timers.cancel(member.session);
        group.replace(member, former);
        keepAlive(group, former, tools, then);
      }
      join?.(joinError(errorCode, ''));
      return;
    }
    const leads = group.leaderId === member.id;
    // A leader of an old version would assign anew, so it is told that its former self leads.
    const answer = canSkipAssignment
      ? { skipAssignment: leads } // GRP-033
      : { leader: formerLeader, withMembers: false };
    answerJoin(group, member, answer);
  });
}
