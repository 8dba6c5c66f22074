/**
 * How a broker serves a Fetch: it waits for records without a thread, and sends them without decoding them.
 *
 * Consumers and followers pull their records. If an empty response came at once, an idle client would have to
 * choose between a busy loop and a delay. So the broker holds the request until min_bytes are available, or
 * until max_wait_ms has passed.
 *
 *     Fetch → read (1) → enough? (2) ── yes ──────────────────────────────────┐
 *                           │ no                                              ↓
 *                           └→ wait (3) ── enough, or too late ──→ read → respond (4)
 *                                ↑
 *                   an append, a higher high watermark, or another leader
 *
 * The invariant: a Fetch gets exactly one response, as soon as it has enough or an error, and at the latest
 * at its deadline. While it waits, it holds no thread, no records and no open file.
 *
 * `apis/fetch.ts` resolves the fetch session, and builds the response. `read-partition.ts` checks and reads
 * one partition. The rules are in `spec/text/10-fetch.md`.
 *
 * Errors  each partition has its own error code, which does not affect the records of the others.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/ReplicaManager.scala#fetchMessages, #readFromLog,
 *         DelayedFetch.scala#tryComplete
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { type MonotonicMs, offset } from '../../core/base/ids.ts';
import type { DelayedOperation } from '../../core/purgatory/purgatory.ts';
import { isLogError } from '../../storage/log/log-results.ts';
import type { PartitionLog } from '../../storage/log/partition-log.ts';
import { Partition } from '../replication/partition.ts';
import type { ReplicaManager } from '../replication/replica-manager.ts';
import {
  type AskedPartition,
  type FetchParams,
  type FetchTarget,
  hasTopic,
  isFollower,
} from './fetch-params.ts';
import { noteFollower } from './note-follower.ts';
import {
  boundOf,
  failed,
  type PartitionResult,
  readPartition,
  releaseRecords,
  servingPartition,
} from './read-partition.ts';
import type { RemoteAnswer } from './remote-answer.ts';

export interface FetchInProgress {
  readonly replicas: ReplicaManager;
  readonly params: FetchParams;
  /** The partitions to read, each with its fetch offset. */
  readonly targets: readonly FetchTarget[];
  /** The time at which max_wait_ms is over. */
  readonly deadline: MonotonicMs;
  /** Sends the response. It is called exactly once. */
  readonly answer: (outcome: FetchOutcome, now: Now) => void;
}

export interface FetchOutcome {
  readonly results: readonly PartitionResult[];
  /** The size of the records of all partitions. */
  readonly bytes: number;
}

/**
 * Answers a Fetch now, or leaves it waiting. `waitsForRemoteTier` returns true if it has taken the request
 * over, because some of its records are only in tiered storage.
 */
export function serveFetch(
  fetch: FetchInProgress,
  waitsForRemoteTier: (first: FetchOutcome) => boolean,
  now: Now,
): void {
  const { replicas, params, targets, answer } = fetch;

  // Find the records of each partition (1). A follower's fetch offset also tells the leader which records the
  // follower has, and that may move the high watermark.
  let hasMovedWatermark = false;
  const noteProgress = (result: PartitionResult): void => {
    if (noteFollower(replicas, params, result, now)) hasMovedWatermark = true;
  };
  const outcome = readAll(replicas, params, targets, isFollower(params) ? noteProgress : undefined);
  if (waitsForRemoteTier(outcome)) {
    releaseAll(outcome);
    return;
  }

  // If that is enough (2), respond with the ranges of the files that have the records (4).
  if (!mustWait(params, outcome)) {
    answer(outcome, now);
    return;
  }

  // Otherwise give those ranges up, and wait for a change of one of the partitions (3).
  releaseAll(outcome);
  const emptyRead = outcome.bytes > 0 || hasMovedWatermark ? undefined : outcome;
  new DelayedFetch(fetch, emptyRead).watch(now);
}

// ── 1. Read ──

/** From this version on the first batch is returned even if it exceeds the limits (KIP-74). */
const PROGRESS_SINCE_VERSION = 3;

/**
 * Reads the partitions in the order of the request, until its max_bytes are used up. A consumer reads up to
 * the high watermark, or with read_committed up to the last stable offset, and a follower up to the log end
 * offset. The caller must send or release the records.
 *
 * `note` is called with each result at once. `remote` has the data that was read from the remote tier.
 */
