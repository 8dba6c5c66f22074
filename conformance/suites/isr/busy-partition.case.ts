/**
 * A fake follower of three partitions is silent on one that gets no records, stays at offset 0 of a second,
 * and is always one record behind on a third. Only in the second partition does it lag, and leave the ISR.
 */
import { defineCase } from '../../case.ts';
import { eventualIsr, partitionState, sortedIds, untilInSync } from '../../testkit/cluster/replicas.ts';
import { createOnBrokers, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';
import { joinCluster } from '../../testkit/peers/join-cluster.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

const lagMs = 4_000;
const stepMs = 400;

export default defineCase({
  id: 'isr/busy-partition',
  why: 'The follower of a partition with continuous writes never reaches the end of the log.',
  checks: ['ISR-002', 'ISR-001'],
  controllers: 1,
  apis: { Fetch: 15 },
  config: { ...fakeBrokerConfig, 'replica.lag.time.max.ms': String(lagMs) },

  async run(context) {
    const { client, cluster, expect, topicName, untestable } = context;
    const [node] = cluster.nodes as [number];
    const follower = await joinCluster(context);
    const both = sortedIds([node, follower.id]);
    const [idle, stuck, busy] = [topicName('idle'), topicName('stuck'), topicName('busy')];
    const fetch = async (topic: string, offset: bigint): Promise<unknown> =>
      await fetchAsFollower(context, follower, { node, topic, offset });
    for (const topic of [idle, stuck, busy]) {
      await createOnBrokers(context, topic, [node, follower.id]);
      await fetch(topic, 0n);
    }
    await untilInSync(client, idle, both);

    let beforeMs = (await client.now()).monotonicMs;
    for (let step = 0; step * stepMs < 2 * lagMs; step++) {
      const bytes = batch(records(1, await wallClock(client)));
      for (const topic of [stuck, busy]) await client.store(topic, 0, bytes, { acks: 1 });
      await fetch(busy, BigInt(step));
      await fetch(stuck, 0n);
      await client.sleep(stepMs);
      const { monotonicMs } = await client.now();
      if (monotonicMs - beforeMs > lagMs / 2)
        untestable('the requests took so long that the follower may have been behind');
      beforeMs = monotonicMs;
      expect(
        'ISR-002',
        (await partitionState(client, busy)).isr,
        'ISR with a follower that is always one record behind',
        'cluster-state',
      )
        .equals(both)
        .orStop();
    }
    expect(
      'ISR-001.2',
      (await partitionState(client, idle)).isr,
      'ISR with a silent follower that has all records',
      'cluster-state',
    ).equals(both);
    expect(
      'ISR-001.1',
      (await eventualIsr(client, stuck, [node])).isr,
      'ISR with a follower that fetches and does not advance',
      'cluster-state',
    ).equals([node]);
  },
});
