import { defineCase } from '../../case.ts';
import { CompactedTopic, keyedRows, recordOffsets } from '../../testkit/records/compacted-topic.ts';

const hourMs = 3_600_000;

export default defineCase({
  id: 'compaction/clean-enough',
  why: 'Each cleaning copies the whole log, so a log below the configured dirty ratio is left alone.',
  checks: ['CMP-011', 'CMP-019'],
  waitsFor: ['compaction'],
  minEvidence: { leftAlone: 20, rounds: 5 },

  async run(context) {
    // After a first cleaning, 20 dirty records follow about 200 clean ones. That is below the ratio of 0.6,
    // so they stay. When a segment of 500 more is closed, the log is cleaned.
    const { client, expect, evidence, topicName } = context;
    const configs = { 'min.cleanable.dirty.ratio': '0.6', 'segment.ms': String(hourMs) };
    const table = await CompactedTopic.create(context, topicName('dirty'), configs, 1_048_576);
    const now = Math.floor((await client.now()).wallMs);
    /** Sends records that begin a new segment, because they are more than segment.ms later than the last. */
    const segment = async (hoursAgo: number, rows: ReturnType<typeof keyedRows>): Promise<void> => {
      table.closedBelow = BigInt(table.sent.length);
      const timestamp = BigInt(now - hoursAgo * hourMs);
      await table.sendRecords(rows.map(([key, value]) => ({ key, value, timestamp })));
    };
    await segment(9, [...keyedRows(200, 200, 'once', 'only'), ...keyedRows(50, 2, 'first')]);
    await segment(6, keyedRows(20, 2, 'few'));
    await table.expectCleaned('CMP-019', 'remaining offsets of a log that is dirty from its beginning');
    evidence('rounds');
    await segment(3, keyedRows(500, 2, 'many'));

    // Another topic shows that the cleaner has run more than once.
    const control = await CompactedTopic.create(context, topicName('control'));
    for (let round = 0; round < 3; round++) {
      await control.cleanRound(
        'CMP-019',
        keyedRows(30, 3, round),
        'remaining offsets in a topic with another ratio',
      );
      evidence('rounds');
    }
    // The first segment had the offsets below 250.
    const dirty = table.sent.filter(({ offset }) => offset >= 250n && offset < table.closedBelow);
    const found = recordOffsets(await table.read());
    expect(
      'CMP-011',
      found.filter((offset) => offset >= 250n && offset < table.closedBelow),
      'offsets in the dirty part of a log below min.cleanable.dirty.ratio',
    ).equals(dirty.map(({ offset }) => offset));
    evidence('leftAlone', dirty.length);
    await segment(0, keyedRows(1, 1, 'end'));
    await table.expectCleaned('CMP-019', 'remaining offsets when it is dirty enough');
    evidence('rounds');
  },
});
