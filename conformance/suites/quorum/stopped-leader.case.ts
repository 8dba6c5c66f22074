import { defineCase } from '../../case.ts';
import { leaderAmong } from '../support/controllers.ts';
import { followersOf, quorumAtRest } from './voters.ts';

export default defineCase({
  id: 'quorum/stopped-leader',
  why: 'In a rolling restart the cluster must not be without a controller until a timeout passes.',
  checks: ['QUO-074'],
  controllers: 3,
  needs: ['lifecycle', 'config'],
  // Longer than the case waits: only the leader itself can cause the election.
  config: { 'controller.quorum.fetch.timeout.ms': '600000' },
  destructive: true,

  async run(context) {
    const before = await quorumAtRest(context);
    const followers = followersOf(context, before);
    await context.cluster.stop(before.leader, 'clean');
    const after = await leaderAmong(context, followers);
    context.expect('QUO-074', after?.leader, 'leader after a clean stop').oneOf(followers);
  },
});
