import { defineCase } from '../../case.ts';
import { partitionState, readUpTo, untilInSync, valuesOf } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

export default defineCase({
  id: 'isr/read-from-follower',
  why: 'Consumers read from the replica next to them, if they know that it may be behind.',
  checks: ['FET-033'],
  nodes: 3,
  apis: { Fetch: 11 },
  minEvidence: { followers: 1 },

  async run({ client, cluster, expect, evidence, topicName }) {
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(3, 'a');
    await untilInSync(client, topic, cluster.nodes);
    for (const node of cluster.nodes) {
      const connection = await client.connect(node);
      const look = async () => await partitionState(client, topic, { connection });
      const known = await client.eventually(look, ({ leader }) => leader !== -1);
      const read = valuesOf(await readUpTo(client, topic, 3n, { connection }));
      const old = await client.fetch(topic, 0, 0n, { connection, version: 10, maxWaitMs: 0 });
      const after = await look();
      if (known.leader === node || after.leader !== known.leader) continue;
      expect('FET-033', read, `records at follower ${node}`).equals(producer.acknowledged);
      expect('FET-033', old.errorCode, 'error code of Fetch v10').isError('NOT_LEADER_OR_FOLLOWER');
      evidence('followers');
    }
  },
});
