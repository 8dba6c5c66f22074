import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { CompactedTopic } from '../../testkit/records/compacted-topic.ts';
import { expectFoundByTime } from './found-by-time.ts';

export default defineCase({
  id: 'compaction/search-past-empty-segment',
  why: 'Cleaning can remove all records of a segment. A lookup by time must continue in the next one.',
  checks: ['LOF-003', 'CMP-019'],
  waitsFor: ['compaction'],

  async run(context) {
    const log = await CompactedTopic.create(context, context.topicName());
    const first = (await wallClock(context.client)) - 60_000n;
    // The records that close a segment have one key, and fill a segment each: the second replaces the first.
    await log.sendRecords([{ key: 'a', value: 'before', timestamp: first }]);
    await log.closeSegment(first);
    await log.sendRecords([{ key: 'b', value: 'after', timestamp: first + 10n }]);
    await log.closeSegment(first + 10n);
    await log.closeSegment(first + 10n);
    await log.expectCleaned('CMP-019');
    await expectFoundByTime(context, log, first + 5n, 'a time after the removed segment');
  },
});
