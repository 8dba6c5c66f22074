import { defineCase } from '../../case.ts';
import { listOffsetsBody, readListOffset } from '../../driver/client/data-requests.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { expectFrame, expectResponse } from '../../testkit/records/replies.ts';
import { aBatch, sendProduce } from '../../testkit/records/waiting-fetch.ts';
import { decodeResponse } from '../../wire/request.ts';

export default defineCase({
  id: 'requests/effects-in-order',
  why: 'The effects of a request are visible to the next one on the same connection.',
  checks: ['PIPE-001'],
  apis: { ListOffsets: 1 },
  axes: { acks: [0, 1, -1] },
  minEvidence: { rounds: 10 },

  async run({ client, expect, evidence, axis, topicName, untestable }) {
    const topic = topicName();
    const acks = Number(axis.acks);
    await client.createTopic(topic);

    const list = client.version('ListOffsets', 7);
    const records = await aBatch(client);
    const connection = await client.connect();
    for (let round = 1n; round <= 10n; round++) {
      const produceId = await sendProduce(client, connection, { topic, records, acks });
      await connection.send(
        'ListOffsets',
        list,
        listOffsetsBody(list, { topic, partition: 0, timestamp: offsetSpec.latest }),
      );
      if (acks !== 0) expectResponse(expect, 'PIPE-001', await connection.receive(), 'response to Produce');
      const frame = expectFrame(
        expect,
        'PIPE-001',
        await connection.receiveFrame(),
        'response to ListOffsets',
      );
      const correlationId = new DataView(frame.buffer, frame.byteOffset).getInt32(0);
      if (correlationId === produceId) untestable('the broker responds to a Produce with acks=0 (PRD-001)');
      const { offset } = readListOffset(decodeResponse('ListOffsets', list, frame).body, list);
      expect('PIPE-001.2', offset, `log end after ${round} batches`).equals(round);
      evidence('rounds');
    }
  },
});
