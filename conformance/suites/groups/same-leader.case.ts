import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';

export default defineCase({
  id: 'groups/same-leader',
  why: 'The leader is neither the oldest member nor the first one that joins again.',
  checks: ['GRP-044'],
  apis: { ...groupApis, JoinGroup: 5, SyncGroup: 3, Heartbeat: 3 },

  async run(context) {
    // The static leader restarts, which makes it the newest member, and is the last to join the next
    // rebalance. It must still be the leader.
    const { expect } = context;
    const group = await findGroup(context);
    const [former, follower] = await group.stable({ instanceId: 'leader' }, {});
    expect(
      'GRP-044',
      follower!.joined.leader,
      'leader after a second member has joined',
      'cluster-state',
    ).equals(former!.id);
    const restarted = await group.member(former!.options);
    await restarted.mustJoin();
    await restarted.mustSync();

    await (await group.member()).sendJoin();
    await follower!.heartbeatUntilError();
    await follower!.sendJoin();
    const { leader } = await restarted.join();
    expect('GRP-044', leader, 'leader of the generation after its restart', 'cluster-state').equals(
      restarted.id,
    );
  },
});
