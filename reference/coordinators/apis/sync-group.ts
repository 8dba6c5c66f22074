/** SyncGroup: a member fetches its assignment; the leader brings those of all. */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { syncError } from '../groups/member.ts';
import type { CoordinatorContext } from './coordinator-context.ts';

const PROTOCOL_SINCE = 5;

export const syncGroupHandler =
  ({ groups }: CoordinatorContext): ApiHandler<'SyncGroup'> =>
  ({ apiVersion, body }, respond, now) => {
    const hasProtocol = apiVersion >= PROTOCOL_SINCE;
    if (hasProtocol && (body.protocolType === null || body.protocolName === null)) {
      respond.answer(syncError(errorCodes.INCONSISTENT_GROUP_PROTOCOL));
      return;
    }
    const command = {
      groupId: body.groupId,
      memberId: body.memberId,
      instanceId: body.groupInstanceId,
      generation: body.generationId,
      protocolType: hasProtocol ? body.protocolType : undefined,
      protocolName: hasProtocol ? body.protocolName : undefined,
      assignments: new Map(
        // The bytes of the request are valid in this turn only.
        body.assignments.map(({ memberId, assignment }) => [memberId, Uint8Array.from(assignment)]),
      ),
    };
    groups.sync(command, now, (answer) => respond.answer(answer));
  };
