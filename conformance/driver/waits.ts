/**
 * Much in Kafka happens eventually, so cases poll for a state, on the subject's clock. Each wait says what
 * its timeout means: either a requirement has promised the state, or the case only needs it as a preparation.
 *
 * Units   milliseconds. A wait counts its pauses, not the time that its requests take, so that a busy machine
 *         gets more time: on a real clock up to 45 seconds more.
 * Errors  a promised state that does not come fails its requirement, unless the subject has stopped
 *         answering; a preparation that does not finish makes the case inconclusive.
 */

import type { RequirementId } from '../../spec/requirements/index.ts';
import type { OwnRequirementId } from '../../spec/requirements/own.ts';
import type { Expect } from './checks/expect.ts';
import type { Meaning } from './checks/meaning.ts';
import { show } from './checks/values.ts';
import { CaseEnded, type Ending } from './endings.ts';
import { moreTimeText, Promptness, type StallRule } from './stall-rule.ts';
import { perform } from './subject/perform.ts';
import type { Subject } from './subject/subject.ts';
import { thresholds } from './thresholds.ts';

/** The state that a case waits for, as a noun phrase such as `a new leader`, and why it should come. */
export interface Awaited {
  readonly what: string;
  readonly promisedBy?: RequirementId | OwnRequirementId;
  /** The part of the last value that `waitOrReport` shows. */
  readonly shown?: (value: never) => unknown;
}

/**
 * Describes a state that the requirement promises, so that a wait which times out fails the requirement. The
 * case need not declare it.
 */
export const promised = (promisedBy: RequirementId | OwnRequirementId, what: string): Awaited => ({
  promisedBy,
  what,
});

/**
 * Describes a state that the case needs and that no requirement promises. A wait which times out makes the
 * case inconclusive.
 */
export const preparation = (what: string): Awaited => ({ what });

export interface WaitLimits {
  /** By default 90 seconds, and after a fault on several brokers the time that a recovery is granted. */
  readonly timeoutMs?: number;
  /**
   * The pause between two reads, by default 100 ms. A function gets the number and the sum of the earlier
   * pauses.
   */
  readonly intervalMs?: number | ((pauses: number, pausedMs: number) => number);
  /** A running total of other time that counts, such as that of unanswered requests. */
  readonly spentMs?: () => number;
  /**
   * Replaces the sleep between two reads and counts as `intervalMs`. A fake peer serves its requests here.
   */
  readonly pause?: (ms: number) => Promise<unknown>;
}

/** The limits of a wait whose last value the case checks. */
export interface CheckedWait extends WaitLimits {
  /**
   * Only the check of this requirement needs the state. If it does not apply to the subject, the first value
   * is returned.
   */
  readonly onlyFor?: RequirementId;
}

type Read<Value> = () => Promise<Value>;

/** The options of `waitOrReport`, which waits for a promised state that the case can do without. */
export interface Dispensable<Value> extends WaitLimits {
  /** Whether the case can go on from this value. By default it can. */
  readonly isEnough?: (value: Value) => boolean;
  readonly meaning?: Meaning;
}

export interface Waiter {
  /**
   * Reads until there is a value that `isDone` accepts, by default any but `undefined`. A timeout ends the
   * case as `awaited` says.
   */
  waitFor<Value>(
    awaited: Awaited,
    read: Read<Value | undefined>,
    isDone?: (value: Value) => boolean,
    limits?: WaitLimits,
  ): Promise<Value>;
  /**
   * Like `waitFor`, but a timeout only fails the requirement, once in a case. Returns the last value, with
   * which the case goes on. A missing value, or one that `isEnough` rejects, still ends the case.
   */
  waitOrReport<Value>(
    awaited: Awaited,
    read: Read<Value | undefined>,
    isDone: (value: Value) => boolean,
    options?: Dispensable<Value>,
  ): Promise<Value>;
  /**
   * Reads until `isDone` accepts a value. Returns the last value after a timeout, for a check that must then
   * fail. If none fails, the case is inconclusive.
   */
  eventually<Value>(
    read: Read<Value>,
    isDone: (value: Value) => boolean,
    limits?: CheckedWait,
  ): Promise<Value>;
  /**
   * Reads until `isDone` accepts a value or the time is over, and returns the last value. A timeout fails
   * nothing.
   */
  within<Value>(
    timeoutMs: number,
    read: Read<Value>,
    isDone: (value: Value) => boolean,
    limits?: Omit<WaitLimits, 'timeoutMs'>,
  ): Promise<Value>;
}

const defaultIntervalMs = 100;

