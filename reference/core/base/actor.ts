/**
 * An actor has a mailbox and a synchronous turn. No other actor runs during a turn, so the core needs none of
 * Kafka's locks. The host chooses the next actor: by seed in the simulator, in a fixed order on a real
 * machine.
 *
 * Shape   the host passes `Now` and calls again at `nextDeadline`; there are no timers and no callbacks from
 *         outside.
 * Units   `monotonicMs` decides waits and timeouts; `wallMs` is looked at only by LogAppendTime, retention
 *         and record checks.
 * Errors  a turn throws only for a broken invariant.
 */
import type { MonotonicMs, WallMs } from './ids.ts';

/** Both clocks, read once per drain of the mailboxes. */
export interface Now {
  readonly monotonicMs: MonotonicMs;
  readonly wallMs: WallMs;
}

export interface Actor {
  /** Stable and unique inside one node; the trace and the seeded scheduler know the actor by it. */
  readonly name: string;
  /** True when a turn would find something in the mailbox. */
  hasMail(): boolean;
  /**
   * Empties the mailbox and fires what is due. Views given to a turn are valid only until it returns: copy
   * bytes that are needed longer.
   */
  turn(now: Now): void;
  /** The earliest monotonic time at which a turn is wanted without mail, or `undefined`. */
  nextDeadline(): MonotonicMs | undefined;
}
