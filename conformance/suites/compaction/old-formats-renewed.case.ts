import { defineCase } from '../../case.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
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
  maxTimestamp: one.maxTimestamp,
  hasHorizon: (one.attributes & 0x40) !== 0,
  producer: [one.producerId, one.producerEpoch, one.baseSequence],
  partitionLeaderEpoch: one.partitionLeaderEpoch,
  offset: one.baseOffset,
  lastOffset: one.baseOffset + BigInt(one.lastOffsetDelta),
  offsets: one.records.map(({ offset }) => offset),
});

/** Predicts the batches of format 2 that replace the old messages and their compressed wrappers. */
function shapesLeft(old: OldTable) {
  const { codec, stamped } = old.form;
  return keptRecords(old).map((records) => ({
    magic: 2,
    codec,
    timestampType: stamped === true ? 'LogAppendTime' : 'CreateTime',
    maxTimestamp: largestTimestamp(records),
    hasHorizon: records.some(({ value }) => value === null),
    producer: [-1n, -1, -1],
    partitionLeaderEpoch: -1,
    offset: records[0]!.offset,
    lastOffset: records.at(-1)!.offset,
    offsets: records.map(({ offset }) => offset),
  }));
}

export default defineCase({
  id: 'compaction/old-formats-renewed',
  why: 'Since 4.0, cleaning converts messages of formats 0 and 1 to format 2.',
  checks: ['CMP-029', 'CMP-001', 'CMP-002'],
  needs: ['dataDir', 'restart'],
  since: '4.0',
  waitsFor: ['compaction'],
  destructive: true,
  sharesFaults: true,
  minEvidence: { forms: legacyForms.length, batches: 59 },

  async run(context) {
    // Put a segment of format 0 or 1 on disk for each codec and timestamp type, and have it
    // cleaned. Each message or wrapper with a remaining record becomes a batch of format 2.
    const { expect, evidence } = context;
    await context.eachExample(await plantOldTables(context), async (old) => {
      const end = old.pieces.flatMap(({ seen }) => seen).at(-1)!.offset;
      const batches = await expectOldSegmentCleaned(old, 'CMP-029');
      const found = batches.filter(({ baseOffset }) => baseOffset <= end);
      expect('CMP-029', found.map(shapeOf), `batches of ${old.table.topic}`).equals(shapesLeft(old));
      const wrong = found.filter(({ crcValid }) => !crcValid).map(({ baseOffset }) => baseOffset);
      expect('CMP-029', wrong, `batches of ${old.table.topic} with a wrong checksum`).equals([]);
      evidence('forms');
      evidence('batches', found.length);
    });
  },
});
