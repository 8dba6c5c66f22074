/**
 * The work of one replica on the remote tier. A follower learns how far its log is copied, and restores the
 * state that it has lost; the leader also copies and deletes.
 *
 * Shape   `visit` looks at the partition and queues at most one copy and one deletion. A job chooses its
 *         segment when it begins, and visits the partition again when it has succeeded.
 * Units   ends are exclusive.
 * Errors  after a failure that kind of job waits for the next pass. The first failure in a row is logged.
 * Source  kafka 3.9: core/src/main/java/kafka/log/remote/RemoteLogManager.java#RLMCopyTask,
 *         #RLMExpirationTask, #RLMFollowerTask
 */
import type { Now } from '../../core/base/actor.ts';
import type { Offset } from '../../core/base/ids.ts';
import type { ByteQuota } from '../../core/config/byte-quota.ts';
import { isLogError } from '../../storage/log/log-results.ts';
import { forgottenEpochs, highestCopiedOffset } from '../../storage/tiered/remote-extent.ts';
import type { RemoteMetadata } from '../../storage/tiered/remote-metadata.ts';
import type { RemotePartition, RemoteSegment } from '../../storage/tiered/remote-segment.ts';
import type { RemoteSegments } from '../../storage/tiered/remote-segments.ts';
import { extendFirstEpoch, firstUncopiedOffset, readSegmentCopy } from '../../storage/tiered/segment-copy.ts';
import type { Partition } from '../replication/partition.ts';
import type { ReplicaManager } from '../replication/replica-manager.ts';
import type { JobPool, Steps } from './job-pool.ts';
import type { RemoteReader } from './remote-reader.ts';
import type { Failure, SegmentWriter } from './segment-writer.ts';
import { TieredLeader } from './tiered-leader.ts';

type Work = 'copy' | 'delete';

/**
 * Each failed copy that cannot be deleted stays in the metadata. While deletions fail too, they show when the
 * tier is back.
 */
const PASSES_BETWEEN_COPIES = 100;

export interface TierTools {
  readonly replicas: ReplicaManager;
  readonly metadata: RemoteMetadata;
  readonly writer: SegmentWriter;
  readonly reader: RemoteReader;
  readonly pools: Readonly<Record<Work, JobPool>>;
  readonly copyQuota: ByteQuota;
  /** Schedules a visit of the partition in the next turn. */
  readonly revisit: (partition: Partition) => void;
  readonly warn: (sentence: string) => void;
}

export class TieredReplica {
  readonly #partition: Partition;
  readonly #id: RemotePartition;
  readonly #tools: TierTools;
  readonly #openedStartOffset: Offset;
  #leader: TieredLeader | undefined;
  #isCatchingUp = false;
  /** The last leader epoch in which this broker has read all that earlier leaders wrote. */
  #caughtUpEpoch = -1;
  readonly #jobs: Record<Work, 'idle' | 'queued' | 'paused'> = { copy: 'idle', delete: 'idle' };
  readonly #isFailing: Record<Work, boolean> = { copy: false, delete: false };
  #passesWhileDown = 0;
  #restoring: 'idle' | 'running' | 'paused' = 'idle';

  constructor(partition: Partition, tools: TierTools) {
    this.#partition = partition;
    // TIR-016
    this.#id = { topic: partition.topic, topicId: partition.topicId, partition: partition.partition };
    this.#tools = tools;
    this.#openedStartOffset = partition.log.logStartOffset;
  }

