import { defineCase } from '../../case.ts';
import { longWaitMs, sendFetch } from '../../testkit/records/waiting-fetch.ts';

const idleMs = 4_000;

export default defineCase({
  id: 'requests/idle-connections',
  why: 'Connections of crashed clients must not accumulate, and connections in use must stay open.',
  checks: ['PIPE-007'],
  needs: ['time'],
  config: { 'connections.max.idle.ms': String(idleMs) },
  minEvidence: { closed: 3, kept: 4 },

  async run({ client, expect, evidence, topicName, untestable }) {
    const topic = topicName();
    await client.createTopic(topic);
    const silent = await client.connect();
    const idle = await client.connect();
    const used = await client.connect();
    await idle.call('ApiVersions', 0, {});
    await used.call('ApiVersions', 0, {});
    const waiting = await client.connect();
    await sendFetch(client, waiting, { topic, maxWaitMs: longWaitMs });
    for (let i = 0; i < 4; i++) {
      const { monotonicMs } = await client.now();
      const young = await client.connect();
      await client.sleep(1_500);
      const awayMs = (await client.now()).monotonicMs - monotonicMs;
      // If the machine paused, the connection was idle and may have been closed correctly.
      if (awayMs >= idleMs - 1_000) untestable(`a pause of 1.5 s took ${Math.round(awayMs)} ms`);
      const reply = await used.tryRequest('ApiVersions', 0, {});
      expect('PIPE-007', reply, 'a connection used every 1.5 s of an allowed 4 s').isAnswer().orStop();
      const first = await young.tryRequest('ApiVersions', 0, {});
      expect('PIPE-007', first, 'a connection that sends its first byte after 1.5 s').isAnswer().orStop();
      evidence('kept');
    }
    for (const [connection, what] of [
      [silent, 'a connection that never sent a byte'],
      [idle, 'a connection that was used once'],
      [waiting, 'a connection that only waits for a Fetch response'],
    ] as const) {
      const reply = await connection.receiveFrame(30_000);
      if (expect('PIPE-007', reply, what).isClosed().passed) evidence('closed');
    }
    await client.expectAlive();
  },
});
