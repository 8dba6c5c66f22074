/**
 * The leader's view of one follower: the follower has all records below the offset of its last Fetch.
 *
 * Shape   one object for each follower of a partition, from the election of the leader on.
 * Units   offsets count records; monotonic milliseconds. −1 is "not known yet".
 * Source  kafka@1eb7644:core/src/main/scala/kafka/cluster/Replica.scala; KAFKA-1546
 */

/** The position that a follower reports in a Fetch. */
export interface FollowerPosition {
  readonly fetchOffset: number;
  readonly logStartOffset: number;
  readonly brokerEpoch: number;
}

/** Shared by all partitions of an idle follower (`fetch/idle-followers.ts`). */
export interface IdleFetches {
  lastFetchMs: number;
}

export class FollowerProgress {
  #position: FollowerPosition = { fetchOffset: -1, logStartOffset: -1, brokerEpoch: -1 };
  #lastFetchMs = Number.NEGATIVE_INFINITY;
  /** Where the log of the leader ended at that Fetch. */
  #leaderEndOffset = -1;
  #lastCaughtUpMs: number;
  #idle: IdleFetches | undefined;

  /**
   * Begins with an unknown position. A replica that is in the ISR at the election counts as caught up at that
   * time.
   */
  constructor(inSync: boolean, nowMs: number) {
    this.#lastCaughtUpMs = inSync ? nowMs : Number.NEGATIVE_INFINITY;
  }

  get logEndOffset(): number {
    return this.#position.fetchOffset;
  }

  get logStartOffset(): number {
    return this.#position.logStartOffset;
  }

  get brokerEpoch(): number {
    return this.#position.brokerEpoch;
  }

  get lastCaughtUpMs(): number {
    return this.#idle?.lastFetchMs ?? this.#lastCaughtUpMs;
  }

  /**
   * Records the position of a Fetch, and updates the time at which the follower was last caught up. A
   * follower of a busy partition never reaches the end, but it is caught up if it now has everything that the
   * leader had at its last Fetch.
   */
  fetched(position: FollowerPosition, leaderEndOffset: number, nowMs: number): void {
    const { fetchOffset } = position;
    this.#lastCaughtUpMs = this.lastCaughtUpMs;
    this.#idle = undefined;
    if (fetchOffset >= leaderEndOffset) this.#lastCaughtUpMs = nowMs;
    else if (fetchOffset >= this.#leaderEndOffset)
      this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, this.#lastFetchMs); // ISR-002
    this.#position = position;
    this.#leaderEndOffset = leaderEndOffset;
    this.#lastFetchMs = nowMs;
  }

  /**
   * Whether the follower is at the leader's log end offset, or was caught up within `lagTimeMaxMs`.
   * @requirement ISR-001
   */
  isCaughtUp(leaderEndOffset: number, nowMs: number, lagTimeMaxMs: number): boolean {
    return this.logEndOffset === leaderEndOffset || nowMs - this.lastCaughtUpMs <= lagTimeMaxMs;
  }

  // FAST PATH: a port can omit the methods below, and `#idle`.

  /**
   * Takes the caught-up time from `fetches` until the next normal Fetch. The follower must be at the log end
   * offset.
   */
  markIdle(fetches: IdleFetches): void {
    this.#idle = fetches;
  }

  /** Whether the follower's last Fetch had exactly this position. */
  isAt({ fetchOffset, logStartOffset, brokerEpoch }: FollowerPosition): boolean {
    const known = this.#position;
    return (
      known.fetchOffset === fetchOffset &&
      known.logStartOffset === logStartOffset &&
      known.brokerEpoch === brokerEpoch
    );
  }
}
