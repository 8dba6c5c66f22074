/**
 * Runs a limited number of jobs that wait for the remote tier or its metadata. The others wait in the order
 * in which they came.
 *
 * Shape   a job is a generator that yields what it waits for. It runs only inside `turn`, and must check
 *         again after each wait whether it is still wanted.
 * Units   monotonic milliseconds.
 * Errors  none: the result of a wait is a value of the job.
 * Source  OURS. Kafka has a pool of threads for copying, and one for expiration.
 */
import type { Now } from '../../core/base/actor.ts';
import { earliest, later, type MonotonicMs } from '../../core/base/ids.ts';

/** The job goes on when `resume` is called or the time is over, whichever is first. */
interface Wait {
  readonly begin?: (resume: () => void, now: Now) => void;
  readonly timeoutMs?: number;
}

export type Steps<Result = void> = Generator<Wait, Result, Now>;

interface Waiting {
  readonly deadline: MonotonicMs | undefined;
  isResumed: boolean;
}

export class JobPool {
  readonly #size: () => number;
  readonly #queued = new Set<(now: Now) => Steps>();
  readonly #running = new Map<Steps, Waiting>();
  #hasMail = false;

  constructor(size: () => number) {
    this.#size = size;
  }

  /** Queues the job, which begins in `turn` when the pool has room. */
  add(job: (now: Now) => Steps): void {
    this.#queued.add(job);
    this.#hasMail = true;
  }

  hasMail(): boolean {
    return this.#hasMail;
  }

  nextDeadline(): MonotonicMs | undefined {
    let next: MonotonicMs | undefined;
    for (const { deadline } of this.#running.values()) next = earliest(next, deadline);
    return next;
  }

  /** Continues the jobs whose wait has ended, and starts queued ones while the pool has room. */
  turn(now: Now): void {
    this.#hasMail = false;
    for (const [steps, { deadline, isResumed }] of [...this.#running])
      if (isResumed || (deadline !== undefined && deadline <= now.monotonicMs)) this.#advance(steps, now);
    for (const job of this.#queued) {
      if (this.#running.size >= this.#size()) break;
      this.#queued.delete(job);
      this.#advance(job(now), now);
    }
  }

  /** Ends all jobs; their `finally` blocks give back what they hold. */
  close(): void {
    for (const steps of this.#running.keys()) steps.return();
    this.#running.clear();
    this.#queued.clear();
  }

  /** Runs a job up to its next wait and begins that wait, or removes the job if it has ended. */
  #advance(steps: Steps, now: Now): void {
    const next = steps.next(now);
    if (next.done) {
      this.#running.delete(steps);
      return;
    }
    const { begin, timeoutMs } = next.value;
    const deadline = timeoutMs === undefined ? undefined : later(now.monotonicMs, timeoutMs);
    const waiting = { deadline, isResumed: false };
    this.#running.set(steps, waiting);
    begin?.(() => {
      waiting.isResumed = true;
      this.#hasMail = true;
    }, now);
  }
}