export function readAll(
  replicas: ReplicaManager,
  params: FetchParams,
  targets: readonly FetchTarget[],
  note?: (result: PartitionResult) => void,
  remote?: ReadonlyMap<FetchTarget, RemoteAnswer>,
): FetchOutcome {
  let bytes = 0;
  const results: PartitionResult[] = [];
  for (const target of targets) {
    const limits = {
      // FET-005. FET-032: a negative limit is an error of the first partition; the others have a limit of 0.
      bytesLeft: results.length === 0 ? params.maxBytes : Math.max(0, params.maxBytes - bytes),
      // FET-004, OLD-020: the first batch of the response is whole, however large it is. A client could
      // otherwise never get past a batch that exceeds its limits.
      minOneBatch: bytes === 0 && params.version >= PROGRESS_SINCE_VERSION,
    };
    const result = readPartition(replicas, target, params, limits, remote?.get(target));
    bytes += result.records?.length ?? 0; // FET-015: the bytes of the segment are sent unchanged.
    results.push(result);
    note?.(result);
  }
  return { results, bytes };
}

// ── 2. Is it enough? ──

/** Whether the request must wait for more bytes. */
function mustWait(params: FetchParams, outcome: FetchOutcome): boolean {
  if (params.maxWaitMs <= 0 || outcome.results.length === 0) return false; // FET-023
  if (outcome.bytes >= params.minBytes) return false; // FET-007, PURG-005

  // The client must act on an error, a diverging epoch or a closer replica, so it learns of them at once.
  return outcome.results.every(
    ({ errorCode, diverging, preferredReplica }) =>
      // FET-008, FET-034
      errorCode === errorCodes.NONE && diverging === undefined && preferredReplica === undefined,
  );
}

// ── 3. Wait ──

/**
 * A Fetch in the *purgatory*, which keeps waiting requests under the keys of their partitions, and has a
 * timer for their deadlines. Code that changes a partition calls `ReplicaManager.wake` with its key. The
 * purgatory then asks each request under that key whether it `canComplete`, and calls `complete` once: at the
 * first yes, or at the deadline.
 */
export class DelayedFetch implements DelayedOperation {
  readonly deadline: MonotonicMs;
  readonly #replicas: ReplicaManager;
  readonly #params: FetchParams;
  readonly #targets: readonly FetchTarget[];
  readonly #answer: FetchInProgress['answer'];
  /** FAST PATH: the upper bound of each partition at the last check, and the bytes below it. */
  readonly #seen: { bound: number; bytes: number }[];
  /** FAST PATH: the first read, if it found nothing. It is the response unless a partition changes. */
  #emptyRead: FetchOutcome | undefined;
  #checks = 0;

  constructor({ replicas, params, targets, deadline, answer }: FetchInProgress, emptyRead?: FetchOutcome) {
    this.deadline = deadline;
    this.#replicas = replicas;
    this.#params = params;
    this.#targets = targets;
    this.#answer = answer;
    this.#seen = targets.map(() => ({ bound: -1, bytes: 0 }));
    this.#emptyRead = emptyRead;
  }

  /** Puts the request into the purgatory, which first checks whether it can complete already. */
  watch(now: Now): void {
    const keys = this.#targets.map(({ watchKey }) => watchKey);
    this.#replicas.fetches.tryCompleteElseWatch(this, keys, now);
  }

