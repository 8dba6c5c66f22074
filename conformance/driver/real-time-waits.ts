/** Waiting in real time. A case waits on the subject's clock instead, with waits.ts. */

import { thresholds } from './thresholds.ts';
import { poll } from './waits.ts';

interface RealTimeLimits {
  readonly timeoutMs?: number;
  readonly intervalMs?: number;
}

/**
 * Like `poll` in real time, for what is outside a subject's clock: processes, tests and benchmarks. The time
 * of the reads counts.
 */
export function pollInRealTime<Value>(
  read: () => Value | Promise<Value>,
  isDone: (value: Value) => boolean,
  { timeoutMs = thresholds.stateMs, intervalMs = 20 }: RealTimeLimits = {},
): Promise<{ readonly value: Value; readonly timedOut: boolean }> {
  const sleep = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, intervalMs));
  // The clock includes the pauses.
  return poll(sleep, async () => await read(), isDone, {
    timeoutMs,
    intervalMs: 0,
    spentMs: () => performance.now(),
  });
}

/** Waits in real time for a value other than `undefined` and `false`. Throws after the timeout. */
export async function waitInRealTime<Value>(
  what: string,
  read: () => Promise<Value | undefined | false> | Value | undefined | false,
  limits: RealTimeLimits = {},
): Promise<Value> {
  const { value, timedOut } = await pollInRealTime(
    read,
    (seen) => seen !== undefined && seen !== false,
    limits,
  );
  if (timedOut)
    throw new Error(
      `timed out waiting for ${what} after ${(limits.timeoutMs ?? thresholds.stateMs) / 1000} s`,
    );
  return value as Value;
}
