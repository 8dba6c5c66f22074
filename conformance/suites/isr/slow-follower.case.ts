import { defineCase } from '../../case.ts';
import { eventualIsr, sorted } from '../../testkit/cluster/replicas.ts';
import { storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

export default defineCase({
  id: 'isr/slow-follower',
  why: 'One slow broker must not stop all writes, and must count again as soon as it has caught up.',
  checks: ['ISR-001', 'ISR-003'],
  nodes: 3,
  needs: ['links'],
  config: { 'replica.lag.time.max.ms': '2000' },
  destructive: true,
  minEvidence: { acknowledged: 3 },

  async run({ client, cluster, expect, evidence, topicName }) {
    const [leader, follower, slow] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, {
      replicas: [leader, follower, slow],
      configs: { 'min.insync.replicas': '2' },
    });
    const producer = await IdempotentProducer.open(client, topic);
    const write = async (prefix: string): Promise<void> => {
      await producer.write(1, prefix);
      evidence('acknowledged');
    };
    await write('a');

    await cluster.cut(leader, slow);
    await storeAtLeader(client, topic, 1);
    const shrunk = await eventualIsr(client, topic, [leader, follower]);
    expect('ISR-001.1', shrunk.isr, 'ISR after the follower was cut off')
      .equals(sorted([leader, follower]))
      .orStop();
    await write('b');

    await cluster.mend(leader, slow);
    const grown = await eventualIsr(client, topic, cluster.nodes);
    expect('ISR-003', grown.isr, 'ISR after the follower caught up').equals(sorted(cluster.nodes));
    await write('c');
  },
});
