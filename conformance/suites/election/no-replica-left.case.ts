import { defineCase } from '../../case.ts';
import {
  eventualPartition,
  readUpTo,
  untilInSync,
  untilListed,
  valuesOf,
} from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

export default defineCase({
  id: 'election/no-replica-left',
  why: 'It is better to wait for the broker with all records than to continue without some of them.',
  checks: ['ELE-002'],
  nodes: 3,
  down: 2,
  needs: ['crash'],
  destructive: true,
  minEvidence: { returned: 1 },

  async run({ client, cluster, expect, evidence, topicName }) {
    const [, behind, last] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: [last, behind], configs: { 'min.insync.replicas': '1' } });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(1, 'a');
    await cluster.stop(behind, 'clean');
    await untilInSync(client, topic, [last]);
    await producer.write(2, 'b');

    await cluster.stop(last, 'kill');
    const without = await eventualPartition(client, topic, ({ leader }) => leader === -1);
    expect('ELE-002', without.leader, 'leader without an in-sync replica').equals(-1);
    expect('ELE-002', without.errorCode, 'error code in Metadata').isError('LEADER_NOT_AVAILABLE');

    await cluster.start(behind);
    await untilListed(client, behind);
    const still = await eventualPartition(client, topic, () => true);
    expect('ELE-002', still.leader, 'leader after a replica that lacks records returned').equals(-1);

    await cluster.start(last);
    await untilInSync(client, topic, [last, behind], 'ISR-003');
    const read = valuesOf(await readUpTo(client, topic, 3n));
    expect('ELE-002', read, 'records after the last leader returned', 'log').equals(producer.acknowledged);
    evidence('returned');
  },
});
