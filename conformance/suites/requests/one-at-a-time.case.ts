import { defineCase } from '../../case.ts';
import { readFetch, readProduce } from '../../driver/client/data-requests.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { oneRecordBatch, sendFetch, sendProduce } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'requests/one-at-a-time',
  why: 'A waiting request delays the following ones on its connection.',
  checks: ['PIPE-001'],
  // Clients fetch and produce on different connections.
  trigger: 'fault',
  minEvidence: { rounds: 3 },

  async run({ client, expect, evidence, topicName }) {
    // Send a Fetch that has to wait, and a Produce behind it on the same connection. The Fetch must time out
    // empty before the broker handles the Produce.
    const topic = topicName();
    await client.createTopic(topic);

    const records = await oneRecordBatch(client);
    const connection = await client.connect();
    for (let offset = 0n; offset < 3n; offset++) {
      await sendFetch(client, connection, { topic, offset, maxWaitMs: 250 });
      await sendProduce(client, connection, { topic, records });
      const fetched = expectResponse(expect, 'PIPE-001', await connection.receive(), 'response to the Fetch');
      const produced = expectResponse(
        expect,
        'PIPE-001',
        await connection.receive(),
        'response to the Produce',
      );
      // If the broker had handled the Produce already, it would have completed the Fetch.
      expect(
        'PIPE-001.1',
        readFetch(fetched).records.length,
        'bytes of later records that the Fetch returned',
        { consequence: 'records', api: 'Fetch' },
      ).equals(0);
      expect('PIPE-001.1', readProduce(produced).baseOffset, 'offset of the Produce after it').equals(offset);
      evidence('rounds');
    }
  },
});
