import { NONE, OFFSET_OUT_OF_RANGE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { createInSmallSegments } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { sizedBatch } from '../../testkit/records/batches.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { afterRetention, earliestOffset } from '../../testkit/records/retention.ts';

const [segmentBytes, batchBytes, batches, fetches] = [1_100_000, 500_000, 16, 6];

export default defineCase({
  id: 'retention/in-flight',
  why: 'Segments can be deleted while a response with their records is being sent.',
  checks: ['RET-008'],
  apis: { DeleteRecords: 0 },
  waitsFor: ['retention'],
  minEvidence: { answers: 6 },

  async run(context) {
    // Send six large Fetch requests without reading the responses, and delete their segments. Each response
    // must then have intact batches, or OFFSET_OUT_OF_RANGE.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    // After file.delete.delay.ms Kafka closes the files, and with them the connections of slow consumers.
    const configs = { 'retention.ms': '-1', 'file.delete.delay.ms': '600000' };
    await createInSmallSegments(context, topic, segmentBytes, { configs });
    for (let at = 0; at < batches; at++) {
      await client.store(topic, 0, sizedBatch(batchBytes, await wallClock(client)));
    }
    const version = client.version('Fetch', 12);
    const connection = await client.connect();
    const asked = { topic, id: '', partition: 0, partitionMaxBytes: 50_000_000 };
    for (let at = 0; at < fetches; at++) {
      await connection.send('Fetch', version, fetchBody(version, { ...asked, offset: BigInt(at) }));
    }
    await deleteRecords(client, topic, BigInt(batches - 1));
    await afterRetention(context);
    expect('RET-008.1', await earliestOffset(context, topic), 'earliest offset').equals(BigInt(batches - 1));
    for (let at = 0; at < fetches; at++) {
      const reply = await connection.receive(60_000);
      const response = expectResponse(
        expect,
        'RET-008',
        reply,
        `response ${at} on a connection that was not read`,
      );
      const answer = readFetch(response);
      evidence('answers');
      if (answer.errorCode === OFFSET_OUT_OF_RANGE) {
        expect('RET-008.1', answer.records.length, 'bytes of records with OFFSET_OUT_OF_RANGE').equals(0);
        continue;
      }
      const [first] = answer.batches;
      expect('RET-008.1', [answer.errorCode, first?.baseOffset], 'error code and first batch', [
        'error',
      ]).equals([NONE, BigInt(at)]);
      expect(
        'RET-008.1',
        answer.batches.every(({ crcValid }) => crcValid),
        'checksums of all batches',
      ).equals(true);
    }
    await client.expectAlive();
  },
});
