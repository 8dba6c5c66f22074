import { MEMBER_ID_REQUIRED } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { mustSucceed } from '../../testkit/cluster/retries.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { responseTimeoutMs } from '../../testkit/groups/classic-member.ts';

export default defineCase({
  id: 'groups/new-static-member',
  why: 'The instance id already identifies a static member, so it needs no second JoinGroup.',
  checks: ['GRP-049'],
  apis: { ...groupApis, JoinGroup: 5 },

  async run(context) {
    const group = await findGroup(context);
    const member = await group.member({ instanceId: 'new' });
    const request = member.joinRequest(context.client.version('JoinGroup'));
    const { errorCode } = await member.connection.call(...request, { timeoutMs: responseTimeoutMs });
    if (errorCode !== MEMBER_ID_REQUIRED) mustSucceed('JoinGroup', errorCode);
    const label = 'error code of the first JoinGroup of a static member';
    context.expect('GRP-049', errorCode, label, { consequence: 'code' }).isError('NONE');
  },
});
