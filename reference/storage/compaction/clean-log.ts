/**
 * One cleaning: builds the offset map from the dirty part, then copies each group of segments into a new
 * segment that replaces them.
 *
 * Shape   a generator: each step does a slice of the work, yields its cost and receives the time of the next
 *         turn. It returns the end offset of the cleaning, or `undefined` if the log has changed meanwhile.
 *         If it is aborted (`return()`), it deletes its unfinished segment.
 * Units   offsets count records; a cost is bytes; times are those of `Now`.
 * Errors  `CannotClean` for corrupt bytes, and for more than a segment can hold; `DiskFault` from the disk.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/log/LogCleaner.scala#doClean, #cleanSegments
 */
import type { Now } from '../../core/base/actor.ts';
import { type Offset, offset } from '../../core/base/ids.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import * as header from '../../core/records/batch-header.ts';
import { legacyTimestamp } from '../../core/records/legacy.ts';
import { LARGEST_SEGMENT_BYTES } from '../index/offset-index.ts';
import { type AppendedBatch, LogSegment } from '../log/segment.ts';
import { BatchFilter, type CleaningRules, type LastOfProducer } from './batch-filter.ts';
import { CannotClean } from './cannot-clean.ts';
import { CleanedTransactions } from './cleaned-transactions.ts';
import { abortedIn, type CleaningTools, costOf, SLICE_COST } from './cleaning-tools.ts';
import { groupSegments } from './group-segments.ts';
import { readDirtyPart } from './read-dirty-part.ts';
import { segmentBatches } from './segment-batches.ts';

export type Cleaning = Generator<number, Offset | undefined, Now>;

/**
 * Compacts one log in slices: builds the offset map, and then replaces each group of segments with a cleaned
 * one. Returns the offset up to which the log is clean, or `undefined` if a group could not be replaced. It
 * throws `CannotClean` for corrupt or oversized data; groups that were replaced before stay so.
 * @requirement CMP-002 CMP-003
 */
export function* cleanLog(tools: CleaningTools, began: Now): Cleaning {
  const { log, range } = tools;
  const mapEnd = yield* readDirtyPart(tools);

  const rules: CleaningRules = {
    map: tools.map,
    mapEnd,
    upperEnd: range.upperEnd,
    nowMs: began.wallMs,
    deleteRetentionMs: log.config.deleteRetentionMs,
    lastOf: lastOfProducers(tools),
    transactions: new CleanedTransactions(),
    convertsOldFormats: tools.convertsOldFormats,
  };

  const copier = new SegmentCopier(tools, rules, began);
  const segments = log.segments.filter(({ baseOffset }) => baseOffset < mapEnd);
  for (const group of groupsOf(segments, tools)) {
    if (!(yield* copier.cleanGroup(group))) return undefined;
  }
  return offset(mapEnd);
}

/** Groups adjacent segments that fit into one segment under the limits of the log. */
function groupsOf(segments: readonly LogSegment[], { log, range }: CleaningTools): LogSegment[][] {
  const sized = segments.map((segment) => ({
    segment,
    baseOffset: segment.baseOffset,
    sizeBytes: segment.sizeBytes,
    offsetIndexBytes: segment.offsetIndex.count * 8,
    timeIndexBytes: segment.timeIndex.count * 12,
  }));
  const { segmentBytes, segmentIndexBytes } = log.config;
  const groups = groupSegments(sized, { segmentBytes, segmentIndexBytes, upperEnd: range.upperEnd });
  return groups.map((group) => group.map(({ segment }) => segment));
}

/** The last batch of each remembered producer, which proves its sequence and epoch. @requirement CMP-007 */
function lastOfProducers({ log }: CleaningTools): Map<Int64, LastOfProducer> {
  return new Map(
    log.producers
      .entries()
      .map(({ producerId, producerEpoch, batches }) => [
        producerId,
        { lastDataOffset: batches.at(-1)?.lastOffset, producerEpoch },
      ]),
  );
}

/** The second pass of a cleaning, which copies the retained records into new segments. */
class SegmentCopier {
  readonly #tools: CleaningTools;
  readonly #rules: CleaningRules;
  readonly #filter: BatchFilter;
  readonly #legacyHorizonMs: number;
  readonly #now: Now;

