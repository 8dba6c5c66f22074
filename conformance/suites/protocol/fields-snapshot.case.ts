import { defineCase } from '../../case.ts';
import { ControllerConnection, metadataTopic, untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { FakeVoter } from '../../testkit/peers/fake-voter.ts';
import type { Tree } from '../../wire/tree.ts';
import { addressOf, expectControllerAnswer } from './controller-questions.ts';
import { expectFields } from './response-fields.ts';

/** The id of a node that is no voter. */
const observer = 99;
const topics = 10;

export default defineCase({
  id: 'protocol/fields-snapshot',
  why: 'A node appends a snapshot chunk only if it has the id and the position that the node requested.',
  checks: ['RSP-010', 'RSP-011'],
  since: '3.9',
  controllers: 1,
  config: { 'metadata.log.max.record.bytes.between.snapshots': '2000' },

  async run(context) {
    // Create topics so that the controller writes a snapshot, and fetch a chunk from position 10. The
    // response must repeat the snapshot id and the position, and name the leader.
    const { client, topicName, untestable } = context;
    for (let count = 0; count < topics; count++) await client.createTopic(topicName(String(count)));
    const { leader, epoch: currentLeaderEpoch } = await untilQuorumLeader(context);
    const voter = await FakeVoter.open(context, { id: observer, node: leader });
    const snapshotId = await client.eventually(
      async () => (await voter.fetch({ currentLeaderEpoch, fetchOffset: 0n })).partition.snapshotId as Tree,
      (id) => (id?.endOffset as bigint) > 0n,
    );
    if (!((snapshotId?.endOffset as bigint) > 0n)) untestable('the controller offers no snapshot');
    const partitions = [{ partition: 0, currentLeaderEpoch, snapshotId, position: 10n }];
    const controller = await ControllerConnection.open(context, leader);
    const answer = await expectControllerAnswer(context, 'RSP-010', [controller, 'FetchSnapshot'], {
      body: { replicaId: observer, maxBytes: 100, topics: [{ name: metadataTopic, partitions }] },
      expected: {
        'topics.name': [metadataTopic],
        'topics.partitions.index': [0],
        'topics.partitions.position': [10n],
        'topics.partitions.snapshotId.endOffset': [snapshotId.endOffset!],
        'topics.partitions.snapshotId.epoch': [snapshotId.epoch!],
      },
    });
    const [host, port] = await addressOf(controller);
    expectFields(context, 'RSP-011', ['FetchSnapshot', controller.version('FetchSnapshot')], answer, {
      'topics.partitions.currentLeader.leaderId': [leader],
      'topics.partitions.currentLeader.leaderEpoch': [currentLeaderEpoch],
      'nodeEndpoints.nodeId': [leader],
      'nodeEndpoints.host': host,
      'nodeEndpoints.port': port,
    });
  },
});
