/**
 * Compaction: the cleaner removes each record that a later record with the same key has replaced.
 *
 *                  clean          dirty          active segment
 *     offset       0  1  2  3  |  4  5  6  7  |  8
 *     key          a  b  c  d  |  a  b  a  e  |  c       offset map: a → 6, b → 5, e → 7
 *     afterwards         c  d        b  a  e  |  c
 *
 * The *clean* part was compacted before, so it has each key once. The cleaner chooses the log with the
 * largest share of *dirty* bytes (1). It reads the dirty part, and maps each key to its last offset (2). It
 * then reads the log from its start, and copies the records that survive into new segments (3). These replace
 * the old ones (4), and the end of the map becomes the end of the clean part (5). Only keys of the dirty
 * part are held in memory. If the map fills up, the rest waits for the next cleaning.
 *
 * The invariant: a consumer that reads from the start gets the same last value for each key as before, and
 * each record keeps its offset. Offsets therefore have gaps. A deleted key disappears when its tombstone
 * expires.
 *
 * `batch-filter.ts` decides which records survive. `log-cleaner.ts` runs a cleaning in slices between
 * requests, which is why the steps are generators. It aborts one if an unclean election truncates the log
 * meanwhile, because the map may then name records that are gone. Each replica cleans its own log. The rules
 * are in `spec/text/17-compaction.md`.
 *
 * Errors  `CannotClean` for corrupt or oversized data. Segments that were replaced before stay so.
 * Source  kafka@4.3.1:storage/src/main/java/org/apache/kafka/storage/internals/log/Cleaner.java#doClean,
 *         #buildOffsetMap, #cleanSegments, LogCleanerManager.java#cleanableOffsets; KIP-354
 */
import type { Now } from '../../core/base/actor.ts';
import { type Offset, offset } from '../../core/base/ids.ts';
import * as header from '../../core/records/batch-header.ts';
import type { BatchPorts } from '../../core/records/build-batch.ts';
import { floorSegment } from '../log/indexed-segment.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { LogSegment } from '../log/segment.ts';
import { BatchFilter, lastOfProducers } from './batch-filter.ts';
import { abortedIn, CleanedTransactions } from './cleaned-transactions.ts';
import { groupSegments } from './group-segments.ts';
import { keepsLegacyTombstones } from './legacy-filter.ts';
import type { OffsetMap } from './offset-map.ts';
import {
  appendBatch,
  type BatchAt,
  checkBatch,
  everyKey,
  markerKind,
  segmentBatches,
} from './segment-batches.ts';
import { type Sliced, Slices } from './slices.ts';

/** One cleaning of one log. */
export interface Cleaning {
  readonly log: PartitionLog;
  readonly range: CleanableRange;
  /** It is empty at first, and has a fixed capacity. */
  readonly map: OffsetMap;
  /** Stores the end of the clean part in `cleaner-offset-checkpoint`. */
  readonly noteEnd: (end: Offset) => void;
  readonly ports: BatchPorts;
  /** The buffer into which segments are read. */
  readonly buffer: Uint8Array;
  /** Messages of formats 0 and 1 become batches of format 2, as in releases from 4.0 on. */
  readonly convertsOldFormats: boolean;
}

/**
 * Runs steps 2 to 5 on the log that step 1 has chosen.
 * @requirement CMP-002
 */
export function* cleanLog(cleaning: Cleaning, began: Now): Sliced<void> {
  const { log, range } = cleaning;
  const slices = new Slices(began);
  const mapEnd = yield* mapKeys(cleaning, slices);

  const filter = filterOf(cleaning, mapEnd, began);
  const segments = log.segments.filter(({ baseOffset }) => baseOffset < mapEnd);
  const keepsOldTombstones = keepsLegacyTombstones(log, range.firstDirtyOffset);
  // Adjacent segments become one, or the log would end up as many tiny files.
  for (const group of groupSegments(segments, log.config, range.upperEnd)) {
    const made = { config: log.config, nowMs: began.wallMs, rollJitterMs: 0 };
    const cleaned = LogSegment.createCleaned(log.logDir.disk, log.directory, group[0]!.baseOffset, made);
    try {
      for (const segment of group) {
        filter.keepsLegacyTombstones = keepsOldTombstones(segment);
        yield* copySurvivors(cleaning, filter, segment, cleaned, slices);
      }
      if (!swap(log, group, cleaned, filter.transactions, slices.now)) return;
    } finally {
      if (cleaned.stage === 'cleaned') cleaned.remove(); // The cleaning has failed, or was aborted.
    }
  }

  // 5. Note the end. It comes last, so a crash only makes the next cleaning repeat the work.
  cleaning.noteEnd(offset(mapEnd));
}

