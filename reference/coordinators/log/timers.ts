/**
 * The timers of a coordinator: for example sessions of members, and the phases of a rebalance.
 *
 * Shape   `start` and `cancel`; the coordinator's turn fires what is due. A timer that was cancelled never
 *         runs, even if it was due in the same turn.
 * Units   monotonic milliseconds.
 */
import type { Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import { type TimerEntry, TimingWheel } from '../../core/purgatory/timing-wheel.ts';

export interface Timer {
  /** Absent once it ran or was cancelled. */
  run: ((now: Now) => void) | undefined;
}

interface Started extends Timer {
  entry?: TimerEntry<Started>;
}

export class Timers {
  readonly #wheel: TimingWheel<Started>;

  constructor(start: MonotonicMs) {
    this.#wheel = new TimingWheel(start);
  }

  get nextDeadline(): MonotonicMs | undefined {
    return this.#wheel.nextDeadline();
  }

  start(now: Now, waitMs: number, run: (now: Now) => void): Timer {
    const timer: Started = { run };
    timer.entry = this.#wheel.start(timer, later(now.monotonicMs, waitMs));
    return timer;
  }

  cancel(timer: Timer | undefined): void {
    if (timer?.run === undefined) return;
    timer.run = undefined;
    const { entry } = timer as Started;
    if (entry !== undefined) this.#wheel.cancel(entry);
  }

  fire(now: Now): void {
    for (const timer of this.#wheel.advance(now.monotonicMs)) {
      const { run } = timer;
      timer.run = undefined;
      run?.(now);
    }
  }
}
