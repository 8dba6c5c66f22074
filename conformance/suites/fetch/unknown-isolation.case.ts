import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch/unknown-isolation',
  why: 'With a guessed isolation level a consumer could read aborted records.',
  checks: ['FET-020'],
  axes: { version: { api: 'Fetch', from: 4, to: 12 }, level: [2, 7, -1] },

  async run({ client, expect, axis, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 1, recordsEach: 2 });
    const version = Number(axis.version);
    const asked = { topic, id: '', partition: 0, offset: 0n, isolationLevel: Number(axis.level) };
    const connection = await client.connect();
    const reply = await invalidRequest(
      'FET-020',
      'Fetch',
      connection.tryRequest('Fetch', version, fetchBody(version, asked)),
    );
    if (reply.kind === 'answer') {
      expect('FET-020', readFetch(reply.body).errorCode, 'error code', 'error').notEquals(NONE);
    } else {
      expect('FET-020', reply, 'a response with an error, or a closed connection').isClosed();
    }
    await client.expectAlive();
  },
});
