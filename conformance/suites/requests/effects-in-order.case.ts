/**
 * Sends Produce and then ListOffsets on one connection, without waiting in between. The broker handles them
 * in this order, so the latest offset includes the batch that was just sent, also with acks=0.
 */
import { defineCase } from '../../case.ts';
import * as dataRequests from '../../driver/client/data-requests.ts';
import { unexpected } from '../../driver/endings.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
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
    const { topicId: id } = await client.createTopic(topic);

    const listVersion = client.version('ListOffsets', 7);
    const latest = dataRequests.listOffsetsBody(listVersion, {
      topic,
      partition: 0,
      timestamp: offsetSpec.latest,
    });
    const records = batch([{ value: 'x', timestamp: await wallClock(client) }]);
    const connection = await client.connect();
    const produceVersion = client.version('Produce', 12);
    const produce = dataRequests.produceBody(produceVersion, { topic, id, partition: 0, records, acks });

    for (let sent = 1n; sent <= 10n; sent++) {
      const produceId = await connection.send('Produce', produceVersion, produce);
      await connection.send('ListOffsets', listVersion, latest);
      if (acks !== 0) expectResponse(expect, 'PIPE-001', await connection.receive(), 'response to Produce');

      // The frame is read raw, because a broker that responds to acks=0 violates another requirement.
      const reply = await connection.receiveFrame();
      expect('PIPE-001', reply, 'response to ListOffsets').isAnswer().orStop();
      const frame = reply.kind === 'frame' ? reply.frame : unexpected('no-answer', 'response to ListOffsets');
      const correlationId = new DataView(frame.buffer, frame.byteOffset).getInt32(0);
      if (correlationId === produceId) untestable('the broker responds to a Produce with acks=0 (PRD-001)');

      const { body } = decodeResponse('ListOffsets', listVersion, frame);
      const { offset } = dataRequests.readListOffset(body, listVersion);
      expect('PIPE-001.2', offset, `log end after ${sent} batches`).equals(sent);
      evidence('rounds');
    }
  },
});
