import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { readFetch } from '../../driver/client/data-requests.ts';
import { offsetsOf } from '../../testkit/records/fetches.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { aBatch, longWaitMs, patienceMs, sendFetch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'fetch/long-poll',
  why: `The response is delayed until min_bytes are available or max_wait_ms has passed; with 0 for either it is
    not.`,
  checks: ['FET-007', 'FET-021', 'PURG-002'],
  minEvidence: { woken: 1 },

  async run({ client, expect, evidence, topicName, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic);
    const connection = await client.connect();
    const small = await aBatch(client, 'x');
    const elapsedOf = async (ask: () => Promise<unknown>): Promise<number> => {
      const { monotonicMs } = await client.now();
      await ask();
      return (await client.now()).monotonicMs - monotonicMs;
    };
    await eachExample(
      [
        { minBytes: 0, maxWaitMs: longWaitMs },
        { minBytes: 1, maxWaitMs: 0 },
        { minBytes: 1, maxWaitMs: -1 },
      ],
      async (quick) => {
        const elapsed = await elapsedOf(() => client.fetch(topic, 0, 0n, quick));
        expect(
          'FET-007.2',
          elapsed,
          `milliseconds until the response to a Fetch with min_bytes ${quick.minBytes}, max_wait ${quick.maxWaitMs}`,
          { compares: 'duration', consequence: 'timing' },
        ).atMost(patienceMs);
      },
    );
    await client.store(topic, 0, small);
    const waited = await elapsedOf(async () => {
      const { errorCode, batches } = await client.fetch(topic, 0, 0n, { minBytes: 100_000, maxWaitMs: 400 });
      expect('PURG-002.2', [errorCode, batches.length], 'error code and batches after max_wait_ms', [
        'error',
        'records',
      ]).equals([NONE, 1]);
    });
    expect('FET-007.1', waited, 'milliseconds with less than min_bytes', 'duration').atLeast(399);
    // A broker that only ignores min_bytes still waits here, so this check shows that it has waiting
    // requests.
    const atEnd = await elapsedOf(() => client.fetch(topic, 0, 1n, { minBytes: 1, maxWaitMs: 400 }));
    expect('PURG-002.1', atEnd, 'milliseconds at the end of the log', 'duration').atLeast(399);

    await sendFetch(client, connection, {
      topic,
      offset: 0n,
      minBytes: small.length * 2,
      maxWaitMs: longWaitMs,
    });
    const early = await connection.receiveFrame(300);
    expect('FET-007.1', early.kind, 'result after one of the two batches that min_bytes requires')
      .equals('timeout')
      .orStop();
    await client.store(topic, 0, small);
    const reply = await connection.receive(patienceMs);
    const response = expectResponse(expect, 'FET-021', reply, 'response after the second batch');
    expect('FET-007.1', offsetsOf(readFetch(response)).length, 'records in the response').atLeast(2);
    evidence('woken');
  },
});
