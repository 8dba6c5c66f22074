import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { decodeText } from '../../testkit/groups/classic-member.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';

export default defineCase({
  id: 'groups/join-again',
  why: 'A repeated JoinGroup must not stop all consumers, but a change of topics has to reach the leader.',
  checks: ['GRP-005'],
  apis: groupApis,
  minEvidence: { rebalances: 2 },

  async run(context) {
    // A follower that joins again unchanged must not start a rebalance. One with another subscription must,
    // and so must the leader.
    const { expect, evidence } = context;
    const group = await findGroup(context);
    const members = await group.stable({}, {});
    const leader = members.find(({ id, joined }) => joined.leader === id)!;
    const follower = members.find((member) => member !== leader)!;
    const { generation } = follower;
    const place = members.indexOf(follower);

    await follower.sendJoin();
    const early = await follower.poll(2_000);
    // If this JoinGroup has started a rebalance, it waits for the leader.
    if (early === undefined)
      expect(
        'GRP-005.1',
        await leader.heartbeat(),
        'Heartbeat of the leader while an unchanged follower joins',
        { consequence: 'state' },
      )
        .isError('NONE')
        .orStop();
    const again = early ? follower.took(early) : await follower.receiveJoin();
    expect('GRP-005.1', [again.errorCode, again.generationId], 'JoinGroup of an unchanged follower', [
      'error',
      'cluster-state',
    ]).equals([0, generation]);
    expect('GRP-005.1', await leader.heartbeat(), 'Heartbeat of the leader after it').isError('NONE');
    const assignment = decodeText((await follower.sync()).assignment);
    expect('GRP-005.1', assignment, 'assignment of the follower').equals(`m${place}`);

    // The new subscription has the same length, so the coordinator has to compare the bytes.
    follower.options = { protocols: [{ name: 'range', metadata: encodeSubscription('KTCK') }] };
    await follower.sendJoin();
    const changed = await leader.heartbeatUntilError();
    expect('GRP-005.2', changed, 'Heartbeat after a follower changed its topics').isError(
      'REBALANCE_IN_PROGRESS',
    );
    await leader.sendJoin();
    await follower.receiveJoin();
    await leader.receiveJoin();
    expect('GRP-005.2', leader.generation, 'generation after it', 'cluster-state').equals(generation + 1);
    evidence('rebalances');
    // After a failed SyncGroup the group rebalances, whether or not its leader joins again.
    for (const member of [leader, follower]) await member.mustSync();

    await leader.sendJoin();
    const led = await follower.heartbeatUntilError();
    expect('GRP-005.2', led, 'Heartbeat after the leader joined again').isError('REBALANCE_IN_PROGRESS');
    evidence('rebalances');
  },
});