  /**
   * Whether the partitions together have min_bytes, or one of them has changed so that waiting is useless.
   */
  canComplete(): boolean {
    // The first check directly follows the read. Each later one means that a partition has changed.
    this.#checks += 1;
    if (this.#checks > 1) this.#emptyRead = undefined;
    // FAST PATH: the read has just found nothing for this follower, which may have thousands of partitions.
    if (this.#emptyRead !== undefined && isFollower(this.#params)) return false;

    let bytes = 0;
    for (const [index, target] of this.#targets.entries()) {
      const partition = servingPartition(this.#replicas, target, this.#params);
      // PURG-008, PURG-009: the partition was deleted, or has another leader or leader epoch.
      if (!(partition instanceof Partition)) return true;
      const available = this.#availableBytes(partition, target, index);
      if (available === 'stop waiting') return true;
      bytes += Math.min(available, target.maxBytes);
      if (bytes >= this.#params.minBytes) return true; // FET-021, PURG-007
    }
    return false;
  }

  /** Reads all partitions again, and responds with the records or errors that they have now. */
  complete(now: Now): void {
    this.#answer(this.#emptyRead ?? readAll(this.#replicas, this.#params, this.#targets), now);
  }

  /**
   * Returns the bytes that a read of one partition would find, or `'stop waiting'` if its log was truncated
   * or rolled, or cannot be read.
   */
  #availableBytes(partition: Partition, target: FetchTarget, index: number): number | 'stop waiting' {
    if (target.isHeldBack === true) return 0; // The replication of this partition is throttled.
    const { log } = partition;
    const bound = boundOf(partition, this.#params);
    const seen = this.#seen[index]!;
    if (seen.bound === bound) return seen.bytes;
    seen.bound = bound;
    seen.bytes = 0;

    if (bound < target.fetchOffset) return log.logEndOffset < target.fetchOffset ? 'stop waiting' : 0;
    if (bound === target.fetchOffset) return 0;
    // A quota has kept the read from the remote tier from beginning. The consumer asks again after its wait.
    if (isOnlyRemote(log, target.fetchOffset) && !isFollower(this.#params)) return 0;
    if (this.#params.minBytes <= 1) return 1; // Any record satisfies min_bytes, so its size is not needed.

    const everything = { maxBytes: Number.MAX_SAFE_INTEGER, minOneBatch: true, upperBoundOffset: bound };
    const read = log.read(offset(target.fetchOffset), everything);
    if (isLogError(read)) return 'stop waiting';
    seen.bytes = read.region?.length ?? 0;
    read.region?.release();
    // FET-030: a closed segment does not grow, so the client gets the available bytes and fetches again.
    return read.moreFollows ? 'stop waiting' : seen.bytes;
  }
}

const isOnlyRemote = (log: PartitionLog, at: number): boolean =>
  at < log.localLogStartOffset && at >= log.logStartOffset;

// ── 4. Respond, with zero copy ──
//
// A batch has the same bytes in the segment file as in the response. So a read loads no records. It returns
// a `FileRegion`, which is a file, a position and a length, and the response is a list of such regions
// between the encoded fields:
//
//     [header, fields of partition 0] [00.log: 900 bytes at 4096] [fields of partition 1] [20.log: …]
//
// Apache Kafka passes each region to `sendfile`, and the kernel moves the bytes from the page cache to the
// socket. Node.js lacks that call, so its host copies them in slices (`hosts/node/ports/sockets.ts`). Either
// way the broker does not look at the records. That is why a response can end within a batch, and why a
// consumer must drop aborted records itself.

/**
 * Releases the regions of a read that will not be sent. The socket releases the others when it has sent them.
 * Until then a region keeps its file open, so retention and compaction cannot cut a response short.
 */
export function releaseAll(outcome: FetchOutcome): void {
  for (const result of outcome.results) releaseRecords(result);
}

// ── Partitions that are not read ──

/** The partitions of a request that exist and may be read, and the answers for the others. */
export interface SplitTargets {
  readonly known: readonly FetchTarget[];
  readonly unknown: readonly PartitionResult[];
}

/**
 * Separates the partitions to read from those that are unknown or forbidden, which get their error. Kafka
 * looks up topics and partitions in its metadata before it reads any log. An error found there does not end
 * the wait, remains even if the topic is created meanwhile, and comes last in the response.
 */
export function splitTargets(
  replicas: ReplicaManager,
  asked: readonly AskedPartition[],
  mayRead: (topic: string) => boolean,
): SplitTargets {
  const known: FetchTarget[] = [];
  const unknown: PartitionResult[] = [];
  for (const target of asked) {
    // FET-014: an id that no topic has now is unknown, even if a new topic has the old name.
    if (!hasTopic(target)) unknown.push(failed(target, errorCodes.UNKNOWN_TOPIC_ID));
    else if (!mayRead(target.topic)) unknown.push(failed(target, errorCodes.TOPIC_AUTHORIZATION_FAILED));
    else if (replicas.find(target.topic, target.partition) === errorCodes.UNKNOWN_TOPIC_OR_PARTITION) {
      unknown.push(failed(target, errorCodes.UNKNOWN_TOPIC_OR_PARTITION)); // FET-024
    } else known.push(target); // FET-031: only these are waited for.
  }
  return { known, unknown };
}
