/**
 * The producers at the local start of a log that has lost its snapshot there. No local batch tells which
 * transactions were open.
 *
 * Shape   replicas roll at different offsets, so the snapshot of an earlier remote segment is taken, and the
 *         remote batches from its end to the local start are replayed.
 * Units   ends are exclusive.
 * Errors  `RemoteError`. A remote snapshot that is missing or damaged is none: an earlier one is taken.
 * Source  OURS. Apache Kafka 4.3.1 goes on without these producers, and serves their aborted records.
 */
import { type Offset, offset } from '../../core/base/ids.ts';
import { batchesIn } from '../../core/records/batch-cursor.ts';
import { baseOffset, magic, sizeInBytes } from '../../core/records/batch-header.ts';
import { decodeSnapshot, encodeSnapshot } from '../idempotence/producer-snapshot.ts';
import { ProducerStateManager } from '../idempotence/producer-state.ts';
import { PartitionTransactions } from '../markers/partition-transactions.ts';
import { findObject, type RemoteWork } from './remote-work.ts';
import { LARGEST_RANGE_BYTES, SegmentScan } from './segment-scan.ts';
import { spanAt, type TieredLog } from './tiered-log.ts';

/** The bytes of the snapshot file at this offset. @requirement TIR-060 */
export function* remoteSnapshotAt(tiered: TieredLog, at: Offset): RemoteWork<Uint8Array> {
  const producers = new ProducerStateManager();
  let from = yield* loadLatestSnapshot(tiered, at, producers);
  const transactions = new PartitionTransactions(producers);
  while (from < at) {
    const { segment, endOffset } = spanAt(tiered, from);
    const scan = yield* SegmentScan.from(tiered, segment, from);
    from = offset(Math.min(endOffset, at));
    yield* replay(scan, from, transactions);
  }
  return encodeSnapshot(producers.entries(), tiered.digest);
}

/** Returns the offset of the snapshot, or the first offset to replay if there is none. */
function* loadLatestSnapshot(
  tiered: TieredLog,
  atMost: Offset,
  producers: ProducerStateManager,
): RemoteWork<Offset> {
  for (let end = atMost; end > tiered.log.logStartOffset;) {
    const [first] = tiered.segments.finished(offset(end - 1));
    // These records were deleted before their copy.
    if (first === undefined || first.startOffset >= end) return end;
    const { segment, endOffset } = spanAt(tiered, offset(end - 1));
    const isUsable = endOffset === segment.endOffset && endOffset <= atMost;
    const bytes = isUsable ? yield* findObject(segment, 'snapshot') : undefined;
    const entries = bytes && decodeSnapshot(bytes, tiered.digest);
    if (entries !== undefined) {
      producers.reload(entries);
      return endOffset;
    }
    end = segment.startOffset;
  }
  return tiered.log.logStartOffset;
}

function* replay(
  scan: SegmentScan,
  endOffset: Offset,
  transactions: PartitionTransactions,
): RemoteWork<void> {
  for (;;) {
    const batches = yield* scan.next(LARGEST_RANGE_BYTES);
    if (batches.length === 0) return;
    for (const at of batchesIn(batches).positions) {
      const base = offset(baseOffset(batches, at));
      if (base >= endOffset) return;
      if (magic(batches, at) === 2)
        transactions.note(batches.subarray(at, at + sizeInBytes(batches, at)), 0, base);
    }
  }
}
