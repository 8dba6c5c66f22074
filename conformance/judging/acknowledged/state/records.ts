/**
 * The records of a Produce request or a Fetch response, each reduced to a short text that tells it from
 * others.
 */
import { rowsOf } from '../../../driver/client/destinations.ts';
import { bytesWithoutSecrets } from '../../../driver/security/secrets.ts';
import { type ParsedBatch, type ParsedRecord, readBatches } from '../../../wire/batch.ts';
import { crc32c } from '../../../wire/crc32c.ts';
import { withoutSuffix } from '../../../wire/labels.ts';
import type { Tree, Value } from '../../../wire/tree.ts';

export interface ShortRecord {
  readonly offset: number;
  readonly key: string;
  readonly value: string;
  readonly timestamp: number;
}

export interface ServedRecord extends ShortRecord {
  readonly isTransactional: boolean;
  /** The response lists its transaction as aborted. */
  readonly isAborted: boolean;
}

const longestValue = 32;
/** Keys and values are compared by so many of their first bytes, and by their length. */
const comparedBytes = 1_024;

export const batchesOf = (records: Value | undefined): readonly ParsedBatch[] =>
  records instanceof Uint8Array ? readBatches(records).batches : [];

/**
 * Whether a correct producer could have sent the batch. What a broker stores for any other is not specified.
 */
export const isValidBatch = ({
  error,
  crcValid,
  control,
  magic,
  records,
  baseOffset,
  lastOffsetDelta,
}: ParsedBatch): boolean =>
  error === undefined &&
  crcValid &&
  !control &&
  (magic < 2 ||
    (records.length === lastOffsetDelta + 1 &&
      records.every(({ offset }, at) => Number(offset - baseOffset) === at)));

export const shortRecord = ({ key, value, timestamp }: ParsedRecord, offset: number): ShortRecord => ({
  offset,
  key: valueText(key),
  value: valueText(value),
  timestamp: Number(timestamp),
});

/**
 * Returns a short quoted text that identifies a key or value. A long or binary value is shown by its
 * beginning and a checksum.
 */
export function valueText(whole: Uint8Array | null): string {
  if (whole === null) return 'null';
  const value = withoutSuffix(whole);
  const bytes = bytesWithoutSecrets(value.length > comparedBytes ? value.subarray(0, comparedBytes) : value);
  let text = '';
  for (let at = 0; at < longestValue && bytes[at]! >= 0x20 && bytes[at]! < 0x7f; at++)
    text += String.fromCharCode(bytes[at]!);
  if (text.length === value.length) return `"${text}"`;
  return `"${text.slice(0, longestValue / 2)}…" #${((crc32c(bytes) ^ value.length) >>> 8).toString(16)}`;
}

/** The records and markers in one partition of a Fetch response. */
export function servedRecords({ records, abortedTransactions }: Tree): ServedRecord[] {
  let aborted = rowsOf(abortedTransactions);
  return batchesOf(records).flatMap((batch) => {
    const hasBegun = ({ producerId, firstOffset }: Tree): boolean =>
      producerId === batch.producerId &&
      Number(firstOffset) <= Number(batch.baseOffset) + batch.lastOffsetDelta;
    if (batch.control) aborted = aborted.filter((each) => !hasBegun(each));
    const isAborted = batch.transactional && aborted.some(hasBegun);
    return batch.records.map(({ offset, key, value, timestamp }) => ({
      offset: Number(offset),
      key: valueText(key),
      value: batch.control ? (key?.[3] === 1 ? 'a commit marker' : 'an abort marker') : valueText(value),
      timestamp: Number(timestamp),
      isTransactional: batch.transactional || batch.control,
      isAborted,
    }));
  });
}
