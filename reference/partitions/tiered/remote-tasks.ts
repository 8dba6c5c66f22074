/**
 * Runs work that reads from the remote tier: a limited number of tasks at a time, the others in the order of
 * their arrival.
 *
 * Shape   a task begins and continues only in `turn`, so its `done` is never called from `run`.
 * Units   monotonic milliseconds.
 * Errors  a `RemoteError`, a store that fails and a call without an answer end the task with a `LogError`.
 * Source  kafka@3.9:storage/src/main/java/org/apache/kafka/storage/internals/log/RemoteStorageThreadPool.java
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { earliest, later, type MonotonicMs } from '../../core/base/ids.ts';
import type { RemoteCall, RemoteReadResult, RemoteStore } from '../../core/ports/remote-store.ts';
import { type LogError, logError } from '../../storage/log/log-results.ts';
import { RemoteError, type RemoteGet, type RemoteWork } from '../../storage/tiered/remote-work.ts';

export interface RemoteTasksOptions {
  readonly store: RemoteStore;
  readonly mostRunning: () => number;
  /** A call that the store has not answered by then is given up. */
  readonly callTimeoutMs: () => number;
}

export interface RemoteJob<Result> {
  readonly work: RemoteWork<Result>;
  /**
   * Whether the work may take its next step. Work on a log that was replaced, or has another leader, ends
   * with NOT_LEADER_OR_FOLLOWER.
   */
  isCurrent(): boolean;
  done(outcome: Result | LogError, now: Now): void;
}

export interface RemoteTask {
  readonly hasBegun: () => boolean;
  /** Ends the task without calling `done`. */
  cancel(): void;
}

interface Call {
  readonly key: string;
  readonly handle: RemoteCall;
  readonly deadline: MonotonicMs;
}

export class RemoteTasks {
  readonly #options: RemoteTasksOptions;
  readonly #waiting = new Set<RemoteJob<unknown>>();
  readonly #running = new Map<RemoteJob<unknown>, Call>();
  readonly #answers = new Map<RemoteJob<unknown>, RemoteReadResult>();

  constructor(options: RemoteTasksOptions) {
    this.#options = options;
  }

  /** The number of tasks that run or wait. */
  get count(): number {
    return this.#waiting.size + this.#running.size;
  }

  /** Queues the job, which begins in a later turn. */
  run<Result>(job: RemoteJob<Result>): RemoteTask {
    this.#waiting.add(job);
    return { hasBegun: () => !this.#waiting.has(job), cancel: () => this.#drop(job) };
  }

  hasMail(): boolean {
    return this.#answers.size > 0 || (this.#waiting.size > 0 && this.#hasRoom());
  }

  nextDeadline(): MonotonicMs | undefined {
    let next: MonotonicMs | undefined;
    for (const { deadline } of this.#running.values()) next = earliest(next, deadline);
    return next;
  }

  /**
   * Continues the jobs that have an answer, fails overdue ones, and starts waiting ones while there is room.
   */
  turn(now: Now): void {
    for (const [job, answer] of this.#answers) this.#handleAnswer(job, answer, now);
    for (const [job, { key, deadline }] of this.#running) {
      if (deadline > now.monotonicMs) continue;
      this.#end(
        job,
        logError(errorCodes.REQUEST_TIMED_OUT, `the remote tier does not respond for ${key}`),
        now,
      );
    }
    for (const job of this.#waiting) {
      if (!this.#hasRoom()) break;
      this.#waiting.delete(job);
      this.#step(job, undefined, now);
    }
  }

  /** Cancels all tasks. */
  close(): void {
    this.#waiting.clear();
    for (const job of this.#running.keys()) this.#drop(job);
  }

  #hasRoom(): boolean {
    return this.#running.size < this.#options.mostRunning();
  }

  /** Continues the job with the store's answer, or ends it with an error if the read has failed. */
  #handleAnswer(job: RemoteJob<unknown>, answer: RemoteReadResult, now: Now): void {
    this.#answers.delete(job);
    if (answer.kind !== 'failed') {
      this.#step(job, answer.kind === 'done' ? answer.bytes : undefined, now);
      return;
    }
    const reason = `the remote object ${this.#running.get(job)!.key} cannot be read: ${answer.reason}`;
    this.#end(job, logError(errorCodes.UNKNOWN_SERVER_ERROR, reason), now);
  }

  /** Gives the bytes to the job, and then sends its next read to the store, or ends it with its result. */
  #step(job: RemoteJob<unknown>, bytes: Uint8Array | undefined, now: Now): void {
    const step = resumeWork(job, bytes);
    if (step.done === true) {
      this.#end(job, step.value, now);
      return;
    }
    const { store, callTimeoutMs } = this.#options;
    const { key, range } = step.value;
    const handle = store.get(key, range, (answer) => this.#answers.set(job, answer));
    this.#running.set(job, { key, handle, deadline: later(now.monotonicMs, callTimeoutMs()) });
  }

  /** Removes the job, and calls its `done` with the outcome. */
  #end(job: RemoteJob<unknown>, outcome: unknown, now: Now): void {
    this.#drop(job);
    job.done(outcome, now);
  }

  /** Removes the job and cancels its call to the store, without calling `done`. */
  #drop(job: RemoteJob<unknown>): void {
    this.#running.get(job)?.handle.cancel();
    this.#running.delete(job);
    this.#waiting.delete(job);
    this.#answers.delete(job);
  }
}

/** Runs the work up to its next read. A `RemoteError` or a changed replica ends it with a `LogError`. */
function resumeWork(
  job: RemoteJob<unknown>,
  bytes: Uint8Array | undefined,
): IteratorResult<RemoteGet, unknown> {
  if (!job.isCurrent())
    return { done: true, value: logError(errorCodes.NOT_LEADER_OR_FOLLOWER, 'the replica has changed') };
  try {
    return job.work.next(bytes);
  } catch (failure) {
    if (!(failure instanceof RemoteError)) throw failure;
    return { done: true, value: logError(failure.errorCode, failure.message) };
  }
}
