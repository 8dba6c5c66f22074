/**
 * From a timestamp to a record in the remote tier: first by the metadata of the segments, then by the time
 * index, then batch by batch.
 *
 * Shape   only finished copies with records of this log are searched. The caller searches the local segments
 *         if nothing is found here.
 * Units   timestamps are wall milliseconds; offsets count records.
 * Errors  `RemoteError`.
 * Source  kafka@3.9:core/src/main/java/kafka/log/remote/RemoteLogManager.java#findOffsetByTimestamp;
 *         KAFKA-15802
 */
import { leaderEpoch, type Offset, offset } from '../../core/base/ids.ts';
import { type Compression, DecompressionFailed } from '../../core/ports/codecs.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import { batchesIn } from '../../core/records/batch-cursor.ts';
import { magic, maxTimestamp, partitionLeaderEpoch, sizeInBytes } from '../../core/records/batch-header.ts';
import { legacyTimestamp, readLegacy } from '../../core/records/legacy.ts';
import { readRecords, type StoredRecord } from '../../core/records/read-batch.ts';
import type { TimestampedOffset } from '../log/log-results.ts';
import { timeHint } from './remote-indexes.ts';
import type { RemoteSegment } from './remote-segment.ts';
import { RemoteError, type RemoteWork } from './remote-work.ts';
import { SegmentScan } from './segment-scan.ts';
import { type Span, spanAt, spanOf, type TieredLog } from './tiered-log.ts';

/** With the default `index.interval.bytes` the record is in the first range. */
const RANGE_BYTES = 256 * 1024;

const millisecondsOf = (target: Int64): number =>
  typeof target === 'number' ? target : Number.MAX_SAFE_INTEGER;

/** The first record below the local start with a timestamp of at least `target`. @requirement TIR-031 */
export function* findRemoteByTimestamp(
  tiered: TieredLog,
  target: Int64,
): RemoteWork<TimestampedOffset | undefined> {
  const { log, segments } = tiered;
  let from = log.logStartOffset;
  for (let span = nextSpan(tiered, from, target); span !== undefined; span = nextSpan(tiered, from, target)) {
    try {
      const found = yield* findInSpan(tiered, span, from, target);
      if (found !== undefined && found.offset >= log.logStartOffset) return found;
      if (found === undefined) from = span.endOffset;
    } catch (failure) {
      const isDeleted = segments.get(span.segment.id)?.state !== 'copy-finished'; // TIR-032
      if (!(failure instanceof RemoteError && isDeleted)) throw failure;
    }
    from = offset(Math.max(from, log.logStartOffset));
  }
  return undefined;
}

/** The first span from an offset on that can have the record. */
function nextSpan(tiered: TieredLog, from: Offset, target: Int64): Span | undefined {
  const { localLogStartOffset } = tiered.log;
  if (from >= localLogStartOffset) return undefined;
  // TIR-040: metadata arrives in order, so the earlier segments are known.
  spanAt(tiered, offset(localLogStartOffset - 1));
  for (const segment of tiered.segments.finished(from, millisecondsOf(target))) {
    if (segment.startOffset >= localLogStartOffset) break;
    const span = spanOf(tiered, segment);
    if (span.endOffset > Math.max(from, segment.startOffset)) return span;
  }
  return undefined;
}

function* findInSpan(
  tiered: TieredLog,
  { segment, endOffset }: Span,
  from: Offset,
  target: Int64,
): RemoteWork<TimestampedOffset | undefined> {
  const targetMs = millisecondsOf(target);
  const { scan, first } = yield* beginScan(tiered, segment, from, targetMs);
  for (let batches = first; batches.length > 0; batches = yield* scan.next(RANGE_BYTES)) {
    for (const at of batchesIn(batches).positions) {
      if (largestTimestampAt(batches, at) < targetMs) continue;
      const found = recordsAt(batches, at, tiered.compression).find(
        (record) => record.timestamp >= target && record.offset >= from,
      );
      if (found === undefined) continue;
      if (found.offset >= endOffset) return undefined; // TIR-047
      const epoch = magic(batches, at) === 2 ? partitionLeaderEpoch(batches, at) : -1; // TIR-033
      return { timestamp: found.timestamp, offset: offset(found.offset), leaderEpoch: leaderEpoch(epoch) };
    }
  }
  return undefined;
}

/** The scan begins at the entry of the time index only if the batch there has the timestamp of the entry. */
function* beginScan(
  tiered: TieredLog,
  segment: RemoteSegment,
  from: Offset,
  targetMs: number,
): RemoteWork<{ readonly scan: SegmentScan; readonly first: Uint8Array }> {
  const hint = yield* timeHint(tiered, segment, targetMs);
  if (hint !== undefined && hint.offset > from) {
    const scan = yield* SegmentScan.from(tiered, segment, hint.offset);
    const first = yield* scan.next(RANGE_BYTES);
    if (first.length > 0 && largestTimestampAt(first, 0) === hint.timestampMs) return { scan, first };
  }
  const scan = yield* SegmentScan.from(tiered, segment, from);
  return { scan, first: yield* scan.next(RANGE_BYTES) };
}

const largestTimestampAt = (batches: Uint8Array, at: number): number =>
  magic(batches, at) === 2 ? maxTimestamp(batches, at) : legacyTimestamp(batches, at);

function recordsAt(batches: Uint8Array, at: number, compression: Compression): readonly StoredRecord[] {
  const read = magic(batches, at) === 2 ? readRecords : readLegacy;
  try {
    return read(batches, at, sizeInBytes(batches, at), compression).records;
  } catch (failure) {
    throw failure instanceof DecompressionFailed ? new RemoteError(failure.message) : failure;
  }
}
