import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { readFetch } from '../../driver/client/data-requests.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { sendFetch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'purgatory/not-early',
  why: 'A response before max_wait_ms makes clients send more requests.',
  checks: ['PURG-002'],
  // The longest wait comes first: on a slow broker a short one passes however early its timer is.
  axes: { waitMs: [900, 401, 400, 399, 150, 21, 20, 19, 1] },
  minEvidence: { timeouts: 3 },

  async run({ client, expect, evidence, axis, topicName }) {
    const waitMs = Number(axis.waitMs);
    const topic = topicName();
    await client.createTopic(topic);
    const connection = await client.connect();
    for (let i = 0; i < 3; i++) {
      const { monotonicMs: begin } = await client.now();
      await sendFetch(client, connection, { topic, maxWaitMs: waitMs });
      const reply = await connection.receive();
      const elapsed = (await client.now()).monotonicMs - begin;
      const response = expectResponse(expect, 'PURG-002', reply, 'answer');
      // One millisecond for two clocks that each round down.
      expect('PURG-002.1', elapsed, 'milliseconds until the response', 'duration').atLeast(waitMs - 1);
      const { errorCode, records } = readFetch(response);
      expect('PURG-002.2', [errorCode, records.length], 'error code and bytes of records', [
        'error',
        'other',
      ]).equals([NONE, 0]);
      evidence('timeouts');
    }
  },
});
