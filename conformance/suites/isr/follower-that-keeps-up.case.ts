import { defineCase } from '../../case.ts';
import { longSessionSettings } from '../../testkit/admin/move-leader.ts';
import { lagTimeOf, requireEffectiveCuts } from '../../testkit/cluster/held-followers.ts';
import { hasIsr, partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';
import { createReplicatedTopic, storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

const delayMs = 100;

export default defineCase({
  id: 'isr/follower-that-keeps-up',
  why: 'A distant follower of a busy partition never has all records, and an idle one gets none. Neither is behind.',
  checks: ['ISR-001', 'ISR-002'],
  nodes: 3,
  needs: ['isolate'],
  optionalConfig: { 'replica.lag.time.max.ms': '4000', ...longSessionSettings },
  destructive: true,

  async run(context) {
    // For twice replica.lag.time.max.ms, one follower replicates a busy partition over a slow link, and
    // another gets nothing for an idle partition. Both must stay in the ISR.
    const { client, cluster, expect, topicName } = context;
    await requireEffectiveCuts(context);
    const lagTimeMaxMs = await lagTimeOf(context);
    const [leader, distant, silent] = cluster.nodes as [number, number, number];
    const [busy, idle] = [topicName('busy'), topicName('idle')];
    for (const [topic, follower] of [
      [busy, distant],
      [idle, silent],
    ] as const) {
      await client.createTopic(topic, { replicas: [leader, follower] });
      await client.store(topic, 0, await oneRecordBatch(client));
      await untilInSync(client, topic, [leader, follower]);
    }

    await cluster.slow(leader, distant, delayMs);
    // A broker that is cut off from the metadata would leave the ISR for that reason.
    if (!cluster.linksCarryMetadata) await cluster.cut(leader, silent);
    const isrOf = async (topic: string) => (await partitionState(client, topic)).isr;
    const endMs = (await client.now()).monotonicMs + 2 * lagTimeMaxMs;
    while ((await client.now()).monotonicMs < endMs) {
      await storeAtLeader(client, busy, 1);
      if (!(await isrOf(busy)).includes(distant)) break;
      await client.sleep(delayMs / 4);
    }
    expect(
      'ISR-002',
      (await isrOf(busy)).length,
      'size of the ISR of the busy partition',
      'cluster-state',
    ).equals(2);
    expect(
      'ISR-001.2',
      (await isrOf(idle)).length,
      'size of the ISR of the idle partition',
      'cluster-state',
    ).equals(2);
  },

  fallback: {
    checks: ['ISR-001'],
    nodes: 3,

    async run(context) {
      const { client, expect } = context;
      const { topic, before } = await createReplicatedTopic(context, { count: 1 });
      const { isr } = await client.within(
        2 * (await lagTimeOf(context)),
        async () => await partitionState(client, topic),
        (state) => !hasIsr(before.isr)(state),
      );
      expect('ISR-001.2', isr, 'ISR of the idle partition', 'cluster-state').equals(before.isr);
    },
  },
});
