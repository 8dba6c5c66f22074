import { defineCase } from '../../case.ts';
import { readFetch } from '../../driver/client/data-requests.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import {
  longWaitMs,
  oneRecordBatch,
  patienceMs,
  sendFetch,
  sendProduce,
} from '../../testkit/records/waiting-fetch.ts';

const rounds = 150;

export default defineCase({
  id: 'purgatory/no-lost-wake-up',
  why: 'Records can be appended between the first check and the registration of the request.',
  checks: ['PURG-004'],
  minEvidence: { races: rounds },

  async run({ client, expect, evidence, topicName, random }) {
    const topic = topicName();
    await client.createTopic(topic);

    const consumer = await client.connect();
    const producer = await client.connect();
    const records = await oneRecordBatch(client);
    for (let offset = 0n; offset < BigInt(rounds); offset++) {
      const append = () => sendProduce(client, producer, { topic, records, acks: 1 });
      const wait = () => sendFetch(client, consumer, { topic, offset, maxWaitMs: longWaitMs });
      // Sends both requests without a pause, in both orders, so that the broker handles them at the same
      // time.
      await Promise.all(random(2) === 0 ? [append(), wait()] : [wait(), append()]);
      const woken = await consumer.receive(patienceMs);
      // A refused Produce wakes no Fetch, and the runner sees that only in its response.
      if (woken.kind !== 'answer') await producer.receive();
      const response = expectResponse(
        expect,
        'PURG-004',
        woken,
        `Fetch at offset ${offset} during an append`,
      );
      expect('PURG-004', readFetch(response).batches.length, 'batches in the response', 'records').equals(1);
      expectResponse(expect, 'PURG-004', await producer.receive(), 'response to the Produce');
      evidence('races');
    }
  },
});
