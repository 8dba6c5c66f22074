import { defineCase } from '../../case.ts';
import { eventualIsr, untilInSync } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

const lagMs = 2_000;

export default defineCase({
  id: 'isr/unanswered-change',
  why: 'Until the controller has removed a replica from the ISR, it may elect it.',
  checks: ['ISR-004'],
  nodes: 3,
  needs: ['links'],
  // The leader sends no heartbeats while it is cut off from the controller.
  config: { 'replica.lag.time.max.ms': String(lagMs), 'broker.session.timeout.ms': '600000' },
  destructive: true,
  minEvidence: { proposed: 1 },

  async run({ client, cluster, expect, evidence, topicName, untestable }) {
    if (cluster.controller === undefined) return untestable('no node of the cluster is only a controller');
    const [leader, follower, slow] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes, configs: { 'min.insync.replicas': '2' } });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(1, 'a');
    await untilInSync(client, topic, cluster.nodes);

    for (const controller of cluster.controllers) await cluster.cut(leader, controller);
    await cluster.cut(leader, slow);
    const bytes = batch(records(1, await wallClock(client), 'b'));
    await client.store(topic, 0, bytes, { acks: 1 });
    await client.sleep(2 * lagMs); // The leader proposes the change after one and a half times the lag at the latest.
    const connection = await client.connect(leader);
    const read = async () => await client.fetch(topic, 0, 0n, { connection, maxWaitMs: 0 });
    expect('ISR-004', (await read()).highWatermark, 'high watermark before the controller answers').equals(
      1n,
    );

    for (const controller of cluster.controllers) await cluster.mend(leader, controller);
    const { isr } = await eventualIsr(client, topic, [leader, follower]);
    const after = await client.eventually(read, ({ highWatermark }) => highWatermark === 2n);
    expect('ISR-004', after.highWatermark, 'high watermark without the slow replica').equals(2n);
    if (isr.length === 2) evidence('proposed');
    await cluster.mend(leader, slow);
  },
});
