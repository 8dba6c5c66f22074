/**
 * Limits the tests that work at the same time to `--jobs`. Most tests spend their time waiting for the
 * broker, so a test that only waits passes its job on, and goes on without one.
 *
 * A test waits while it sleeps, while a node stops or starts, and while it makes no call.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Permits } from '../../driver/permits.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import type { Sharing } from '../execution/attempt.ts';

const sampleMs = 100;
const samplesOfWaiting = 3;
const pauses: readonly string[] = ['time.advance', 'node.stop', 'node.start', 'wire.accept'];

export class Jobs {
  readonly #permits: Permits;
  readonly #hasRoom: () => boolean;

  constructor(count: number, hasRoom: () => boolean) {
    this.#permits = new Permits(count);
    this.#hasRoom = hasRoom;
  }

  /** Returns a separate pool with a single job. */
  single(): Jobs {
    return new Jobs(1, this.#hasRoom);
  }

  /** Waits for a free job, runs the work with it, and releases it. */
  async use<Result>(work: (job: Job) => Promise<Result>): Promise<Result> {
    const job = await this.#take();
    return await work(job).finally(() => job.release());
  }

  /**
   * Starts `work` with each job that gets free while `hasMore`, which it asks again until all calls have
   * ended. At most `most` calls are under way, or `mostWithRoom` while the machine has room. `idle` counts
   * the calls that need no room.
   */
  async repeat(
    hasMore: () => boolean,
    most: number,
    work: (job: Job) => Promise<void>,
    mostWithRoom = most,
    idle: () => number = () => 0,
  ): Promise<void> {
    const running = new Set<Promise<void>>();

    while (running.size > 0 || hasMore()) {
      if (!hasMore()) {
        await Promise.race([...running, sleep(sampleMs)]);
        continue;
      }

      const job = await this.#take();
      // Work that throws stays in the set, so that this method throws too.
      const started: Promise<void> = work(job)
        .finally(() => job.release())
        .then(() => void running.delete(started));
      started.catch(() => undefined);
      running.add(started);
      while (running.size >= mostWithRoom) await Promise.race(running);
      while (running.size - idle() >= most && hasMore() && !this.#hasRoom())
        await Promise.race([...running, sleep(sampleMs)]);
    }
  }

  /** Waits for a free job, which the caller must release. */
  async #take(): Promise<Job> {
    return await new Promise((resolve) => {
      void this.#permits.use(() => new Promise<void>((free) => resolve(new Job(free))));
    });
  }
}

export class Job implements Sharing {
  /** Whether it was released because its test only waited. */
  hasWaited = false;
  readonly #free: () => void;
  #timer: NodeJS.Timeout | undefined;
  #isReleased = false;
  #pausing = 0;
  #hasCalled = false;
  #waitedSamples = 0;

  constructor(free: () => void) {
    this.#free = free;
  }

  /**
   * Wraps the subject, so that this job is released when its test only waits. In a simulation, or after the
   * release, it returns the subject as it is.
   */
  wrap(subject: Subject): Subject {
    if (subject.clock === 'virtual' || this.#isReleased) return subject;
    this.#timer ??= setInterval(() => this.#sample(), sampleMs).unref();
    const call: Subject['call'] = (operation, args) => {
      this.#hasCalled = true;
      if (!pauses.includes(operation)) return subject.call(operation, args);
      this.#pausing++;
      return subject.call(operation, args).finally(() => this.#pausing--);
    };
    return { ...subject, call };
  }

  release(): void {
    this.#isReleased = true;
    clearInterval(this.#timer);
    this.#free();
  }

  /**
   * Counts an interval in which the test has only waited, and passes the job on after `samplesOfWaiting` of
   * them.
   */
  #sample(): void {
    if (this.#pausing > 0 || !this.#hasCalled) this.#waitedSamples++;
    this.#hasCalled = false;
    if (this.#waitedSamples < samplesOfWaiting) return;
    this.hasWaited = true;
    this.release();
  }
}
