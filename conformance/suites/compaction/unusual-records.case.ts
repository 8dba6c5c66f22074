import { defineCase } from '../../case.ts';
import { CompactedTopic } from '../../testkit/records/compacted-topic.ts';
import {
  anyTimestampSettings,
  lookUpEachRow,
  roomForAnyRow,
  storeUnusual,
} from '../../testkit/records/unusual-records.ts';
import type { RecordSpec } from '../../wire/build-batch.ts';

/**
 * Gives each record a key of its own, and makes the cleaner rewrite the batch: its first record is replaced
 * later, and its tombstone gives it a delete horizon.
 */
function toBeRewritten(row: readonly RecordSpec[], name: string): RecordSpec[] {
  const timestamp = row[0]!.timestamp!;
  return [
    { key: 'replaced', value: name, timestamp },
    ...row.map((record, at) =>
      record.key instanceof Uint8Array ? record : { ...record, key: `${name} ${at}` },
    ),
    { key: name, value: null, timestamp },
  ];
}

export default defineCase({
  id: 'compaction/unusual-records',
  why: 'The cleaner rewrites records of any length and time, also those from a clock that is ahead.',
  checks: ['CMP-019', 'CMP-001', 'CMP-002', 'LOF-003'],
  waitsFor: ['compaction'],

  async run(context) {
    // Store batches with extreme lengths and timestamps, called rows here, and make the cleaner rewrite each.
    // The records stay unchanged, and a lookup by time still finds them.
    const log = await CompactedTopic.create(context, context.topicName(), {}, roomForAnyRow, {
      optionalConfigs: anyTimestampSettings,
    });
    const rows = await storeUnusual(context, log.topic, toBeRewritten);
    log.sent.push(...rows.flat());
    await log.send([['replaced', 'last']]);
    await log.closeSegment();

    await log.expectCleaned('CMP-019', 'remaining offsets', 'after cleaning');
    await lookUpEachRow(
      context,
      log.topic,
      rows.map((row) => row.slice(1)),
      'after cleaning',
    );
  },
});
