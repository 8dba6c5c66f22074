import { defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { readFetch } from '../../driver/client/data-requests.ts';
import { longWaitMs, oneRecordBatch, patienceMs, sendFetch } from '../../testkit/records/waiting-fetch.ts';

const waiting = 50;

export default defineCase({
  id: 'requests/waiting-holds-no-handler',
  why: 'More waiting consumers than handler threads must not block other clients.',
  checks: ['PIPE-002'],
  minEvidence: { parked: waiting },

  async run({ client, expect, evidence, topicName, untestable }) {
    const topic = topicName();
    await client.createTopic(topic);

    const consumers: Connection[] = [];
    for (let i = 0; i < waiting; i++) {
      const connection = await client.connect();
      await sendFetch(client, connection, { topic, maxWaitMs: longWaitMs });
      consumers.push(connection);
    }
    const other = await client.connect();
    const metadata = client.version('Metadata', 8);
    for (let i = 0; i < 3; i++) {
      const reply = await other.tryRequest('Metadata', metadata, { topics: [] }, { timeoutMs: patienceMs });
      expect('PIPE-002', reply, `Metadata while ${waiting} Fetch requests wait`).isAnswer().orStop();
    }
    await client.store(topic, 0, await oneRecordBatch(client));
    for (const [i, connection] of consumers.entries()) {
      const reply = await connection.receive(patienceMs);
      if (reply.kind !== 'answer')
        return untestable(`Fetch ${i} got no response after the append (PURG-004)`);
      expect('PIPE-002', readFetch(reply.body).errorCode, 'error code').isError('NONE');
      evidence('parked');
    }
  },
});
