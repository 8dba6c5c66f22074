import { defineCase } from '../../case.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'offsets/both-ends',
  why: `A consumer that starts at "latest" and a tool that computes its lag have to use the same offset.`,
  checks: ['LOF-001', 'LOF-002', 'LOF-021'],
  axes: { version: { api: 'ListOffsets', from: 1 } },
  minEvidence: { compared: 4 },

  async run({ client, expect, axis, evidence, topicName, eachExample }) {
    // In an empty and in a filled log, the latest and earliest offsets from ListOffsets must agree with the
    // bounds that Fetch reports.
    const topic = topicName();
    await client.createTopic(topic);
    const version = Number(axis.version);
    for (const records of [0, 4]) {
      if (records > 0) await fillPartition(client, topic, { batches: 2, recordsEach: 2 });
      await eachExample(version >= 2 ? [0, 1] : [0], async (isolationLevel) => {
        const fetched = await client.fetch(topic, 0, 0n, { isolationLevel, maxWaitMs: 0 });
        const bound = isolationLevel === 0 ? fetched.highWatermark : fetched.lastStableOffset;
        const latest = await client.listOffset(topic, 0, offsetSpec.latest, { version, isolationLevel });
        const where = `with ${records} records, isolation level ${isolationLevel}`;
        expect('LOF-001.1', latest.errorCode, `error code of −1 ${where}`).isError('NONE');
        expect(
          'LOF-001.2',
          latest.offset,
          `latest offset of a log ${where}, compared with the high watermark from Fetch`,
        ).equals(bound);
        expect('LOF-001.1', latest.offset, `latest offset of a log ${where}`).equals(BigInt(records));
        expect(
          'LOF-021',
          latest.timestamp,
          `timestamp in the response for the latest offset ${where}`,
          'detail',
        ).equals(-1n);
        evidence('compared');
      });
      const earliest = await client.listOffset(topic, 0, offsetSpec.earliest, { version });
      const fetched = await client.fetch(topic, 0, earliest.offset, { maxWaitMs: 0 });
      expect('LOF-002.1', earliest.errorCode, 'error code for the earliest offset').isError('NONE');
      expect(
        'LOF-021',
        earliest.timestamp,
        'timestamp in the response for the earliest offset',
        'detail',
      ).equals(-1n);
      if (fetched.logStartOffset !== -1n)
        expect(
          'LOF-002.1',
          earliest.offset,
          'earliest offset, compared with the log start offset from Fetch',
        ).equals(fetched.logStartOffset);
      expect('LOF-002.1', earliest.offset, 'earliest offset', 'log-start').equals(0n);
      expect('LOF-002.2', fetched.errorCode, 'error code of a fetch at earliest').isError('NONE');
      evidence('compared');
    }
  },
});
