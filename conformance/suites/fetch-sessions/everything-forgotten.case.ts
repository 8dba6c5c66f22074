import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { openFetchSession } from '../../testkit/records/fetch-session.ts';

export default defineCase({
  id: 'fetch-sessions/everything-forgotten',
  why: 'A session without partitions has nothing to wait for and occupies a slot.',
  checks: ['FSN-011'],
  apis: { Fetch: 7 },

  async run({ client, expect, topicName, untestable }) {
    const topic = topicName();
    await client.createTopic(topic);
    const session = await openFetchSession(client, untestable, { read: [{ topic, offset: 0n }] });
    const last = await session.fetch({ forget: [{ topic }], maxWaitMs: 1_000 });
    expect('FSN-011', [last.errorCode, last.sessionId], 'error code and session id', ['error']).equals([
      NONE,
      0,
    ]);
    const next = await session.fetch();
    expect('FSN-011', next.errorCode, 'error code of the next Fetch').isError('FETCH_SESSION_ID_NOT_FOUND');
  },
});
