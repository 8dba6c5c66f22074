import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';

const expiring = 24;
const busy = 4;
/** Apache Kafka looks for expired transactions every 10 s. */
const trafficMs = 15_000;
/** The clock of a simulation advances only in pauses. */
const pauseMs = { real: 0, virtual: 10 };

export default defineCase({
  id: 'transactions/timeouts-under-traffic',
  why: 'A timer that aborts a transaction can deadlock with a request that reaches the coordinator at that moment.',
  checks: ['TXN-010'],
  apis: { ...transactionApis, Fetch: 4 },
  optionalConfig: { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500' },
  minEvidence: { openTransactions: expiring / 2 },

  async run(context) {
    // Let 24 transactions time out in quick succession, while four other producers keep the coordinator busy.
    // The last stable offset must get past all of them.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    const busyTopic = topicName('busy');
    for (const name of [topic, busyTopic]) await client.createTopic(name);
    const others: TransactionalProducer[] = [];
    for (let at = 0; at < busy; at++) others.push(await openProducer(context, { name: `busy${at}` }));

    let endOffset = 0n;
    for (let at = 0; at < expiring; at++) {
      const producer = await openProducer(context, { name: `late${at}`, timeoutMs: 2_000 + 50 * at });
      await producer.add(topic);
      // On a slow broker the transaction may have expired already.
      const { errorCode, baseOffset } = await producer.tryWrite(topic, 'late');
      await producer.connection.close();
      if (errorCode !== NONE) continue;
      endOffset = baseOffset + 1n;
      evidence('openTransactions');
    }

    const stableOffset = async (): Promise<bigint> =>
      (await client.fetch(topic, 0, 0n, { maxWaitMs: 0, isolationLevel: 1 })).lastStableOffset;
    // The requests only keep the coordinator busy, so their errors do not count.
    const transact = async (producer: TransactionalProducer): Promise<void> => {
      for (let round = 0; round < 5; round++) {
        if ((await producer.tryAddOne(busyTopic)) === NONE) await producer.tryEnd(false);
        await client.sleep(pauseMs[client.clock]);
      }
    };
    const untilMs = (await client.now()).monotonicMs + trafficMs;
    while ((await stableOffset()) < endOffset && (await client.now()).monotonicMs < untilMs)
      await Promise.all(others.map(transact));

    const stable = await client.eventually(stableOffset, (offset) => offset >= endOffset);
    expect('TXN-010.1', stable, 'last stable offset after all timeouts', { consequence: 'stall' }).atLeast(
      endOffset,
    );
  },
});
