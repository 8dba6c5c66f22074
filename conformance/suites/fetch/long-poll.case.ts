/**
 * A Fetch that allows no wait is answered at once. One that finds fewer than min_bytes waits until
 * max_wait_ms has passed, or until an append makes min_bytes available.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import * as dataRequests from '../../driver/client/data-requests.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents } from '../../testkit/records/batches.ts';
import { expectResponse } from '../../testkit/records/replies.ts';

/** A max_wait_ms that no step waits for. */
const longWaitMs = 40_000;
/** A response within this time was not caused by `longWaitMs`, and a busy broker can meet it. */
const promptMs = 20_000;

export default defineCase({
  id: 'fetch/long-poll',
  why: `The response is delayed until min_bytes are available or max_wait_ms has passed; with 0 for either it is
    not.`,
  checks: ['FET-007', 'FET-021', 'PURG-002'],
  minEvidence: { woken: 1 },

  async run({ client, expect, evidence, topicName, eachExample }) {
    const topic = topicName();
    const { topicId: id } = await client.createTopic(topic);
    const connection = await client.connect();
    const oneRecord = batch([{ value: 'x', timestamp: await wallClock(client) }]);
    const millisecondsOf = async (step: () => Promise<unknown>): Promise<number> => {
      const { monotonicMs } = await client.now();
      await step();
      return (await client.now()).monotonicMs - monotonicMs;
    };

    // The log is empty, but these limits allow no wait.
    const withoutWait = [
      { minBytes: 0, maxWaitMs: longWaitMs },
      { minBytes: 1, maxWaitMs: 0 },
      { minBytes: 1, maxWaitMs: -1 },
    ];
    await eachExample(withoutWait, async ({ minBytes, maxWaitMs }) => {
      const elapsedMs = await millisecondsOf(() => client.fetch(topic, 0, 0n, { minBytes, maxWaitMs }));
      const what = `milliseconds until the response to a Fetch with min_bytes ${minBytes}, max_wait ${maxWaitMs}`;
      expect('FET-007.2', elapsedMs, what, { compares: 'duration', consequence: 'timing' }).atMost(promptMs);
    });

    // One batch is less than min_bytes, so the Fetch gets it only after max_wait_ms.
    await client.store(topic, 0, oneRecord);
    const waitedMs = await millisecondsOf(async () => {
      const { errorCode, batches } = await client.fetch(topic, 0, 0n, { minBytes: 100_000, maxWaitMs: 400 });
      const what = 'error code and batches after max_wait_ms';
      expect('PURG-002.2', [errorCode, batches.length], what, ['error', 'records']).equals([
        errorCodes.NONE,
        1,
      ]);
    });
    expect('FET-007.1', waitedMs, 'milliseconds with less than min_bytes', 'duration').atLeast(399);

    // A broker that only ignores min_bytes still waits here, which shows that it has waiting requests.
    const atEndMs = await millisecondsOf(() => client.fetch(topic, 0, 1n, { minBytes: 1, maxWaitMs: 400 }));
    expect('PURG-002.1', atEndMs, 'milliseconds at the end of the log', 'duration').atLeast(399);

    // A Fetch waits for two batches, and the append of the second one ends its wait.
    const version = client.version('Fetch', 12);
    const limits = { minBytes: oneRecord.length * 2, maxWaitMs: longWaitMs };
    const fetch = dataRequests.fetchBody(version, { topic, id, partition: 0, offset: 0n, ...limits });
    await connection.send('Fetch', version, fetch);
    const early = await connection.receiveFrame(300);
    expect('FET-007.1', early.kind, 'result after one of the two batches that min_bytes requires')
      .equals('timeout')
      .orStop();

    await client.store(topic, 0, oneRecord);
    const reply = await connection.receive(promptMs);
    const response = expectResponse(expect, 'FET-021', reply, 'response after the second batch');
    const { batches } = dataRequests.readFetch(response);
    expect('FET-007.1', contents(batches).length, 'records in the response').atLeast(2);
    evidence('woken');
  },
});
