import { defineCase } from '../../case.ts';
import { clusterDefaultResource, setBrokerConfigs } from '../../testkit/admin/configs.ts';
import { partitionState, sortedIds, untilInSync } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

const mostMs = 8_000;

export default defineCase({
  id: 'reassignment/throttled-in-sync',
  why: 'A throttle that is forgotten after a reassignment must not stop the producers.',
  checks: ['RAS-008'],
  nodes: 3,
  apis: { IncrementalAlterConfigs: 0 },
  config: { 'replica.lag.time.max.ms': '300000' },
  minEvidence: { written: 5 },
  // The rates apply to the whole cluster.
  fallback: { nodes: 3, apis: { IncrementalAlterConfigs: 0 }, destructive: true },

  async run({ client, cluster, expect, evidence, topicName, untestable }) {
    // Throttle the replication of a topic to one byte a second. Replicas that are in sync are exempt, so
    // writes with acks=all stay fast. A topic without a throttle shows whether the machine itself is slow.
    const sides = ['leader', 'follower'] as const;
    const rates = Object.fromEntries(sides.map((side) => [`${side}.replication.throttled.rate`, '1']));
    await setBrokerConfigs(client, clusterDefaultResource, rates);
    const topic = topicName();
    const configs = Object.fromEntries(sides.map((side) => [`${side}.replication.throttled.replicas`, '*']));
    const other = topicName('not-throttled');
    await client.createTopic(topic, { replicas: cluster.nodes, configs });
    await client.createTopic(other, { replicas: cluster.nodes });
    await untilInSync(client, topic, cluster.nodes);
    await untilInSync(client, other, cluster.nodes);
    const producer = await IdempotentProducer.open(client, topic);
    const toOther = await IdempotentProducer.open(client, other);
    const writeMs = async (to: IdempotentProducer, value: string): Promise<number> => {
      const { monotonicMs } = await client.now();
      await to.write(1, value);
      return (await client.now()).monotonicMs - monotonicMs;
    };
    for (let count = 0; count < 5; count++) {
      const waitedMs = await writeMs(producer, `${count}`);
      if (waitedMs > mostMs && (await writeMs(toOther, `${count}`)) > mostMs)
        untestable('writes to a topic without a throttle are as slow');
      expect('RAS-008', waitedMs, 'milliseconds of a write with acks=all', 'duration').atMost(mostMs);
      const { isr } = await partitionState(client, topic);
      expect('RAS-008', isr, 'ISR after a write with acks=all', 'cluster-state').equals(
        sortedIds(cluster.nodes),
      );
      evidence('written');
    }
  },
});
