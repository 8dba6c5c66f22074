/**
 * One partition that this node follows in one leader epoch: its next request to the leader, and the handling
 * of the response.
 *
 * Shape   a follower always fetches from its log end offset, so there is no separate position. Each leader
 *         epoch gets a new object, so that a late response is ignored.
 * Units   offsets count records; monotonic milliseconds.
 * Errors  an invalid response only leads to a retry after a backoff. A broken invariant asserts.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/server/AbstractFetcherThread.scala#processFetchRequest,
 *         #getOffsetTruncationState, #fetchOffsetAndTruncate;
 *         ReplicaFetcherThread.scala#processPartitionData; KIP-101, KIP-279, KIP-595
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import { type LeaderEpoch, leaderEpoch, type MonotonicMs, type Offset, offset } from '../../core/base/ids.ts';
import type { PartitionData } from '../../core/protocol/generated/FetchResponse.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import type { PartitionLog } from '../../storage/log/partition-log.ts';
import type { Partition } from '../replication/partition.ts';

/**
 * The effect of a response: the log has advanced, is unchanged or was truncated; or the partition must back
 * off, or is no longer fetched.
 */
export type Effect = 'progress' | 'nothing-new' | 'truncated' | 'retry' | 'stopped';

/** The fields of one partition in a Fetch. */
export interface Position {
  readonly partition: number;
  readonly currentLeaderEpoch: number;
  readonly fetchOffset: number;
  readonly lastFetchedEpoch: number;
  readonly logStartOffset: number;
  readonly partitionMaxBytes: number;
}

/** Special timestamps of ListOffsets. */
const LATEST = -1;
const EARLIEST = -2;

export class FollowedPartition {
  readonly partition: Partition;
  readonly epoch: LeaderEpoch;
  /** No request is sent before this time. */
  readyAt: MonotonicMs;
  /** Whether this follower had reached the leader's high watermark at the last Fetch. */
  isInSync = false;
  /** After OFFSET_OUT_OF_RANGE: the end of the leader's log that ListOffsets asks for next. */
  #missing: typeof LATEST | typeof EARLIEST | undefined;
  readonly #warn: ((sentence: string) => void) | undefined;
  #hasWarned = false;

  constructor(
    partition: Partition,
    epoch: LeaderEpoch,
    readyAt: MonotonicMs,
    warn?: (sentence: string) => void,
  ) {
    this.#warn = warn;
    this.partition = partition;
    this.epoch = epoch;
    this.readyAt = readyAt;
  }

