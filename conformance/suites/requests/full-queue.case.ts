import { defineCase } from '../../case.ts';
import { readProduce } from '../../driver/client/data-requests.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { oneRecordBatch, sendProduce } from '../../testkit/records/waiting-fetch.ts';

const clients = 30;
const requestsEach = 5;

export default defineCase({
  id: 'requests/full-queue',
  why: 'With a full request queue the broker slows down its clients and loses no request.',
  checks: ['PIPE-003'],
  config: { 'socket.request.max.bytes': '100000', 'queued.max.requests': '1', 'num.io.threads': '1' },
  minEvidence: { recordsAcknowledged: clients * requestsEach },

  async run({ client, expect, evidence, topicName }) {
    const topic = topicName();
    await client.createTopic(topic);

    const records = await oneRecordBatch(client, new Uint8Array(20_000));

    const connections = await Promise.all(Array.from({ length: clients }, () => client.connect()));
    for (let i = 0; i < requestsEach; i++) {
      await Promise.all(connections.map((connection) => sendProduce(client, connection, { topic, records })));
    }
    const offsets = new Set<bigint>();
    for (const connection of connections) {
      for (let i = 0; i < requestsEach; i++) {
        const response = expectResponse(
          expect,
          'PIPE-003',
          await connection.receive(),
          'response to a queued Produce',
        );
        const { errorCode, baseOffset } = readProduce(response);
        expect('PIPE-003', errorCode, 'error code').isError('NONE');
        offsets.add(baseOffset);
        evidence('recordsAcknowledged');
      }
    }
    expect('PIPE-003', offsets.size, 'number of different offsets').equals(clients * requestsEach);
  },
});
