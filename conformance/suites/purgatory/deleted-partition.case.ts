import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { readFetch } from '../../driver/client/data-requests.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import {
  longWaitMs,
  patienceMs,
  requireWaitingFetch,
  sendFetch,
} from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'purgatory/deleted-partition',
  why: 'No records will ever be appended to a deleted partition.',
  checks: ['PURG-008'],
  apis: { DeleteTopics: 0 },
  minEvidence: { woken: 1 },

  async run(context) {
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const connection = await client.connect();
    await sendFetch(client, connection, { topic, maxWaitMs: longWaitMs });
    await requireWaitingFetch(context, connection, topic);
    await client.deleteTopic(topic);
    const reply = await connection.receive(patienceMs);
    const response = expectResponse(expect, 'PURG-008', reply, 'Fetch of a partition that was deleted');
    expect('PURG-008', readFetch(response).errorCode, 'error code', 'error').notEquals(NONE);
    evidence('woken');
    await client.expectAlive();
  },
});