// ── 1. Choose a log ──

/** The range that a cleaning would clean. */
export interface CleanableRange {
  readonly firstDirtyOffset: Offset;
  /** The first uncleanable offset, which is the base offset of a segment. */
  readonly upperEnd: Offset;
  readonly cleanableBytes: number;
  readonly dirtyRatio: number;
  readonly isDue: boolean;
}

/**
 * Returns the log with the highest dirty ratio among those that are due. A cleaning copies the clean part
 * too, so there it frees the most for each byte that it copies.
 * @requirement CMP-031
 */
export function filthiest<L extends { readonly range: CleanableRange }>(logs: readonly L[]): L | undefined {
  const due = logs.filter(({ range }) => range.isDue);
  return due.reduce<L | undefined>(
    (best, log) => (best === undefined || log.range.dirtyRatio > best.range.dirtyRatio ? log : best),
    undefined,
  );
}

/**
 * Computes the offsets of a log that can be cleaned now, their share of its bytes, and whether a cleaning is
 * due. `checkpoint` is the end of its last cleaning.
 */
export function cleanableRange(
  log: PartitionLog,
  checkpoint: Offset | undefined,
  nowMs: number,
): CleanableRange {
  const { segments } = log;
  const firstDirty = firstDirtyOffset(log, checkpoint);
  const upperEnd = segments[firstUncleanableSegment(log, firstDirty, nowMs)]!.baseOffset;

  const cleanBytes = sizeOf(segments.filter(({ baseOffset }) => baseOffset < firstDirty));
  const cleanable = segments
    .slice(floorSegment(segments, firstDirty))
    .filter((one) => one.baseOffset < upperEnd);
  const cleanableBytes = sizeOf(cleanable);
  const totalBytes = cleanBytes + cleanableBytes;
  const dirtyRatio = totalBytes === 0 ? 0 : cleanableBytes / totalBytes;

  const isOverdue = cleanableBytes > 0 && isPastMaxLag(log, firstDirty, nowMs); // CMP-012
  const isDue = dirtyRatio > log.config.minCleanableDirtyRatio || isOverdue; // CMP-011, CMP-019
  return { firstDirtyOffset: firstDirty, upperEnd, cleanableBytes, dirtyRatio, isDue };
}

/**
 * The offset at which the last cleaning ended, or the log start offset if the checkpoint is missing or
 * outside the log.
 */
export function firstDirtyOffset(log: PartitionLog, checkpoint: Offset | undefined): Offset {
  const { logStartOffset, logEndOffset } = log;
  const isInside = checkpoint !== undefined && checkpoint >= logStartOffset && checkpoint <= logEndOffset;
  return isInside ? checkpoint : logStartOffset; // CMP-020
}

/**
 * The index of the first segment that must stay as it is. That is the active one, which still grows; or the
 * one with the last stable offset, from which records are uncommitted or in an open transaction; or one that
 * is younger than min.compaction.lag.ms, which gives consumers the time to see every value.
 */
function firstUncleanableSegment(log: PartitionLog, firstDirty: Offset, nowMs: number): number {
  const { segments, lastStableOffset } = log;
  const { minCompactionLagMs } = log.config;
  const active = segments.length - 1;
  const unstable = floorSegment(segments, lastStableOffset);
  const from = floorSegment(segments, firstDirty);
  const isYoung = ({ largestTimestampMs }: LogSegment): boolean =>
    largestTimestampMs > nowMs - minCompactionLagMs;
  const young = minCompactionLagMs > 0 ? segments.slice(from).findIndex(isYoung) : -1;
  return Math.max(from, Math.min(active, unstable, young < 0 ? active : from + young)); // CMP-003
}

/**
 * Whether the first batch of a closed dirty segment is older than max.compaction.lag.ms. A log with few
 * writes might otherwise never reach its ratio, and keep deleted data forever.
 */
function isPastMaxLag({ segments, config }: PartitionLog, firstDirty: Offset, nowMs: number): boolean {
  return segments
    .slice(floorSegment(segments, firstDirty), -1)
    .some(({ firstTimestampMs: at }) => at > 0 && at < nowMs - config.maxCompactionLagMs); // CMP-012
}

const sizeOf = (segments: readonly LogSegment[]): number =>
  segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);

// ── 2. Map the keys ──

/**
 * Puts the last offset of each key of the dirty part into the map, and returns the end of the range that the
 * map covers. If the map fills up, the rest of the log waits for the next cleaning.
 */
