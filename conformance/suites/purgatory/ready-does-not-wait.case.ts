import { defineCase } from '../../case.ts';
import { readFetch } from '../../driver/client/data-requests.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { longWaitMs, oneRecordBatch, patienceMs, sendFetch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'purgatory/ready-does-not-wait',
  why: 'Only a consumer at the end of the log has to wait.',
  checks: ['PURG-005'],
  axes: { minBytes: [0, 1, 60] },
  minEvidence: { recordsFetched: 1 },

  async run({ client, expect, evidence, axis, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    for (let i = 0; i < 2; i++) await client.store(topic, 0, await oneRecordBatch(client));
    const connection = await client.connect();
    await sendFetch(client, connection, { topic, maxWaitMs: longWaitMs, minBytes: Number(axis.minBytes) });
    const response = expectResponse(
      expect,
      'PURG-005',
      await connection.receive(patienceMs),
      'Fetch of existing records',
    );
    const { batches } = readFetch(response);
    // The broker decides how many of them a response contains.
    expect('PURG-005', batches.length, 'batches', 'records').atLeast(1);
    evidence('recordsFetched', batches.length);
  },
});
