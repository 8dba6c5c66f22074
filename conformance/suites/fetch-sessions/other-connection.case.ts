import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { ClientSession, fetchInSession } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch-sessions/other-connection',
  why: 'A client that reconnects continues with its session.',
  checks: ['FSN-009'],
  apis: { Fetch: 7 },

  async run({ client, expect, topicName, untestable }) {
    const topic = topicName();
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 1, recordsEach: 1 });
    const first = await client.connect();
    const opening = await fetchInSession(
      client,
      { id: 0, epoch: 0 },
      { read: [{ topic, offset: 0n }] },
      first,
    );
    if (opening.sessionId === 0) untestable('the broker created no fetch session');
    const session = new ClientSession(client, client.version('Fetch', 12), opening);

    for (const when of ['while its connection is open', 'after its connection was closed']) {
      const next = await session.fetch({}, await client.connect());
      expect('FSN-009', [next.errorCode, next.sessionId], `error code and session id ${when}`, [
        'error',
      ]).equals([NONE, session.id]);
      expect('FSN-009', next.partitions.get(`${topic}-0`)?.offsets, `offsets ${when}`, 'records').equals([
        0n,
      ]);
      await first.close();
    }
    await session.close();
  },
});
