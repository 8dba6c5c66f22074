/**
 * Timeouts of the runner. A missing response fails a requirement if the broker still answers other requests;
 * otherwise the verdict is `timeout`.
 *
 * Units   milliseconds of the subject's clock. With a real clock they are multiplied by `--timeout-scale`,
 *         and four round trips are added.
 * Source  OURS: a slow machine must not fail a correct broker.
 */

import { thresholds } from './thresholds.ts';

/** The timeouts of one run. */
export interface Deadlines {
  /** Timeout of a response if the case does not set one. */
  readonly answerMs: number;
  /** Timeout of a liveness probe. */
  readonly probeMs: number;
  /** Scales a timeout that the case set. */
  scaled(ms: number): number;
}

/** The timeouts for this kind of clock. Those of a virtual clock are not scaled. */
export function deadlinesOf(clock: 'virtual' | 'real', timeoutScale: number, roundTripMs: number): Deadlines {
  if (clock === 'virtual') return { answerMs: 60_000, probeMs: 60_000, scaled: (ms) => ms };
  const scaled = (ms: number): number => Math.ceil(ms * timeoutScale + 4 * roundTripMs);
  return { answerMs: scaled(thresholds.responseMs), probeMs: scaled(thresholds.probeMs), scaled };
}
