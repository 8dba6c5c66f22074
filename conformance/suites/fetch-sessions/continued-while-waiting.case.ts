import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { openFetchSession, sessionBody, sessionResultOf } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { longWaitMs, patienceMs } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'fetch-sessions/continued-while-waiting',
  why: 'A client that abandoned a request must not lose the partitions of its late response.',
  checks: ['FSN-014'],
  apis: { Fetch: 7 },
  minEvidence: { refused: 1 },

  async run({ client, expect, evidence, topicName, untestable }) {
    // While a Fetch with epoch 1 waits for records, the session continues with epoch 2 on another connection.
    // When a record arrives, the first Fetch must fail.
    const topic = topicName();
    await client.createTopic(topic);
    const session = await openFetchSession(client, untestable, { read: [{ topic, offset: 0n }] });
    const waiting = await client.connect();
    const body = await sessionBody(client, { id: session.id, epoch: 1 }, { maxWaitMs: longWaitMs });
    await waiting.send('Fetch', client.version('Fetch', 12), body);
    session.epoch = 2;
    // Epoch 2 is refused until the broker has read the request with epoch 1.
    await client.waitFor(
      preparation('the broker to accept epoch 2'),
      () => session.fetch(),
      ({ errorCode }) => errorCode === NONE,
      { timeoutMs: 5_000, intervalMs: 25 },
    );
    await fillPartition(client, topic, { batches: 1, recordsEach: 1 });
    const response = expectResponse<'Fetch'>(
      expect,
      'FSN-014',
      await waiting.receive(patienceMs),
      'the waiting Fetch',
    );
    const { errorCode, partitions } = sessionResultOf(response);
    expect('FSN-014', errorCode, 'error code').isError('INVALID_FETCH_SESSION_EPOCH');
    expect('FSN-014', partitions.size, 'partitions in the response').equals(0);
    evidence('refused');
    await session.close();
  },
});
