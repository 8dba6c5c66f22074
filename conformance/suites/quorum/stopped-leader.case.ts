import { defineCase } from '../../case.ts';
import { quorumLedByOneOf } from '../../testkit/cluster/controllers.ts';
import { FakeVoter } from '../../testkit/peers/fake-voter.ts';
import { followersOf, quorumAtRest } from '../../testkit/peers/voters.ts';

const noDirectory = 'AAAAAAAAAAAAAAAAAAAAAA';
/**
 * The time for the last responses of the leader to arrive. One that comes after EndQuorumEpoch makes a
 * follower wait for its whole timeout again.
 */
const arrivalMs = 1_000;

export default defineCase({
  id: 'quorum/stopped-leader',
  why: 'In a rolling restart the cluster must not be without a controller until a timeout passes.',
  checks: ['QUO-074'],
  controllers: 3,
  needs: ['restart', 'pause', 'config'],
  // Longer than the case waits: only EndQuorumEpoch can cause an election.
  config: { 'controller.quorum.fetch.timeout.ms': '600000' },
  destructive: true,

  async run(context) {
    // The followers must elect a leader as soon as they get EndQuorumEpoch. First the case sends it in the
    // name of the paused leader; then a leader that stops cleanly must send it itself.
    const { cluster, expect } = context;
    const first = await quorumAtRest(context);
    const followers = followersOf(context, first);
    // The case speaks for the leader, whose connections stay open.
    await cluster.pause(first.leader);
    await context.client.sleep(arrivalMs);
    const preferredCandidates = followers.map((candidateId) => ({
      candidateId,
      candidateDirectoryId: noDirectory,
    }));
    for (const node of followers.toReversed()) {
      const leader = await FakeVoter.open(context, { id: first.leader, node });
      await leader.endEpoch({ leaderEpoch: first.epoch, preferredCandidates });
    }
    expect(
      'QUO-074',
      (await quorumLedByOneOf(context, followers))?.leader,
      'leader after EndQuorumEpoch',
      'cluster-state',
    )
      .oneOf(followers)
      .orStop();

    await cluster.resume(first.leader);
    // If it has missed BeginQuorumEpoch, the next one comes only after half of the long timeout.
    await cluster.restart(first.leader, 'clean');
    const second = await quorumAtRest(context);
    const others = followersOf(context, second);
    await cluster.stop(second.leader, 'clean');
    expect(
      'QUO-074',
      (await quorumLedByOneOf(context, others))?.leader,
      'leader after a clean stop',
      'cluster-state',
    ).oneOf(others);
  },
});
