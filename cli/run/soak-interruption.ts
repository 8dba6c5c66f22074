/**
 * Delays the interruption of a soak until the test under way has read back what was acknowledged. A soak runs
 * in passes, each with a long test that checks its records at the end. Cutting that test off would lose all
 * that the pass has done.
 *
 * Units   real milliseconds.
 */
import type { CaseResult } from '../../conformance/judging/result.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';

/** The time for the fault under way, the last repair and the final read. */
const finishingMs = 60_000;

/** The progress of a pass, which knows whether a test is under way. */
export class PassProgress extends Progress {
  /** Asks the test under way to begin no further fault. */
  readonly interruption: AbortSignal;
  readonly #stop = new AbortController();
  readonly #limitMs: number;
  #isTesting = false;

  constructor(interruption: AbortSignal, timeoutScale = 1) {
    super(standardScreen());
    this.interruption = interruption;
    this.#limitMs = finishingMs * timeoutScale;
    interruption.addEventListener('abort', this.#interrupted);
  }

  /** Stops the run of the pass. */
  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  readonly #interrupted = (): void => {
    if (this.#isTesting) {
      this.note('Interrupted: reading back what was acknowledged. Another Ctrl-C ends the soak at once.');
      setTimeout(() => this.#stop.abort(), this.#limitMs).unref();
    } else this.#stop.abort();
  };

  /** Also stops the run if this is a further attempt after the interruption. */
  override started(name: string): void {
    super.started(name);
    this.#isTesting = true;
    if (this.interruption.aborted) this.#stop.abort();
  }

  /** Also stops the run after an interruption. */
  override judged(result: CaseResult): void {
    super.judged(result);
    this.#isTesting = false;
    if (this.interruption.aborted) this.#stop.abort();
  }

  /** Also stops listening for the interruption, which the next pass then handles. */
  override end(): void {
    super.end();
    this.interruption.removeEventListener('abort', this.#interrupted);
  }
}
