/**
 * Ends the attempts that are under way when a run is interrupted or its time is up.
 *
 * Shape   they get a moment to report the wrong data that they have seen, and to delete their topics.
 * Units   real milliseconds.
 */
import { pollInRealTime } from '../../driver/waits.ts';

const graceMs = 3_000;

export class CutOff {
  isDue = false;
  #resolve = (): void => undefined;
  readonly due = new Promise<void>((resolve) => {
    this.#resolve = resolve;
  });

  trigger(): void {
    this.isDue = true;
    this.#resolve();
  }
}

export class AttemptsUnderWay {
  readonly #cutOffs = new Set<CutOff>();
  #hasEnded = false;

  /** Throws after the end of the run, so that the caller neither records nor repeats the attempt. */
  async run<Result>(attempt: (cutOff: CutOff) => Promise<Result>): Promise<Result> {
    this.throwIfEnded();
    const cutOff = new CutOff();
    this.#cutOffs.add(cutOff);
    const result = await attempt(cutOff).finally(() => this.#cutOffs.delete(cutOff));
    this.throwIfEnded();
    return result;
  }

  throwIfEnded(): void {
    if (this.#hasEnded) throw new Error('The run has ended.');
  }

  async end(): Promise<void> {
    this.#hasEnded = true;
    for (const cutOff of this.#cutOffs) cutOff.trigger();
    await pollInRealTime(() => this.#cutOffs.size === 0, Boolean, { timeoutMs: graceMs });
  }
}
