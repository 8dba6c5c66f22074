/**
 * Runs a mutant in a thread of its own, because its bug may make it loop for ever, and passes the operations
 * to it.
 *
 * Units   a thread that does not answer an operation within 20 real seconds counts as hung.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Answer, OperationName, Operations } from '../../conformance/driver/subject/operations.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import type { Bug } from '../../conformance/mutants/source/format.ts';

const hungAfterMs = 20_000;

const workerUrl = new URL(`mutant-worker.${import.meta.url.endsWith('.ts') ? 'ts' : 'js'}`, import.meta.url);

/** Provides the threads of mutants, and ends or keeps each thread afterwards. */
export interface MutantThreads {
  take(mutant: Bug, seed: number): Promise<MutantThread>;
  release(thread: MutantThread): Promise<void>;
}

/** Starts a thread for each mutant, and ends it afterwards. */
export const freshThreads: MutantThreads = {
  take: async (mutant, seed) =>
    await new MutantThread(new Worker(workerUrl, { workerData: { ...mutant, seed } })).loaded(),
  release: async ({ worker }) => void (await worker.terminate()),
};

export class MutantThread {
  readonly worker: Worker;
  readonly #waiting = new Map<number, (answer: unknown) => void>();
  #last = 0;
  #hasEnded = false;
  /** The simulated time of its last answer. */
  nowMs = 0;

  constructor(worker: Worker) {
    this.worker = worker;
    worker.on('message', ({ id, answer, nowMs }: { id?: number; answer?: unknown; nowMs: number }) => {
      if (id === undefined) return;
      this.nowMs = nowMs;
      this.#waiting.get(id)?.(answer);
      this.#waiting.delete(id);
    });
    worker.on('error', () => this.#abandon());
    worker.on('exit', () => this.#abandon());
  }

  /** Whether the thread is alive, and has answered every operation. */
  get isIdle(): boolean {
    return !this.#hasEnded && this.#waiting.size === 0;
  }

  /** Waits until the thread has loaded its mutant. */
  async loaded(): Promise<this> {
    await once(this.worker, 'message').catch((error: Error) => {
      throw new SubjectUnavailable(`The mutant cannot be built: ${error.message}.`);
    });
    this.nowMs = 0;
    return this;
  }

  /** Performs an operation in the thread. It returns `undefined` if the thread has ended or hangs. */
  async call<Name extends OperationName>(
    name: Name,
    args: Operations[Name]['args'],
  ): Promise<Answer<Name> | undefined> {
    const id = ++this.#last;
    return await new Promise((resolve) => {
      const timer = setTimeout(() => resolve(undefined), hungAfterMs);
      this.#waiting.set(id, (answer) => {
        clearTimeout(timer);
        resolve(answer as Answer<Name> | undefined);
      });
      this.worker.postMessage({ id, name, args });
    });
  }

  #abandon(): void {
    this.#hasEnded = true;
    for (const settle of this.#waiting.values()) settle(undefined);
    this.#waiting.clear();
  }
}
