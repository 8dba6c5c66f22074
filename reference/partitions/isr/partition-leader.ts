/**
 * One leadership of a partition: its followers, the in-sync replicas, and the high watermark that follows
 * from both.
 *
 * Shape   `Partition` creates one in each leader epoch. The controller alone changes the ISR. While a change
 *         is proposed, the leader counts every replica that may be in the ISR, before or after (KIP-497); one
 *         change is proposed at a time.
 * Units   offsets count records; monotonic milliseconds.
 * Errors  none; an answer that fits no proposal is ignored. A broken invariant asserts.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/cluster/Partition.scala#maybeExpandIsr, #maybeShrinkIsr,
 *         #maybeIncrementLeaderHW, #submitAlterPartition; KIP-497, KIP-841, KIP-903
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { BrokerImage, PartitionImage } from '../../cluster/metadata/image.ts';
import type { Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import { type NodeId, type Offset, offset, type PartitionEpoch, ZERO_UUID } from '../../core/base/ids.ts';
import { fenced } from '../../core/fencing/epoch-rules.ts';
import type { PartitionLog } from '../../storage/log/partition-log.ts';
import { closestReplica, type ReadableFollower } from './closest-replica.ts';
import { type FollowerPosition, FollowerProgress, type IdleFetches } from './follower-progress.ts';
import { effectiveMinIsr, nextHighWatermark } from './high-watermark.ts';
import type { IsrAnswer, IsrPort, IsrProposal } from './isr-port.ts';

/** Used if the metadata has no broker epochs, as in ZooKeeper mode. */
const UNKNOWN_EPOCH = -1;

/** What a leader knows of its cluster. */
export interface LeaderContext {
  readonly nodeId: NodeId;
  readonly broker: (id: number) => BrokerImage | undefined;
  /** `replica.lag.time.max.ms` */
  readonly lagTimeMaxMs: () => number;
  /** Whether the broker reads its metadata from the metadata log. */
  readonly isKRaftMode: boolean;
  /** Without it the ISR stays as it is in the metadata. */
  readonly isr?: IsrPort;
}

/** After these errors the controller has a newer state, which will arrive with the metadata. */
const WAIT_FOR_METADATA: ReadonlySet<number> = new Set([
  errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  errorCodes.UNKNOWN_TOPIC_ID,
  errorCodes.FENCED_LEADER_EPOCH,
  errorCodes.INVALID_UPDATE_VERSION,
  errorCodes.INVALID_REQUEST,
  errorCodes.NEW_LEADER_ELECTED,
]);

export class PartitionLeader {
  /** Where the log ended when this leader epoch began. */
  readonly startOffset: Offset;
  readonly #context: LeaderContext;
  #followers: ReadonlyMap<number, FollowerProgress> = NO_FOLLOWERS;
  #image: PartitionImage;
  /** The one proposal whose outcome is not known yet. */
  #pending: IsrProposal | undefined;
  /** The committed ISR together with that of the pending proposal. */
  #maximalIsr: readonly number[];
  /** The highest high watermark of this leadership. */
  #highWatermark = 0;
  /**
   * The partition epoch that came with the current min.insync.replicas. An older ISR with this minimum could
   * commit records that an eligible replica lacks, so the high watermark waits for this epoch.
   */
  #awaitedEpoch = -1;

  constructor(context: LeaderContext, image: PartitionImage, startOffset: Offset, nowMs: number) {
    this.#context = context;
    this.startOffset = startOffset;
    this.#image = image;
    this.#maximalIsr = image.isr;
    this.#followReplicas(nowMs);
  }

  /** The ISR as the controller has committed it. */
  get isr(): readonly number[] {
    return this.#image.isr;
  }

  get partitionEpoch(): PartitionEpoch {
    return this.#image.partitionEpoch;
  }

  /** Every replica that is in the ISR, or will be if the controller accepts the proposed change. */
  get maximalIsr(): readonly number[] {
    return this.#maximalIsr;
  }

