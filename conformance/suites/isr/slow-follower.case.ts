import { defineCase } from '../../case.ts';
import { holdBack, rolesOf } from '../../testkit/cluster/held-followers.ts';
import { eventualIsr, sorted, untilInSync } from '../../testkit/cluster/replicas.ts';
import { storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

export default defineCase({
  id: 'isr/slow-follower',
  why: 'One slow broker must not stop all writes, and must count again as soon as it has caught up.',
  checks: ['ISR-001', 'ISR-003'],
  nodes: 3,
  needs: ['kill'],
  optionalConfig: { 'replica.lag.time.max.ms': '2000' },
  destructive: true,
  minEvidence: { acknowledged: 3 },

  async run(context) {
    const { client, expect, evidence, topicName } = context;
    const replicas = await rolesOf(context);
    const [leader, follower, slow] = replicas;
    const topic = topicName();
    await client.createTopic(topic, { replicas, configs: { 'min.insync.replicas': '2' } });
    const producer = await IdempotentProducer.open(client, topic);
    const write = async (prefix: string): Promise<void> => {
      await producer.write(1, prefix);
      evidence('acknowledged');
    };
    await write('a');

    await untilInSync(client, topic, replicas);
    const hold = await holdBack(context, topic, [slow]);
    await storeAtLeader(client, topic, 1);
    const shrunk = await eventualIsr(client, topic, [leader, follower]);
    await hold.requireSameLeader();
    await hold.requireSessions();
    expect('ISR-001.1', shrunk.isr, 'ISR after the follower was held back', 'cluster-state')
      .equals(sorted([leader, follower]))
      .orStop();
    await write('b');

    await hold.release();
    const grown = await eventualIsr(client, topic, replicas);
    expect('ISR-003', grown.isr, 'ISR after the follower caught up', 'cluster-state').equals(
      sorted(replicas),
    );
    await write('c');
  },
});
