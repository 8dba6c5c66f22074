/**
 * Ends the attempts that are under way when a run is interrupted or its time is up. They get a moment of real
 * time to delete their topics. After it they only report what they have seen.
 */
import type { Ending } from '../../driver/endings.ts';
import { pollInRealTime } from '../../driver/real-time-waits.ts';

const graceMs = 3_000;
/** This time is enough to judge the data of an attempt, but not to wait for a disturbed cluster. */
const shortGraceMs = 500;

export const cutOffEnding: Ending = {
  kind: 'inconclusive',
  cause: 'dismissed',
  reason: 'the run ended during the case',
};

/** Tells one attempt that the run has ended. */
export class CutOff {
  isDue = false;
  #onDue = (): void => undefined;
  #onExpired = (): void => undefined;
  readonly due = new Promise<void>((resolve) => {
    this.#onDue = resolve;
  });
  readonly #expired = new Promise<void>((resolve) => {
    this.#onExpired = resolve;
  });

  /** Tells the attempt that the run has ended, so that it stops and cleans up. */
  trigger(): void {
    this.isDue = true;
    this.#onDue();
  }

  /** Ends the time for cleaning up, so that each `limit` returns at once. */
  expire(): void {
    this.#onExpired();
  }

  /** Returns the result of the work, or `otherwise` as soon as `expire` is called. */
  async limit<Result>(work: Promise<Result>, otherwise: Result): Promise<Result> {
    return await Promise.race([work, this.#expired.then(() => otherwise)]);
  }
}

export class AttemptsUnderWay {
  readonly #cutOffs = new Set<CutOff>();
  #hasEnded = false;

  /**
   * Runs an attempt with a `CutOff` of its own. It throws after the end of the run, so that the caller
   * neither records nor repeats the attempt.
   */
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

  /**
   * Cuts off all attempts, and waits briefly for them to clean up and to report. No further attempt starts.
   * With `isUrgent` they get no time to delete their topics.
   */
  async end(isUrgent = false): Promise<void> {
    this.#hasEnded = true;
    for (const cutOff of this.#cutOffs) cutOff.trigger();
    await this.#untilNone(isUrgent ? shortGraceMs : graceMs);
    for (const cutOff of this.#cutOffs) cutOff.expire();
    await this.#untilNone(graceMs);
  }

  /** Waits until no attempt is under way, for at most this time. */
  async #untilNone(timeoutMs: number): Promise<void> {
    await pollInRealTime(() => this.#cutOffs.size === 0, Boolean, { timeoutMs });
  }
}
