import { defineCase } from '../../case.ts';
import { fetchBody } from '../../driver/data-requests.ts';
import { aBatch, longWaitMs, patienceMs } from '../../testkit/records/waiting-fetch.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'purgatory/any-of-several-partitions',
  why: 'Consumers wait for all of their partitions with one request.',
  checks: ['PURG-006'],
  apis: { CreateTopics: 0 },
  axes: { partition: [0, 1, 2] },
  minEvidence: { woken: 1 },

  async run({ client, expect, evidence, axis, topicName }) {
    const partition = Number(axis.partition);
    const topic = topicName();
    await client.createTopic(topic, { partitions: 3 });
    const version = client.version('Fetch', 12);
    const one = fetchBody(version, { topic, id: '', partition: 0, offset: 0n, maxWaitMs: longWaitMs });
    const [asked] = one.topics![0]!.partitions! as [Tree];
    const topics = [{ topic, partitions: [0, 1, 2].map((index) => ({ ...asked, partition: index })) }];
    const connection = await client.connect();
    await connection.send('Fetch', version, { ...one, topics });
    // Gives the Fetch time to start waiting; the response must not depend on it.
    await client.sleep(50);
    await client.store(topic, partition, await aBatch(client));
    const reply = await connection.receive(patienceMs);
    expect('PURG-006', reply, `Fetch of three partitions after an append to partition ${partition}`)
      .isAnswer()
      .orStop();
    if (reply.kind !== 'answer') return;
    const rows = (reply.body.responses as readonly Tree[]).flatMap(
      (row) => row.partitions as readonly Tree[],
    );
    const filled = rows.filter((row) => ((row.records ?? new Uint8Array(0)) as Uint8Array).length > 0);
    expect(
      'PURG-006',
      filled.map((row) => row.partitionIndex),
      'partitions with records',
    ).equals([partition]);
    evidence('woken');
  },
});
