import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { FakeVoter } from '../../testkit/peers/fake-voter.ts';
import { afterEmptyEpoch, followersOf, longQuorumTimeouts } from '../../testkit/peers/voters.ts';
import type { Tree } from '../../wire/tree.ts';

/** The id of a node that is no voter: what it claims to have is not counted. */
const observer = 99;

export default defineCase({
  id: 'quorum/fetch-of-a-voter',
  why: 'A rejoining voter has records that no other node has, and fetches from nodes that are no longer the leader.',
  checks: ['QUO-057', 'QUO-058'],
  controllers: 3,
  config: longQuorumTimeouts,
  destructive: true,
  minEvidence: { diverging: 3, redirected: 1 },

  async run(context) {
    // Fetch the metadata log as a replica whose log differs from the leader's: it is longer, ends in an older
    // epoch, or ends in an epoch without records. The leader must say where the logs diverge. A follower must
    // refuse the Fetch and name the leader.
    const { client, expect, evidence } = context;
    const first = await untilQuorumLeader(context);
    const { leader, epoch, highWatermark } = await afterEmptyEpoch(context, first);
    const atLeader = await FakeVoter.open(context, { id: observer, node: leader });
    const current = { currentLeaderEpoch: epoch, lastFetchedEpoch: epoch };

    const beyond = await atLeader.fetch({ ...current, fetchOffset: highWatermark + 1_000_000n });
    const { epoch: lastEpoch, endOffset } = beyond.partition.divergingEpoch as Tree;
    expect('QUO-057', [beyond.errorCode, lastEpoch], 'error code and diverging epoch beyond the log', [
      'error',
    ]).equals([NONE, epoch]);
    expect('QUO-057', endOffset, 'end offset of the diverging epoch').atLeast(highWatermark);

    // The record before the high watermark is of the current epoch, so no log of the one before has it.
    const differing = { ...current, lastFetchedEpoch: epoch - 1, fetchOffset: highWatermark };
    const old = (await atLeader.fetch(differing)).partition.divergingEpoch as Tree;
    expect('QUO-057', old.epoch, 'diverging epoch of a log with an old last epoch').holds(
      (found: number) => found >= 0 && found < epoch,
      `below ${epoch}`,
    );
    expect('QUO-057', old.endOffset, 'end offset of that epoch').atMost(highWatermark - 1n);

    // The leader has a record before this offset, but none of this epoch.
    const missing = { ...current, lastFetchedEpoch: first.epoch + 1, fetchOffset: first.highWatermark };
    const lower = (await atLeader.fetch(missing)).partition.divergingEpoch as Tree;
    expect('QUO-057', lower.epoch, 'diverging epoch for an epoch without records').equals(first.epoch);
    evidence('diverging', 3);

    const [follower] = followersOf(context, { leader });
    const atFollower = await FakeVoter.open(context, { id: observer, node: follower });
    const { errorCode, partition } = await atFollower.fetch({ ...current, fetchOffset: highWatermark });
    expect('QUO-058', errorCode, 'error code of Fetch at a follower').isError('NOT_LEADER_OR_FOLLOWER');
    const found = partition.currentLeader;
    expect('QUO-058', found, 'leader in the response', 'cluster-state').equals({
      leaderId: leader,
      leaderEpoch: epoch,
    });
    evidence('redirected');
    await client.expectAlive();
  },
});