export interface WaitClock {
  /** Pauses, and returns the time afterwards if the clock is real and tells it. */
  sleep(ms: number): Promise<{ readonly monotonicMs?: number }>;
  scaled(ms: number): number;
}

export const clockOf = (subject: Subject, { scaled }: Pick<WaitClock, 'scaled'>): WaitClock => ({
  sleep: async (ms) => await perform(subject, 'time.advance', { ms }),
  scaled,
});

/**
 * Reads and pauses until `isDone` accepts a value, or until the pauses and `spentMs` add up to the timeout.
 * Returns the last value.
 */
export async function poll<Value>(
  sleep: (ms: number) => Promise<unknown>,
  read: Read<Value>,
  isDone: (value: Value) => boolean,
  {
    timeoutMs = thresholds.stateMs,
    intervalMs = defaultIntervalMs,
    spentMs = () => 0,
    pause = sleep,
  }: WaitLimits = {},
): Promise<{ readonly value: Value; readonly timedOut: boolean }> {
  const spentBeforeMs = spentMs();
  for (let pauses = 0, pausedMs = 0; ; pauses++) {
    const value = await read();
    if (isDone(value)) return { value, timedOut: false };
    if (pausedMs + spentMs() - spentBeforeMs >= timeoutMs) return { value, timedOut: true };
    const pauseMs =
      typeof intervalMs === 'number'
        ? intervalMs
        : Math.min(intervalMs(pauses, pausedMs), timeoutMs - pausedMs);
    await pause(pauseMs);
    pausedMs += pauseMs;
  }
}

/** Ends the case after a wait has timed out. */
export function endAfterTimeout(awaited: Awaited, detail: string, isStall = false): never {
  const message = `timed out waiting for ${awaited.what} ${detail}`;
  const requirement = awaited.promisedBy as RequirementId | undefined;
  throw new CaseEnded(
    requirement === undefined
      ? { kind: 'inconclusive', cause: 'not-reached', reason: message }
      : {
          kind: 'unexpected',
          diagnosis: 'timed-out',
          message,
          requirement,
          awaited: awaited.what,
          ...(isStall && { isStall }),
        },
  );
}

/** Shorter limits, by the requirements that other cases have violated after a full wait. */
export type Overdue = Readonly<Record<string, number>>;

export interface EndedWait {
  readonly outcome: 'reached' | 'timed-out' | 'shortened';
  readonly ms: number;
  /**
   * The requirement that promises the state. `eventually` names none, so its timeout gets the requirement of
   * the next check that fails.
   */
  requirement: string | undefined;
  readonly checksBefore: number;
}

/** A wait that has lasted longer than a failover. It is no verdict: the state may still come. */
export interface LateWait {
  readonly requirement: string | undefined;
  /** Such as `has waited 15 s for a new leader; the last value was -1`. */
  readonly text: string;
}

export interface WaitWatcher {
  readonly lateMs: number;
  /** Reports a late wait, and returns the function to call if the state does come. */
  noteLate(wait: LateWait): () => void;
}

const lastValueText = (value: unknown): string =>
  value === undefined ? '' : `; the last value was ${show(value)}`;

/** The waits of one case. */
export class CaseWaits implements Waiter {
  readonly #clock: WaitClock;
  /** The ending of the case if none of its checks fails although `eventually` has timed out. */
  unchecked: Ending | undefined;
  /** Whether the verdict is certain to be a failure. */
  hasFailed = false;
  readonly ended: EndedWait[] = [];
  readonly reached: Awaited[] = [];
  /** `expect.undeclared` of the case. Outside a case, every timeout ends the work. */
  report: Expect | undefined;
  watcher: WaitWatcher | undefined;
  /**
   * Decides whether a timeout is a stall: a promised state that stays absent although all nodes answer
   * promptly. Without it no timeout is one.
   */
  stallRule: StallRule | undefined;
  enforces = (_: RequirementId): boolean => true;
  /** Describes the wait that is under way, such as `a new leader; the last value was -1`. */
  describeOpen: (() => string) | undefined;
  readonly #reported = new Set<string | undefined>();
  #checks = 0;
  /** The last wait has ended in a stall, and no check has followed. */
  #hasStalled = false;
  #overdue: Overdue = {};
  #declared: readonly string[] = [];

  constructor(clock: WaitClock) {
    this.#clock = clock;
  }

  /**
   * Sets shorter limits for the waits whose requirements other cases have already violated. `eventually`
   * names no requirement, so any of the `declared` ones shortens it.
   */
  shorten(overdue: Overdue, declared: readonly string[]): void {
    this.#overdue = overdue;
    this.#declared = declared;
  }

