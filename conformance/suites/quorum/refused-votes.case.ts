/**
 * A fake voter sends a healthy quorum Vote requests that are malformed, meant for another voter, or for the
 * current epoch. None is granted, and the leader and its epoch stay.
 */
import { defineCase } from '../../case.ts';
import { untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { connectFakeVoter, longQuorumTimeouts } from '../../testkit/peers/voters.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'quorum/refused-votes',
  why: 'Each election interrupts the controller, and a single Vote can trigger one.',
  checks: ['QUO-052', 'QUO-053', 'QUO-054'],
  controllers: 3,
  config: longQuorumTimeouts,
  axes: { receiver: ['leader', 'follower'] },
  destructive: true,
  minEvidence: { refused: 6 },

  async run(context) {
    const { client, expect, evidence, axis } = context;
    const before = await untilQuorumLeader(context);
    const { epoch, highWatermark } = before;
    const voter = await connectFakeVoter(context, before, axis.receiver === 'leader');

    const next = { replicaEpoch: epoch + 1, lastOffsetEpoch: epoch, lastOffset: highWatermark + 1_000n };
    const malformed: Readonly<Record<string, Tree>> = {
      'a negative candidate id': { replicaId: -1 },
      'a negative end of the log': { lastOffset: -1n },
      'a negative last epoch': { lastOffsetEpoch: -1 },
      'a last epoch that is that of the vote': { lastOffsetEpoch: epoch + 1 },
    };
    await context.eachExample(Object.entries(malformed), async ([what, changed]) => {
      const { errorCode } = await voter.vote({ ...next, ...changed });
      expect('QUO-052', errorCode, `error code for ${what}`).isError('INVALID_REQUEST');
      evidence('refused');
    });

    const current = { ...next, replicaEpoch: epoch, lastOffsetEpoch: epoch - 1 };
    const misdirected = await voter.vote(current, { voterId: voter.id });
    expect('QUO-053', misdirected.errorCode, 'error code for the id of another voter').isError(
      'INVALID_VOTER_KEY',
    );
    const vote = await voter.vote(current);
    expect('QUO-054', vote.partition.voteGranted, 'vote_granted in the epoch of the leader').equals(false);
    evidence('refused', 2);
    if (voter.canAskForPreVotes) {
      const preVote = await voter.vote({ ...current, lastOffsetEpoch: epoch, preVote: true });
      expect('QUO-054', preVote.partition.voteGranted, 'vote_granted to a pre-vote').equals(false);
    }

    const after = await untilQuorumLeader(context);
    const found = [after.leader, after.epoch];
    expect('QUO-052', found, 'leader and epoch afterwards', 'cluster-state').equals([before.leader, epoch]);
    await client.expectAlive();
  },
});
