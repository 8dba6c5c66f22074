import { defineCase } from '../../case.ts';
import { deleteAtLeader, readUpTo, untilInSync, valuesOf } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

export default defineCase({
  id: 'replication/behind-the-log-start',
  why: 'A broker that was away for long must be able to return, although the records that it missed are deleted.',
  checks: ['REP-002'],
  nodes: 3,
  apis: { DeleteRecords: 0 },
  destructive: true,
  minEvidence: { returned: 1 },

  async run({ client, cluster, expect, evidence, topicName, untestable }) {
    const away = cluster.nodes[2]!;
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(2, 'a');
    await untilInSync(client, topic, cluster.nodes);
    await cluster.stop(away, 'clean');
    await producer.write(3, 'b');
    await producer.write(2, 'c');
    const deleted = await client.eventually(
      async () => await deleteAtLeader(client, topic, 5n),
      ({ errorCode }) => errorCode === 0,
    );
    if (deleted.errorCode !== 0) untestable('the records could not be deleted');

    await cluster.start(away);
    await untilInSync(client, topic, cluster.nodes);
    await producer.write(1, 'd');
    const connection = await client.connect(away);
    const { logStartOffset } = await client.fetch(topic, 0, 5n, { connection });
    expect('REP-002', logStartOffset, 'log start offset of the returned broker').equals(5n);
    const read = valuesOf(await readUpTo(client, topic, 8n, { connection, from: 5n }));
    expect('REP-002', read, 'records of the returned broker').equals(producer.acknowledged.slice(5));
    evidence('returned');
  },
});
