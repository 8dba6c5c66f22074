import { defineCase } from '../../case.ts';
import { oneRecordBatch, requireWaitingFetch, sendFetch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'requests/leaves-while-waiting',
  why: 'A waiting request of a disconnected client must not affect others.',
  checks: ['PIPE-006'],
  minEvidence: { left: 10, recordsFetched: 1 },

  async run(context) {
    // Ten consumers disconnect while their Fetch waits. The Produce that would complete these requests must
    // succeed, and another consumer must get its record.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);

    const leaving = [];
    for (let i = 0; i < 10; i++) {
      leaving.push(await client.connect());
      await sendFetch(client, leaving[i]!, { topic, maxWaitMs: 30_000 });
    }
    await requireWaitingFetch(context, leaving.at(-1)!, topic);
    for (const connection of leaving) await connection.close();
    evidence('left', leaving.length);
    const produced = await client.produce(topic, 0, await oneRecordBatch(client));
    expect('PIPE-006.2', produced.errorCode, 'error code of a Produce after they left').isError('NONE');
    const fetched = await client.fetch(topic, 0, 0n);
    expect('PIPE-006.2', fetched.batches.length, 'batches for another consumer', 'records').equals(1);
    evidence('recordsFetched', fetched.batches.length);
    await client.expectAlive();
  },
});
