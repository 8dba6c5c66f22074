import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { FakeListeningVoter } from '../../testkit/peers/fake-listening-voter.ts';
import { longQuorumTimeouts } from '../../testkit/peers/voters.ts';
import { parseBatches } from '../../wire/batch.ts';

export default defineCase({
  id: 'quorum/new-leader',
  why: 'Between its election and the first commit of its epoch, a leader does not know what is committed.',
  checks: ['QUO-079', 'QUO-005', 'QUO-006'],
  since: '4.1',
  controllers: 3,
  needs: ['kill', 'listen', 'config'],
  config: longQuorumTimeouts,
  destructive: true,

  async run(context) {
    // A fake voter elects the real controller. The new leader must have no high watermark until a record of
    // its own epoch is committed. Then the fake voter leads, and tells it to truncate that committed record:
    // it must exit instead.
    const { client, cluster, expect } = context;
    const voter = await FakeListeningVoter.open(context);
    const begun = await voter.until('BeginQuorumEpoch');
    expect('QUO-079', begun?.leaderId, 'leader in BeginQuorumEpoch after the vote was granted')
      .equals(voter.node)
      .orStop();
    const epoch = Number(begun?.leaderEpoch);
    const vote = voter.received.findLast(({ api }) => api === 'Vote')?.partition ?? {};
    expect(
      'QUO-079',
      { preVote: vote.preVote, replicaEpoch: vote.replicaEpoch, replicaId: vote.replicaId },
      'pre_vote, epoch and candidate of the last Vote',
    )
      .equals({ preVote: false, replicaEpoch: epoch, replicaId: voter.node })
      .orStop();

    // This voter has all records of earlier epochs, and so has a majority.
    const [end, lastEpoch] = [vote.lastOffset as bigint, vote.lastOffsetEpoch as number];
    await voter.fetch(epoch, end, lastEpoch);
    const { records, highWatermark } = await voter.fetch(epoch, end, lastEpoch);
    const [first] = parseBatches((records ?? new Uint8Array(0)) as Uint8Array, { tolerant: true });
    expect(
      'QUO-079',
      [first?.baseOffset, first?.partitionLeaderEpoch],
      'offset and epoch of the first batch after the log end given in the Vote',
    )
      .equals([end, epoch])
      .orStop();
    expect('QUO-005', highWatermark, 'high watermark without a record of the new epoch').equals(-1n);
    const committed = end + BigInt(first?.records.length ?? 0);
    const after = await client.eventually(
      async () => (await voter.fetch(epoch, committed, epoch)).highWatermark,
      (found) => found !== -1n,
    );
    expect('QUO-005', after, 'high watermark with its first batch').equals(committed).orStop();

    // The next leader claims to lack that batch.
    await voter.lead(epoch + 1, { errorCode: NONE, divergingEpoch: { epoch: lastEpoch, endOffset: end } });
    const hasEnded = async (): Promise<boolean> => !(await cluster.isAlive(voter.node));
    await voter.until('Fetch', hasEnded);
    const next = await voter.until('Fetch', hasEnded);
    expect('QUO-006', next?.fetchOffset ?? committed, 'offset of the next Fetch, if there is one')
      .atLeast(committed)
      .orStop();
    expect(
      'QUO-006',
      await client.eventually(hasEnded, (ended) => ended),
      'whether the controller has exited',
    ).equals(true);
  },
});
