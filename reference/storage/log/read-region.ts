/**
 * Finds the region of one segment file that is sent for a fetch offset.
 *
 * Shape   `readRegion(segments, from, limits)`; a region never crosses a segment and never shows a batch at
 *         or above the upper bound.
 * Units   offsets count records; sizes are bytes.
 * Errors  `DiskFault` from the disk.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/log/LocalLog.scala#read,
 *         storage/src/main/java/org/apache/kafka/storage/internals/log/LogSegment.java#read
 */
import type { Offset } from '../../core/base/ids.ts';
import type { BatchPosition } from './find-batch.ts';
import type { ReadLimits, ReadResult } from './log-results.ts';
import type { LogSegment } from './segment.ts';

/**
 * Returns the region of one segment that begins with the first batch ending at or after `from`, cut to the
 * limits. The caller must release the region.
 * @requirement FET-003 FET-006 FET-047
 */
export function readRegion(
  segments: readonly LogSegment[],
  from: Offset,
  limits: ReadLimits,
  logEndOffset: Offset,
): ReadResult {
  const nothing = {
    region: undefined,
    firstBatchOffset: from,
    firstBatchIncomplete: false,
    moreFollows: false,
  };
  if (from >= limits.upperBoundOffset) return nothing;

  // Compaction leaves gaps: if a segment has no batch at or after the offset, the search continues in the
  // next one.
  for (let at = floorSegment(segments, from); at < segments.length; at++) {
    const segment = segments[at]!;
    const first = segment.find(from);
    if (first === undefined) continue; // CMP-009

    const isUnbounded = limits.upperBoundOffset >= logEndOffset;
    const end = isUnbounded ? segment.sizeBytes : endPositionBelow(segments, at, limits.upperBoundOffset);
    const next = segments[at + 1];
    const moreFollows = next !== undefined && next.baseOffset < limits.upperBoundOffset; // FET-030
    return { ...limitedRegion(segment, first, end, limits), moreFollows };
  }
  return nothing;
}

/** Index of the last segment that begins at or before the offset. */
export function floorSegment(segments: readonly LogSegment[], from: Offset): number {
  let low = 0;
  let high = segments.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (segments[middle]!.baseOffset <= from) low = middle;
    else high = middle - 1;
  }
  return low;
}

/**
 * The position in a segment that must not be passed: its end, or the first batch that reaches the upper
 * bound.
 */
function endPositionBelow(segments: readonly LogSegment[], at: number, upperBoundOffset: Offset): number {
  const segment = segments[at]!;
  const next = segments[at + 1];
  if (next !== undefined && next.baseOffset <= upperBoundOffset) return segment.sizeBytes;
  return segment.find(upperBoundOffset)?.position ?? segment.sizeBytes;
}

/**
 * Pins the region that begins with the batch `first`, and ends at the byte limit or at `endPosition`,
 * whichever comes first.
 */
function limitedRegion(
  segment: LogSegment,
  first: BatchPosition,
  endPosition: number,
  limits: ReadLimits,
): Omit<ReadResult, 'moreFollows'> {
  const { position, sizeBytes, baseOffset } = first;
  const allowed = limits.minOneBatch ? Math.max(limits.maxBytes, sizeBytes) : limits.maxBytes;
  const length = Math.min(allowed, endPosition - position); // FET-048
  const firstBatch = {
    firstBatchOffset: baseOffset as Offset,
    firstBatchIncomplete: length < sizeBytes,
  };
  return length <= 0
    ? { ...firstBatch, region: undefined }
    : { ...firstBatch, region: segment.region(position, length) };
}
