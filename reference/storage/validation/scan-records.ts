/**
 * Validates every record of a batch: its structure, its key on a compacted topic, and its timestamp.
 *
 * Shape   `scanRecords(cursor, rules)`; the cursor is open. A good batch allocates one small result, a bad
 *         one its list of errors.
 * Units   timestamps are wall milliseconds; differences wrap around at 64 bits, as in Java.
 * Errors  `Rejection`. A corrupt record takes precedence over record errors, as in Kafka. Otherwise the batch
 *         gets INVALID_TIMESTAMP if any timestamp is invalid, and else INVALID_RECORD.
 * Source
 *         kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/LogValidator.java#validateRecord,
 *         #processRecordErrors
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import { NO_TIMESTAMP } from '../../core/records/batch-header.ts';
import type { RecordCursor } from '../../core/records/record-cursor.ts';
import { int64Minus, int64Plus } from '../../core/records/varint.ts';
import { type RecordError, type Rejection, rejection } from './rejection.ts';

/** Doubles add timestamps and deltas below this bound without rounding. */
const ORDINARY_MS = 2 ** 51;

/** The rules for the records of one batch. */
export interface RecordRules {
  readonly compact: boolean;
  /** The topic keeps the clients' timestamps, so they must lie within limits. */
  readonly checkCreateTime: boolean;
  /**
   * The client set the attribute that only a leader sets: every record then has the batch's max timestamp.
   */
  readonly sentByLogAppendTime: boolean;
  /** The batch's max timestamp where `sentByLogAppendTime` is set. */
  readonly baseTimestamp: Int64;
  readonly wallMs: number;
  readonly beforeMaxMs: number;
  readonly afterMaxMs: number;
  readonly topicPartition: string;
}

/** The result of a scan without a rejection. */
export interface Scanned {
  /** Never below −1, where Kafka begins to compare. */
  readonly greatestTimestamp: Int64;
  /** Offset deltas are 0, 1, 2 … */
  readonly consecutive: boolean;
}

/** @requirement VAL-017 */
export function scanRecords(cursor: RecordCursor, rules: RecordRules): Scanned | Rejection {
  const { baseTimestamp, sentByLogAppendTime } = rules;
  const isOrdinary = !sentByLogAppendTime && baseTimestamp > -ORDINARY_MS && baseTimestamp < ORDINARY_MS;
  const base = isOrdinary ? Number(baseTimestamp) : Number.NaN; // NaN leads every record to `exactTimestamp`.
  let greatestTimestamp: Int64 = NO_TIMESTAMP;
  let consecutive = true;
  let bad: BadRecords | undefined;
  while (cursor.next()) {
    const sum = base + cursor.timestampDelta;
    const timestamp = Math.abs(sum) < ORDINARY_MS ? sum : exactTimestamp(cursor, rules);
    if (timestamp > greatestTimestamp) greatestTimestamp = timestamp;
    if (cursor.offsetDelta !== cursor.index) consecutive = false;
    if (rules.compact && cursor.keyLength < 0) {
      bad ??= new BadRecords();
      bad.keyless(cursor.index, rules); // VAL-001
      continue;
    }
    const violation = timestampViolation(timestamp, cursor.index, rules);
    if (violation === undefined) continue;
    bad ??= new BadRecords();
    bad.timestamp(cursor.index, violation); // VAL-002
  }
  if (cursor.damage !== undefined) return rejection(errorCodes.INVALID_RECORD, cursor.damage); // BAT-005
  return bad === undefined ? { greatestTimestamp, consecutive } : bad.verdict();
}

/** The timestamp of the current record, however far it lies from the base. */
function exactTimestamp(cursor: RecordCursor, { baseTimestamp, sentByLogAppendTime }: RecordRules): Int64 {
  return sentByLogAppendTime ? baseTimestamp : int64Plus(baseTimestamp, cursor.exactTimestampDelta());
}

/** The error message for an invalid timestamp. */
export function timestampViolation(timestamp: Int64, index: number, rules: RecordRules): string | undefined {
  // VAL-021: only −1 means that there is no timestamp.
  if (rules.checkCreateTime && timestamp !== NO_TIMESTAMP) {
    const ageMs =
      typeof timestamp === 'number' ? rules.wallMs - timestamp : int64Minus(rules.wallMs, timestamp);
    if (ageMs <= rules.beforeMaxMs && -ageMs <= rules.afterMaxMs) return undefined; // VAL-002, VAL-016
    const [from, to] = [javaSum(rules.wallMs, -rules.beforeMaxMs), javaSum(rules.wallMs, rules.afterMaxMs)];
    return (
      `Timestamp ${timestamp} of message with offset ${index} is out of range. ` +
      `The timestamp should be within [${from}, ${to}]`
    );
  }
  if (!rules.sentByLogAppendTime) return undefined;
  return 'Invalid timestamp type: a producer must not set LogAppendTime.'; // VAL-018
}

/** A sum as Java prints it: 'without limit' is its greatest long, and a sum past that wraps around. */
function javaSum(ms: number, by: number): string {
  const long = Number.isFinite(by) ? BigInt(by) : BigInt(Math.sign(by)) * 0x7fff_ffff_ffff_ffffn;
  return String(BigInt.asIntN(64, BigInt(ms) + long));
}

/**
 * Collects every bad record, so that a client learns of all of them at once (KIP-467).
 * @requirement VAL-017
 */
export class BadRecords {
  readonly #errors: RecordError[] = [];
  #timestamps = 0;

  keyless(batchIndex: number, { topicPartition }: RecordRules): void {
    const message = `Compacted topic cannot accept message without key in topic partition ${topicPartition}.`;
    this.#errors.push({ batchIndex, message });
  }

  timestamp(batchIndex: number, message: string): void {
    this.#timestamps++;
    this.#errors.push({ batchIndex, message });
  }

  /** @requirement VAL-017 */
  verdict(): Rejection {
    const message =
      this.#timestamps > 0
        ? 'One or more records have been rejected due to invalid timestamp'
        : `One or more records have been rejected due to ${this.#errors.length} record errors in total`;
    return {
      error: this.#timestamps > 0 ? errorCodes.INVALID_TIMESTAMP : errorCodes.INVALID_RECORD,
      reason: message,
      message,
      recordErrors: this.#errors,
    };
  }
}
