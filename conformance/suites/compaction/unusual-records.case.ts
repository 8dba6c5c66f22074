import { defineCase } from '../../case.ts';
import { CompactedTopic } from '../../testkit/records/compacted-topic.ts';
import {
  anyTime,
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
    const table = await CompactedTopic.create(context, context.topicName(), {}, roomForAnyRow, {
      optionalConfigs: anyTime,
    });
    const rows = await storeUnusual(context, table.topic, toBeRewritten);
    table.sent.push(...rows.flat());
    await table.send([['replaced', 'last']]);
    await table.closeSegment();

    await table.expectCleaned('CMP-019', 'remaining offsets', 'after cleaning');
    await lookUpEachRow(
      context,
      table.topic,
      rows.map((row) => row.slice(1)),
      'after cleaning',
    );
  },
});
