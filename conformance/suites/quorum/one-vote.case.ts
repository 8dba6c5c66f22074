import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { defineCase } from '../../case.ts';
import { FakeVoter } from '../../testkit/peers/fake-voter.ts';
import { followersOf, quorumAtRest } from '../../testkit/peers/voters.ts';

export default defineCase({
  id: 'quorum/one-vote',
  why: 'Two leaders in one epoch would write two logs, and each would assume that it has a majority.',
  checks: ['QUO-055', 'QUO-056'],
  controllers: 3,
  needs: ['pause', 'kill'],
  // The controller writes no NoOpRecords, so the end of the log is known.
  config: { 'metadata.max.idle.interval.ms': '0' },
  destructive: true,
  minEvidence: { granted: 4, refused: 5 },

  async run(context) {
    // Two fake candidates ask one real voter for its vote. It grants one vote in each epoch, only to a log
    // that is at least as recent as its own, and remembers the vote after a kill.
    const { cluster, expect, evidence } = context;
    const quorum = await quorumAtRest(context);
    const [receiver, second] = followersOf(context, quorum);
    // The fakes take their places, and the receiver cannot be elected alone.
    await cluster.pause(quorum.leader);
    await cluster.pause(second);
    const candidates = async (): Promise<[FakeVoter, FakeVoter]> => [
      await FakeVoter.open(context, { id: second, node: receiver }),
      await FakeVoter.open(context, { id: quorum.leader, node: receiver }),
    ];
    const { epoch } = quorum;
    const lastOffset = quorum.voters.get(receiver)!;
    const next = { replicaEpoch: epoch + 1, lastOffsetEpoch: epoch, lastOffset };
    const asks = async (
      requirement: RequirementId,
      [what, candidate, vote]: readonly [string, FakeVoter, typeof next],
      isGranted: boolean,
    ): Promise<void> => {
      const { errorCode, partition } = await candidate.vote(vote);
      const found = [errorCode, partition.voteGranted];
      expect(requirement, found, `error code and vote_granted for ${what}`, ['error']).equals([
        NONE,
        isGranted,
      ]);
      evidence(isGranted ? 'granted' : 'refused');
    };

    const [one, other] = await candidates();
    const shorter = { ...next, lastOffset: lastOffset - 1n };
    await asks('QUO-056', ['a log that ends earlier', one, shorter], false);
    const older = { ...next, lastOffsetEpoch: epoch - 1, lastOffset: lastOffset + 1_000n };
    await asks('QUO-056', ['a longer log that ends in an earlier epoch', one, older], false);
    await asks('QUO-056', ['an equal log', one, next], true);
    const longer = { ...next, lastOffset: lastOffset + 1_000n };
    await asks('QUO-055', ['a second candidate', other, longer], false);
    await asks('QUO-055', ['the first candidate again', one, next], true);

    await cluster.restart(receiver, 'kill');
    const [oneAgain, otherAgain] = await candidates();
    await asks('QUO-055', ['a second candidate after a kill', otherAgain, longer], false);
    await asks('QUO-055', ['the first candidate after a kill', oneAgain, next], true);
    const later = { ...longer, replicaEpoch: epoch + 2 };
    await asks('QUO-055', ['the second candidate in the next epoch', otherAgain, later], true);
    await asks('QUO-055', ['the first candidate in the next epoch', oneAgain, later], false);
  },
});
