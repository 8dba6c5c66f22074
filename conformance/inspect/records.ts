/**
 * Compares the header of a batch with its records.
 *
 * Shape   findings only. The checksum was valid, so no finding can come from an incomplete write.
 * Units   offsets and timestamps are bigint.
 * Source  spec/text/04-records.md; batches after compaction are valid (BAT-004).
 */
import { deleteHorizonMs, lastOffset } from '../wire/batch.ts';
import type { ParsedBatch } from '../wire/parsed.ts';
import type { Segment } from './log-visitor.ts';
import { remoteMetadataTopic } from './names.ts';
import type { Partition } from './partition.ts';
import type { ScannedBatch } from './segment-scan.ts';
import { readStored } from './stored-records.ts';

/** Checks one batch with a valid checksum. */
export function checkRecords({ findings, topic }: Partition, scanned: ScannedBatch, { file }: Segment): void {
  const { batch, limit } = scanned;
  const span = { start: scanned.position, end: scanned.end };
  const at = `the batch at offset ${batch.baseOffset}`;
  if (limit !== undefined) {
    findings.addLimit('BAT-006', file, limit, span);
    return;
  }
  if (batch.error !== undefined) {
    findings.add('BAT-005', 'error', file, `The records of ${at} cannot be read: ${batch.error}`, span);
    return;
  }
  const wrong = offsetFlaw(batch);
  if (wrong !== undefined) findings.add('BAT-003', 'error', file, `In ${at} ${wrong}`, span);
  const largest = batch.records.reduce((max, { timestamp }) => (timestamp > max ? timestamp : max), -1n);
  const hasTimes = batch.magic > 0 && batch.records.length > 0 && batch.timestampType === 'CreateTime';
  if (hasTimes && largest !== batch.maxTimestamp && deleteHorizonMs(batch) === undefined) {
    const compared = { expected: largest, actual: batch.maxTimestamp };
    const message = `The largest timestamp in the header of ${at} differs from that of its records`;
    findings.add(
      'BAT-003',
      'warning',
      file,
      message,
      { start: span.start + 35, end: span.start + 43 },
      compared,
    );
  }
  if (batch.control)
    checkControlBatch(batch, at, (message) => findings.add('BAT-001', 'error', file, message, span));
  for (const record of batch.records) {
    const stored = readStored(topic, batch, record);
    if (stored?.flaw === undefined) continue;
    findings.add(
      topic === remoteMetadataTopic ? 'TIR-048' : 'BAT-012',
      stored.isPassedOver ? 'note' : 'error',
      file,
      `The ${stored.name} at offset ${record.offset}: ${stored.flaw}`,
      span,
    );
  }
}

/** Checks that records are in order, between the first and the last offset of their batch. */
function offsetFlaw(batch: ParsedBatch): string | undefined {
  let before = batch.baseOffset - 1n;
  for (const { offset } of batch.records) {
    if (offset <= before) return `the record at offset ${offset} comes after ${before}`;
    before = offset;
  }
  const last = lastOffset(batch);
  if (before > last) return `the record at offset ${before} is beyond the last offset, ${last}`;
  return batch.recordsCount > batch.lastOffsetDelta + 1
    ? `${batch.recordsCount} records have ${batch.lastOffsetDelta + 1} offsets`
    : undefined;
}

/** Checks a control batch. It has one transaction marker, or any number of KRaft's control records. */
function checkControlBatch(batch: ParsedBatch, at: string, wrong: (message: string) => void): void {
  if (batch.baseSequence !== -1) wrong(`The control batch at offset ${batch.baseOffset} has a sequence`);
  if (batch.producerId >= 0n && batch.recordsCount > 1)
    wrong(`There are ${batch.recordsCount} markers in ${at}`);
  if (batch.codec !== 'none') wrong(`The control batch at offset ${batch.baseOffset} is compressed`);
}
