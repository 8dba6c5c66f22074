/**
 * The clocks of a real machine. A test can put them forward.
 *
 * Units   milliseconds.
 */
import type { Now } from '../../../core/base/actor.ts';
import { monotonicMs, wallMs } from '../../../core/base/ids.ts';

export class HostClock {
  #aheadMs = 0;

  /** Both clocks, rounded down. */
  now(): Now {
    return {
      monotonicMs: monotonicMs(Math.floor(this.preciseMs())),
      wallMs: wallMs(Date.now() + this.#aheadMs),
    };
  }

  /** The monotonic clock, with fractions. */
  preciseMs(): number {
    return performance.now() + this.#aheadMs;
  }

  advance(ms: number): void {
    if (!(Number.isSafeInteger(ms) && ms >= 0))
      throw new RangeError(`Time must advance by 0 ms or more, not by ${ms}`);
    this.#aheadMs += ms;
  }
}