  /**
   * Counts a check. If it has failed, earlier timeouts without a requirement are attributed to its
   * requirement.
   */
  noteCheck(requirement: string, passed: boolean): void {
    this.#checks++;
    if (!passed)
      for (const wait of this.ended) if (wait.outcome !== 'reached') wait.requirement ??= requirement;
  }

  /** Returns whether the check that is being made is the first one after a stall. */
  takeStall(): boolean {
    const hasStalled = this.#hasStalled;
    this.#hasStalled = false;
    return hasStalled;
  }

  readonly waitFor: Waiter['waitFor'] = async (awaited, read, isDone = () => true, limits = {}) => {
    const { value, timeout } = await this.#poll(
      read,
      (seen) => seen !== undefined && isDone(seen),
      limits,
      awaited,
    );
    return timeout === undefined ? value! : this.#end(awaited, timeout);
  };

  readonly waitOrReport: Waiter['waitOrReport'] = async (awaited, read, isDone, options = {}) => {
    const { isEnough = () => true, meaning, ...limits } = options;
    const isReached = (seen: Parameters<typeof isDone>[0] | undefined): boolean =>
      seen !== undefined && isDone(seen);

    if (this.#reported.has(awaited.promisedBy)) {
      await this.within(thresholds.reportedMs, read, isReached);
      return await this.waitFor(preparation(awaited.what), read, isEnough, limits);
    }

    const { value, timeout, lasted } = await this.#poll(read, isReached, limits, awaited);
    if (timeout === undefined) return value!;
    const { what, promisedBy } = awaited;
    if (!this.report || !promisedBy || value === undefined || !isEnough(value))
      return this.#end(awaited, timeout);

    // The case no longer relies on the state, so a shortened wait explains none of its later failures.
    if (this.ended.at(-1)?.outcome === 'shortened') this.ended.pop();
    this.#reported.add(promisedBy);
    const shown = awaited.shown?.(value as never) ?? value;
    const message = `timed out waiting for ${what} ${lasted}${lastValueText(shown)}`;
    this.report(promisedBy as RequirementId, shown, what, { message, ...meaning }).holds(
      () => false,
      'this state within the timeout',
    );
    return value;
  };

  readonly eventually: Waiter['eventually'] = async (read, isDone, { onlyFor, ...limits } = {}) => {
    if (onlyFor && !this.enforces(onlyFor)) return await read();
    const { value, timeout } = await this.#poll(read, isDone, limits);
    if (timeout !== undefined)
      this.unchecked ??= {
        kind: 'inconclusive',
        cause: 'not-reached',
        reason: `a wait timed out ${timeout}`,
      };
    return value;
  };

  readonly within: Waiter['within'] = async (timeoutMs, read, isDone, limits = {}) =>
    (await poll(this.#clock.sleep, read, isDone, { ...limits, timeoutMs })).value;

  /**
   * Ends the case after a timeout. A stall of a state that a MUST promises also sets `hasFailed`, for a case
   * that catches the ending and goes on.
   */
  #end(awaited: Awaited, timeout: string): never {
    const isStall = this.takeStall();
    this.hasFailed ||= isStall && this.stallRule!.canFail(awaited.promisedBy);
    return endAfterTimeout(awaited, timeout, isStall);
  }

  /** Returns the shorter limit that applies to this wait, or infinity. */
  #shortenedMs(awaited: Awaited | undefined): number {
    const ids = awaited ? [awaited.promisedBy ?? ''] : this.#declared;
    const limits = ids.flatMap((id) => this.#overdue[id] ?? []);
    return limits.length > 0 ? Math.max(...limits) : Number.POSITIVE_INFINITY;
  }

  /**
   * Wraps `isDone` so that each call updates `describeOpen`, and tells the watcher when the wait becomes
   * late.
   */
  #watched<Value>(
    isDone: (value: Value) => boolean,
    elapsedMs: () => number,
    awaited?: Awaited,
  ): (value: Value) => boolean {
    let noteReached: (() => void) | undefined;
    return (value) => {
      const isReached = isDone(value);
      this.describeOpen = () => `${awaited?.what ?? 'a state'}${lastValueText(value)}`;
      if (isReached) noteReached?.();
      else if (this.watcher && elapsedMs() > this.watcher.lateMs)
        noteReached ??= this.watcher.noteLate({
          requirement: awaited?.promisedBy,
          text: `has waited ${Math.round(elapsedMs() / 1000)} s${awaited ? ` for ${awaited.what}` : ''}${lastValueText(value)}`,
        });
      return isReached;
    };
  }

  /** The limit of a wait that states none. */
  get #defaultMs(): number {
    const { grantedMs = 0, isRecovering } = this.stallRule ?? {};
    return isRecovering?.() ? grantedMs : Math.max(thresholds.stateMs, grantedMs);
  }

  /** `--timeout-scale` makes a limit longer, never shorter. */
  #longer(ms: number): number {
    return Math.max(ms, this.#clock.scaled(ms));
  }

  /**
   * Ends the work of a case that has already failed, if a wait on a real clock takes long: after a timeout of
   * `eventually`, or once a recovery is late. The state may still come, so no check may follow.
   */
  #skipAfterFailure(elapsedMs: number, awaited: Awaited | undefined): void {
    const { hasFailed, unchecked, stallRule, watcher } = this;
    if (!hasFailed) return;
    if (unchecked && elapsedMs >= this.#longer(thresholds.afterFailureMs)) throw new CaseEnded(unchecked);
    const isLate = elapsedMs > (watcher?.lateMs ?? Infinity);
    if (!isLate || !stallRule?.maySkipWaits || !stallRule.isRecovering()) return;

    stallRule.noteSkipped(awaited?.what ?? 'a state', awaited?.promisedBy);
    throw new CaseEnded({ kind: 'stopped' });
  }

  /**
   * Polls within the scaled or shortened limit, and records how the wait ended, and whether in a stall.
   * Returns the last value, and after a timeout the texts that describe it with and without that value.
   */
  async #poll<Value>(
    read: Read<Value>,
    isDone: (value: Value) => boolean,
    { timeoutMs: statedMs = this.#defaultMs, ...limits }: WaitLimits,
    awaited?: Awaited,
  ): Promise<{ readonly value: Value; readonly timeout?: string; readonly lasted?: string }> {
    const timeoutMs = this.#longer(statedMs);
    const { stallRule } = this;
    const isPreparation = awaited !== undefined && awaited.promisedBy === undefined;
    const mayStall = stallRule && !isPreparation && statedMs >= stallRule.grantedMs;
    const promptness = mayStall ? new Promptness(stallRule) : undefined;
    const spentBeforeMs = limits.spentMs?.() ?? 0;

    let beganMs: number | undefined;
    let elapsedMs = 0;
    let pausedMs = 0;
    const sleep = async (ms: number): Promise<void> => {
      const { monotonicMs } = await this.#clock.sleep(ms);
      pausedMs += ms;
      await promptness?.note(pausedMs + (limits.spentMs?.() ?? 0) - spentBeforeMs);
      if (monotonicMs === undefined) return;
      beganMs ??= monotonicMs;
      elapsedMs = monotonicMs - beganMs;
      this.#skipAfterFailure(elapsedMs, awaited);
    };

    // The requirement of a wait may depend on the last value.
    const isCut = (): boolean =>
      elapsedMs < timeoutMs && elapsedMs >= this.#longer(this.#shortenedMs(awaited));
    const spentMs = (): number =>
      isCut() || elapsedMs >= timeoutMs + this.#longer(thresholds.slowReadsMs)
        ? Number.POSITIVE_INFINITY
        : (limits.spentMs?.() ?? 0);
    const isReached = this.#watched(isDone, () => elapsedMs, awaited);
    const { value, timedOut } = await poll(sleep, read, isReached, { ...limits, timeoutMs, spentMs });
    this.describeOpen = undefined;

    const missed = isCut() ? 'shortened' : 'timed-out';
    const outcome = timedOut ? missed : 'reached';
    if (elapsedMs > 0)
      this.ended.push({
        outcome,
        ms: elapsedMs,
        requirement: awaited?.promisedBy,
        checksBefore: this.#checks,
      });
    if (!timedOut && awaited) this.reached.push({ ...awaited });

    // A wait with pauses of its own has probed no node.
    this.#hasStalled = outcome === 'timed-out' && promptness?.isPrompt === true && pausedMs > 0;
    if (!timedOut) return { value };

    const lasted =
      missed === 'timed-out'
        ? `after ${Math.round(timeoutMs / 1000)} s${this.#remarksOn(statedMs)}`
        : `after ${Math.round(elapsedMs / 1000)} s (another case has waited in full)`;
    return { value, lasted, timeout: `${lasted}${lastValueText(value)}` };
  }

  /** Says whether the nodes were prompt during a wait that has timed out, and how its limit is raised. */
  #remarksOn(limitMs: number): string {
    const prompt = this.#hasStalled ? ', although all nodes answered promptly' : '';
    return limitMs === this.stallRule?.grantedMs ? `${prompt} (${moreTimeText})` : prompt;
  }
}
