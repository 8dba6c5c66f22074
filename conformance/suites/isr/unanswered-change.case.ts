import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { lagTimeOf, requireEffectiveCuts } from '../../testkit/cluster/held-followers.ts';
import { eventualIsr, hasIsr, partitionState } from '../../testkit/cluster/replicas.ts';
import { createReplicatedTopic, storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

const lagMs = 2_000;

export default defineCase({
  id: 'isr/unanswered-change',
  why: 'Until the controller has removed a replica from the ISR, it may elect it.',
  checks: ['ISR-004'],
  nodes: 3,
  needs: ['partition'],
  // The leader sends no heartbeats while it is cut off from the controller.
  config: { 'replica.lag.time.max.ms': String(lagMs), 'broker.session.timeout.ms': '600000' },
  destructive: true,
  minEvidence: { proposed: 1 },

  async run(context) {
    const { client, cluster, expect, evidence, untestable } = context;
    if (cluster.controller === undefined) return untestable('no node of the cluster is only a controller');
    const [leader, follower, slow] = cluster.nodes as [number, number, number];
    const { topic } = await createReplicatedTopic(context, { count: 1, minInSync: 2 });
    await requireEffectiveCuts(context);

    for (const controller of cluster.controllers) await cluster.cut(leader, controller);
    await cluster.cut(leader, slow);
    await storeAtLeader(client, topic, 1, 'b');
    // The leader proposes the change after one and a half times the lag at the latest.
    await client.sleep(2 * lagMs);
    const connection = await client.connect(leader);
    const read = async () => await client.fetch(topic, 0, 0n, { connection, maxWaitMs: 0 });
    const { highWatermark: held } = await read();
    const elsewhere = await partitionState(client, topic, { connection: await client.connect(follower) });
    if (!elsewhere.isr.includes(slow))
      untestable(
        'links: the ISR has changed although the leader is cut off. Controllers must advertise KTCK_ADVERTISED_PORT_…',
      );
    expect('ISR-004', held, 'high watermark before the controller responds').equals(1n);

    // The request of the leader is lost with its connection, and has to be sent again.
    if (context.offers('kill'))
      await Promise.all(cluster.controllers.map((node) => cluster.restart(node, 'kill')));
    for (const controller of cluster.controllers) await cluster.mend(leader, controller);
    const others = cluster.nodes.filter((node) => node !== slow);
    const { isr } = await eventualIsr(client, topic, others);
    const after = await client.eventually(read, ({ highWatermark }) => highWatermark === 2n);
    expect('ISR-004', after.highWatermark, 'high watermark without the slow replica').equals(2n);
    if (isr.length === others.length) evidence('proposed');
    await cluster.mend(leader, slow);
  },

  // Nothing can answer the leader while all other nodes are paused.
  fallback: {
    nodes: 3,
    needs: ['pause'],
    optionalConfig: { 'replica.lag.time.max.ms': String(lagMs) },
    destructive: true,
    minEvidence: { unreplicated: 1 },

    async run(context) {
      const { client, cluster, expect, evidence, untestable } = context;
      const { topic, before } = await createReplicatedTopic(context, { count: 1, minInSync: 1 });
      const lagTimeMs = await lagTimeOf(context);
      const others = [...cluster.nodes, ...cluster.controllers].filter((node) => node !== before.leader);
      const connection = await client.connect(before.leader);
      for (const node of others) await cluster.pause(node);
      // A leader may compute its high watermark only when something is appended.
      const writeAndRead = async () => {
        const { errorCode } = await client.produce(topic, 0, await oneRecordBatch(client), {
          acks: 1,
          connection,
        });
        if (errorCode === NONE) evidence('unreplicated');
        return await client.fetch(topic, 0, 0n, { connection, maxWaitMs: 0 });
      };
      const { highWatermark } = await client.within(
        2 * lagTimeMs,
        writeAndRead,
        (answer) => answer.highWatermark > 1n,
        { intervalMs: 500 },
      );
      // The leader may have the controller's response before Metadata shows it.
      const state = async () => await partitionState(client, topic);
      const isAlone = hasIsr([before.leader]);
      if (highWatermark > 1n && isAlone(await client.within(2_000, state, isAlone)))
        untestable('the leader can change the ISR while all other nodes are paused');
      expect('ISR-004', highWatermark, 'high watermark before the controller responds').atMost(1n);
      for (const node of others) await cluster.resume(node);
    },
  },
});
