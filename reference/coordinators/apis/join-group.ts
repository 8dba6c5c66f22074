/** JoinGroup: a member takes part in the next generation of its group. */
import type { ApiHandler } from '../../network/requests/define-api.ts';
import type { CoordinatorContext } from './coordinator-context.ts';

/** Since this version a new dynamic member gets its id first. */
const ID_FIRST_SINCE = 4;
const PROTOCOL_TYPE_SINCE = 7;
const SKIP_ASSIGNMENT_SINCE = 9;

export const joinGroupHandler =
  ({ groups }: CoordinatorContext): ApiHandler<'JoinGroup'> =>
  ({ apiVersion, body, clientId, clientAddress = '' }, respond, now) => {
    const { groupId, memberId, groupInstanceId: instanceId, sessionTimeoutMs, protocolType } = body;
    const command = {
      groupId,
      memberId,
      instanceId,
      clientId,
      clientHost: `/${clientAddress}`,
      sessionTimeoutMs,
      protocolType,
      rebalanceTimeoutMs: apiVersion === 0 ? sessionTimeoutMs : body.rebalanceTimeoutMs,
      // The bytes of the request are valid in this turn only.
      protocols: body.protocols.map(({ name, metadata }) => ({ name, metadata: Uint8Array.from(metadata) })),
      idFirst: apiVersion >= ID_FIRST_SINCE, // GRP-003
      canSkipAssignment: apiVersion >= SKIP_ASSIGNMENT_SINCE,
    };
    groups.join(command, now, (answer) => {
      const protocolName = answer.protocolName ?? (apiVersion < PROTOCOL_TYPE_SINCE ? '' : null);
      respond.answer({ ...answer, protocolName });
    });
  };
