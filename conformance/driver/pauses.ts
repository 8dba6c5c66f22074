/**
 * The pauses of one wait, and the shorter limit that a run gives it after several failures (runner/scheduling/failed-run.ts).
 *
 * Units   milliseconds. Only the pauses count, so that a busy machine gets more time.
 */
import type { Hurry, Subject } from './operations.ts';
import { perform } from './perform.ts';

export interface WaitClock {
  /** Returns the time after the pause, if the clock is real and tells it. */
  sleep(ms: number): Promise<{ readonly monotonicMs?: number } & Hurry>;
  scaled(ms: number): number;
}

export const clockOf = (subject: Subject, { scaled }: Pick<WaitClock, 'scaled'>): WaitClock => ({
  sleep: async (ms) => await perform(subject, 'time.advance', { ms }),
  scaled,
});

const longestPauseMs = 1_000;

export class Pauses {
  readonly #clock: WaitClock;
  readonly #timeoutMs: number;
  #pausedMs = 0;
  #limitMs: number | undefined;

  constructor(clock: WaitClock, timeoutMs: number) {
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
  }

  /** Whether the shorter limit is reached. */
  get isHurried(): boolean {
    return this.#limitMs !== undefined && this.#pausedMs >= this.#limitMs;
  }

  /** Returns the time afterwards. Many cases of a failed run wait at the same time, so their pauses grow. */
  readonly sleep = async (leastMs: number): Promise<number | undefined> => {
    const grownMs =
      this.#limitMs === undefined ? 0 : Math.min(longestPauseMs, Math.floor(this.#pausedMs / 4));
    const ms = Math.max(leastMs, grownMs);
    const { monotonicMs, hurry } = await this.#clock.sleep(ms);
    this.#pausedMs += ms;
    const limitMs = hurry?.waitMs && Math.max(hurry.waitMs, this.#clock.scaled(hurry.waitMs));
    if (limitMs && limitMs < this.#timeoutMs) this.#limitMs = limitMs;
    return monotonicMs;
  };
}
