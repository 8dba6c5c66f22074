/**
 * How a follower starts after OFFSET_MOVED_TO_TIERED_STORAGE: it takes the leader epochs and producers from a
 * remote segment, and fetches from the end of that segment.
 *
 *     ListOffsets            the last offset that the follower can leave to the remote tier
 *     OffsetForLeaderEpoch   whether a segment with that offset has only records of the leader's log
 *     remote tier            the epochs and producers at the end of that segment
 *
 * Shape   one attempt. `step` says what is asked next; the fetcher asks, and passes the answer on.
 * Units   offsets count records, ends are exclusive.
 * Errors  a method answers false if the attempt cannot go on. The follower then waits, and fetches again.
 * Source  kafka@3.9:core/src/main/java/kafka/server/TierStateMachine.java; KIP-405, KIP-1023. OURS: Kafka
 *         checks the epoch of that one offset, and not that of the segment's end, which an unclean election
 *         may have replaced.
 */
import { type LeaderEpoch, type Offset, offset } from '../../core/base/ids.ts';
import type { EpochEndOffset } from '../../core/protocol/generated/OffsetForLeaderEpochResponse.ts';
import { epochAt } from '../../storage/tiered/lineage.ts';
import type { RemoteSegment } from '../../storage/tiered/remote-segment.ts';
import { EARLIEST_LOCAL_TIMESTAMP, LATEST_TIERED_TIMESTAMP } from '../offsets/list-offsets.ts';

export type StartStep =
  | { readonly asks: 'offset'; readonly timestamp: number }
  | { readonly asks: 'epoch'; readonly epoch: LeaderEpoch; readonly segment: RemoteSegment }
  | { readonly asks: 'state'; readonly segment: RemoteSegment };

export class RemoteStart {
  /** The leader's log start offset, from its response with that error. */
  readonly logStartOffset: Offset;
  step: StartStep;
  readonly #segmentsWith: (at: Offset) => RemoteSegment[];
  #timestamp: number;
  #candidates: RemoteSegment[] = [];

  constructor(
    logStartOffset: Offset,
    skipsAllCopied: boolean,
    segmentsWith: (at: Offset) => RemoteSegment[],
  ) {
    this.logStartOffset = logStartOffset;
    this.#segmentsWith = segmentsWith;
    this.#timestamp = skipsAllCopied ? LATEST_TIERED_TIMESTAMP : EARLIEST_LOCAL_TIMESTAMP; // TIR-042, TIR-045
    this.step = { asks: 'offset', timestamp: this.#timestamp };
  }

  /**
   * Takes the offset from ListOffsets, finds the segments with the last remote offset, and asks about the
   * first of them next. Returns false if the attempt cannot go on.
   */
  foundOffset(found: number): boolean {
    const lastRemote = this.#timestamp === EARLIEST_LOCAL_TIMESTAMP ? found - 1 : found;
    if (lastRemote < this.logStartOffset) return false;
    this.#candidates = this.#segmentsWith(offset(lastRemote));
    return this.#candidates.length > 0 && this.#tryNext();
  }

  /**
   * Accepts the candidate segment if the leader's log has its last epoch up to its end, and otherwise tries
   * the next one. Two logs with the same epoch at an offset are equal up to it. Returns false if the attempt
   * cannot go on.
   * @requirement TIR-047
   */
  foundEpochEnd({ leaderEpoch, endOffset }: EpochEndOffset): boolean {
    if (this.step.asks !== 'epoch') return false;
    const { epoch, segment } = this.step;
    if (leaderEpoch !== epoch || endOffset < segment.endOffset) return this.#tryNext();
    this.step = { asks: 'state', segment };
    return true;
  }

  /**
   * Sets the next step: checking the next candidate segment, or else asking for the last tiered offset.
   * Returns false if neither is left.
   */
  #tryNext(): boolean {
    const segment = this.#candidates.shift();
    if (segment !== undefined) {
      const epoch = epochAt(segment, offset(segment.endOffset - 1));
      if (epoch === undefined) return this.#tryNext();
      this.step = { asks: 'epoch', epoch, segment };
      return true;
    }
    if (this.#timestamp === LATEST_TIERED_TIMESTAMP) return false;
    // These segments end with records of a former leader. The one that this leader has copied last does not.
    this.#timestamp = LATEST_TIERED_TIMESTAMP;
    this.step = { asks: 'offset', timestamp: this.#timestamp };
    return true;
  }
}
