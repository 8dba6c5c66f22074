import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { CompactedTopic, keyedRows, recordOffsets } from '../../testkit/records/compacted-topic.ts';

const hourMs = 3_600_000n;

export default defineCase({
  id: 'compaction/young-in-between',
  why: 'In a later round too, one young record protects its segment and all after it, but none before it.',
  checks: ['CMP-003', 'CMP-019'],
  waitsFor: ['compaction'],

  async run(context) {
    // After two cleanings, append old records, then a segment with one record younger than
    // min.compaction.lag.ms, then old records again. Only the part before that segment is cleaned.
    const { client, expect, topicName } = context;
    const log = await CompactedTopic.create(context, topicName(), {
      'min.compaction.lag.ms': String(hourMs),
    });
    const now = await wallClock(client);
    const old = now - 3n * hourMs;
    const segment = async (timestamps: readonly bigint[]): Promise<bigint> => {
      const first = log.sent.length;
      for (const timestamp of timestamps)
        await log.sendRecords([{ key: 'k', value: `${log.sent.length}`, timestamp }]);
      await log.closeSegment(old);
      return log.sent[first]!.offset;
    };
    for (const round of [1, 2]) {
      await segment([old, old]);
      await log.expectCleaned('CMP-019', `remaining offsets of old records after round ${round}`);
    }
    await segment([old, old]);
    // This record has its own key, because a broker may begin another segment after it.
    const firstProtected = await log.sendRecords([{ key: 'once', value: 'old', timestamp: old }]);
    await segment([now, old]);
    await segment([old, old]);
    log.closedBelow = firstProtected;

    // Another topic shows that the cleaner has run.
    const control = await CompactedTopic.create(context, topicName('control'));
    for (const round of [1, 2]) {
      await control.cleanRound(
        'CMP-019',
        keyedRows(30, 3, round),
        'remaining offsets in a topic without a lag',
      );
    }
    const wanted = log.survivingOffsets;
    const batches = await log.readUntil(({ length }) => length <= wanted.length);
    const found = recordOffsets(batches);
    const isLate = (offset: bigint): boolean => offset >= firstProtected;
    const isEarly = (offset: bigint): boolean => offset < firstProtected;
    expect('CMP-003.1', found.filter(isLate), 'offsets from the young segment on', 'cleaned-log').equals(
      wanted.filter(isLate),
    );
    const lost = wanted.filter((offset) => isEarly(offset) && !found.includes(offset));
    expect(
      'CMP-003.2',
      lost,
      'offsets that were removed for a record that is not cleaned',
      'lost-records',
    ).equals([]);
    expect('CMP-019', found.filter(isEarly), 'offsets before the young segment').equals(
      wanted.filter(isEarly),
    );
  },
});
