import { defineCase } from '../../case.ts';
import { sendFetch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'purgatory/not-late',
  why: `Consumers plan around max_wait_ms. The best of several attempts counts, so that a busy machine does not
    matter.`,
  checks: ['PURG-003'],
  axes: { waitMs: [30, 450] },
  minEvidence: { timeouts: 5 },

  async run({ client, expect, evidence, axis, topicName }) {
    const waitMs = Number(axis.waitMs);
    const topic = topicName();
    await client.createTopic(topic);
    const connection = await client.connect();
    const allowedMs = waitMs + 100;
    let least = Number.POSITIVE_INFINITY;
    // At least five attempts, and more until one is in time. A wrong timer is late every time.
    for (let i = 0; i < 5 || (least > allowedMs && i < 40); i++) {
      const { monotonicMs: begin } = await client.now();
      await sendFetch(client, connection, { topic, maxWaitMs: waitMs });
      const reply = await connection.receive();
      expect('PURG-003', reply, 'answer').isAnswer().orStop();
      least = Math.min(least, (await client.now()).monotonicMs - begin);
      evidence('timeouts');
    }
    expect('PURG-003', least, 'shortest time until the response, in milliseconds').atMost(allowedMs);
  },
});
