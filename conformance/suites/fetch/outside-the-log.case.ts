import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fewVersions, versionAt } from '../../testkit/cluster/versions.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch/outside-the-log',
  why: 'A consumer with an invalid offset needs an error; one at the end of the log waits for records.',
  checks: ['FET-001', 'FET-009', 'WIRE-021'],
  axes: { version: fewVersions },

  async run({ client, expect, axis, topicName, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 2, recordsEach: 3 });
    const version = versionAt(client, 'Fetch', axis.version);
    await eachExample([-1n, -2n, 7n, 9_223_372_036_854_775_807n], async (offset) => {
      const result = await client.fetch(topic, 0, offset, { version, maxWaitMs: 500 });
      const trigger = offset < 0n ? 'invalid' : 'ordinary';
      expect('FET-001', result.errorCode, `error code at offset ${offset}`, { trigger }).isError(
        'OFFSET_OUT_OF_RANGE',
      );
      expect('FET-001.1', result.records.length, `bytes of records at offset ${offset}`, 'detail').equals(0);
      expect('WIRE-021', result.highWatermark, `high watermark at offset ${offset}`).equals(-1n);
    });
    const atTheEnd = await client.fetch(topic, 0, 6n, { version, maxWaitMs: 0 });
    expect('FET-001.2', [atTheEnd.errorCode, atTheEnd.records.length], 'error code and bytes at the end', [
      'error',
      'other',
    ]).equals([NONE, 0]);
    expect('FET-009.1', atTheEnd.highWatermark, 'high watermark').equals(6n);
    expect('FET-009.1', atTheEnd.lastStableOffset, 'last stable offset').equals(6n);
    if (version >= 5) expect('FET-009.1', atTheEnd.logStartOffset, 'log start offset').equals(0n);
    await client.expectAlive();
  },
});
