/**
 * Validates a client's batch in Kafka's order, then patches the few bytes that a leader sets.
 *
 * Shape   `validateClientBatch(records, context)` gives the bytes to write, patched in place, or rebuilt when
 *         the stored form differs from the sent one (another codec, gaps in compressed offsets). Nothing is
 *         appended here. The CRC of a good batch is computed once.
 * Units   offsets count records; timestamps are wall milliseconds; sizes are bytes.
 * Errors  `Rejection`: INVALID_RECORD, MESSAGE_TOO_LARGE, CORRUPT_MESSAGE, INVALID_TIMESTAMP,
 *         UNKNOWN_SERVER_ERROR for records that cannot be decompressed.
 * Source  kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/UnifiedLog.java#analyzeAndValidateRecords,
 *         kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/LogValidator.java
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { type LeaderEpoch, type Offset, offset } from '../../core/base/ids.ts';
import type { LogConfig } from '../../core/config/topic-config.ts';
import { type Compression, DecompressionFailed, type Digest } from '../../core/ports/codecs.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import { batchSizeAt, CORRUPT_BATCH, isIntact } from '../../core/records/batch-cursor.ts';
import * as header from '../../core/records/batch-header.ts';
import { setBaseOffset, setPartitionLeaderEpoch, setTimestamps } from '../../core/records/patch.ts';
import { openRecords } from '../../core/records/read-batch.ts';
import { recordCursor } from '../../core/records/record-cursor.ts';
import { rebuildBatch, targetCodec } from './rebuild-batch.ts';
import { type Rejection, rejection } from './rejection.ts';
import { type RecordRules, scanRecords } from './scan-records.ts';

/** The state of the leader that validation needs. */
export interface ValidationContext {
  readonly config: LogConfig;
  readonly baseOffset: Offset;
  readonly leaderEpoch: LeaderEpoch;
  readonly wallMs: number;
  readonly digest: Digest;
  readonly compression: Compression;
  /** For error messages only. */
  readonly topicPartition: string;
}

/** A batch that is ready to be written: it has its offsets, its leader epoch and a valid CRC. */
export interface ValidBatch {
  /** Exactly the batch. */
  readonly bytes: Uint8Array;
  readonly firstOffset: Offset;
  readonly lastOffset: Offset;
  readonly maxTimestampMs: number;
  /** −1 under CreateTime. */
  readonly logAppendTimeMs: number;
}

/**
 * @requirement VAL-010 VAL-014
 */
export function validateClientBatch(records: Uint8Array, context: ValidationContext): ValidBatch | Rejection {
  const size = batchSizeAt(records, 0);
  if (size < 0) {
    return size === CORRUPT_BATCH
      ? rejection(errorCodes.CORRUPT_MESSAGE, 'the batch header is invalid')
      : rejection(errorCodes.INVALID_RECORD, 'the records contain no complete batch');
  }
  const refused =
    checkEnvelope(records, size, context) ?? checkHeader(records) ?? checkSecondBatch(records, size);
  if (refused !== undefined) return refused;
  try {
    return storedForm(records.subarray(0, size), context); // A truncated tail is silently dropped.
  } catch (failure) {
    if (!(failure instanceof DecompressionFailed)) throw failure;
    return rejection(errorCodes.UNKNOWN_SERVER_ERROR, failure.message); // VAL-011, VAL-015
  }
}

/** Checks the base offset, then the size, then the CRC, as Kafka does. */
function checkEnvelope(records: Uint8Array, size: number, context: ValidationContext): Rejection | undefined {
  if (header.magic(records, 0) !== 2) {
    return rejection(errorCodes.INVALID_RECORD, 'only format 2 may be stored');
  }
  if (header.baseOffset(records, 0) !== 0) {
    return rejection(errorCodes.INVALID_RECORD, 'the base offset of a batch must be 0'); // VAL-006
  }
  // PRD-017, PRD-010: size before CRC
  if (size > context.config.maxMessageBytes) return tooLarge(size, context);
  if (!isIntact(records, 0, size, context.digest)) {
    return rejection(errorCodes.CORRUPT_MESSAGE, 'the CRC does not match the batch'); // PRD-010
  }
  return undefined;
}

/** A batch over the topic's limit. */
export function tooLarge(size: number, { config }: ValidationContext): Rejection {
  return rejection(
    errorCodes.MESSAGE_TOO_LARGE,
    `a batch of ${size} bytes exceeds max.message.bytes, ${config.maxMessageBytes}`,
  );
}

