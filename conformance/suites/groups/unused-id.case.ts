import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { admittedAtOnce } from '../../testkit/groups/classic-member.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';

export default defineCase({
  id: 'groups/unused-id',
  why: 'A client that crashes while it joins must not stop all consumers of the group.',
  checks: ['GRP-024'],
  apis: { ...groupApis, JoinGroup: 4 },
  minEvidence: { joined: 2 },

  async run(context) {
    // A client gets a member id from MEMBER_ID_REQUIRED, and never joins with it. The next rebalance may wait
    // for its session timeout of 6 s, but not for the rebalance timeout of 60 s.
    const { client, expect, evidence } = context;
    const times = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 };
    const group = await findGroup(context);
    const [a] = await group.stable(times);
    if (client.preconditions.learnt.admitsAtOnce) context.untestable(admittedAtOnce);
    const lost = await group.member();
    const { errorCode } = await lost.connection.call('JoinGroup', {
      groupId: group.id,
      protocolType: 'consumer',
      sessionTimeoutMs: 6_000,
      rebalanceTimeoutMs: 60_000,
      protocols: [{ name: 'range', metadata: encodeSubscription('ktck') }],
    });
    expect('GRP-024', errorCode, 'JoinGroup of a client that does not continue')
      .isError('MEMBER_ID_REQUIRED')
      .orStop();
    const c = await group.member(times);
    const begin = (await client.now()).monotonicMs;
    await c.sendJoin();
    await a!.heartbeatUntilError();
    await a!.sendJoin();
    for (const member of [a!, c]) {
      expect('GRP-024', (await member.receiveJoin()).errorCode, 'JoinGroup of the others').isError('NONE');
      evidence('joined');
    }
    const took = (await client.now()).monotonicMs - begin;
    expect('GRP-024', took, 'milliseconds until the other members had joined', 'duration').atMost(30_000);
  },
});
