import { defineCase } from '../../case.ts';
import { lastOffsetOf } from '../../testkit/records/legacy-messages.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import { joinBytes } from '../../wire/bytes.ts';
import {
  expectOldSegmentCleaned,
  keptRecords,
  largestTimestamp,
  legacyForms,
  type OldTable,
  plantOldTables,
} from './old-tables.ts';

const shapeOf = (one: ParsedBatch) => ({
  magic: one.magic,
  codec: one.codec,
  timestampType: one.timestampType,
  offset: lastOffsetOf(one),
  timestamp: one.maxTimestamp,
  offsets: one.records.map(({ offset }) => offset),
});

/** Predicts the messages and compressed wrappers that remain. */
function shapesLeft(old: OldTable) {
  const { magic, codec, stamped } = old.form;
  const typed = stamped === true ? 'LogAppendTime' : 'CreateTime';
  return keptRecords(old).map((records) => ({
    magic,
    codec,
    timestampType: magic === 0 ? 'NoTimestampType' : typed,
    offset: records.at(-1)!.offset,
    timestamp: largestTimestamp(records),
    offsets: records.map(({ offset }) => offset),
  }));
}

export default defineCase({
  id: 'compaction/old-formats',
  why: 'Until 3.9, cleaning keeps formats 0 and 1, so that old clients can still read the topic.',
  checks: ['CMP-025', 'CMP-001', 'CMP-002'],
  needs: ['dataDir', 'restart'],
  until: '4.0',
  waitsFor: ['compaction'],
  destructive: true,
  sharesFaults: true,
  minEvidence: { forms: legacyForms.length, wholes: legacyForms.length },

  async run(context) {
    // Put a segment of format 0 or 1 on disk for each codec and timestamp type, and have it
    // cleaned. The remaining messages keep their format, codec and timestamp type.
    const { expect, evidence } = context;
    await context.eachExample(await plantOldTables(context), async (old) => {
      const { table, pieces } = old;
      const found = (await expectOldSegmentCleaned(old, 'CMP-025')).filter(({ magic }) => magic < 2);
      expect('CMP-025', found.map(shapeOf), `messages and wrappers of ${table.topic}`).equals(
        shapesLeft(old),
      );
      const wrong = found.filter(({ crcValid }) => !crcValid).map(lastOffsetOf);
      expect('CMP-025', wrong, `messages of ${table.topic} with a wrong checksum`).equals([]);
      evidence('forms');
      // No record of the fourth message set is replaced, so its bytes must stay as they are.
      const whole = pieces[3]!;
      const same = found.filter(({ records }) =>
        whole.seen.some(({ offset }) => offset === records[0]?.offset),
      );
      const bytes = joinBytes(same.map((one) => one.bytes));
      expect('CMP-025', bytes, `messages of ${table.topic} that lost no record`).equals(whole.bytes);
      evidence('wholes');
    });
  },
});