  /**
   * Applies a state of the same leader epoch from the metadata, and forgets the pending proposal. It ignores
   * a state whose partition epoch is not newer.
   */
  update(image: PartitionImage, now: Now): void {
    // The AlterPartition response has arrived first.
    if (image.partitionEpoch <= this.#image.partitionEpoch) return;
    this.#commit(image);
    this.#followReplicas(now.monotonicMs);
  }

  /** Stops the high watermark until `update` has applied this partition epoch. */
  awaitEpoch(epoch: PartitionEpoch): void {
    this.#awaitedEpoch = epoch;
  }

  /** Whether the broker may fetch as a replica: NONE, or the error code. */
  checkFollower(replicaId: number, brokerEpoch: number, hasLeaderEpoch: boolean): number {
    if (!this.#followers.has(replicaId))
      return hasLeaderEpoch ? errorCodes.UNKNOWN_LEADER_EPOCH : errorCodes.NOT_LEADER_OR_FOLLOWER; // FET-028
    // A position from an earlier broker epoch is unreliable: the broker may have lost records since.
    const registered = this.#context.broker(replicaId)?.epoch ?? brokerEpoch;
    return errorCodes[fenced('Fetch.replicaEpoch', brokerEpoch, registered)]; // FEN-001
  }

  /**
   * Records a follower's Fetch, and proposes to add the follower to the ISR if it has caught up, is eligible,
   * and no proposal is pending.
   */
  fetched(replicaId: number, position: FollowerPosition, log: PartitionLog, now: Now): void {
    const follower = this.#followers.get(replicaId);
    if (follower === undefined) return;
    follower.fetched(position, log.logEndOffset, now.monotonicMs);
    const { fetchOffset } = position;
    // A new leader's high watermark may be too low: records up to the start of its epoch may be committed
    // already.
    const isInSync = fetchOffset >= log.highWatermark && fetchOffset >= this.startOffset; // ISR-003
    const mayJoin = !this.isr.includes(replicaId) && isInSync && this.#isEligible(replicaId, follower);
    if (mayJoin) this.#propose([...this.isr, replicaId], log, now); // GUA-009, GUA-064
  }

  /**
   * Proposes an ISR without the followers that have lagged for too long or are no longer replicas, unless a
   * proposal is pending.
   * @requirement ISR-001
   */
  removeLagging(log: PartitionLog, now: Now): void {
    const kept = this.isr.filter((id) => {
      const follower = this.#followers.get(id);
      if (follower === undefined) return id === this.#context.nodeId;
      return this.#isCaughtUp(follower, log, now.monotonicMs);
    });
    if (kept.length < this.isr.length) this.#propose(kept, log, now);
  }

  /**
   * Handles the controller's answer to a proposal. In KRaft mode it ignores an acceptance and returns false:
   * the proposal stays pending until `update` brings the new ISR.
   */
  answered(proposal: IsrProposal, answer: IsrAnswer, now: Now): boolean {
    // The controller may have used a higher min.insync.replicas than this leader knows, and so kept the
    // removed follower eligible. The metadata log brings that minimum before the new ISR. OURS: Apache Kafka
    // takes the ISR from the response, and commits records that the eligible replica lacks (FAULT-26).
    const isAccepted =
      answer.errorCode === errorCodes.NONE && answer.partitionEpoch > proposal.partitionEpoch;
    if (this.#context.isKRaftMode && isAccepted) return false; // ELE-035

    // Otherwise the metadata has arrived first, or the proposal is from an earlier leader epoch.
    if (proposal === this.#pending) this.#applyAnswer(proposal, answer, now); // ISR-006
    return true;
  }

  /**
   * Adopts an accepted ISR, or withdraws a proposal that the controller has certainly not applied. After any
   * other error the proposal stays pending, because an earlier copy of it may have been accepted.
   */
  #applyAnswer(proposal: IsrProposal, answer: IsrAnswer, now: Now): void {
    const { errorCode, leaderEpoch, partitionEpoch, isr } = answer;
    if (errorCode === errorCodes.NONE) {
      const isNewer = partitionEpoch >= this.#image.partitionEpoch;
      if (leaderEpoch !== this.#image.leaderEpoch || !isNewer) return;
      this.#commit({ ...this.#image, isr, partitionEpoch: partitionEpoch as PartitionEpoch });
      return;
    }

    const isRefused =
      errorCode === errorCodes.INELIGIBLE_REPLICA || errorCode === errorCodes.OPERATION_NOT_ATTEMPTED;
    // ISR-006, ISR-009
    if (isRefused) this.#commit(this.#image);
    else if (!WAIT_FOR_METADATA.has(errorCode)) this.#context.isr?.propose(proposal, now);
  }

  /**
   * Moves the high watermark as far as the replicas allow; returns whether it moved. It stays while the ISR
   * is below its minimum or has a removed replica, and while a partition epoch is awaited.
   */
  advanceHighWatermark(log: PartitionLog, now: Now): boolean {
    assert(log.logEndOffset >= this.startOffset, 'the log of a leader is never truncated');
    assert(log.highWatermark >= this.#highWatermark, 'the high watermark of a leader never goes back');

    // OURS: in ZooKeeper mode a reassignment removes a replica before it shrinks the ISR. Until then a new
    // controller could still elect it.
    if (this.isr.some((id) => !this.#image.replicas.includes(id))) return false; // ISR-004
    if (this.partitionEpoch < this.#awaitedEpoch) return false; // ELE-017

    const next = nextHighWatermark({
      highWatermark: log.highWatermark,
      logEndOffset: log.logEndOffset,
      isrSize: this.isr.length,
      effectiveMinIsr: this.minIsr(log), // ISR-005
      followerEndOffsets: this.#followers.size === 0 ? NO_ENDS : this.#countedEnds(log, now.monotonicMs),
    });
    if (next !== undefined) log.updateHighWatermark(next);
    this.#highWatermark = log.highWatermark;
    return next !== undefined;
  }

  minIsr(log: PartitionLog): number {
    return effectiveMinIsr(log.config.minInsyncReplicas, this.#image.replicas.length);
  }

  /**
   * The log end offsets that limit the high watermark. A caught-up follower that may join the ISR counts
   * already, so that it lacks no committed record when it joins.
   */
  #countedEnds(log: PartitionLog, nowMs: number): Offset[] {
    const ends: Offset[] = [];
    for (const [id, follower] of this.#followers) {
      const counts =
        this.#maximalIsr.includes(id) ||
        (this.#isCaughtUp(follower, log, nowMs) && this.#isEligible(id, follower)); // ISR-027
      if (counts) ends.push(offset(follower.logEndOffset));
    }
    return ends;
  }

  #isCaughtUp(follower: FollowerProgress, log: PartitionLog, nowMs: number): boolean {
    return follower.isCaughtUp(log.logEndOffset, nowMs, this.#context.lagTimeMaxMs());
  }

  /**
   * Whether the follower may join the ISR: its broker is registered, not fenced and not shutting down, and
   * its last Fetch had no other broker epoch than the registration.
   * @requirement ISR-007
   */
  #isEligible(id: number, { brokerEpoch }: FollowerProgress): boolean {
    const broker = this.#context.broker(id);
    if (broker === undefined || broker.fenced || broker.inControlledShutdown) return false;
    return brokerEpoch === -1 || broker.epoch === UNKNOWN_EPOCH || brokerEpoch === broker.epoch;
  }

  /**
   * Sends a new ISR to the controller, and widens the maximal ISR. It does nothing while a proposal is
   * pending, or without an `IsrPort`.
   */
  #propose(isr: readonly number[], { topic, topicId = ZERO_UUID }: PartitionLog, now: Now): void {
    const { isr: port, nodeId, broker } = this.#context;
    // With two open proposals the leader would not know which replicas the controller may count as in sync.
    if (port === undefined || this.#pending !== undefined) return; // ISR-006

    const changed = [...isr, ...this.isr].filter((id) => isr.includes(id) !== this.isr.includes(id));
    assert(
      changed.length > 0 &&
        changed.every((id) => this.#followers.has(id) || (id !== nodeId && this.isr.includes(id))),
      'a leader proposes to add or remove followers, and never itself',
    );

    const { partition, leaderEpoch, partitionEpoch } = this.#image;
    const epochOf = (id: number): number => {
      const registered = broker(id)?.epoch;
      if (id === nodeId || registered === UNKNOWN_EPOCH) return registered ?? UNKNOWN_EPOCH;
      return this.#followers.get(id)?.brokerEpoch ?? UNKNOWN_EPOCH;
    };
    const proposal: IsrProposal = {
      topic,
      topicId,
      partition,
      leaderEpoch,
      partitionEpoch,
      recoveryState: 0,
      isr: isr.map((brokerId) => ({ brokerId, brokerEpoch: epochOf(brokerId) })),
    };

    this.#pending = proposal;
    // The controller may elect a joining replica, or keep a leaving one, before its response arrives: both
    // must have every record.
    this.#maximalIsr = [...new Set([...this.isr, ...isr])]; // ISR-004
    port.propose(proposal, now);
  }

  /** Adopts a state that the controller has committed, and forgets the pending proposal. */
  #commit(image: PartitionImage): void {
    assert(image.leaderEpoch === this.#image.leaderEpoch, 'a leadership has one leader epoch');
    assert(image.partitionEpoch >= this.#image.partitionEpoch, 'an ISR never replaces a newer one');
    this.#image = image;
    this.#pending = undefined;
    this.#maximalIsr = image.isr;
  }

  /** Starts tracking new replicas, forgets removed ones, and keeps the progress of the others. */
  #followReplicas(nowMs: number): void {
    const { replicas, isr } = this.#image;
    if (replicas.length === 1) {
      this.#followers = NO_FOLLOWERS;
      return;
    }
    const others = replicas.filter((id) => id !== this.#context.nodeId);
    this.#followers = new Map(
      others.map((id) => [id, this.#followers.get(id) ?? new FollowerProgress(isr.includes(id), nowMs)]),
    );
  }

  /** The lowest log start offset of the leader and all live followers. @requirement DRC-007 */
  lowWatermark(log: PartitionLog): number {
    let lowest: number = log.logStartOffset;
    for (const [id, { logStartOffset }] of this.#followers) {
      const isAlive = this.#context.broker(id)?.fenced === false;
      if (isAlive && logStartOffset < lowest) lowest = logStartOffset;
    }
    return lowest;
  }

  /** The follower that a consumer in this rack should read from, if there is one with the offset. */
  closestReplica(clientRack: string, fetchOffset: number): number | undefined {
    const readable: ReadableFollower[] = [];
    for (const [id, { logEndOffset, logStartOffset, lastCaughtUpMs }] of this.#followers) {
      const broker = this.#context.broker(id);
      const isInSync = this.isr.includes(id) && broker?.fenced === false; // FET-035
      if (isInSync && logStartOffset <= fetchOffset && fetchOffset <= logEndOffset)
        readable.push({ id, rack: broker.rack, logEndOffset, lastCaughtUpMs });
    }
    return closestReplica(clientRack, this.#context.broker(this.#context.nodeId)?.rack, readable);
  }

  // FAST PATH: a port can omit the methods below, and call `fetched` for every Fetch.

  /**
   * Records only the time of a Fetch and returns true if the follower is in the ISR, its position is
   * unchanged and all records are committed. Otherwise it does nothing, and the caller must use `fetched`.
   */
  fetchedAgain(replicaId: number, position: FollowerPosition, log: PartitionLog, now: Now): boolean {
    const follower = this.#unchangedFollower(replicaId, position, log);
    follower?.fetched(position, log.logEndOffset, now.monotonicMs);
    return follower !== undefined;
  }

  /**
   * Marks an in-sync follower as idle if its position is unchanged and at the fully committed log end, and
   * returns whether it did. Until its next normal Fetch the follower is caught up at the time in `fetches`.
   */
  markIdle(replicaId: number, position: FollowerPosition, log: PartitionLog, fetches: IdleFetches): boolean {
    const follower = this.#unchangedFollower(replicaId, position, log);
    if (follower === undefined || position.fetchOffset !== log.logEndOffset) return false;
    follower.markIdle(fetches);
    return true;
  }

  /**
   * Returns the follower if its Fetch changes nothing: it is in the ISR, has the same position as before, and
   * all records are committed.
   */
  #unchangedFollower(
    id: number,
    position: FollowerPosition,
    log: PartitionLog,
  ): FollowerProgress | undefined {
    const follower = this.#followers.get(id);
    const hasNews =
      follower?.isAt(position) !== true || log.highWatermark < log.logEndOffset || !this.isr.includes(id);
    return hasNews ? undefined : follower;
  }
}

/** Shared by all partitions with one replica. */
const NO_FOLLOWERS: ReadonlyMap<number, FollowerProgress> = new Map();
const NO_ENDS: readonly Offset[] = [];
