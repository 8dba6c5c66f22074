/** LeaveGroup: members go, or are removed by an administrator. */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import type { CoordinatorContext } from './coordinator-context.ts';

const SEVERAL_SINCE = 3;

export const leaveGroupHandler =
  ({ groups }: CoordinatorContext): ApiHandler<'LeaveGroup'> =>
  ({ apiVersion, body }, respond, now) => {
    const { groupId, memberId } = body;
    const hasSeveral = apiVersion >= SEVERAL_SINCE;
    const names = hasSeveral ? body.members : [{ memberId, groupInstanceId: null }];
    const left = groups.leave(groupId, names, now);
    if (typeof left === 'number') respond.answer({ errorCode: left, members: [] });
    else if (!hasSeveral)
      respond.answer({ errorCode: left[0]! }); // GRP-016
    else {
      const members = names.map(({ memberId: id, groupInstanceId }, i) => ({
        memberId: id,
        groupInstanceId,
        errorCode: left[i]!,
      }));
      respond.answer({ errorCode: errorCodes.NONE, members }); // GRP-016
    }
  };
