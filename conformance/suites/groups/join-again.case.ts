import { defineCase } from '../../case.ts';
import { findGroup, groupApis, subscription, text } from '../../testkit/groups/classic-member.ts';

export default defineCase({
  id: 'groups/join-again',
  why: 'A repeated JoinGroup must not stop all consumers, but a change of topics has to reach the leader.',
  checks: ['GRP-005'],
  apis: groupApis,
  minEvidence: { rebalances: 2 },

  async run(context) {
    const { expect, evidence } = context;
    const group = await findGroup(context);
    const members = await group.stable({}, {});
    const leader = members.find(({ id, joined }) => joined.leader === id)!;
    const follower = members.find((member) => member !== leader)!;
    const { generation } = follower;
    const place = members.indexOf(follower);

    const again = await follower.join();
    expect('GRP-005', [again.errorCode, again.generationId], 'JoinGroup of an unchanged follower').equals([
      0,
      generation,
    ]);
    expect('GRP-005', await leader.heartbeat(), 'Heartbeat of the leader after it').equals(0);
    const assignment = text((await follower.sync()).assignment);
    expect('GRP-005', assignment, 'assignment of the follower').equals(`m${place}`);

    follower.options = { protocols: [{ name: 'range', metadata: subscription('KTCK') }] }; // As many bytes as before.
    await follower.sendJoin();
    const changed = await leader.heartbeatUntilError();
    expect('GRP-005', changed, 'Heartbeat after a follower changed its topics').isError(
      'REBALANCE_IN_PROGRESS',
    );
    await leader.sendJoin();
    await follower.receiveJoin();
    await leader.receiveJoin();
    expect('GRP-005', leader.generation, 'generation after it').equals(generation + 1);
    evidence('rebalances');
    await leader.sync();
    await follower.sync();

    await leader.sendJoin();
    const led = await follower.heartbeatUntilError();
    expect('GRP-005', led, 'Heartbeat after the leader joined again').isError('REBALANCE_IN_PROGRESS');
    evidence('rebalances');
  },
});
