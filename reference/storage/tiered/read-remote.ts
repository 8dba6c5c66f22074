/**
 * From an offset below the local start to batches of one remote segment.
 *
 * Shape   `readRemote` reads; `withinLimit` cuts its batches when the response is made and the limit is
 *         known.
 * Units   offsets count records, ends are exclusive; sizes are bytes.
 * Errors  `RemoteError`.
 * Source  kafka@3.9:core/src/main/java/kafka/log/remote/RemoteLogManager.java#read; KAFKA-15388
 */
import { type Offset, offset } from '../../core/base/ids.ts';
import { sizeInBytes } from '../../core/records/batch-header.ts';
import type { ReadLimits } from '../log/log-results.ts';
import type { AbortedTransaction } from '../markers/aborted-transaction.ts';
import { lastOffsetAt } from './checked-batches.ts';
import { abortedAcrossTiers } from './remote-aborted.ts';
import type { RemoteWork } from './remote-work.ts';
import { SegmentScan } from './segment-scan.ts';
import { spanAt, type TieredLog } from './tiered-log.ts';

export interface RemoteQuery {
  readonly from: Offset;
  /** The first batch is read even if it is larger. */
  readonly maxBytes: number;
  readonly upperBoundOffset: Offset;
  readonly listsAborted: boolean;
}

export interface RemoteRecords {
  /** Empty if compaction has left no batch between the offset and `nextOffset`. */
  readonly batches: Uint8Array;
  readonly nextOffset: Offset;
  readonly aborted: readonly AbortedTransaction[];
}

/** @requirement TIR-020 TIR-024 */
export function* readRemote(tiered: TieredLog, query: RemoteQuery): RemoteWork<RemoteRecords> {
  const { from, maxBytes, upperBoundOffset, listsAborted } = query;
  let at = from;
  while (at < tiered.log.localLogStartOffset && at < upperBoundOffset) {
    const { segment, endOffset } = spanAt(tiered, at);
    const scan = yield* SegmentScan.from(tiered, segment, at);
    const found = yield* scan.next(maxBytes);
    const bound = offset(Math.min(endOffset, upperBoundOffset));
    const { batches, nextOffset } = withinLimit(found, {
      maxBytes,
      minOneBatch: true,
      upperBoundOffset: bound,
    });
    if (nextOffset !== undefined) {
      tiered.memory.readEnded(segment, nextOffset, scan.position - found.length + batches.length);
      const aborted = listsAborted ? yield* abortedAcrossTiers(tiered, at, nextOffset) : [];
      return { batches, nextOffset, aborted };
    }
    if (found.length > 0 && bound < endOffset) break;
    at = endOffset; // TIR-027
  }
  return { batches: new Uint8Array(0), nextOffset: at, aborted: [] };
}

/** The whole batches that fit, and the offset after them if there are any. */
export function withinLimit(
  batches: Uint8Array,
  { maxBytes, minOneBatch, upperBoundOffset }: ReadLimits,
): { readonly batches: Uint8Array; readonly nextOffset: Offset | undefined } {
  let end = 0;
  let nextOffset: Offset | undefined;
  while (end < batches.length) {
    const sizeBytes = sizeInBytes(batches, end);
    const lastOffset = lastOffsetAt(batches, end);
    const fits = end + sizeBytes <= maxBytes || (minOneBatch && end === 0); // TIR-023
    if (!fits || lastOffset >= upperBoundOffset) break;
    end += sizeBytes;
    nextOffset = offset(lastOffset + 1);
  }
  return { batches: batches.subarray(0, end), nextOffset };
}
