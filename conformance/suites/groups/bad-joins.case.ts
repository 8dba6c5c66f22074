import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';

export default defineCase({
  id: 'groups/bad-joins',
  why: 'The error must identify which setting of the client is wrong.',
  checks: ['GRP-020'],
  apis: groupApis,
  axes: { version: { api: 'JoinGroup' } },
  minEvidence: { refused: 4 },

  async run(context) {
    const { client, expect, evidence, axis } = context;
    const version = Number(axis.version);
    const group = await findGroup(context);
    const member = await group.member();
    const protocols = [{ name: 'range', metadata: encodeSubscription('ktck') }];
    const ask = async (groupId: string, sessionTimeoutMs: number): Promise<unknown> => {
      const body = { groupId, sessionTimeoutMs, protocolType: 'consumer', protocols };
      const times = version >= 1 ? { rebalanceTimeoutMs: 10_000 } : {};
      return (await member.connection.call('JoinGroup', version, { ...body, ...times })).errorCode;
    };
    await independently(context, async () => {
      expect(
        'GRP-020',
        await invalidRequest('GRP-020', 'JoinGroup', ask('', 10_000)),
        'error code for an empty group id',
      ).isError('INVALID_GROUP_ID');
      evidence('refused');
    });
    const beyondLimits = [
      Number(await brokerSetting(context, 'group.min.session.timeout.ms')) - 1,
      Number(await brokerSetting(context, 'group.max.session.timeout.ms')) + 1,
    ].filter((timeout) => timeout > 1 && timeout < 2_147_483_647);
    await context.eachExample([0, -1, 2_147_483_647, ...beyondLimits], async (timeout) => {
      const what = `error code for a session timeout of ${timeout}`;
      expect('GRP-020', await invalidRequest('GRP-020', 'JoinGroup', ask(group.id, timeout)), what).isError(
        'INVALID_SESSION_TIMEOUT',
      );
      evidence('refused');
    });
    await client.expectAlive();
  },
});
