import { defineCase } from '../../case.ts';
import { eventualIsr, sortedIds, untilInSync } from '../../testkit/cluster/replicas.ts';

export default defineCase({
  id: 'state-machines/isr-without-topic-ids',
  why: 'A cluster keeps its old protocol version until all brokers are upgraded.',
  checks: ['STM-017'],
  nodes: 2,
  needs: ['zookeeper', 'kill'],
  config: { 'inter.broker.protocol.version': '2.7' },
  destructive: true,

  async run({ client, cluster, expect, topicName }) {
    const [leader, follower] = cluster.nodes as [number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: [leader, follower] });
    await cluster.stop(follower, 'clean');
    await untilInSync(client, topic, [leader]);
    await cluster.start(follower);
    const { isr } = await eventualIsr(client, topic, [leader, follower]);
    expect('STM-017', isr, 'ISR after the follower has returned', 'cluster-state').equals(
      sortedIds([leader, follower]),
    );
  },
});