  constructor(tools: CleaningTools, rules: CleaningRules, now: Now) {
    this.#tools = tools;
    this.#rules = rules;
    this.#filter = new BatchFilter(rules, tools.ports);
    this.#now = now;
    this.#legacyHorizonMs = legacyHorizonMs(tools);
  }

  /**
   * Cleans adjacent segments into one, which replaces them in the log. Returns false if the log has changed
   * meanwhile or the replacement fails. An unfinished segment is deleted.
   */
  *cleanGroup(group: readonly LogSegment[]): Generator<number, boolean, Now> {
    const { log } = this.#tools;
    const made = { config: log.config, nowMs: this.#now.wallMs, rollJitterMs: 0 };
    const cleaned = LogSegment.createCleaned(log.logDir.disk, log.directory, group[0]!.baseOffset, made);
    let isSwapped = false;
    try {
      this.#rules.transactions.retained = [];
      let now = this.#now;
      for (const segment of group) now = yield* this.#cleanSegment(segment, cleaned, now);
      // CMP-006
      for (const transaction of this.#rules.transactions.retained) cleaned.txnIndex.append(transaction);

      cleaned.becomeInactive();
      cleaned.modifiedAtMs = group.at(-1)!.modifiedAtMs; // CMP-023, CMP-026

      if (!group.every((segment) => log.segments.includes(segment))) return false;
      isSwapped = log.replaceSegments([cleaned], group, now) === undefined; // CMP-010
      return isSwapped;
    } finally {
      if (!isSwapped && cleaned.stage === 'cleaned') cleaned.remove();
    }
  }

  /**
   * Appends the retained batches of `segment` to `cleaned`. It yields the cost of each slice, and returns the
   * time of the last turn. It throws `CannotClean` for corrupt data, or if `cleaned` would grow too large.
   */
  *#cleanSegment(segment: LogSegment, cleaned: LogSegment, began: Now): Generator<number, Now, Now> {
    const { log, buffer } = this.#tools;
    const next = log.segments[log.segments.indexOf(segment) + 1];
    const end = next?.baseOffset ?? this.#rules.upperEnd;
    this.#rules.transactions.expect(abortedIn(log, segment.baseOffset, end));
    this.#filter.keepsLegacyTombstones = segment.modifiedAtMs > this.#legacyHorizonMs; // CMP-026

    let now = began;
    let cost = 0;
    for (const batch of segmentBatches(segment, 0, buffer)) {
      const kept = this.#filter.filter(batch);
      cost += costOf(batch) + (kept?.length ?? 0);
      if (kept !== undefined) {
        // Old messages grow when they are converted to format 2.
        if (cleaned.sizeBytes + kept.length > LARGEST_SEGMENT_BYTES) throw new CannotClean(OUTGROWN);
        cleaned.append(appendedBatchOf(kept));
      }
      if (cost < SLICE_COST) continue;
      now = yield cost;
      cost = 0;
    }

    if (cost > 0) now = yield cost;
    return now;
  }
}

const OUTGROWN = 'the retained records do not fit into one segment';

/** The offsets and the timestamp that `LogSegment.append` needs. */
function appendedBatchOf(bytes: Uint8Array): AppendedBatch {
  if (header.magic(bytes, 0) !== 2) return appendedLegacyBatchOf(bytes);
  return {
    bytes,
    lastOffset: offset(header.lastOffset(bytes, 0)),
    maxTimestampMs: header.maxTimestamp(bytes, 0), // LOF-003
  };
}

/**
 * The fields that `LogSegment.append` needs for a message of format 0 or 1, whose offset is that of its last
 * record.
 */
function appendedLegacyBatchOf(bytes: Uint8Array): AppendedBatch {
  const lastOffset = offset(header.baseOffset(bytes, 0));
  return { bytes, lastOffset, maxTimestampMs: legacyTimestamp(bytes, 0) };
}

/**
 * The modification time up to which a segment loses its tombstones of formats 0 and 1, which have no delete
 * horizon. It is delete.retention.ms before that of the last clean segment.
 */
function legacyHorizonMs({ log, range }: CleaningTools): number {
  const lastClean = log.segments.findLast(({ baseOffset }) => baseOffset < range.firstDirtyOffset);
  return lastClean === undefined ? 0 : lastClean.modifiedAtMs - log.config.deleteRetentionMs;
}
