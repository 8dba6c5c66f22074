import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { readUpTo, untilInSync, untilLeader, valuesOf } from '../../testkit/cluster/replicas.ts';
import { replicatedTopic } from '../../testkit/cluster/replicated-topic.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'replication/records-of-a-lost-leader',
  why: 'All replicas must return the same record for an offset, even after a leader failed with unreplicated records.',
  checks: ['REP-001'],
  nodes: 3,
  needs: ['crash', 'links'],
  // Followers that get nothing must stay in the ISR until the leader is killed.
  config: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,
  minEvidence: { lostRecords: 2 },

  async run(context) {
    const { client, cluster, expect, evidence } = context;
    const [old, ...others] = cluster.nodes as [number, number, number];
    const { topic, producer } = await replicatedTopic(context, { count: 2, minInSync: 2 });

    for (const other of others) await cluster.cut(old, other);
    for (const value of ['lost', 'gone']) {
      const bytes = batch(records(1, await wallClock(client), value));
      const alone = await client.produce(topic, 0, bytes, { acks: 1 });
      evidence('lostRecords', alone.errorCode === NONE && alone.baseOffset >= 2n ? 1 : 0);
    }
    await cluster.stop(old, 'kill');
    await untilLeader(context, topic, others, 'ELE-001');
    const { baseOffset } = await producer.write(1, 'new');
    expect('REP-001', baseOffset, 'first offset at the new leader').equals(2n).orStop();
    for (const other of others) await cluster.mend(old, other);

    await cluster.start(old);
    await untilInSync(client, topic, cluster.nodes, 'REP-001');
    await producer.write(1, 'last');
    for (const node of cluster.nodes) {
      const read = valuesOf(await readUpTo(client, topic, 4n, { connection: await client.connect(node) }));
      expect('REP-001', read, `records at broker ${node}`, 'log').equals(producer.acknowledged);
    }
  },
});
