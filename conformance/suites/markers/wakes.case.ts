import { defineCase } from '../../case.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';
import { longWaitMs, patienceMs, requireWaitingFetch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'markers/wakes',
  why: `A READ_COMMITTED consumer that waits at the last stable offset has to be notified by the marker.`,
  checks: ['MARK-023'],
  apis: transactionApis,
  // The marker alone has fewer than 150 bytes, so the transaction's records must count too.
  axes: { committed: [true, false], minBytes: [1, 150] },
  minEvidence: { woken: 1 },

  async run(context) {
    const { client, expect, axis, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const txn = await TxnWriter.open(context, topic, 'producer');
    const first = await txn.add(3);
    const leader = await client.leaderOf(topic);
    const consumer = await client.connect(leader);
    const body = { topic, id: '', partition: 0, offset: first, maxWaitMs: longWaitMs, isolationLevel: 1 };
    const version = client.version('Fetch', 12);
    await consumer.send('Fetch', version, fetchBody(version, { ...body, minBytes: Number(axis.minBytes) }));
    await requireWaitingFetch(context, consumer, topic, leader);
    const marker = await txn.end(axis.committed === true);
    const woken = await consumer.receive(patienceMs);
    expect('MARK-023', woken, 'Fetch at the last stable offset during a marker').isAnswer().orStop();
    if (woken.kind !== 'answer') return;
    const { batches, lastStableOffset } = readFetch(woken.body);
    expect('MARK-023', batches.length, 'batches in the response', 'records').atLeast(1);
    expect('MARK-023', lastStableOffset, 'last stable offset in the response').equals(marker.baseOffset + 1n);
    evidence('woken');
  },
});
