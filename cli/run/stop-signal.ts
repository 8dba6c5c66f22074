/** Ends a run when it is interrupted, or when its time is up. */

import { asTyped } from '../../conformance/driver/as-typed.ts';
import { timeIsUp } from '../../conformance/runner/execution/run-stop.ts';
import { CommandError, exitCodes } from '../exit.ts';

/** The time that closing the subject and writing the report takes, at least and as a share of the whole. */
const [closingMs, closingShare] = [1_000, 0.1];
/** Node.js fires a longer timer at once. */
const longestTimerMs = 2 ** 31 - 1;

/**
 * The signal that ends a run. `check` aborts it if the time is up, because a subject in this process may
 * leave no time for timers.
 */
export interface StopSignal {
  readonly signal: AbortSignal;
  check(): void;
  end(reason: string): void;
}

/** Returns the time at which cases must end, so that the report is written within the budget. */
export const endOfBudget = (budgetMs: number): number =>
  budgetMs - Math.max(closingMs, budgetMs * closingShare);

/**
 * Returns the signal that ends a run on an interruption or at the end of its budget. `budgetMs` counts from
 * the start of the process.
 */
export function stopSignal(interruption: AbortSignal | undefined, budgetMs: number | undefined): StopSignal {
  const limit = new AbortController();
  const signal = AbortSignal.any([...(interruption ? [interruption] : []), limit.signal]);
  const end = (reason: string): void => limit.abort(reason);
  if (budgetMs === undefined) return { signal, check: () => undefined, end };
  const endMs = endOfBudget(budgetMs);
  const check = (): void => {
    if (performance.now() >= endMs) limit.abort(timeIsUp);
  };
  check();
  if (endMs <= longestTimerMs)
    setTimeout(() => limit.abort(timeIsUp), Math.max(0, endMs - performance.now())).unref();
  return { signal, check, end };
}

/** However short the budget is, a quick start leads to a report. */
const leastStartMs = 10_000;
/** The exit code of an undecided run. */
const undecided = 2;

/** Waits for work that begins with the start of a cluster. Throws if the budget ends before `hasStarted`. */
export async function unlessStartHangs<Result>(
  work: Promise<Result>,
  budgetMs: number | undefined,
  hasStarted: () => boolean = () => false,
): Promise<Result> {
  if (budgetMs === undefined || budgetMs > longestTimerMs) return await work;
  const message = `The --budget time ran out before the first cluster was ready. Give a longer one, or find out with ${asTyped('ktck doctor')} why the start hangs.`;
  let timer: NodeJS.Timeout | undefined;
  return await new Promise<Result>((resolve, reject) => {
    const giveUp = (): void => {
      if (!hasStarted()) reject(new CommandError(undecided, message));
    };
    timer = setTimeout(giveUp, Math.max(leastStartMs, budgetMs - performance.now()));
    work.then(resolve, reject);
  }).finally(() => clearTimeout(timer));
}

/**
 * Returns the result of the work, or `undefined` if it has not ended `graceMs()` after an interruption. It
 * does not cancel the work: the exit of the process ends what that has started.
 */
export async function unlessInterrupted<Result>(
  work: Promise<Result>,
  signal: AbortSignal,
  graceMs: () => number,
): Promise<Result | undefined> {
  const { promise: givenUp, resolve: giveUp } = Promise.withResolvers<undefined>();
  let timer: NodeJS.Timeout | undefined;
  const wait = (): void => {
    if (signal.reason !== timeIsUp) timer = setTimeout(() => giveUp(undefined), graceMs());
  };
  if (signal.aborted) wait();
  else signal.addEventListener('abort', wait);

  try {
    return await Promise.race([work, givenUp]);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', wait);
  }
}

/** One Ctrl-C can arrive twice: from the terminal, and from npm or `timeout`, which pass it on. */
const sameSignalMs = 500;
const interrupting = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

let interruptibleWork = 0;

/** Whether `whileInterruptible` will handle the next signal. */
export const isInterruptible = (): boolean => interruptibleWork > 0;

/**
 * Runs `work` with a signal that Ctrl-C aborts. The first signal asks the work to end. The second ends the
 * process at once; what the work has started is then killed.
 */
export async function whileInterruptible<Result>(
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const interruption = new AbortController();
  let firstMs: number | undefined;
  const interrupt = (): void => {
    firstMs ??= performance.now();
    if (performance.now() - firstMs > sameSignalMs) process.exit(exitCodes.interrupted);
    interruption.abort();
  };
  for (const signal of interrupting) process.on(signal, interrupt);
  interruptibleWork++;
  try {
    return await work(interruption.signal);
  } finally {
    interruptibleWork--;
    for (const signal of interrupting) process.off(signal, interrupt);
  }
}
