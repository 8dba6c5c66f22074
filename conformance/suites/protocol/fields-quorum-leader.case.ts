import { FENCED_LEADER_EPOCH } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { ControllerConnection, metadataTopic, untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { followersOf, longQuorumTimeouts } from '../../testkit/peers/voters.ts';
import type { Tree } from '../../wire/tree.ts';
import { addressOf, expectControllerAnswer } from './controller-questions.ts';
import { type Expected, expectFields } from './response-fields.ts';

/** Requests of a voter from epoch 0, which is before every election. They are refused and change nothing. */
function staleRequests(sender: number, voterId: number): Readonly<Record<string, Tree>> {
  const about = (partition: Tree): Tree => ({
    voterId,
    topics: [{ topicName: metadataTopic, partitions: [{ partitionIndex: 0, ...partition }] }],
  });
  return {
    Vote: about({ replicaId: sender, replicaEpoch: 0 }),
    BeginQuorumEpoch: about({ leaderId: sender, leaderEpoch: 0 }),
    EndQuorumEpoch: about({ leaderId: sender, leaderEpoch: 0 }),
  };
}

export default defineCase({
  id: 'protocol/fields-quorum-leader',
  why: 'A lagging controller learns the quorum leader and its endpoint from any error response.',
  checks: ['RSP-010', 'RSP-011'],
  since: '3.9',
  controllers: 3,
  config: longQuorumTimeouts,

  async run(context) {
    // Send the quorum leader requests with an old epoch. Each refusal must name the partition, the leader,
    // its epoch and its address.
    const quorum = await untilQuorumLeader(context);
    const { leader, epoch } = quorum;
    const [sender] = followersOf(context, quorum);
    const controller = await ControllerConnection.open(context, leader);
    const [host, port] = await addressOf(controller);
    const endpoint = {
      'nodeEndpoints.nodeId': [leader],
      'nodeEndpoints.host': host,
      'nodeEndpoints.port': port,
    };
    const check = async (api: string, body: Tree, names: Expected, leadership: Expected): Promise<void> => {
      const answer = await expectControllerAnswer(context, 'RSP-010', [controller, api], {
        body,
        expected: names,
      });
      expectFields(context, 'RSP-011', [api, controller.version(api)], answer, leadership);
    };

    await context.eachExample(Object.entries(staleRequests(sender, leader)), async ([api, body]) => {
      await check(
        api,
        body,
        { 'topics.topicName': [metadataTopic], 'topics.partitions.partitionIndex': [0] },
        { ...endpoint, 'topics.partitions.leaderId': [leader], 'topics.partitions.leaderEpoch': [epoch] },
      );
    });
    await check(
      'UpdateRaftVoter',
      { clusterId: null, currentLeaderEpoch: 0, voterId: sender },
      {},
      {
        errorCode: [FENCED_LEADER_EPOCH],
        'currentLeader.leaderId': [leader],
        'currentLeader.leaderEpoch': [epoch],
        'currentLeader.host': host,
        'currentLeader.port': port,
      },
    );
  },
});
