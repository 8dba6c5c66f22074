/**
 * Decides whether a run goes on. It stops early when the user interrupts it, when its `--budget` ends, or at
 * the first failure with `--fail-fast`.
 *
 * A stopped run begins no further test. If it is also *cut off*, it does not wait for the tests that are
 * running (cut-off.ts).
 */
import type { RunOptions } from './run-options.ts';

/** The reason of the abort signal when the budget ends. */
export const timeIsUp = 'the --budget time ran out';
export const failedFast = 'the first failure (--fail-fast)';
const interrupted = 'interrupted';

/** With `--fail-fast`, the running tests get this time to end by themselves. */
const afterFailureMs = 250;

/** Returns why the signal has stopped a run. */
export const stopReason = ({ reason }: AbortSignal): string =>
  typeof reason === 'string' ? reason : interrupted;

export class RunStop {
  /** Why the run has ended before its last test, if it has. */
  reason: string | undefined;
  readonly #options: RunOptions;
  readonly #afterFailure = new AbortController();
  /** Is aborted when the run is cut off. */
  readonly #signal: AbortSignal;

  constructor(options: RunOptions) {
    this.#options = options;
    this.#signal = AbortSignal.any([this.#afterFailure.signal, options.signal ?? []].flat());
  }

  get isInterrupted(): boolean {
    return this.reason === interrupted;
  }

  get hasFailedFast(): boolean {
    return this.reason === failedFast;
  }

  /** Whether the budget has ended, or the time that `--fail-fast` leaves. */
  get isTimeUp(): boolean {
    return this.reason === timeIsUp || (this.hasFailedFast && this.#signal.aborted);
  }

  get isCutOff(): boolean {
    return this.isTimeUp || this.isInterrupted;
  }

  /** Whether further tests may begin. It notes the reason if the signal has aborted the run. */
  mayGoOn(): boolean {
    if (this.#options.signal?.aborted) this.reason = stopReason(this.#options.signal);
    return this.reason === undefined;
  }

  /**
   * With `--fail-fast`, lets no further test begin, and soon cuts off the others. They may end by themselves
   * if the user wants to look at their data or their cluster.
   */
  noteFailure(): void {
    const { failFast, subject, debugging, onHurry } = this.#options;
    if (!failFast) return;

    // The failure may come while the end of the budget is already ending the run.
    this.reason ??= failedFast;
    if (subject.clock !== 'real' || debugging) return;
    setTimeout(() => {
      this.#afterFailure.abort(failedFast);
      onHurry?.();
    }, afterFailureMs).unref();
  }

  /** Waits for the work, or until the run is cut off. It does not cancel the work. */
  async waitFor(work: Promise<unknown>): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const finish = (): void => resolve();
    this.#signal.addEventListener('abort', finish, { once: true });
    if (this.#signal.aborted) resolve();
    work.then(finish, reject);

    await promise.finally(() => this.#signal.removeEventListener('abort', finish));
    this.mayGoOn();
  }
}
