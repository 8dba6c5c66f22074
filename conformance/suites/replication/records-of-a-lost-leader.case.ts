import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { holdBack } from '../../testkit/cluster/held-followers.ts';
import { servingReplica } from '../../testkit/cluster/replica-reads.ts';
import { readUpTo, recordValues, untilInSync, untilLeader } from '../../testkit/cluster/replicas.ts';
import { createReplicatedTopic } from '../../testkit/cluster/replicated-topic.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'replication/records-of-a-lost-leader',
  why: 'All replicas must return the same record for an offset, even after a leader failed with unreplicated records.',
  checks: ['REP-001'],
  nodes: 3,
  needs: ['kill', 'pause'],
  // Followers that get nothing must stay in the ISR until the leader is killed.
  optionalConfig: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,
  minEvidence: { lostRecords: 2 },

  async run(context) {
    // Keep the followers from fetching, write two records with acks=1, and kill the leader. Its successor
    // writes other records at these offsets. When the old leader is back, both must serve the same log.
    const { client, cluster, expect, evidence, untestable } = context;
    const [old, ...others] = cluster.nodes as [number, number, number];
    const { topic, producer } = await createReplicatedTopic(context, { count: 2 });

    const hold = await holdBack(context, topic, others);
    for (const value of ['lost', 'gone']) {
      const bytes = batch(records(1, await wallClock(client), value));
      const alone = await client.produce(topic, 0, bytes, { acks: 1 });
      evidence('lostRecords', alone.errorCode === NONE && alone.baseOffset >= 2n ? 1 : 0);
    }
    await hold.requireInSync();
    await hold.killLeader();
    const { leader } = await untilLeader(context, topic, others, 'ELE-001');
    const { baseOffset } = await producer.write(1, 'new');
    if (baseOffset > 2n) untestable('the next leader has records that were written while it was held back');
    expect('REP-001', baseOffset, 'first offset at the new leader').equals(2n).orStop();
    await hold.release();

    await cluster.start(old);
    await untilInSync(client, topic, cluster.nodes, 'REP-001');
    await producer.write(1, 'last');
    await context.eachRequiredExample([leader, old], async (node) => {
      const connection = await servingReplica(context, topic, node);
      const read = recordValues(await readUpTo(client, topic, 4n, { connection }));
      expect('REP-001', read, `records at broker ${node}`, 'log').equals(producer.acknowledged);
    });
  },
});
