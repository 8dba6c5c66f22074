import { defineCase } from '../../case.ts';
import { fetchBody } from '../../driver/client/data-requests.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';
import { longWaitMs, patienceMs, requireWaitingFetch } from '../../testkit/records/waiting-fetch.ts';

const minBytes = 100_000;
const silenceMs = 1_000;

export default defineCase({
  id: 'markers/small-transaction',
  why: 'A marker makes the broker check its waiting Fetch requests, but completes only those that have min_bytes.',
  checks: ['PURG-007'],
  apis: { ...transactionApis, Fetch: 4 },
  axes: { committed: [true, false] },

  async run(context) {
    // A read_committed Fetch waits for 100,000 bytes. A transaction of three small records ends, which is too
    // little, so the Fetch must keep waiting.
    const { client, expect, axis, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const txn = await TxnWriter.open(context, topic, 'producer');
    const offset = await txn.add(3);

    const leader = await client.leaderOf(topic);
    const consumer = await client.connect(leader);
    const version = client.version('Fetch', 12);
    const asked = { topic, id: '', partition: 0, offset, minBytes, maxWaitMs: longWaitMs, isolationLevel: 1 };
    const sentMs = (await client.now()).monotonicMs;
    await consumer.send('Fetch', version, fetchBody(version, asked));
    await requireWaitingFetch(context, consumer, topic, leader);

    await txn.end(axis.committed === true);
    const reply = await consumer.receive(silenceMs);
    if ((await client.now()).monotonicMs - sentMs > patienceMs)
      untestable('the transaction took too long to end');
    expect('PURG-007.1', reply.kind, 'the Fetch after a transaction below min_bytes', {
      consequence: 'timing',
    }).equals('timeout');
  },
});
