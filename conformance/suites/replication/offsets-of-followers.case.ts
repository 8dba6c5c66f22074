import { defineCase } from '../../case.ts';
import { requireFollowerReads } from '../../testkit/cluster/replica-reads.ts';
import { deleteAtLeader, untilInSync } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

export default defineCase({
  id: 'replication/offsets-of-followers',
  why: 'A follower that becomes leader must know which records are committed and which are deleted.',
  checks: ['REP-012'],
  nodes: 3,
  // From this version on followers answer consumers.
  apis: { Fetch: 11, DeleteRecords: 0 },
  minEvidence: { followers: 2 },

  async run({ client, cluster, expect, evidence, topicName, eachRequiredExample }) {
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes });
    const producer = await IdempotentProducer.open(client, topic);
    for (const prefix of ['a', 'b', 'c']) await producer.write(1, prefix);
    const { leader } = await untilInSync(client, topic, cluster.nodes);
    await deleteAtLeader(client, topic, 1n);
    await eachRequiredExample(
      cluster.nodes.filter((id) => id !== leader),
      async (node) => {
        const connection = await client.connect(node);
        await requireFollowerReads(client, connection, topic);
        const known = await client.eventually(
          async () => await client.fetch(topic, 0, 2n, { connection, maxWaitMs: 0 }),
          ({ highWatermark, logStartOffset }) => highWatermark === 3n && logStartOffset === 1n,
        );
        expect('REP-012', known.highWatermark, `high watermark at follower ${node}`).equals(3n);
        expect('REP-012', known.logStartOffset, `log start offset at follower ${node}`).equals(1n);
        evidence('followers');
      },
    );
  },
});
