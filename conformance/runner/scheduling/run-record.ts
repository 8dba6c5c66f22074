/**
 * Collects the results of a run and decides whether it continues.
 *
 * Units   `elapsedMs` is real milliseconds since the run began.
 */

import type { CaseDefinition } from '../../case.ts';
import type { RunOptions } from '../execution/run-options.ts';
import { decide, isLate, isVoid, notRepeatedInTime } from '../judging/attempts.ts';
import { caseName, caseResult, refusedResult } from '../judging/case-result.ts';
import { judge } from '../judging/verdicts.ts';
import type { AxisValues, Refusal } from '../plan.ts';
import type { CaseResult, NotRun } from '../result.ts';
import { FailedRun } from './failed-run.ts';
import { OverdueStates } from './overdue-states.ts';

const failures: readonly CaseResult['verdict'][] = ['fail', 'crash', 'timeout', 'kit-fault', 'harness-fault'];

const unremarkable: readonly CaseResult['verdict'][] = ['pass', 'warn', 'untestable'];

/** Why a run with a time limit ends; the reason of its abort signal. */
export const timeIsUp = 'the --budget time ran out';
const interrupted = 'interrupted';

/** Why a run was stopped by its signal. */
export const stopReason = ({ reason }: AbortSignal): string =>
  typeof reason === 'string' ? reason : interrupted;

export class RunRecord {
  readonly results: CaseResult[] = [];
  readonly leftovers = new Set<string>();
  readonly overdue: OverdueStates;
  readonly failures: FailedRun;
  readonly #options: RunOptions;
  readonly #beganMs = performance.now();
  #stoppedEarly: string | undefined;
  #goneReason: string | undefined;
  readonly #leftOut = new Set<string>();
  readonly #names = new Set<string>();
  /** The attempts of cases that have no result yet, by name and number. */
  readonly #attempts = new Map<string, Map<number, CaseResult>>();
  #isClosed = false;

  constructor(options: RunOptions) {
    this.#options = options;
    this.failures = new FailedRun(options);
    this.overdue = new OverdueStates(options.subject.waits);
  }

  /** Why the run ended before its last case, if it did. */
  get stoppedEarly(): string | undefined {
    return this.#stoppedEarly;
  }

  /** Whether it was interrupted or its time is up. */
  get isCutOff(): boolean {
    return this.#stoppedEarly === timeIsUp || this.#stoppedEarly === interrupted;
  }

  get elapsedMs(): number {
    return Math.round(performance.now() - this.#beganMs);
  }

  mayGoOn(): boolean {
    if (this.#options.signal?.aborted) this.#stoppedEarly = stopReason(this.#options.signal);
    return this.#stoppedEarly === undefined;
  }

  /** Notes an attempt, or what has become known about it. It counts even if the case never runs again. */
  hold(attempt: CaseResult): void {
    const name = caseName(attempt.caseId, attempt.axes);
    this.#attempts.set(name, (this.#attempts.get(name) ?? new Map()).set(attempt.attempt, attempt));
  }

  /** Gives the case its result, from this attempt and the others. */
  keep(attempt: CaseResult): void {
    if (this.#isClosed) return; // The case was still running when the run was interrupted.
    this.hold(attempt);
    const name = caseName(attempt.caseId, attempt.axes);
    const reviewed = (each: CaseResult): CaseResult =>
      this.#options.review?.(each, this.#beganMs + each.startedAt) ?? each;
    const result = decide([...this.#attempts.get(name)!.values()].map(reviewed));
    this.#attempts.delete(name);
    this.results.push(result);
    this.#names.add(name);
    this.overdue.noteResult(result);
    this.failures.note(result);
    this.#options.listener.judged(result);
    if (this.#options.failFast && failures.includes(result.verdict) && !result.knownFault)
      this.#stoppedEarly ??= 'the first failure (--fail-fast)';
  }

  refuse(definition: CaseDefinition, axis: AxisValues, refusal: Refusal): void {
    this.#keepWithoutRun(refusedResult(definition, axis, refusal, this.elapsedMs, this.#options));
  }

  #keepWithoutRun(result: CaseResult): void {
    const earlier = this.#attempts.get(caseName(result.caseId, result.axes));
    this.keep({ ...result, attempt: (earlier?.size ?? 0) + 1 });
  }

  /** Whether the case has a result with these axis values. */
  has(caseId: string, axis: AxisValues): boolean {
    return this.#names.has(caseName(caseId, axis));
  }

  /** Records a case as untestable because the subject is gone and does not come back. */
  refuseAsGone(definition: CaseDefinition, axis: AxisValues, reason: string): void {
    this.noteGone(reason);
    this.#leftOut.add(definition.id);
    this.refuse(definition, axis, { verdict: 'untestable', cause: 'subject-gone', reason });
  }

  /** No further group of cases runs. */
  noteGone(reason: string): void {
    this.#goneReason ??= reason;
  }

  /** Why the subject can no longer be tested, or `undefined`. */
  get goneReason(): string | undefined {
    return this.#goneReason;
  }

  /** Records a case as inconclusive because its cluster did not start. */
  notStarted(definition: CaseDefinition, message: string): void {
    const reason = `the cluster of this case did not start: ${message}`;
    const trace = {
      observations: [],
      counters: {},
      ending: { kind: 'inconclusive', cause: 'not-started', reason },
    } as const;
    const judgement = judge(definition, trace, this.#options.claims);
    const timing = { startedAt: this.elapsedMs, durationMs: 0, attempt: 1 };
    this.#keepWithoutRun(
      caseResult({ definition, axis: {}, judgement, evidence: [], timing, counters: {}, run: this.#options }),
    );
  }

  /** For a case that still awaits its repetition, or the restart of its cluster. */
  #keepUnfinished(attempts: readonly CaseResult[]): void {
    const telling = attempts.filter((each) => !isVoid(each));
    const [first] = telling;
    if (first === undefined) return;
    const isTimeUp = this.#stoppedEarly === timeIsUp;
    // Only the report of a run with a time limit lists unfinished cases. From any other, `--continue` would take them as complete.
    const isUnlisted = this.#options.signal?.aborted && !isTimeUp;
    if (isUnlisted && telling.every(({ verdict }) => unremarkable.includes(verdict))) return;
    const mayBeSlow = this.#options.subject.clock === 'real' && !this.failures.areMany;
    const isDoubtful = isTimeUp && mayBeSlow && telling.length === 1 && isLate(first);
    this.keep(isDoubtful ? notRepeatedInTime(first) : first);
  }

  /** Ends the record; returns how many cases did not run, and why. */
  close(): NotRun | undefined {
    for (const attempts of this.#attempts.values()) this.#keepUnfinished([...attempts.values()]);
    this.#isClosed = true;
    const decided = new Set(this.results.map(({ caseId }) => caseId));
    const cases = this.#options.cases.filter(({ id }) => !decided.has(id) || this.#leftOut.has(id)).length;
    const reason = this.#goneReason ?? this.#stoppedEarly;
    if (cases === 0 || reason === undefined) return undefined;
    return { cases, reason, ...(this.#goneReason !== undefined && { cause: 'subject-gone' }) };
  }
}
