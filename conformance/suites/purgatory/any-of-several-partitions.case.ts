import { defineCase } from '../../case.ts';
import { createForOneNode } from '../../testkit/cluster/one-leader.ts';
import { fetchedPartitions, fetchRequestFor } from '../../testkit/records/fetches.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import {
  longWaitMs,
  oneRecordBatch,
  patienceMs,
  requireWaitingFetch,
} from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'purgatory/any-of-several-partitions',
  why: 'Consumers wait for all of their partitions with one request.',
  checks: ['PURG-006'],
  apis: { CreateTopics: 0 },
  axes: { partition: [0, 1, 2] },
  minEvidence: { woken: 1 },

  async run(context) {
    const { client, expect, evidence, axis, topicName } = context;
    const topic = topicName();
    const { node, partitions: indexes } = await createForOneNode(context, topic, 3);
    const partition = indexes[Number(axis.partition)]!;
    const version = client.version('Fetch', 12);
    const partitions = indexes.map((index) => ({ index, offset: 0n }));
    const connection = await client.connect(node);
    await connection.send(
      'Fetch',
      version,
      fetchRequestFor(version, { name: topic, id: '' }, partitions, { maxWaitMs: longWaitMs }),
    );
    await requireWaitingFetch(context, connection, topic, node);
    await client.store(topic, partition, await oneRecordBatch(client));
    const reply = await connection.receive(patienceMs);
    const response = expectResponse<'Fetch'>(
      expect,
      'PURG-006',
      reply,
      `Fetch after an append to partition ${partition}`,
    );
    const filled = [...fetchedPartitions(response)]
      .filter(([, { records }]) => records?.length)
      .map(([index]) => index);
    expect('PURG-006', filled, 'partitions with records', 'records').equals([partition]);
    evidence('woken');
  },
});
