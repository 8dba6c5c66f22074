/**
 * The indexes of a remote segment: fetched, checked, kept in the cache, and searched as the bytes that they
 * are.
 *
 * Shape   the formats are those of `storage/index` and `storage/markers`. An index is checked by its checksum
 *         if the metadata has one, and always by its size and the order and range of its entries.
 * Units   positions are bytes; timestamps are wall milliseconds.
 * Errors  `RemoteError` for an index that is missing or damaged.
 * Source  kafka@3.9:storage/src/main/java/org/apache/kafka/storage/internals/log/RemoteIndexCache.java
 */
import { offset } from '../../core/base/ids.ts';
import { readInt32, readInt64Clamped } from '../../core/protocol/int64.ts';
import type { TimestampOffset } from '../index/time-index.ts';
import { ABORTED_BYTES, type AbortedTransaction, decodeAborted } from '../markers/aborted-transaction.ts';
import { firstEntry } from './first-entry.ts';
import { cachedName } from './index-cache.ts';
import { checksumOf, type IndexKind } from './index-checksums.ts';
import type { RemoteSegment } from './remote-segment.ts';
import { getObject, objectError, type RemoteWork } from './remote-work.ts';
import type { TieredLog } from './tiered-log.ts';

const OFFSET_ENTRY_BYTES = 8;
const TIME_ENTRY_BYTES = 12;

/** Where the batch with an offset lies. */
export interface PositionHint {
  /** The beginning of the segment, or of a batch that ends before the offset. */
  readonly position: number;
  /** About so many bytes come before the batch. */
  readonly skippedBytes: number;
}

export function* positionHint(
  tiered: TieredLog,
  segment: RemoteSegment,
  at: number,
): RemoteWork<PositionHint> {
  const index = yield* loadIndex(tiered, segment, 'index');
  const count = index.length / OFFSET_ENTRY_BYTES;
  const after = firstEntry(count, (entry) => segment.startOffset + offsetField(index, entry) >= at);
  const position = after === 0 ? 0 : positionField(index, after - 1);
  const limit = after === count ? segment.sizeBytes : positionField(index, after);
  return { position, skippedBytes: limit - position };
}

/** The last entry that says: all records up to this offset are older than the timestamp. */
export function* timeHint(
  tiered: TieredLog,
  segment: RemoteSegment,
  timestampMs: number,
): RemoteWork<TimestampOffset | undefined> {
  const index = yield* loadIndex(tiered, segment, 'timeindex');
  const after = firstEntry(
    index.length / TIME_ENTRY_BYTES,
    (entry) => timeField(index, entry) >= timestampMs,
  );
  if (after === 0) return undefined;
  return {
    timestampMs: timeField(index, after - 1),
    offset: offset(segment.startOffset + timeOffsetField(index, after - 1)),
  };
}

/** The entries of a checked transaction index whose markers lie at or after an offset. */
export function* abortedFrom(index: Uint8Array, from: number): Iterable<AbortedTransaction> {
  const count = index.length / ABORTED_BYTES;
  const entryAt = (entry: number): AbortedTransaction => decodeAborted(index, entry * ABORTED_BYTES)!;
  const first = firstEntry(count, (entry) => entryAt(entry).lastOffset >= from);
  for (let entry = first; entry < count; entry++) yield entryAt(entry);
}

type CachedKind = keyof typeof isOrdered;

/** From the cache, or else from `fetch`. */
export function* loadIndex(
  tiered: TieredLog,
  segment: RemoteSegment,
  kind: CachedKind,
  fetch: RemoteWork<Uint8Array> = getObject(segment, kind),
): RemoteWork<Uint8Array> {
  const name = cachedName(segment, kind);
  const cached = tiered.cache.get(name, checksumOf(segment.customMetadata, kind));
  if (cached !== undefined) return cached;
  const bytes = yield* fetch;
  if (!hasChecksum(tiered, segment, kind, bytes) || !isOrdered[kind](bytes, segment))
    throw objectError(segment, kind, 'is damaged');
  tiered.cache.put(name, bytes);
  return bytes;
}

/** True also if the metadata has no checksum to compare with. */
export function hasChecksum(
  { digest }: Pick<TieredLog, 'digest'>,
  segment: RemoteSegment,
  kind: IndexKind,
  bytes: Uint8Array,
): boolean {
  const checksum = checksumOf(segment.customMetadata, kind);
  return checksum === undefined || checksum === digest.crc32c(bytes);
}

const offsetField = (index: Uint8Array, entry: number): number =>
  readInt32(index, entry * OFFSET_ENTRY_BYTES);
const positionField = (index: Uint8Array, entry: number): number =>
  readInt32(index, entry * OFFSET_ENTRY_BYTES + 4);
const timeField = (index: Uint8Array, entry: number): number =>
  readInt64Clamped(index, entry * TIME_ENTRY_BYTES);
const timeOffsetField = (index: Uint8Array, entry: number): number =>
  readInt32(index, entry * TIME_ENTRY_BYTES + 8);

const isOrdered = {
  index(index: Uint8Array, { startOffset, endOffset, sizeBytes }: RemoteSegment): boolean {
    const count = index.length / OFFSET_ENTRY_BYTES;
    return (
      ascends(count, (entry) => offsetField(index, entry), endOffset - startOffset) &&
      ascends(count, (entry) => positionField(index, entry), sizeBytes)
    );
  },
  timeindex(index: Uint8Array, { startOffset, endOffset }: RemoteSegment): boolean {
    const count = index.length / TIME_ENTRY_BYTES;
    return (
      ascends(count, (entry) => timeField(index, entry), Number.POSITIVE_INFINITY) &&
      ascends(count, (entry) => timeOffsetField(index, entry), endOffset - startOffset)
    );
  },
  txnindex(index: Uint8Array, { startOffset, endOffset }: RemoteSegment): boolean {
    const markerOffset = (entry: number): number => {
      const aborted = decodeAborted(index, entry * ABORTED_BYTES);
      return aborted === undefined || aborted.firstOffset > aborted.lastOffset ? -1 : aborted.lastOffset;
    };
    const count = index.length / ABORTED_BYTES;
    return ascends(count, (entry) => markerOffset(entry) - startOffset, endOffset - startOffset);
  },
};

/** Whether there are only whole entries, and a field of theirs rises from 0 to below `end`. */
function ascends(count: number, field: (entry: number) => number, end: number): boolean {
  if (!Number.isInteger(count)) return false;
  let last = 0;
  for (let entry = 0; entry < count; entry++) {
    const value = field(entry);
    if (value < last || value >= end) return false;
    last = value;
  }
  return true;
}
