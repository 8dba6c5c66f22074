import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client.ts';
import { fetchBody, readFetch } from '../../driver/data-requests.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { longWaitMs, patienceMs } from '../../testkit/records/waiting-fetch.ts';
import { buildBatch } from '../../wire/batch.ts';

const waiting = 50;

export default defineCase({
  id: 'requests/waiting-holds-no-handler',
  why: 'More waiting consumers than handler threads must not block other clients.',
  checks: ['PIPE-002'],
  minEvidence: { parked: waiting },

  async run({ client, expect, evidence, topicName, untestable }) {
    const topic = topicName();
    await client.createTopic(topic);
    const version = client.version('Fetch', 12);
    const body = fetchBody(version, { topic, id: '', partition: 0, offset: 0n, maxWaitMs: longWaitMs });
    const parked: Connection[] = [];
    for (let i = 0; i < waiting; i++) {
      const connection = await client.connect();
      await connection.send('Fetch', version, body);
      parked.push(connection);
    }
    const other = await client.connect();
    const metadata = client.version('Metadata', 8);
    for (let i = 0; i < 3; i++) {
      const reply = await other.tryRequest('Metadata', metadata, { topics: [] }, { timeoutMs: patienceMs });
      expect('PIPE-002', reply, `Metadata while ${waiting} Fetch requests wait`).isAnswer().orStop();
    }
    const timestamp = await wallClock(client);
    await client.store(topic, 0, buildBatch({ records: [{ value: 'x', timestamp }] }));
    for (const [i, connection] of parked.entries()) {
      const reply = await connection.receive(patienceMs);
      if (reply.kind !== 'answer')
        return untestable(`Fetch ${i} was not answered after the append (PURG-004)`);
      expect('PIPE-002', readFetch(reply.body).errorCode, 'error code').equals(NONE);
      evidence('parked');
    }
  },
});
