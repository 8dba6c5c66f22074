import { defineCase } from '../../case.ts';
import { fetchBody } from '../../driver/data-requests.ts';
import { rowsOf } from '../../testkit/cluster/brokers.ts';
import { aBatch, longWaitMs, patienceMs } from '../../testkit/records/waiting-fetch.ts';

const partitions = [0, 1, 2];
const valueBytes = 1_000;

export default defineCase({
  id: 'purgatory/bytes-of-several-partitions',
  why: 'min_bytes counts the bytes of all partitions of a request together.',
  checks: ['FET-021', 'FET-007'],
  apis: { CreateTopics: 0 },

  async run({ client, expect, topicName }) {
    const topic = topicName();
    await client.createTopic(topic, { partitions: partitions.length });
    const bytes = await aBatch(client, new Uint8Array(valueBytes));
    const version = client.version('Fetch', 12);
    const minBytes = partitions.length * bytes.length;
    const one = fetchBody(version, {
      topic,
      id: '',
      partition: 0,
      offset: 0n,
      maxWaitMs: longWaitMs,
      minBytes,
    });
    const [asked] = rowsOf(rowsOf(one.topics)[0]?.partitions);
    const topics = [{ topic, partitions: partitions.map((partition) => ({ ...asked, partition })) }];
    const connection = await client.connect();
    await connection.send('Fetch', version, { ...one, topics });
    // Gives the Fetch time to start waiting; the response must not depend on it.
    await client.sleep(50);
    for (const partition of partitions) await client.store(topic, partition, bytes);

    const reply = await connection.receive(patienceMs);
    expect('FET-021', reply, 'reply when the partitions have exactly min_bytes together').isAnswer().orStop();
    const rows = rowsOf(rowsOf(reply.kind === 'answer' ? reply.body.responses : [])[0]?.partitions);
    const total = rows.reduce((sum, { records }) => sum + ((records as Uint8Array | null)?.length ?? 0), 0);
    expect('FET-007', total, 'bytes of records in the response').atLeast(minBytes);
  },
});
