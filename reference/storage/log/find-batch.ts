/**
 * Finds the batch that contains an offset, from the index and the batch headers.
 *
 * Shape   `findBatch(file, …)` over one segment's file. If an index entry is wrong, the
 *         search starts again at the beginning of the segment.
 * Units   offsets count records; positions and sizes are bytes.
 * Errors  `DiskFault` from the disk.
 * Source  kafka@1eb7644:storage/src/main/java/org/apache/kafka/storage/internals/log/LogSegment.java#translateOffset
 */
import type { Offset } from '../../core/base/ids.ts';
import type { DiskFile } from '../../core/ports/disk.ts';
import { batchScanner } from './batch-scanner.ts';

/** The batch that holds an offset. */
export interface BatchPosition {
  readonly position: number;
  readonly sizeBytes: number;
  readonly baseOffset: number;
}

/** The file of a segment, as far as it holds batches. */
export interface SearchedFile {
  readonly file: DiskFile;
  readonly sizeBytes: number;
  readonly baseOffset: Offset;
}

/**
 * The first batch whose last offset is at or after the target, looked for from `start` on; `undefined` when
 * the segment ends before. If the position `start` proves to be wrong, it searches the whole segment.
 */
export function findBatch(segment: SearchedFile, target: Offset, start: number): BatchPosition | undefined {
  const found = scanFor(segment, target, start);
  // A wrong index entry must not hide records (IDX-005).
  const again = found === 'bad-start' ? scanFor(segment, target, 0) : found;
  return again === 'bad-start' ? undefined : again;
}

/**
 * Scans from `start` for the first batch that ends at or after the target. Returns `'bad-start'` if the bytes
 * show that `start` comes from a wrong index entry.
 */
function scanFor(
  segment: SearchedFile,
  target: Offset,
  start: number,
): BatchPosition | 'bad-start' | undefined {
  batchScanner.open(segment.file, start, segment.sizeBytes);
  let isFirst = true;
  while (batchScanner.next()) {
    const { position, sizeBytes, baseOffset, lastOffset } = batchScanner;
    const isUnexpected = baseOffset > target || baseOffset < segment.baseOffset;
    if (isFirst && start > 0 && isUnexpected) return 'bad-start';
    // FET-016: the batch that holds the offset, wherever in it the offset lies.
    if (lastOffset >= target) return { position, sizeBytes, baseOffset };
    isFirst = false;
  }
  return start > 0 && (isFirst || batchScanner.corrupt) ? 'bad-start' : undefined;
}
