import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { errorOfElection, reorder } from '../../testkit/admin/elections.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { onlyRow } from '../../testkit/cluster/brokers.ts';
import { storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { createOn, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';

export default defineCase({
  id: 'isr/interrupted-deletion',
  why: 'Records that only the former leader has deleted are served by the next one.',
  checks: ['DRC-010'],
  controllers: 1,
  apis: { Fetch: 15, DeleteRecords: 0, ElectLeaders: 1, AlterPartitionReassignments: 0 },
  config: fakeBrokerConfig,
  axes: { event: ['elected', 'reassigned'] },

  async run(context) {
    const { client, cluster, expect, axis, topicName } = context;
    const [node, topic] = [cluster.nodes[0]!, topicName()];
    const follower = await FakeBroker.join(context);
    await createOn(context, topic, [node, follower.id]);
    await storeAtLeader(client, topic, 2);
    const follow = async () =>
      await fetchAsFollower(context, follower, { node, topic, offset: 2n, logStartOffset: 0n });
    await follow();

    const connection = await client.connect(node);
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset: 1n }] }];
    await connection.send('DeleteRecords', client.version('DeleteRecords'), { topics, timeoutMs: 3_000 });
    await client.waitFor(
      preparation('the new log start offset at the leader'),
      follow,
      ({ logStartOffset }) => logStartOffset === 1n,
    );
    if (axis.event === 'elected') {
      await reorder(client, topic, [follower.id, node]);
      await errorOfElection(client, topic, 'preferred');
    } else await errorOfReassignment(client, topic, [follower.id]);

    const reply = await connection.receive(60_000);
    expect('DRC-010', reply, 'reply to DeleteRecords').isAnswer().orStop();
    if (reply.kind === 'answer')
      expect('DRC-010', onlyRow(reply.body.topics)?.errorCode, 'error code').isOneOfErrors([
        'NOT_LEADER_OR_FOLLOWER',
        'UNKNOWN_TOPIC_OR_PARTITION',
        'REQUEST_TIMED_OUT',
      ]);
  },
});
