import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeText } from '../../testkit/groups/classic-requests.ts';

const rebalanceTimeoutMs = 4_000;

export default defineCase({
  id: 'groups/absent-static-member',
  why: 'A static member that restarts during a rebalance keeps its place until its session ends.',
  checks: ['GRP-032'],
  apis: { ...groupApis, JoinGroup: 5, SyncGroup: 3, Heartbeat: 3 },

  async run(context) {
    // One of two static members is silent during a rebalance, and must stay in the group. When it restarts
    // before the leader's SyncGroup, another rebalance must give the leader its new member id.
    const { expect } = context;
    const group = await findGroup(context);
    // The first member leads, so the group needs another leader.
    const [absent, present] = await group.stable(
      { instanceId: 'absent', rebalanceTimeoutMs },
      { instanceId: 'present', rebalanceTimeoutMs },
    );
    present!.options = { ...present!.options, protocols: [{ name: 'range', metadata: encodeText('') }] };
    const { errorCode, leader, members } = await present!.join();
    expect('GRP-032.1', [errorCode, leader], 'error code and leader after the rebalance timeout', [
      'error',
      'cluster-state',
    ])
      .equals([0, present!.id])
      .orStop();
    const instances = asList(members).map(({ groupInstanceId }) => groupInstanceId);
    expect('GRP-032.1', instances.sort(), 'instance ids returned to the leader', 'cluster-state').equals([
      'absent',
      'present',
    ]);

    // The leader has not sent the assignment, and would give it to the former member id.
    const again = await group.member(absent!.options);
    await again.sendJoin();
    expect(
      'GRP-032.2',
      await present!.heartbeatUntilError(),
      'Heartbeat after a restart of the other before SyncGroup',
    )
      .isError('REBALANCE_IN_PROGRESS')
      .orStop();
    await present!.mustJoin();
    await again.receiveJoin();
    const ids = [present!, again]
      .flatMap(({ joined }) => asList(joined.members))
      .map(({ memberId }) => memberId);
    expect('GRP-032.2', ids.sort(), 'member ids returned to the leader', 'cluster-state').equals(
      [again.id, present!.id].sort(),
    );
  },
});
