import { defineCase } from '../../case.ts';
import { produceBody, readFetch } from '../../driver/data-requests.ts';
import { aBatch, longWaitMs, patienceMs, sendFetch } from '../../testkit/records/waiting-fetch.ts';

const rounds = 150;

export default defineCase({
  id: 'purgatory/no-lost-wake-up',
  why: 'Records can be appended between the first check and the registration of the request.',
  checks: ['PURG-004'],
  minEvidence: { races: rounds },

  async run({ client, expect, evidence, topicName, random }) {
    const topic = topicName();
    await client.createTopic(topic);
    const version = client.version('Produce', 12);
    const consumer = await client.connect();
    const producer = await client.connect();
    const produce = produceBody(version, {
      topic,
      id: '',
      partition: 0,
      records: await aBatch(client),
      acks: 1,
    });
    for (let offset = 0n; offset < BigInt(rounds); offset++) {
      const append = (): Promise<unknown> => producer.send('Produce', version, produce);
      const wait = (): Promise<unknown> =>
        sendFetch(client, consumer, { topic, offset, maxWaitMs: longWaitMs });
      // Sends both requests without a pause, in both orders, so that the broker handles them at the same time.
      await Promise.all(random(2) === 0 ? [append(), wait()] : [wait(), append()]);
      const woken = await consumer.receive(patienceMs);
      expect('PURG-004', woken, `Fetch at offset ${offset} during an append`).isAnswer().orStop();
      if (woken.kind !== 'answer') return;
      expect('PURG-004', readFetch(woken.body).batches.length, 'batches in the answer').equals(1);
      expect('PURG-004', await producer.receive(), 'answer to the Produce')
        .isAnswer()
        .orStop();
      evidence('races');
    }
  },
});