function* mapKeys({ log, range, map, buffer, ports }: Cleaning, slices: Slices): Sliced<number> {
  const { firstDirtyOffset, upperEnd } = range;
  // The transaction indexes of the log say which transactions were aborted.
  const transactions = new CleanedTransactions();
  transactions.expect(abortedIn(log, firstDirtyOffset, upperEnd));

  let mapEnd: number = firstDirtyOffset;
  const put = (bytes: Uint8Array, start: number, length: number, at: number): boolean => {
    if (at < firstDirtyOffset || length < 0) return true; // It is clean, or has no key.
    if (map.isFull) return false; // CMP-013
    map.put(bytes, start, length, at);
    mapEnd = Math.max(mapEnd, at + 1);
    return true;
  };

  for (const [at, segment] of log.segments.entries()) {
    const next = log.segments[at + 1]?.baseOffset ?? upperEnd;
    if (next <= firstDirtyOffset) continue;
    if (segment.baseOffset >= upperEnd) break; // CMP-003

    const from = segment.find(firstDirtyOffset)?.position ?? segment.sizeBytes;
    for (const batch of segmentBatches(segment, from, buffer)) {
      const last = checkBatch(batch, ports);
      if (mayReplace(batch, last, transactions, ports) && !everyKey(batch, ports, put)) return mapEnd;
      mapEnd = Math.max(mapEnd, last + 1);
      if (slices.isFullAfter(batch)) yield* slices.pause();
    }
    mapEnd = Math.max(mapEnd, next); // A gap at the end of a segment contains no keys.
  }

  yield* slices.pause();
  return mapEnd;
}

/**
 * Follows the transactions through this batch, and returns whether its records replace earlier ones. Those of
 * an aborted transaction do not: the last committed value of their key would be lost.
 */
function mayReplace(
  batch: BatchAt,
  last: number,
  transactions: CleanedTransactions,
  ports: BatchPorts,
): boolean {
  const { bytes, at } = batch;
  if (header.magic(bytes, at) < 2) return true; // The old formats have no transactions.
  const id = header.exactProducerId(bytes, at);
  if (!header.isControlBatch(bytes, at))
    return !transactions.isAborted(id, last, header.isTransactional(bytes, at)); // CMP-006
  transactions.endsWithoutData(id, last, markerKind(batch, ports));
  return false;
}

// ── 3. Copy the survivors ──

function filterOf(
  { log, range, map, ports, convertsOldFormats }: Cleaning,
  mapEnd: number,
  began: Now,
): BatchFilter {
  const rules = {
    map,
    mapEnd,
    upperEnd: range.upperEnd,
    nowMs: began.wallMs,
    deleteRetentionMs: log.config.deleteRetentionMs,
    lastOf: lastOfProducers(log),
    convertsOldFormats,
  };
  return new BatchFilter(rules, ports);
}

/**
 * Appends what the filter leaves of each batch to `cleaned`. The clean part is copied too, because a dirty
 * record may replace any earlier one. Consumers go on reading the old segment meanwhile.
 */
function* copySurvivors(
  { log, range, buffer }: Cleaning,
  filter: BatchFilter,
  segment: LogSegment,
  cleaned: LogSegment,
  slices: Slices,
): Sliced<void> {
  const next = log.segments[log.segments.indexOf(segment) + 1];
  filter.transactions.expect(abortedIn(log, segment.baseOffset, next?.baseOffset ?? range.upperEnd));

  for (const batch of segmentBatches(segment, 0, buffer)) {
    const kept = filter.filter(batch);
    if (kept !== undefined) appendBatch(cleaned, kept);
    if (slices.isFullAfter(batch, kept)) yield* slices.pause();
  }
  yield* slices.pause();
}

// ── 4. Swap the segments ──

/**
 * Completes the new segment, and puts it in the place of the old ones. Returns false if that fails, or if one
 * of them has left the log meanwhile.
 *
 * `log/segment-replacement.ts` flushes the new files, and renames them from `.cleaned` to `.swap`. Only then
 * does it remove the old ones, and drop the suffix. After a crash, recovery deletes a `.cleaned` file and
 * finishes the swap of a `.swap` file, so the log has either the old segments or the new one.
 */
function swap(
  log: PartitionLog,
  group: readonly LogSegment[],
  cleaned: LogSegment,
  transactions: CleanedTransactions,
  now: Now,
): boolean {
  // Consumers still need to know each aborted transaction whose marker was kept.
  for (const transaction of transactions.retained.splice(0)) cleaned.txnIndex.append(transaction); // CMP-006
  cleaned.becomeInactive();
  // Retention goes by this time if the records have none, and a cleaning must not make them younger.
  cleaned.modifiedAtMs = group.at(-1)!.modifiedAtMs; // CMP-023, CMP-026

  if (!group.every((segment) => log.segments.includes(segment))) return false;
  return log.replaceSegments([cleaned], group, now) === undefined; // CMP-010
}
