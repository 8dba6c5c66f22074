/**
 * A Fetch that waits for reads from the remote tier. When they are done, or the time is over, all partitions
 * are read again: the local ones from their logs, the others from what has arrived.
 *
 * Shape   an operation of the fetch purgatory. The second read repeats every check and applies the size
 *         limits, so a remote read only has to be large enough.
 * Units   monotonic milliseconds; bytes.
 * Errors  a failed read is the error of its partition. One that is late gives no records and no error.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/DelayedRemoteFetch.scala; KAFKA-19462
 */
import type { Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs, offset } from '../../core/base/ids.ts';
import type { DelayedOperation } from '../../core/purgatory/purgatory.ts';
import { Partition } from '../replication/partition.ts';
import type { RemoteReader } from '../tiered/remote-reader.ts';
import type { Leave, ReadListener } from '../tiered/shared-reads.ts';
import { type FetchInProgress, type FetchOutcome, readAll } from './fetch.ts';
import type { FetchTarget } from './fetch-params.ts';
import { boundOf } from './read-partition.ts';
import type { RemoteAnswer } from './remote-answer.ts';

export class RemoteFetch implements DelayedOperation {
  readonly deadline: MonotonicMs;
  readonly #fetch: FetchInProgress;
  readonly #reader: RemoteReader;
  readonly #awaited = new Map<FetchTarget, Leave>();
  readonly #answers = new Map<FetchTarget, RemoteAnswer>();

  private constructor(fetch: FetchInProgress, reader: RemoteReader, now: Now) {
    this.#fetch = fetch;
    this.#reader = reader;
    this.deadline = later(now.monotonicMs, reader.fetchWaitMs); // TIR-024, TIR-037
  }

  /**
   * Begins the remote reads that the first read has found necessary, and delays the request until they end.
   * It responds at once if earlier reads have left all records. Returns false if none is needed, or none can
   * begin now.
   */
  static begin(fetch: FetchInProgress, first: FetchOutcome, reader: RemoteReader, now: Now): boolean {
    if (!first.results.some(({ isRemote }) => isRemote)) return false;
    const operation = new RemoteFetch(fetch, reader, now);
    operation.#beginReads(first, now);
    if (operation.#awaited.size + operation.#answers.size === 0) return false;
    const keys = Array.from(operation.#awaited.keys(), ({ watchKey }) => watchKey);
    fetch.replicas.fetches.tryCompleteElseWatch(operation, keys, now);
    return true;
  }

  /** Whether all remote reads have ended. */
  canComplete(): boolean {
    return this.#awaited.size === 0;
  }

  /** Stops waiting for unfinished reads, reads all partitions again with what has arrived, and responds. */
  complete(now: Now): void {
    const { replicas, params, targets, answer } = this.#fetch;
    for (const leave of this.#awaited.values()) leave();
    const outcome = readAll(replicas, params, targets, undefined, this.#answers);
    this.#answers.clear(); // The purgatory keeps a completed operation for a while.
    answer(outcome, now);
  }

  /**
   * Begins a read for each remote partition while the request has bytes left. Each read is charged in
   * advance, so that a request takes no more memory than its limit.
   * @requirement TIR-025
   */
  #beginReads({ results }: FetchOutcome, now: Now): void {
    const { replicas, params, targets } = this.#fetch;
    let chargedBytes = 0;
    for (const [index, target] of targets.entries()) {
      const { isRemote, records } = results[index]!;
      const maxBytes = Math.min(target.maxBytes, params.maxBytes - chargedBytes);
      const partition = isRemote === true ? replicas.find(target.topic, target.partition) : undefined;
      if (!(partition instanceof Partition)) chargedBytes += records?.length ?? 0;
      else if (maxBytes > 0 || chargedBytes === 0) {
        this.#beginRead(partition, target, Math.max(maxBytes, 0), now);
        chargedBytes += Math.min(
          Math.max(maxBytes, 1),
          this.#reader.mostBytesAt(partition, offset(target.fetchOffset)),
        );
      }
    }
  }

  /**
   * Begins or joins the remote read of one partition, and stores its outcome, at once or when it arrives. It
   * does nothing if the reader is at its quota or has too many reads.
   */
  #beginRead(partition: Partition, target: FetchTarget, maxBytes: number, now: Now): void {
    const { replicas, params } = this.#fetch;
    const { log, leaderEpoch } = partition;
    const query = {
      from: offset(target.fetchOffset),
      maxBytes,
      upperBoundOffset: boundOf(partition, params),
      listsAborted: params.isolation === 'read_committed',
    };
    const arrived: ReadListener = (outcome, then) => {
      this.#awaited.delete(target);
      this.#answers.set(target, { log, leaderEpoch, outcome });
      replicas.fetches.checkAndComplete(target.watchKey, then);
    };

    const read = this.#reader.read(partition, query, arrived, now);
    if (typeof read === 'function') this.#awaited.set(target, read);
    else if (read !== undefined) this.#answers.set(target, { log, leaderEpoch, outcome: read });
  }
}
