import { defineCase } from '../../case.ts';
import { untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { FakeVoter } from '../../testkit/peers/fake-voter.ts';
import { followersOf, longQuorumTimeouts } from '../../testkit/peers/voters.ts';

export default defineCase({
  id: 'quorum/second-leader',
  why: "One invalid request must not terminate a controller. It needs a voter's access to the controller listener.",
  checks: ['QUO-065'],
  controllers: 3,
  config: longQuorumTimeouts,
  axes: { api: ['BeginQuorumEpoch', 'EndQuorumEpoch'] },
  mayCrash: true,
  minEvidence: { answered: 1 },

  async run(context) {
    // Tell a follower that the other follower leads the current epoch. It must survive, and keep its real
    // leader.
    const { client, expect, evidence, axis } = context;
    const before = await untilQuorumLeader(context);
    const [receiver, pretender] = followersOf(context, before);
    const voter = await FakeVoter.open(context, { id: pretender, node: receiver });
    const claim = { leaderEpoch: before.epoch, leaderId: pretender };
    const { partition } = await (axis.api === 'BeginQuorumEpoch'
      ? voter.beginEpoch(claim)
      : voter.endEpoch(claim));
    expect('QUO-065', partition.leaderId, 'leader in the response', 'cluster-state').equals(before.leader);
    evidence('answered');
    const after = await untilQuorumLeader(context);
    const found = [after.leader, after.epoch];
    expect('QUO-065', found, 'leader and epoch afterwards', 'cluster-state').equals([
      before.leader,
      before.epoch,
    ]);
    await client.expectAlive();
  },
});
