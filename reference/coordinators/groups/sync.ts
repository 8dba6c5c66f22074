/**
 * SyncGroup: the leader gives the assignment, everybody fetches theirs.
 *
 * Shape   one function; who comes before the leader waits.
 * Errors  UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, ILLEGAL_GENERATION, INCONSISTENT_GROUP_PROTOCOL;
 *         REBALANCE_IN_PROGRESS while members join.
 * Source  kafka@4.3.1:group-coordinator/src/main/java/org/apache/kafka/coordinator/group/GroupMetadataManager.java#classicGroupSync
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import type { Group } from './group.ts';
import { type Member, NO_ASSIGNMENT, type SyncAnswer, syncError } from './member.ts';
import { type GroupTools, keepAlive, membersChanged, refuseSyncs } from './rebalance.ts';

export interface SyncCommand {
  readonly groupId: string;
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly generation: number;
  /** `undefined` in versions that do not have them. */
  readonly protocolType: string | null | undefined;
  readonly protocolName: string | null | undefined;
  /** The assignments by member id. Only the group's leader sends them. */
  readonly assignments: ReadonlyMap<string, Uint8Array>;
}

export function syncGroup(
  group: Group,
  command: SyncCommand,
  tools: GroupTools,
  now: Now,
  reply: (answer: SyncAnswer) => void,
): void {
  const member = group.named(command.memberId, command.instanceId);
  const refused = typeof member === 'number' ? member : checkSync(group, command);
  if (typeof member === 'number' || refused !== errorCodes.NONE) {
    reply(syncError(refused));
    return;
  }
  group.pendingSync.delete(member.id);
  if (group.state === 'Stable') {
    const answer = assignmentOf(group, member); // GRP-005
    tools.whenCommitted(now, (errorCode) =>
      reply(errorCode === errorCodes.NONE ? answer : syncError(errorCode)),
    );
    return;
  }
  // The client has asked again, on another connection.
  member.sync?.(syncError(errorCodes.REBALANCE_IN_PROGRESS));
  member.sync = reply;
  if (group.leaderId === member.id) assign(group, command, tools, now);
}

function checkSync(group: Group, { generation, protocolType, protocolName }: SyncCommand): number {
  if (generation !== group.generation) return errorCodes.ILLEGAL_GENERATION; // GRP-014
  if (protocolType !== undefined && protocolType !== group.protocolType)
    return errorCodes.INCONSISTENT_GROUP_PROTOCOL;
  if (protocolName !== undefined && protocolName !== group.protocolName)
    return errorCodes.INCONSISTENT_GROUP_PROTOCOL;
  return group.state === 'PreparingRebalance' ? errorCodes.REBALANCE_IN_PROGRESS : errorCodes.NONE; // GRP-014
}

/** The assignment counts once it is stored: after a restart everybody has the same. */
function assign(group: Group, { generation, assignments }: SyncCommand, tools: GroupTools, now: Now): void {
  tools.store(group, assignments, now, (errorCode, then) => {
    if (group.state !== 'CompletingRebalance' || group.generation !== generation) return;
    if (errorCode !== errorCodes.NONE) {
      refuseSyncs(group, errorCode, tools, then); // GRP-036
      membersChanged(group, tools, then);
      return;
    }
    group.move('assigned', then);
    for (const member of group.members.values()) {
      member.assignment = assignments.get(member.id) ?? NO_ASSIGNMENT;
      const { sync } = member;
      if (sync === undefined) continue;
      member.sync = undefined;
      sync(assignmentOf(group, member)); // GRP-015
      keepAlive(group, member, tools, then);
    }
  });
}

const assignmentOf = ({ protocolType, protocolName }: Group, { assignment }: Member): SyncAnswer => ({
  errorCode: errorCodes.NONE,
  protocolType,
  protocolName,
  assignment,
});
