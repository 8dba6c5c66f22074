import { defineCase } from '../../case.ts';
import { listOffsetsBody, produceBody, readListOffset } from '../../driver/data-requests.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { buildBatch } from '../../wire/batch.ts';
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
    const produce = client.version('Produce', 12);
    const list = client.version('ListOffsets', 7);
    const timestamp = await wallClock(client);
    const records = buildBatch({ records: [{ value: 'x', timestamp }] });
    const connection = await client.connect();
    for (let round = 1n; round <= 10n; round++) {
      const produceId = await connection.send(
        'Produce',
        produce,
        produceBody(produce, { topic, id: '', partition: 0, records, acks }),
      );
      await connection.send(
        'ListOffsets',
        list,
        listOffsetsBody(list, { topic, partition: 0, timestamp: -1n }),
      );
      if (acks !== 0)
        expect('PIPE-001', await connection.receive(), 'answer to Produce')
          .isAnswer()
          .orStop();
      const reply = await connection.receiveFrame();
      expect('PIPE-001', reply, 'answer to ListOffsets').isAnswer().orStop();
      if (reply.kind !== 'frame') return;
      const answered = new DataView(reply.frame.buffer, reply.frame.byteOffset).getInt32(0);
      if (answered === produceId) untestable('the broker answers a Produce with acks=0 (PRD-001)');
      const { offset } = readListOffset(decodeResponse('ListOffsets', list, reply.frame).body, list);
      expect('PIPE-001', offset, `log end after ${round} batches`).equals(round);
      evidence('rounds');
    }
  },
});
