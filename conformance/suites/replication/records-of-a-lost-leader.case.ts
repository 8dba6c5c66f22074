import { defineCase } from '../../case.ts';
import { readUpTo, untilInSync, untilPartition, valuesOf } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'replication/records-of-a-lost-leader',
  why: 'All replicas must return the same record for an offset, also after a leader died with records of its own.',
  checks: ['REP-001'],
  nodes: 3,
  needs: ['crash', 'links'],
  // Followers that get nothing must stay in the ISR until the leader is killed.
  config: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,
  minEvidence: { lostRecords: 2 },

  async run({ client, cluster, expect, evidence, topicName }) {
    const [old, ...others] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes, configs: { 'min.insync.replicas': '2' } });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(2, 'a');
    await untilInSync(client, topic, cluster.nodes);

    for (const other of others) await cluster.cut(old, other);
    for (const value of ['lost', 'gone']) {
      const bytes = batch(records(1, await wallClock(client), value));
      const alone = await client.produce(topic, 0, bytes, { acks: 1 });
      evidence('lostRecords', alone.errorCode === 0 && alone.baseOffset >= 2n ? 1 : 0);
    }
    await cluster.stop(old, 'kill');
    await untilPartition(client, topic, ({ leader }) => others.includes(leader));
    const { baseOffset } = await producer.write(1, 'new');
    expect('REP-001', baseOffset, 'first offset at the new leader').equals(2n).orStop();
    for (const other of others) await cluster.mend(old, other);

    await cluster.start(old);
    await untilInSync(client, topic, cluster.nodes);
    await producer.write(1, 'last');
    for (const node of cluster.nodes) {
      const read = valuesOf(await readUpTo(client, topic, 4n, { connection: await client.connect(node) }));
      expect('REP-001', read, `records at broker ${node}`).equals(producer.acknowledged);
    }
  },
});
