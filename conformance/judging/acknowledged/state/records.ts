/**
 * Reduces the records of a Produce request or a Fetch response to short texts, which are cheap to keep and
 * compare.
 */
import { asList } from '../../../driver/client/destinations.ts';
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
/**
 * Secrets are masked only in so many bytes of a value. Later bytes only enter the checksum, and searching
 * them would be slow.
 */
const headBytes = 1_024;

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
  const bytes = bytesWithoutSecrets(value.length > headBytes ? value.subarray(0, headBytes) : value);
  let text = '';
  for (let at = 0; at < longestValue && bytes[at]! >= 0x20 && bytes[at]! < 0x7f; at++)
    text += String.fromCharCode(bytes[at]!);
  if (text.length === value.length) return `"${text}"`;
  const checksum = crc32c(value.subarray(headBytes), crc32c(bytes));
  return `"${text.slice(0, longestValue / 2)}…" #${((checksum ^ value.length) >>> 8).toString(16)}`;
}

/** The records and markers in one partition of a Fetch response. */
export function servedRecords({ records, abortedTransactions }: Tree): ServedRecord[] {
  // For each producer, the first offsets of its aborted transactions that have not ended, the lowest last.
  const aborted = new Map<Value | undefined, number[]>();
  for (const { producerId, firstOffset } of asList(abortedTransactions))
    aborted.getOrInsertComputed(producerId, () => []).push(Number(firstOffset));
  for (const firstOffsets of aborted.values()) firstOffsets.sort((a, b) => b - a);

  return batchesOf(records).flatMap((batch) => {
    const firstOffsets = aborted.get(batch.producerId) ?? [];
    const hasBegun = (): boolean =>
      (firstOffsets.at(-1) ?? Infinity) <= Number(batch.baseOffset) + batch.lastOffsetDelta;
    while (batch.control && hasBegun()) firstOffsets.pop();
    const isAborted = batch.transactional && hasBegun();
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
