import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { CompactedTopic, keyedRows, recordOffsets } from '../../testkit/records/compacted-topic.ts';

const hourMs = 3_600_000n;

export default defineCase({
  id: 'compaction/maximum-lag',
  why: 'Data that has to be deleted within a fixed time cannot wait until the log is dirty enough.',
  checks: ['CMP-012', 'CMP-011'],
  since: '2.3',
  waitsFor: ['compaction'],

  async run(context) {
    // With a dirty ratio of 1, only max.compaction.lag.ms starts a cleaning. A log is cleaned if a dirty
    // segment has records older than the lag. It is left alone if its dirty records are all younger.
    const { client, expect, topicName } = context;
    const now = await wallClock(client);
    const configs = { 'min.cleanable.dirty.ratio': '1', 'max.compaction.lag.ms': String(hourMs) };
    const young = await CompactedTopic.create(context, topicName('young'), configs);
    await young.send(keyedRows(20, 2, 'young'));
    await young.closeSegment();
    const old = await CompactedTopic.create(context, topicName('old'), configs);
    const recordsAged = (age: bigint) =>
      ['a', 'b', 'a', 'b'].map((key, n) => ({ key, value: `v${age}-${n}`, timestamp: now - age }));
    await old.sendRecords(recordsAged(3n * hourMs));
    await old.sendRecords(recordsAged(3n * hourMs - 1n));
    old.closedBelow = BigInt(old.sent.length);
    // Only the time between the records makes the segment roll; without that the old records are never
    // cleaned.
    await old.sendRecords(recordsAged(0n));
    await old.expectCleaned('CMP-012', 'remaining offsets of records that are older than the lag');
    const cleanedOnce = old.survivingOffsets;
    await old.closeSegment();

    // The old records are not in the first segment of this log. Its cleaning also shows that the cleaner has
    // run again.
    const behind = await CompactedTopic.create(context, topicName('behind'), configs);
    await behind.sendRecords(recordsAged(0n));
    await behind.closeSegment();
    await behind.sendRecords(recordsAged(3n * hourMs));
    await behind.closeSegment();
    await behind.expectCleaned('CMP-012', 'remaining offsets if old records follow young ones');
    const found = recordOffsets(await old.read());
    expect('CMP-011', found, 'remaining offsets if only the clean part has old records').equals([
      ...cleanedOnce,
      old.closedBelow,
    ]);
    const left = (await young.read()).flatMap(({ records }) => records).length;
    expect('CMP-011', left, 'remaining records that are younger than the lag').equals(young.sent.length);
  },
});
