/**
 * A fake candidate without records asks a controller for its vote in a later epoch. The controller refuses
 * the vote but takes the epoch, so the quorum elects a leader in a still later one.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { connectFakeVoter } from '../../testkit/peers/voters.ts';

export default defineCase({
  id: 'quorum/later-epoch',
  why: 'A leader that ignores later epochs would remain active alongside its successor.',
  checks: ['QUO-067'],
  controllers: 3,
  axes: { receiver: ['leader', 'follower'] },
  destructive: true,
  minEvidence: { refused: 1 },

  async run(context) {
    const { client, expect, evidence, axis } = context;
    const before = await untilQuorumLeader(context);
    const voter = await connectFakeVoter(context, before, axis.receiver === 'leader');
    const later = before.epoch + 10;
    const { errorCode, partition } = await voter.vote({ replicaEpoch: later });
    const found = [errorCode, partition.voteGranted, partition.leaderEpoch, partition.leaderId];
    expect('QUO-067', found, 'error code, vote_granted, epoch and leader for a candidate without records', [
      'error',
    ]).equals([NONE, false, later, -1]);
    evidence('refused');
    const after = await client.eventually(
      async () => await untilQuorumLeader(context),
      (quorum) => quorum.epoch > later,
    );
    expect('QUO-067', after.epoch, 'epoch of the next leader', 'cluster-state').atLeast(later + 1);
    await client.expectAlive();
  },
});