  get #log(): PartitionLog {
    return this.partition.log;
  }

  /** The timestamp to ask ListOffsets for; `undefined` while Fetch is the next request. */
  get missingEnd(): number | undefined {
    return this.#missing;
  }

  /**
   * Prepares the log for this leader epoch. A log without epochs is truncated to its high watermark: only
   * committed records are safe.
   */
  begin(now: Now): Effect {
    const { latestEpoch, highWatermark, logEndOffset } = this.#log;
    if (latestEpoch !== undefined || highWatermark === logEndOffset) return 'progress';
    return this.#truncate(highWatermark, now);
  }

  /**
   * The fields of this partition in the next Fetch, which reads from the log end offset.
   * @requirement REP-011
   */
  position(partitionMaxBytes: number): Position {
    const { logEndOffset, logStartOffset, latestEpoch } = this.#log;
    return {
      partition: this.partition.partition,
      currentLeaderEpoch: this.epoch,
      fetchOffset: logEndOffset,
      lastFetchedEpoch: latestEpoch ?? -1,
      logStartOffset,
      partitionMaxBytes,
    };
  }

  /** Whether the log has not changed since this position. */
  isAt({ fetchOffset, lastFetchedEpoch, logStartOffset }: Position): boolean {
    const log = this.#log;
    return (
      log.logEndOffset === fetchOffset &&
      log.logStartOffset === logStartOffset &&
      (log.latestEpoch ?? -1) === lastFetchedEpoch
    );
  }

  /**
   * Applies the response to a Fetch that was sent when the log ended at `askedFrom`. It truncates a diverging
   * log, or else appends the records and adopts the leader's high watermark and log start offset. It ignores
   * the response if the log end has moved since, and leaves errors to `failed`. If the logs may diverge below
   * the leader's log start, it discards the whole log.
   */
  fetched(data: PartitionData, askedFrom: number, now: Now): Effect {
    this.assertFollows();
    if (this.#log.logEndOffset !== askedFrom) return 'retry'; // Something else has changed the log meanwhile.
    if (data.errorCode !== errorCodes.NONE) return this.failed(data.errorCode);

    const { epoch, endOffset } = data.divergingEpoch;
    if (epoch >= 0 && isOffset(endOffset) && this.#divergesBelowStart(endOffset, data.logStartOffset))
      return this.#log.restartAt(offset(endOffset), now) === undefined ? 'truncated' : 'stopped'; // GUA-064
    // REP-010, GUA-019
    if (epoch >= 0 && isOffset(endOffset)) return this.#truncate(this.#commonEnd(epoch, endOffset), now);

    const { records, highWatermark, logStartOffset } = data;
    if (records !== null && records.length > 0) {
      const refused = this.#log.appendFetched(records, this.epoch, now);
      if (refused !== undefined) this.#warnOfRefusal(refused.reason);
      if (refused !== undefined) return this.failed(refused.error); // REP-004
    }

    this.isInSync = highWatermark <= this.#log.logEndOffset;
    const hasMoved = this.#adoptLeaderOffsets(highWatermark, logStartOffset);
    return hasMoved || this.#log.logEndOffset > askedFrom ? 'progress' : 'nothing-new';
  }

  /**
   * Applies a ListOffsets response after OFFSET_OUT_OF_RANGE. If the leader's log ends before this one, it
   * truncates. Otherwise it asks for the leader's start next, and restarts the log there if that is ahead.
   */
  foundEnd(
    { errorCode, offset: found }: { readonly errorCode: number; readonly offset: Int64 },
    now: Now,
  ): Effect {
    this.assertFollows();
    if (errorCode !== errorCodes.NONE) return this.failed(errorCode);
    if (!isOffset(found)) return 'retry';

    const asked = this.#missing;
    const { logEndOffset } = this.#log;
    this.#missing = undefined;
    if (asked === LATEST) {
      if (found < logEndOffset) return this.#truncate(offset(found), now); // REP-026
      this.#missing = EARLIEST;
      return 'progress';
    }

    if (found <= logEndOffset) return 'progress';
    const refused = this.#log.restartAt(offset(found), now); // REP-002
    return refused === undefined ? 'truncated' : 'stopped';
  }

  assertFollows(): void {
    assert(
      !this.partition.isLeader,
      'only the log of a follower is changed by the answers of another broker',
    );
  }

  /**
   * Warns once that the log has refused a fetched batch. A damaged batch in the leader's log stops the
   * replication for good.
   */
  #warnOfRefusal(reason: string): void {
    if (this.#hasWarned || this.#log.offline) return;
    this.#hasWarned = true;
    const { key, leader } = this.partition;
    this.#warn?.(
      `${key} cannot be replicated from offset ${this.#log.logEndOffset}: ${reason}. Check its log on broker ${leader}`,
    );
  }

  /**
   * Applies the leader's high watermark and log start offset, limited to the local log. Returns whether the
   * high watermark has changed.
   * @requirement REP-012
   */
  #adoptLeaderOffsets(highWatermark: Int64, logStartOffset: Int64): boolean {
    const log = this.#log;
    const before = log.highWatermark;
    if (isOffset(highWatermark)) log.updateHighWatermark(offset(highWatermark));
    if (isOffset(logStartOffset) && logStartOffset > log.logStartOffset)
      log.raiseLogStartOffset(offset(Math.min(logStartOffset, log.highWatermark)));
    assert(
      log.logStartOffset <= log.highWatermark && log.highWatermark <= log.logEndOffset,
      'the high watermark of a follower is within its log',
    );
    return log.highWatermark !== before; // FET-043
  }

  /**
   * The offset to truncate to, if the leader's records of `epoch` and earlier end at `leaderEnd`. If this log
   * lacks that epoch, it is the end of the previous one, and the next Fetch shows whether that is enough.
   * @requirement REP-001
   */
  #commonEnd(epoch: number, leaderEnd: number): Offset {
    const log = this.#log;
    const own = log.endOffsetForEpoch(leaderEpoch(epoch));
    if (own.leaderEpoch !== epoch && own.endOffset >= 0) return own.endOffset; // REP-014
    const ownEnd = own.endOffset < 0 ? log.logEndOffset : own.endOffset;
    return offset(Math.min(leaderEnd, ownEnd));
  }

  /**
   * Whether the logs may diverge below the leader's log start offset. The leader has then deleted the end of
   * the common epoch, and names its log start offset instead. Uncommitted records below it may differ from
   * the deleted ones, so neither they nor their producers may stay.
   */
  #divergesBelowStart(leaderEnd: number, leaderStart: Int64): boolean {
    return leaderEnd === leaderStart && this.#log.highWatermark < leaderEnd; // REP-030
  }

  /** Truncates the log. The effect is `retry` if nothing has changed, and `stopped` if the log refuses. */
  #truncate(to: Offset, now: Now): Effect {
    const { logEndOffset, latestEpoch } = this.#log;
    const refused = this.#log.truncateTo(to, now);
    if (refused !== undefined) return 'stopped';
    const isSame = this.#log.logEndOffset === logEndOffset && this.#log.latestEpoch === latestEpoch;
    return isSame ? 'retry' : 'truncated'; // A faulty leader could repeat this response forever.
  }

  /**
   * Handles an error code: after OFFSET_OUT_OF_RANGE it asks for the leader's end next, a fenced epoch or an
   * offline log stops the partition, and any other error is retried.
   */
  failed(errorCode: number): Effect {
    switch (errorCode) {
      case errorCodes.OFFSET_OUT_OF_RANGE:
        this.#missing = LATEST;
        return 'progress';
      case errorCodes.FENCED_LEADER_EPOCH: // A new epoch will come with the metadata.
        return 'stopped';
      default:
        return this.#log.offline ? 'stopped' : 'retry';
    }
  }
}

/** Whether the value is a non-negative safe integer. A faulty leader may send any number. */
export const isOffset = (value: Int64): value is number => typeof value === 'number' && value >= 0;
