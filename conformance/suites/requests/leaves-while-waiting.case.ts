import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fetchBody } from '../../driver/data-requests.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { buildBatch } from '../../wire/batch.ts';

export default defineCase({
  id: 'requests/leaves-while-waiting',
  why: 'A waiting request of a disconnected client must not affect others.',
  checks: ['PIPE-006'],
  minEvidence: { left: 10, recordsFetched: 1 },

  async run({ client, expect, evidence, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    const version = client.version('Fetch', 12);
    const body = fetchBody(version, { topic, id: '', partition: 0, offset: 0n, maxWaitMs: 30_000 });
    for (let i = 0; i < 10; i++) {
      const leaving = await client.connect();
      await leaving.send('Fetch', version, body);
      await client.sleep(10); // Gives the requests time to start waiting.
      await leaving.close();
      evidence('left');
    }
    const timestamp = await wallClock(client);
    const produced = await client.produce(topic, 0, buildBatch({ records: [{ value: 'x', timestamp }] }));
    expect('PIPE-006', produced.errorCode, 'error code of a Produce after they left').equals(NONE);
    const fetched = await client.fetch(topic, 0, 0n);
    expect('PIPE-006', fetched.batches.length, 'batches for another consumer').equals(1);
    evidence('recordsFetched', fetched.batches.length);
    await client.expectAlive();
  },
});
