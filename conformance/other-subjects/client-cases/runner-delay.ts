/**
 * Measures how long the runner keeps a client waiting, because its own event loop or a broker is late. That
 * time must not count against the client as a stall.
 *
 * Units   real milliseconds.
 */

const tickMs = 50;
/** A timer or an answer may take this much longer on an idle machine. */
const toleranceMs = 25;
const noticeableMs = 500;
/** Harmless delays add up in a long case. */
const noticeableShare = 0.1;

export class RunnerDelay {
  totalMs = 0;
  /** The longest time that a timer or one answer was late. */
  longestMs = 0;
  readonly #pending = new Set<{ readonly dueMs: number }>();
  readonly #timer = setInterval(() => this.#tick(), tickMs).unref();
  readonly #beganMs = performance.now();
  #tickedMs = this.#beganMs;

  /** Whether the runner was late by enough to explain a client's timeout. */
  get isNoticeable(): boolean {
    const harmlessMs = Math.max(noticeableMs, noticeableShare * (this.#tickedMs - this.#beganMs));
    return this.longestMs > noticeableMs || this.totalMs > harmlessMs;
  }

  /** Waits for the answer of a broker, which may take `allowedMs` by the rules of the protocol. */
  async during<Answer>(allowedMs: number, answer: Promise<Answer>): Promise<Answer> {
    const request = { dueMs: performance.now() + allowedMs + toleranceMs };
    this.#pending.add(request);
    return await answer.finally(() => this.#pending.delete(request));
  }

  /** Stops measuring. */
  stop(): void {
    clearInterval(this.#timer);
  }

  /** Measures how late the runner's timer and its pending work are. */
  #tick(): void {
    const nowMs = performance.now();
    const passedMs = nowMs - this.#tickedMs;
    const lateMs = Math.max(
      0,
      passedMs - tickMs - toleranceMs,
      ...[...this.#pending].map(({ dueMs }) => nowMs - dueMs),
    );
    this.totalMs += Math.min(passedMs, lateMs);
    this.longestMs = Math.max(this.longestMs, lateMs);
    this.#tickedMs = nowMs;
  }
}
