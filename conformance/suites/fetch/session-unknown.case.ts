import { defineCase } from '../../case.ts';
import { fetchBody } from '../../driver/client/data-requests.ts';

export default defineCase({
  id: 'fetch/session-unknown',
  why: 'A client whose session was evicted has to send its full list of partitions again.',
  checks: ['FET-026'],
  apis: { Fetch: 7 },
  axes: { version: { api: 'Fetch', from: 7 } },

  async run({ client, expect, axis, topicName }) {
    const topic = topicName();
    const { topicId: id } = await client.createTopic(topic);
    const version = Number(axis.version);
    const body = fetchBody(version, { topic, id, partition: 0, offset: 0n, maxWaitMs: 0 });
    const answer = await client.call('Fetch', version, { ...body, sessionId: 77, sessionEpoch: 3 });
    expect('FET-026', answer.errorCode, 'error code').isError('FETCH_SESSION_ID_NOT_FOUND').orStop();
    expect
      .undeclared('WIRE-021.2', [answer.sessionId, answer.responses], 'session id and topics')
      .equals([0, []]);
    await client.expectAlive();
  },
});
