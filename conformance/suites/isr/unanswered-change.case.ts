import { defineCase } from '../../case.ts';
import { eventualIsr } from '../../testkit/cluster/replicas.ts';
import { replicatedTopic, storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';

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

  async run(context) {
    const { client, cluster, expect, evidence, untestable } = context;
    if (cluster.controller === undefined) return untestable('no node of the cluster is only a controller');
    const [leader, follower, slow] = cluster.nodes as [number, number, number];
    const { topic } = await replicatedTopic(context, { count: 1, minInSync: 2 });

    for (const controller of cluster.controllers) await cluster.cut(leader, controller);
    await cluster.cut(leader, slow);
    await storeAtLeader(client, topic, 1, 'b');
    await client.sleep(2 * lagMs); // The leader proposes the change after one and a half times the lag at the latest.
    const connection = await client.connect(leader);
    const read = async () => await client.fetch(topic, 0, 0n, { connection, maxWaitMs: 0 });
    expect('ISR-004', (await read()).highWatermark, 'high watermark before the controller responds').equals(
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
