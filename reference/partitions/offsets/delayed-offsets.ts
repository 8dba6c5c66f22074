/**
 * A ListOffsets request that waits for lookups by time in the remote tier.
 *
 * Shape   an operation of the fetch purgatory. Each lookup completes its own answer, in the turn in which it
 *         ends: the search goes on in the local segments before another one can be deleted.
 * Units   monotonic milliseconds.
 * Errors  REQUEST_TIMED_OUT for each lookup that has not ended at the deadline.
 * Source  kafka 4.3.1: storage/src/main/java/org/apache/kafka/server/purgatory/DelayedRemoteListOffsets.java;
 *         KIP-1075
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import type { MonotonicMs } from '../../core/base/ids.ts';
import type { DelayedOperation } from '../../core/purgatory/purgatory.ts';
import type { ReplicaManager } from '../replication/replica-manager.ts';
import type { RemoteReader } from '../tiered/remote-reader.ts';
import type { RemoteTask } from '../tiered/remote-tasks.ts';
import { afterRemoteLookup, type OffsetAnswer, offsetError, type RemoteLookup } from './list-offsets.ts';

export type AnswerOf = (lookup: RemoteLookup) => OffsetAnswer;

export class DelayedOffsets implements DelayedOperation {
  readonly deadline: MonotonicMs;
  readonly #tasks: readonly RemoteTask[];
  readonly #answers = new Map<RemoteLookup, OffsetAnswer>();
  readonly #respond: (answerOf: AnswerOf) => void;

  /** Begins the lookups. Watch it by the keys of their partitions. */
  constructor(
    replicas: ReplicaManager,
    reader: RemoteReader,
    lookups: readonly RemoteLookup[],
    deadline: MonotonicMs,
    respond: (answerOf: AnswerOf) => void,
  ) {
    this.deadline = deadline;
    this.#respond = respond;
    this.#tasks = lookups.map((lookup) =>
      reader.findByTimestamp(lookup.partition, lookup.query.timestamp, (found, now: Now) => {
        this.#answers.set(lookup, afterRemoteLookup(replicas, lookup, found));
        replicas.fetches.checkAndComplete(lookup.partition.key, now);
      }),
    );
  }

  canComplete(): boolean {
    return this.#answers.size === this.#tasks.length;
  }

  /** Cancels the unfinished lookups, and responds, with REQUEST_TIMED_OUT for those. */
  complete(): void {
    for (const task of this.#tasks) task.cancel();
    // TIR-037
    this.#respond((lookup) => this.#answers.get(lookup) ?? offsetError(errorCodes.REQUEST_TIMED_OUT));
  }
}
