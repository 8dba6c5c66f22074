import { defineCase } from '../../case.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { CompactedTopic, segmentBytes } from '../../testkit/records/compacted-topic.ts';
import { expectFoundByTime } from './found-by-time.ts';

/**
 * The timestamps of each batch, in tens of milliseconds after the first. They do not always rise: after the
 * first cleaning, the last batch begins before a remaining record of an earlier one.
 */
const batches = [
  [0, 1, 2],
  [5, 3, 4],
  [6, 7, 12],
  [8, 9, 10],
  [11, 19, 13],
  [14, 16, 17],
  [18, 20, 15],
];

/**
 * The records that each round replaces, by their timestamps above: first, last and latest records of batches,
 * and a whole batch.
 */
const replacedInRounds = [
  [0, 5, 12, 14, 16, 17],
  [1, 2, 8, 15, 19],
];

/**
 * Timestamps after the modification time of every segment avoid the known bug of
 * `compaction/search-past-empty-segment`.
 */
const aheadMs = 1_800_000n;

export default defineCase({
  id: 'compaction/search-by-time',
  why: 'A consumer that starts at a time must not miss a record because its segment was cleaned.',
  checks: ['LOF-003', 'CMP-019'],
  waitsFor: ['compaction'],

  async run(context) {
    // After each of two cleanings, ListOffsets for every timestamp finds the first remaining record at or
    // after it.
    const log = await CompactedTopic.create(context, context.topicName(), {}, segmentBytes, {
      optionalConfigs: { 'index.interval.bytes': '1' },
    });
    const first = (await wallClock(context.client)) + aheadMs;
    const timeOf = (step: number): bigint => first + 10n * BigInt(step);
    for (const [at, steps] of batches.entries()) {
      // The batch of a tombstone gets another base timestamp.
      await log.sendRecords(
        steps.map((step) => ({
          key: `k${step}`,
          value: step === 9 ? null : 'first',
          timestamp: timeOf(step),
        })),
      );
      if (at === 3) await log.closeSegment(first);
    }
    for (const [round, replaced] of replacedInRounds.entries()) {
      const [last, when] = [21 + round, `after round ${round + 1}`];
      const timestamp = timeOf(last);
      await log.sendRecords(replaced.map((step) => ({ key: `k${step}`, value: 'second', timestamp })));
      await log.closeSegment(timestamp);
      await log.expectCleaned('CMP-019', `remaining offsets ${when}`);
      await context.eachExample(numberRange(0, last + 1), async (step) => {
        await expectFoundByTime(
          context,
          log,
          timeOf(step),
          `${10 * step} ms after the first record, ${when}`,
        );
      });
    }
  },
});
