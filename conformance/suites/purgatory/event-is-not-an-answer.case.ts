import { defineCase } from '../../case.ts';
import { readFetch } from '../../driver/client/data-requests.ts';
import { offsetsInResponse } from '../../testkit/records/fetches.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { longWaitMs, oneRecordBatch, patienceMs, sendFetch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'purgatory/event-is-not-an-answer',
  why: 'min_bytes exists to make responses fewer and larger.',
  checks: ['PURG-007'],
  minEvidence: { appends: 3 },

  async run({ client, expect, evidence, topicName }) {
    // A Fetch waits for almost three batches of bytes. The first two appends must not complete it, and the
    // third must.
    const topic = topicName();
    await client.createTopic(topic);
    const records = await oneRecordBatch(client, new Uint8Array(1_000));
    const connection = await client.connect();
    await sendFetch(client, connection, { topic, maxWaitMs: longWaitMs, minBytes: 3 * records.length - 10 });
    for (let i = 0; i < 2; i++) {
      await client.store(topic, 0, records);
      evidence('appends');
      const early = await connection.receive(250);
      expect('PURG-007.1', early.kind, `reply after ${i + 1} of 3 batches`)
        .equals('timeout')
        .orStop();
    }
    await client.store(topic, 0, records);
    evidence('appends');
    const response = expectResponse(
      expect,
      'PURG-007',
      await connection.receive(patienceMs),
      'Fetch after the third batch',
    );
    expect(
      'PURG-007.2',
      offsetsInResponse(readFetch(response)).length,
      'records in the response',
      'records',
    ).equals(3);
  },
});
