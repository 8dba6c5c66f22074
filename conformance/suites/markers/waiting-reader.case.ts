import { defineCase } from '../../case.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { contents } from '../../testkit/records/batches.ts';
import { nextOffset } from '../../testkit/records/fetches.ts';
import { isCommitted } from '../../testkit/records/read-committed.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { longWaitMs, patienceMs } from '../../testkit/records/waiting-fetch.ts';
import type { Tree } from '../../wire/tree.ts';

/** A race needs many attempts on a real clock. In a simulation each attempt is the same. */
const mostAborts = { real: 2_000, virtual: 5 };
const durationMs = 4_000;
/**
 * A slow broker gets more time until it has done this many aborts. They find a race that hits one abort in
 * 300 nine times out of ten.
 */
const leastAborts = 700;
const longestMs = 45_000;

export default defineCase({
  id: 'markers/waiting-reader',
  why: 'If an append completes a waiting Fetch before the transaction counts as open, it returns records that are aborted later.',
  checks: ['MARK-003'],
  apis: { ...transactionApis, Fetch: 4 },

  async run(context) {
    // Again and again, write a record and abort it while a read_committed Fetch waits. No response may show
    // the record to the consumer.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const producer = await openProducer(context);
    const consumer = await client.connect(await client.leaderOf(topic));
    const version = client.version('Fetch', 12);
    const beganMs = (await client.now()).monotonicMs;
    let offset = 0n;
    for (let aborts = 0; aborts < mostAborts[client.clock]; aborts++) {
      const asked = { topic, id: '', partition: 0, offset, maxWaitMs: longWaitMs, isolationLevel: 1 };
      await consumer.send('Fetch', version, fetchBody(version, asked));
      await producer.add(topic);
      await producer.write(topic, 'aborted');
      await producer.end(false);
      const answer = readFetch(
        expectResponse(expect, 'MARK-003', await consumer.receive(patienceMs), 'reply to the waiting Fetch'),
      );
      const listed = (answer.partition.abortedTransactions ?? []) as readonly Tree[];
      const visible = contents(answer.batches.filter(isCommitted(listed))).map(({ value }) => value);
      expect('MARK-003.4', visible, 'records that a consumer with read_committed gets', 'records')
        .equals([])
        .orStop();
      offset = nextOffset(answer, offset);
      const elapsedMs = (await client.now()).monotonicMs - beganMs;
      if (elapsedMs > durationMs && aborts >= leastAborts) break;
      if (elapsedMs > longestMs)
        context.untestable(
          `fewer than ${leastAborts} aborts in ${longestMs / 1000} s are too few to show a race`,
        );
    }
  },
});
