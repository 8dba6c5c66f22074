import { defineCase } from '../../case.ts';
import { type Quorum, untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { uuidOf } from '../../testkit/peers/fake-broker.ts';
import type { FakeVoter, VoterAnswer } from '../../testkit/peers/fake-voter.ts';
import { connectFakeVoter, leaderOfLaterEpoch, longQuorumTimeouts } from '../../testkit/peers/voters.ts';
import type { Tree } from '../../wire/tree.ts';

type Ask = (partition: Tree, request?: Tree) => Promise<VoterAnswer>;

/** Each request with the epoch and the leader of the quorum, as far as it has such fields. */
const requests: Readonly<Record<string, (voter: FakeVoter, epoch: number, leader: number) => Ask>> = {
  Vote: (voter, replicaEpoch) => async (partition, request) =>
    await voter.vote({ replicaEpoch, ...partition }, request),
  BeginQuorumEpoch: (voter, leaderEpoch, leaderId) => async (partition, request) =>
    await voter.beginEpoch({ leaderEpoch, leaderId, ...partition }, request),
  EndQuorumEpoch: (voter, leaderEpoch, leaderId) => async (partition, request) =>
    await voter.endEpoch({ leaderEpoch, leaderId, ...partition }, request),
};

export default defineCase({
  id: 'quorum/refused-requests',
  why: 'Nodes with old addresses and old epochs must not disrupt a healthy quorum.',
  checks: ['QUO-050', 'QUO-051'],
  controllers: 3,
  config: longQuorumTimeouts,
  axes: { api: Object.keys(requests), receiver: ['leader', 'follower'] },
  destructive: true,
  minEvidence: { refused: 4 },

  async run(context) {
    // A fake voter sends a request for another cluster, topic or partition, and one with an old epoch. Each
    // is refused, and the leader and its epoch stay.
    const { client, expect, evidence, axis } = context;
    const before = await leaderOfLaterEpoch(context);
    const ask = async (quorum: Quorum, partition: Tree, request?: Tree): Promise<VoterAnswer> => {
      const voter = await connectFakeVoter(context, quorum, axis.receiver === 'leader');
      return await requests[String(axis.api)]!(voter, quorum.epoch, quorum.leader)(partition, request);
    };

    const misdirected = [
      ['another cluster id', {}, { clusterId: uuidOf('another cluster') }, 'INCONSISTENT_CLUSTER_ID'],
      ['another topic', {}, { topicName: 'another-topic' }, 'INVALID_REQUEST'],
      ['another partition', { partitionIndex: 1 }, {}, 'INVALID_REQUEST'],
    ] as const;
    await context.eachExample(misdirected, async ([what, partition, request, error]) => {
      const { errorCode } = await ask(before, partition, request);
      expect('QUO-050', errorCode, `error code for ${what}`).isError(error);
      evidence('refused');
    });

    await independently(context, async () => {
      // A request that was wrongly accepted may have caused an election.
      const quorum = await untilQuorumLeader(context);
      const earlier = await ask(quorum, {
        [axis.api === 'Vote' ? 'replicaEpoch' : 'leaderEpoch']: quorum.epoch - 1,
      });
      expect('QUO-051', earlier.errorCode, 'error code for an earlier epoch').isError('FENCED_LEADER_EPOCH');
      const { leaderId, leaderEpoch } = earlier.partition;
      expect('QUO-051', [leaderId, leaderEpoch], 'leader and epoch in the response', 'cluster-state').equals([
        quorum.leader,
        quorum.epoch,
      ]);
      evidence('refused');
    });

    const after = await untilQuorumLeader(context);
    expect('QUO-050', [after.leader, after.epoch], 'leader and epoch afterwards', 'cluster-state').equals([
      before.leader,
      before.epoch,
    ]);
    await client.expectAlive();
  },
});