function checkHeader(records: Uint8Array): Rejection | undefined {
  const count = header.recordsCount(records, 0);
  if (count <= 0 || count !== header.lastOffsetDelta(records, 0) + 1) {
    // VAL-004
    return rejection(errorCodes.INVALID_RECORD, `${count} records do not match the offset range`);
  }
  if (header.isControlBatch(records, 0)) {
    return rejection(errorCodes.INVALID_RECORD, 'clients must not write control batches'); // VAL-003
  }
  if (header.producerId(records, 0) >= 0 && header.baseSequence(records, 0) < 0) {
    return rejection(errorCodes.INVALID_RECORD, 'a batch with a producer id needs a sequence'); // VAL-005
  }
  return undefined;
}

/**
 * Rejects a second batch. `produce/entries.ts` already does so from Produce v3 on; this covers older
 * versions.
 */
function checkSecondBatch(records: Uint8Array, size: number): Rejection | undefined {
  return batchSizeAt(records, size) > 0
    ? rejection(errorCodes.INVALID_RECORD, 'only one batch per partition is allowed')
    : undefined;
}

function storedForm(batch: Uint8Array, context: ValidationContext): ValidBatch | Rejection {
  const source = header.compressionOf(batch, 0);
  if (source === undefined) {
    return rejection(errorCodes.UNKNOWN_SERVER_ERROR, 'the batch has an unknown compression codec');
  }
  openRecords(recordCursor, batch, 0, batch.length, context.compression);
  const scanned = scanRecords(recordCursor, recordRules(batch, context));
  if ('error' in scanned) return scanned;
  const target = targetCodec(context.config, source);
  // VAL-019: uncompressed offset deltas are kept. Compressed ones with gaps (from an old librdkafka) are
  // rewritten.
  if (target === source && (source === 'none' || scanned.consecutive)) {
    return patchInPlace(batch, scanned.greatestTimestamp, context);
  }
  const bytes = rebuildBatch(batch, target, context);
  if ('error' in bytes) return bytes;
  // max.message.bytes also applies to the rebuilt batch.
  // VAL-022
  return bytes.length > context.config.maxMessageBytes
    ? tooLarge(bytes.length, context)
    : described(bytes, context);
}

function recordRules(batch: Uint8Array, context: ValidationContext): RecordRules {
  const sentByLogAppendTime = header.isLogAppendTime(batch, 0);
  const baseTimestamp = sentByLogAppendTime
    ? header.exactMaxTimestamp(batch, 0)
    : header.exactBaseTimestamp(batch, 0);
  return { ...recordLimits(context), sentByLogAppendTime, baseTimestamp };
}

/** The topic's constraints on each record, in any format. */
export function recordLimits({
  config,
  wallMs,
  topicPartition,
}: ValidationContext): Omit<RecordRules, 'sentByLogAppendTime' | 'baseTimestamp'> {
  return {
    compact: config.compact,
    checkCreateTime: config.timestampType === 'CreateTime',
    wallMs,
    beforeMaxMs: config.timestampBeforeMaxMs,
    afterMaxMs: config.timestampAfterMaxMs,
    topicPartition,
  };
}

function patchInPlace(batch: Uint8Array, greatest: Int64, context: ValidationContext): ValidBatch {
  const logAppendTime = context.config.timestampType === 'LogAppendTime';
  const maxTimestamp = logAppendTime ? context.wallMs : greatest; // VAL-008, VAL-009
  setTimestamps(batch, 0, batch.length, { logAppendTime, maxTimestamp }, context.digest);
  return described(batch, context);
}

/** Puts offsets and leader epoch in place; both lie outside the CRC. */
export function described(bytes: Uint8Array, context: ValidationContext): ValidBatch {
  setBaseOffset(bytes, 0, context.baseOffset); // VAL-007
  setPartitionLeaderEpoch(bytes, 0, context.leaderEpoch); // VAL-007
  return {
    bytes,
    firstOffset: context.baseOffset,
    lastOffset: offset(context.baseOffset + header.lastOffsetDelta(bytes, 0)),
    maxTimestampMs: header.maxTimestamp(bytes, 0),
    logAppendTimeMs: context.config.timestampType === 'LogAppendTime' ? context.wallMs : -1,
  };
}