  /**
   * Allows failed work to be tried again. While the tier is down, copies are retried much less often.
   * @requirement TIR-009
   */
  resume(): void {
    // Without a deletion to repeat, nothing would show that the tier is back.
    const isDown = this.#isFailing.copy && this.#isFailing.delete && this.#jobs.delete !== 'idle';
    this.#passesWhileDown = isDown ? this.#passesWhileDown + 1 : 0;
    const resumed: readonly Work[] =
      this.#passesWhileDown % PASSES_BETWEEN_COPIES === 0 ? ['copy', 'delete'] : ['delete'];
    for (const work of resumed) if (this.#jobs[work] === 'paused') this.#jobs[work] = 'idle';
    if (this.#restoring === 'paused') this.#restoring = 'idle';
  }

  /**
   * Brings the log's view of the remote tier up to date, and restores lost epochs and producers. A leader
   * first catches up with the metadata; then it applies retention, and queues the next copy and deletion. It
   * does nothing until the remote segments are known, or if the replica is gone or offline.
   */
  visit(now: Now): void {
    const { log, isLeader, leaderEpoch, key } = this.#partition;
    const segments = this.#segments();
    if (segments === undefined) return;

    if (log.config.tiered) log.restoreEpochs(forgottenEpochs(log, segments));
    if (log.lacksProducers) this.#restoreProducers();

    if (!isLeader || this.#caughtUpEpoch !== leaderEpoch) {
      this.#leader = undefined;
      if (log.config.tiered) log.highestCopiedOffset = highestCopiedOffset(log, segments);
      if (isLeader) this.#catchUp(now);
      return;
    }

    if (this.#leader?.leaderEpoch !== leaderEpoch)
      this.#leader = new TieredLeader(this.#partition, this.#openedStartOffset);
    const leader = this.#leader;
    const { logStartOffset } = log;
    leader.update(segments, now);
    if (log.logStartOffset > logStartOffset) this.#tools.replicas.wake(key, now);

    if (leader.nextToCopy(segments) !== undefined) this.#queue('copy', (then) => this.#copy(leader, then));
    if (this.#nextToDelete(leader) !== undefined) this.#queue('delete', () => this.#delete(leader));
  }

  /**
   * The remote segments, or `undefined` while they are not read, and when the replica has left this broker.
   */
  #segments(): RemoteSegments | undefined {
    const { topic, partition, log } = this.#partition;
    const isHere = this.#tools.replicas.find(topic, partition) === this.#partition && !log.offline;
    return isHere ? this.#tools.metadata.segmentsOf(this.#id) : undefined;
  }

  /**
   * Downloads the producers at the local log start and gives them to the log, with one attempt in each pass.
   */
  #restoreProducers(): void {
    if (this.#restoring !== 'idle') return;
    this.#restoring = 'running';
    const { log } = this.#partition;
    const at = log.localLogStartOffset;
    this.#tools.reader.snapshotAt(this.#partition, at, (snapshot, now) => {
      this.#restoring = 'paused';
      if (isLogError(snapshot) || this.#segments() === undefined) return;
      log.restoreProducers(at, snapshot, now);
      this.#tools.revisit(this.#partition);
    });
  }

  /**
   * Begins to wait, unless it waits already, until this broker has read all metadata that earlier leaders
   * wrote. If that succeeds, it marks the leader epoch as caught up and revisits the partition.
   */
  #catchUp(now: Now): void {
    if (this.#isCatchingUp) return;
    this.#isCatchingUp = true;
    const { leaderEpoch } = this.#partition;
    const done = (isCurrent: boolean): void => {
      this.#isCatchingUp = false;
      if (!isCurrent) return;
      this.#caughtUpEpoch = leaderEpoch; // TIR-046
      this.#tools.revisit(this.#partition);
    };
    this.#tools.metadata.catchUp(this.#id, done, now);
  }

  /** Adds the job to its pool, unless one of this kind is queued or paused. */
  #queue(work: Work, job: (now: Now) => Steps<Failure>): void {
    if (this.#jobs[work] !== 'idle') return;
    this.#jobs[work] = 'queued';
    this.#tools.pools[work].add((now) => this.#run(work, job(now)));
  }

  /**
   * Runs the job and revisits the partition. A failure pauses this kind of work; the first in a row is
   * logged.
   */
  *#run(work: Work, job: Steps<Failure>): Steps {
    const failure = yield* job;
    if (failure !== undefined && !this.#isFailing[work])
      this.#tools.warn(
        `Cannot ${work} a remote segment of ${this.#partition.key}, and will retry: ${failure}`,
      );
    this.#isFailing[work] = failure !== undefined;
    this.#jobs[work] = failure === undefined ? 'idle' : 'paused';
    this.#tools.revisit(this.#partition);
  }

  /**
   * Waits for the copy quota, and then copies the next closed segment, if there is one. It may extend the
   * log's first leader epoch, and fails for old records without one.
   */
  *#copy(leader: TieredLeader, began: Now): Steps<Failure> {
    const { copyQuota, writer } = this.#tools;
    let now = began;
    while (copyQuota.isExceeded(now)) now = yield { timeoutMs: copyQuota.freeAt - now.monotonicMs };

    const segments = this.#segments();
    const closed = segments && leader.nextToCopy(segments);
    if (closed === undefined) return undefined;
    const { log } = this.#partition;
    extendFirstEpoch(log, closed);
    if (log.epochAt(firstUncopiedOffset(log)) === undefined)
      return `the records from offset ${firstUncopiedOffset(log)} on have an old format without leader epochs. Delete them with DeleteRecords`;

    const copy = readSegmentCopy(log, closed);
    if (isLogError(copy)) return copy.reason;
    copyQuota.record(copy.metadata.sizeBytes, now);
    return yield* writer.copy(this.#id, copy, () => leader.isCopying && this.#segments() !== undefined);
  }

  /** Checkpoints the log start offsets, and then deletes the next remote segment that no replica needs. */
  *#delete(leader: TieredLeader): Steps<Failure> {
    this.#tools.replicas.logs.checkpointLogStarts(); // The reason is durable before anything follows from it.
    const segment = this.#nextToDelete(leader);
    if (segment === undefined) return undefined;
    const view = leader.viewOf(this.#segments()!);
    leader.doom(segment);
    return yield* this.#tools.writer.delete(segment, view);
  }

  #nextToDelete(leader: TieredLeader): RemoteSegment | undefined {
    const segments = leader.leaderEpoch === this.#partition.leaderEpoch ? this.#segments() : undefined;
    return segments && leader.nextToDelete(segments, (segment) => this.#tools.writer.isCopying(segment));
  }
}
