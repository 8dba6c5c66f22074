/**
 * Rewrites a batch without some of its records, and preserves its offsets and producer fields.
 *
 * Shape   `rewrittenBatch` encodes the retained records again; `emptiedBatch` returns only the header.
 * Units   times are wall milliseconds; sizes are bytes.
 * Errors  none: the batch was scanned before.
 * Source  kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/record/internal/MemoryRecords.java#buildRetainedRecordsInto,
 *         DefaultRecordBatch.java#writeEmptyHeader
 */
import { assert } from '../../core/base/assert.ts';
import type { Digest } from '../../core/ports/codecs.ts';
import { writeInt32, writeInt64 } from '../../core/protocol/int64.ts';
import * as header from '../../core/records/batch-header.ts';
import { type BatchPorts, buildBatch, type RecordDraft } from '../../core/records/build-batch.ts';
import { readHeaders } from '../../core/records/read-batch.ts';
import type { RecordCursor } from '../../core/records/record-cursor.ts';
import { int64Plus } from '../../core/records/varint.ts';
import type { BatchAt } from './segment-batches.ts';

/** The retained records. `cursor` still has all records of the batch, decompressed. */
export interface KeptRecords {
  readonly count: number;
  /** Their indexes, `count` of them, ascending. */
  readonly indexes: Int32Array;
  readonly hasTombstone: boolean;
  readonly cursor: RecordCursor;
}

/**
 * Builds a batch with only the kept records, and with the offsets, codec and producer fields of the original.
 * `horizonMs` is a delete horizon that the batch gets now.
 */
export function rewrittenBatch(
  { bytes, at, sizeBytes }: BatchAt,
  kept: KeptRecords,
  horizonMs: number | undefined,
  ports: BatchPorts,
): Uint8Array {
  const codec = header.compressionOf(bytes, at);
  assert(codec !== undefined, 'the records of the batch were read before');
  const deleteHorizonMs =
    // CMP-005
    horizonMs ?? (header.hasDeleteHorizon(bytes, at) ? header.exactBaseTimestamp(bytes, at) : undefined);
  const logAppendTime = header.isLogAppendTime(bytes, at);

  rewindCursor({ bytes, at, sizeBytes }, kept.cursor);
  return buildBatch(
    {
      records: draftsOf({ bytes, at, sizeBytes }, kept),
      baseOffset: header.exactBaseOffset(bytes, at), // CMP-016
      lastOffsetDelta: header.lastOffsetDelta(bytes, at),
      partitionLeaderEpoch: header.partitionLeaderEpoch(bytes, at),
      codec, // CMP-017
      logAppendTime,
      ...(logAppendTime ? { maxTimestamp: header.exactMaxTimestamp(bytes, at) } : {}),
      ...(deleteHorizonMs === undefined ? {} : { deleteHorizonMs }),
      transactional: header.isTransactional(bytes, at),
      control: header.isControlBatch(bytes, at),
      producerId: header.exactProducerId(bytes, at),
      producerEpoch: header.producerEpoch(bytes, at),
      baseSequence: header.baseSequence(bytes, at),
    },
    ports,
  );
}

/** Brings the cursor back to the first record. */
function rewindCursor({ bytes, at, sizeBytes }: BatchAt, cursor: RecordCursor): void {
  const isPlain = cursor.bytes === bytes;
  const start = isPlain ? at + header.RECORDS_AT : 0;
  const end = isPlain ? at + sizeBytes : cursor.bytes.length;
  cursor.open(cursor.bytes, start, end, cursor.count);
}

/** Reads the kept records with their absolute timestamps, as the input of `buildBatch`. */
function draftsOf({ bytes, at }: BatchAt, { cursor, count, indexes }: KeptRecords): RecordDraft[] {
  const base = header.exactBaseTimestamp(bytes, at);
  const stamped = header.isLogAppendTime(bytes, at) ? header.exactMaxTimestamp(bytes, at) : undefined;
  const drafts: RecordDraft[] = [];
  while (drafts.length < count && cursor.next()) {
    if (cursor.index !== indexes[drafts.length]) continue;
    drafts.push({
      timestamp: stamped ?? int64Plus(base, cursor.exactTimestampDelta()), // CMP-002
      key: cursor.key(),
      value: cursor.value(),
      offsetDelta: cursor.offsetDelta,
      ...(cursor.headerCount === 0 ? {} : { headers: readHeaders(cursor) }),
    });
  }
  return drafts;
}

/** The attribute bits that an empty batch keeps: timestamp type, transactional and control. */
const LASTING = header.TIMESTAMP_TYPE_MASK | header.TRANSACTIONAL_MASK | header.CONTROL_MASK;

/** The header of a batch whose records are all gone. */
export function emptiedBatch({ bytes, at }: BatchAt, digest: Digest): Uint8Array {
  const batch = bytes.slice(at, at + header.BATCH_OVERHEAD_BYTES);
  writeInt32(batch, header.BATCH_LENGTH_AT, header.BATCH_OVERHEAD_BYTES - header.LOG_OVERHEAD_BYTES);
  batch[header.ATTRIBUTES_AT] = 0;
  batch[header.ATTRIBUTES_AT + 1]! &= LASTING;
  writeInt64(batch, header.BASE_TIMESTAMP_AT, header.NO_TIMESTAMP); // CMP-008
  writeInt32(batch, header.RECORDS_COUNT_AT, 0);
  writeInt32(batch, header.CRC_AT, digest.crc32c(header.crcRange(batch, 0, batch.length)));
  return batch;
}
