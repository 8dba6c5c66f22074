/**
 * Stops the only replica of two topics, and lowers min.insync.replicas of one and raises that of the other.
 * When the replica returns, it must lead both again.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { changeConfigs, SET, TOPIC } from '../../testkit/admin/configs.ts';
import { partitionState, untilInSync, untilPartition } from '../../testkit/cluster/replicas.ts';

const minimum = 'min.insync.replicas';

export default defineCase({
  id: 'election/minimum-without-leader',
  why: 'A controller that forgets its eligible replicas when the minimum changes has no replica left to elect.',
  checks: ['ELE-036'],
  nodes: 3,
  needs: ['restart'],
  apis: { IncrementalAlterConfigs: 0 },
  destructive: true,
  mayDamage: true,

  async run({ client, cluster, expect, topicName, untestable }) {
    const replica = cluster.nodes.at(-1)!;
    const changes = [
      { topic: topicName('lowered'), from: '2', to: '1' },
      { topic: topicName('raised'), from: '1', to: '2' },
    ];
    const unchanged = { topic: topicName('unchanged'), from: '1' };
    for (const { topic, from } of [...changes, unchanged]) {
      const configs = { [minimum]: from, 'unclean.leader.election.enable': 'false' };
      const { settings } = await client.createTopic(topic, { replicas: [replica], configs });
      if (!settings.includes(minimum)) untestable(`the subject does not apply ${minimum} of a topic`);
      await untilInSync(client, topic, [replica]);
    }

    await cluster.stop(replica, 'clean');
    for (const { topic, to } of changes) {
      await untilPartition(client, topic, ({ leader }) => leader !== replica);
      const [errorCode] = await changeConfigs(client, [[TOPIC, topic, [[minimum, SET, to]]]]);
      if (errorCode !== NONE) untestable(`${minimum} of a topic cannot be changed`);
    }

    await cluster.start(replica);
    await untilPartition(client, unchanged.topic, ({ leader }) => leader !== -1);
    for (const { topic, to } of changes) {
      const { leader } = await client.within(
        cluster.waits.failoverMs ?? thresholds.failoverMs,
        async () => await partitionState(client, topic),
        (state) => state.leader !== -1,
      );
      expect('ELE-036', leader, `leader after the minimum was set to ${to}`, {
        key: 'leader',
        compares: 'cluster-state',
      })
        .notEquals(-1)
        .orStop();
    }
  },
});
