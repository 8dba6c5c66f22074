/**
 * The aborted transactions that overlap records of a remote segment. A transaction is in the index of the
 * segment with its marker, which can be a later remote one or a local one.
 *
 * Shape   the search goes from segment to segment until all transactions that began before the end of the
 *         records are decided. OURS: the producer snapshot of a segment tells that too, so the search does
 *         not visit every later segment of a log without aborts.
 * Units   offsets count records, ends are exclusive.
 * Errors  `RemoteError`.
 * Source  kafka@3.9:core/src/main/java/kafka/log/remote/RemoteLogManager.java#collectAbortedTransactions
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { type Offset, offset } from '../../core/base/ids.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import { batchesIn } from '../../core/records/batch-cursor.ts';
import {
  exactProducerId,
  isControlBatch,
  isTransactional,
  magic,
  sizeInBytes,
} from '../../core/records/batch-header.ts';
import { decodeSnapshot } from '../idempotence/producer-snapshot.ts';
import { isLogError } from '../log/log-results.ts';
import type { AbortedTransaction } from '../markers/aborted-transaction.ts';
import { readMarker } from '../markers/marker.ts';
import { abortedBetween } from '../markers/transaction-index.ts';
import { checksumOf } from './index-checksums.ts';
import { abortedFrom, loadIndex } from './remote-indexes.ts';
import type { RemoteSegment } from './remote-segment.ts';
import { findObject, objectError, RemoteError, type RemoteWork } from './remote-work.ts';
import { LARGEST_RANGE_BYTES, SegmentScan } from './segment-scan.ts';
import { type Span, spanAt, type TieredLog } from './tiered-log.ts';

/** Those that overlap `[from, upTo)`, in the order of their markers. @requirement TIR-026 */
export function* abortedAcrossTiers(
  tiered: TieredLog,
  from: Offset,
  upTo: Offset,
): RemoteWork<AbortedTransaction[]> {
  const found: AbortedTransaction[] = [];
  let at = from;
  while (at < tiered.log.localLogStartOffset) {
    const span = spanAt(tiered, at);
    for (const entry of abortedFrom(yield* transactionIndex(tiered, span.segment), at)) {
      if (entry.lastOffset >= span.endOffset) break; // TIR-047
      if (entry.firstOffset < upTo) found.push(entry);
      if (entry.lastStableOffset >= upTo) return found;
    }
    at = span.endOffset;
    if (at < tiered.log.localLogStartOffset && (yield* isDecidedAtEnd(tiered, span, upTo))) return found;
  }
  return [...found, ...abortedLocally(tiered, at, upTo)];
}

function abortedLocally({ log }: TieredLog, from: Offset, upTo: Offset): AbortedTransaction[] {
  if (log.lacksProducers)
    throw new RemoteError('the producers are being restored', errorCodes.REPLICA_NOT_AVAILABLE); // TIR-060
  const indexes = log.segments.map(({ txnIndex }) => txnIndex);
  const aborted = log.logDir.guard(() => abortedBetween(indexes, from, upTo));
  if (isLogError(aborted)) throw new RemoteError(aborted.reason, aborted.error);
  return aborted;
}

/**
 * Whether no transaction that began before `upTo` is open at the end of the span. Without a snapshot it is
 * not known.
 */
function* isDecidedAtEnd({ memory, digest }: TieredLog, span: Span, upTo: Offset): RemoteWork<boolean> {
  const { segment, endOffset } = span;
  if (endOffset !== segment.endOffset || endOffset < upTo) return false;
  let oldest = memory.oldestOpenOffsets.get(segment);
  if (oldest === undefined) {
    const snapshot = yield* findObject(segment, 'snapshot');
    const producers = snapshot && decodeSnapshot(snapshot, digest);
    if (producers === undefined) return false;
    oldest = producers.reduce(
      (first, { currentTxnFirstOffset }) => Math.min(first, currentTxnFirstOffset ?? first),
      Number.POSITIVE_INFINITY,
    );
    memory.oldestOpenOffsets.set(segment, oldest);
  }
  return oldest >= upTo;
}

function* transactionIndex(tiered: TieredLog, segment: RemoteSegment): RemoteWork<Uint8Array> {
  if (!segment.hasTransactionIndex) return new Uint8Array(0);
  return yield* loadIndex(tiered, segment, 'txnindex', fetchTransactionIndex(tiered, segment));
}

/**
 * Metadata in the format of Apache Kafka 3.9 does not say whether there is an index. The checksum or the
 * segment does.
 */
function* fetchTransactionIndex(tiered: TieredLog, segment: RemoteSegment): RemoteWork<Uint8Array> {
  const index = (yield* findObject(segment, 'txnindex')) ?? new Uint8Array(0);
  if (index.length > 0) return index;
  const checksum = checksumOf(segment.customMetadata, 'txnindex');
  const isLost =
    checksum === undefined
      ? yield* hasAbortMarker(tiered, segment)
      : checksum !== tiered.digest.crc32c(index);
  if (isLost) throw objectError(segment, 'txnindex', 'is missing or empty'); // TIR-034
  return index;
}

/**
 * The marker of a transaction without records is in no index. It counts only if it cannot be told from
 * another one.
 */
function* hasAbortMarker(tiered: TieredLog, segment: RemoteSegment): RemoteWork<boolean> {
  const { startOffset } = segment;
  const { logStartOffset } = tiered.log;
  const before = startOffset > logStartOffset ? spanAt(tiered, offset(startOffset - 1)) : undefined;
  const isNoneOpen = before === undefined || (yield* isDecidedAtEnd(tiered, before, startOffset));
  const open = new Set<Int64>();
  const scan = yield* SegmentScan.from(tiered, segment, Math.max(startOffset, logStartOffset));
  for (;;) {
    const batches = yield* scan.next(LARGEST_RANGE_BYTES);
    if (batches.length === 0) return false;
    for (const at of batchesIn(batches).positions) {
      if (magic(batches, at) < 2 || !isTransactional(batches, at)) continue;
      const producerId = exactProducerId(batches, at);
      if (!isControlBatch(batches, at)) open.add(producerId);
      else if (open.delete(producerId) || !isNoneOpen) {
        const marker = readMarker(batches.subarray(at, at + sizeInBytes(batches, at)));
        if (marker?.committed === false) return true;
      }
    }
  }
}
