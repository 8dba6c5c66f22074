import { type CaseContext, defineCase } from '../../case.ts';
import { preparation, promised } from '../../driver/waits.ts';
import { FakeQuorum, withFakeQuorum } from '../../testkit/peers/fake-quorum.ts';
import { electionAnswer, type FakeQuorumMember } from '../../testkit/peers/fake-quorum-member.ts';
import { noAnswer } from '../../testkit/peers/fake-zk-broker.ts';
import type { Tree } from '../../wire/tree.ts';

/** The id of a leader that is in no set of voters that the real controller has. */
const unknownLeader = 73;

export default defineCase({
  id: 'quorum/votes-between-leaders',
  why: 'A voter that asks for pre-votes must remember its leader and its vote, or an epoch can get two leaders.',
  checks: ['QUO-055', 'QUO-056', 'QUO-082', 'QUO-093'],
  ...withFakeQuorum,
  needs: ['listen', 'kill'],

  async run(context) {
    // Two fake voters lead the real controller through states in which it has lost its leader and asks for
    // pre-votes. In none may it grant a second vote in an epoch, or a vote in an epoch that had a leader.
    const quorum = await FakeQuorum.join(context);
    await loseLeader(context, quorum);
    await voteOnce(context, quorum);
    await learnLeader(context, quorum);
    await restartWithUnknownLeader(context, quorum);
  },
});

/** Whether the real controller votes for the candidate, whose log is by default as long as its own. */
async function grants(
  { epoch, log }: FakeQuorum,
  candidate: FakeQuorumMember,
  fields: Tree = {},
): Promise<unknown> {
  const { partition } = await candidate.sender.vote({
    replicaEpoch: epoch,
    replicaDirectoryId: candidate.directoryId,
    lastOffsetEpoch: log.end.epoch,
    lastOffset: log.end.endOffset,
    ...fields,
  });
  return partition.voteGranted;
}

async function untilPreVote(quorum: FakeQuorum, awaited = preparation('a pre-vote')): Promise<void> {
  const { received } = quorum.voters[1];
  const from = received.length;
  await quorum.waitFor(awaited, () =>
    received
      .slice(from)
      .some(({ api, partition }) => api === 'Vote' && partition.replicaEpoch === quorum.epoch),
  );
}

async function loseLeader({ expect }: CaseContext, quorum: FakeQuorum): Promise<void> {
  const [leader, other] = quorum.voters;
  for (const voter of quorum.voters) voter.answers = { Fetch: () => noAnswer, Vote: () => noAnswer };
  await quorum.lead(leader);
  const forShorter = await grants(quorum, other, { preVote: true, lastOffset: 1n });
  expect('QUO-056', forShorter, 'pre-vote of a new follower for a shorter log').equals(false);
  await leader.sender.endEpoch({ leaderEpoch: quorum.epoch });
  await untilPreVote(quorum);
  expect('QUO-093.1', await grants(quorum, other), 'vote in the epoch of a leader that has resigned').equals(
    false,
  );
}

async function voteOnce({ expect }: CaseContext, quorum: FakeQuorum): Promise<void> {
  const [first, second] = quorum.voters;
  quorum.epoch += 1;
  // It refuses this vote, and enters the epoch without a leader.
  await grants(quorum, first, { lastOffset: 1n });
  await untilPreVote(quorum);
  const votes = [await grants(quorum, first), await grants(quorum, second)];
  expect('QUO-055', votes, 'votes for two candidates while it asks for pre-votes').equals([true, false]);
}

/**
 * The first fake voter has won, and sends no BeginQuorumEpoch. The controller must learn of it from a Vote
 * response.
 */
async function learnLeader({ expect }: CaseContext, quorum: FakeQuorum): Promise<void> {
  const [leader, other] = quorum.voters;
  leader.answers = { Vote: (request) => electionAnswer(request, { leaderId: leader.id }) };
  other.answers = leader.answers;
  quorum.highWatermark = quorum.log.end.endOffset;
  quorum.log.append(quorum.epoch);
  const { endOffset } = quorum.log.end;
  const fetch = await quorum.next(leader, 'Fetch', ({ partition }) => partition.fetchOffset === endOffset);
  expect('QUO-082', fetch?.partition.fetchOffset, 'fetch offset at the leader that a Vote response has named')
    .equals(endOffset)
    .orStop();
}

async function restartWithUnknownLeader({ expect }: CaseContext, quorum: FakeQuorum): Promise<void> {
  const [first, second] = quorum.voters;
  for (const voter of quorum.voters) voter.answers = {};
  quorum.leader = undefined;
  quorum.epoch += 1;
  await first.sender.beginEpoch(
    { leaderId: unknownLeader, leaderEpoch: quorum.epoch },
    { leaderEndpoints: first.endpoints },
  );
  await quorum.restart({});
  for (const round of ['first', 'second']) {
    await untilPreVote(quorum, promised('QUO-093', `the ${round} pre-vote after the restart`));
    expect('QUO-093.1', await grants(quorum, second), 'vote in the epoch of its leader after a restart')
      .equals(false)
      .orStop();
  }
}
