import { defineCase } from '../../case.ts';
import { createForOneNode } from '../../testkit/cluster/one-leader.ts';
import { fetchedPartitions, fetchRequestFor, offsetsInPartition } from '../../testkit/records/fetches.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import {
  longWaitMs,
  oneRecordBatch,
  patienceMs,
  requireWaitingFetch,
} from '../../testkit/records/waiting-fetch.ts';

const valueBytes = 1_000;

export default defineCase({
  id: 'purgatory/bytes-of-several-partitions',
  why: 'min_bytes counts the bytes of all partitions of a request together.',
  checks: ['FET-021', 'FET-007'],
  apis: { CreateTopics: 0 },

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    const { node, partitions } = await createForOneNode(context, topic, 3);
    const bytes = await oneRecordBatch(client, new Uint8Array(valueBytes));
    const version = client.version('Fetch', 12);
    const minBytes = partitions.length * bytes.length;
    const asked = partitions.map((index) => ({ index, offset: 0n }));
    const body = fetchRequestFor(version, { name: topic, id: '' }, asked, {
      maxWaitMs: longWaitMs,
      minBytes,
    });
    const connection = await client.connect(node);
    await connection.send('Fetch', version, body);
    await requireWaitingFetch(context, connection, topic, node);
    for (const partition of partitions) await client.store(topic, partition, bytes);

    const reply = await connection.receive(patienceMs);
    const response = expectResponse<'Fetch'>(expect, 'FET-021', reply, 'reply at exactly min_bytes in total');
    const served = [...fetchedPartitions(response).values()].flatMap(offsetsInPartition);
    expect('FET-007.1', served.length, 'records in the response', { trigger: 'fault' }).atLeast(
      partitions.length,
    );
  },
});
