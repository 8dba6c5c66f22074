/**
 * Reads the batches of a remote segment from an offset on, by ranges of its object.
 *
 *     const scan = yield* SegmentScan.from(tiered, segment, offset);
 *     const batches = yield* scan.next(maxBytes);
 *
 * Shape   every batch that it returns is whole and checked. The segment ends at the size in its metadata.
 * Units   positions and sizes are bytes.
 * Errors  `RemoteError` at the first batch that is lost or damaged, after the batches before it were
 *         returned.
 * Source  kafka@3.9:core/src/main/java/kafka/log/remote/RemoteLogManager.java#findFirstBatch
 */
import { LOG_OVERHEAD_BYTES, sizeInBytes } from '../../core/records/batch-header.ts';
import { type BatchBoundary, lastOffsetAt, soundEnd } from './checked-batches.ts';
import { cachedName } from './index-cache.ts';
import { positionHint } from './remote-indexes.ts';
import type { RemoteSegment } from './remote-segment.ts';
import { getObject, objectError, type RemoteError, type RemoteWork } from './remote-work.ts';
import type { TieredLog } from './tiered-log.ts';

/** One range is no longer than this, unless one batch is. */
export const LARGEST_RANGE_BYTES = 8 * 1024 * 1024;
/**
 * Above the default of `socket.request.max.bytes`. A damaged length must not decide how much memory is taken.
 */
const LARGEST_BATCH_BYTES = 128 * 1024 * 1024;

export class SegmentScan {
  readonly #tiered: TieredLog;
  readonly #segment: RemoteSegment;
  readonly #from: number;
  #at: BatchBoundary;
  #skippedBytes = 0;
  /** The position is from the index, and the batch there has not been seen yet. */
  #isHinted = false;

  private constructor(tiered: TieredLog, segment: RemoteSegment, from: number) {
    this.#tiered = tiered;
    this.#segment = segment;
    this.#from = from;
    this.#at = { position: 0, nextOffset: segment.startOffset };
  }

  /** A scan that begins with the first batch that ends at or after the offset. */
  static *from(tiered: TieredLog, segment: RemoteSegment, from: number): RemoteWork<SegmentScan> {
    const scan = new SegmentScan(tiered, segment, from);
    const known = tiered.memory.positionOf(segment, from);
    if (known !== undefined) {
      scan.#at = { position: known, nextOffset: from };
      return scan;
    }
    const { position, skippedBytes } = yield* positionHint(tiered, segment, from);
    scan.#at = { position, nextOffset: segment.startOffset };
    scan.#skippedBytes = skippedBytes;
    scan.#isHinted = position > 0;
    return scan;
  }

  /** Where the batches that `next` has returned end. */
  get position(): number {
    return this.#at.position;
  }

  /** At least one batch, and about so many bytes. Nothing at the end of the segment. */
  *next(wantedBytes: number): RemoteWork<Uint8Array> {
    while (this.#at.position < this.#segment.sizeBytes) {
      const batches = yield* this.#readBatches(
        Math.min(this.#skippedBytes + wantedBytes, LARGEST_RANGE_BYTES),
      );
      let first = 0;
      while (first < batches.length && lastOffsetAt(batches, first) < this.#from)
        first += sizeInBytes(batches, first);
      if (this.#isHinted && first === 0) throw this.#error('index', 'does not fit the segment');
      this.#isHinted = false;
      if (first < batches.length) {
        this.#skippedBytes = 0;
        return batches.subarray(first);
      }
    }
    return new Uint8Array(0);
  }

  *#readBatches(wantedBytes: number): RemoteWork<Uint8Array> {
    const segment = this.#segment;
    const { position } = this.#at;
    // With the offset and length of one more batch.
    const length = Math.min(wantedBytes + LOG_OVERHEAD_BYTES, segment.sizeBytes - position);
    const bytes = yield* getObject(segment, 'log', { position, length });
    this.#at = soundEnd(bytes, this.#at, segment, this.#from, this.#tiered.digest);
    if (this.#at.position > position) return bytes.subarray(0, this.#at.position - position);
    // TIR-035
    if (bytes.length < length) throw this.#error('log', `is shorter than ${segment.sizeBytes} bytes`);
    const firstBytes = length < LOG_OVERHEAD_BYTES ? 0 : sizeInBytes(bytes, 0);
    const isPossible = firstBytes <= Math.min(segment.sizeBytes - position, LARGEST_BATCH_BYTES);
    if (firstBytes > wantedBytes && isPossible) return yield* this.#readBatches(firstBytes); // TIR-023
    throw this.#error('log', `has no valid batch at position ${position}`); // TIR-057
  }

  /** The copy of the index may be the cause, so the next read fetches it again. */
  #error(kind: 'log' | 'index', problem: string): RemoteError {
    if (this.#isHinted) this.#tiered.cache.remove(cachedName(this.#segment, 'index'));
    return objectError(this.#segment, kind, problem);
  }
}
