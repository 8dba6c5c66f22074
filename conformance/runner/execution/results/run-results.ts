/**
 * Collects the attempts of a run, and gives each test its result once nothing can change that any more.
 *
 *     running ── complete() ──▶ complete ── #finalize() ──▶ has its result
 *        ▲                         │
 *        └─────── reopen() ────────┘
 *
 * A running test may get a retry (`needsRetry`). A *complete* test does not run again, unless it is reopened:
 * because its data has gone with a crashed cluster, or for a *repetition*, which confirms a difference from
 * the baseline.
 *
 * Even the result of a complete test may have to wait. After all tests the run restarts the cluster and reads
 * their data once more, and a node may still crash after the last test on its cluster. A failure that is
 * already certain is announced meanwhile. Tests are identified by their names, such as
 * `produce/acks[version=9]`.
 */
import type { CaseDefinition } from '../../../case.ts';
import type { Gap } from '../../../driver/gaps.ts';
import type { Subject } from '../../../driver/subject/subject.ts';
import type { ControlCall } from '../../../judging/acknowledged/state/cluster-watch.ts';
import { hasFailed, isGone } from '../../../judging/attempts.ts';
import { showsWrongData } from '../../../judging/diagnosis/checks.ts';
import type { NotRun } from '../../../judging/report.ts';
import type { CaseResult } from '../../../judging/result.ts';
import { caseName } from '../../../judging/result.ts';
import { judge } from '../../../judging/verdict/attempt.ts';
import { withGaps } from '../../../judging/verdict/change-result.ts';
import { type SharedEnd, type Suspected, sharedEndOf } from '../../../judging/verdict/crashes.ts';
import { joinedRestart } from '../../../judging/verdict/restart-result.ts';
import {
  type AttemptFacts,
  isVoid,
  needsRetry,
  resultOf,
  resultOfAttempt,
} from '../../../judging/verdict/result-of.ts';
import type { Refusal } from '../../case-needs.ts';
import { caseResult, refusedResult } from '../../case-result.ts';
import type { AxisValues, Test } from '../../parameters.ts';
import type { RunOptions } from '../run-options.ts';
import { RunStop } from '../run-stop.ts';
import type { VersionProbe } from '../version-probe.ts';
import { noWork, type WorkCounter } from '../work.ts';
import { LateWaits } from './late-waits.ts';
import { LaterExits } from './later-exits.ts';
import { OverdueStates } from './overdue-states.ts';

const failures: readonly CaseResult['verdict'][] = ['fail', 'crash', 'timeout', 'kit-fault', 'harness-fault'];

const unremarkable: readonly CaseResult['verdict'][] = ['pass', 'warn', 'untestable'];

const nameOf = ({ caseId, axes }: CaseResult): string => caseName(caseId, axes);

export class RunResults {
  /** The faults and repairs on each cluster. A list grows for as long as its cluster runs. */
  readonly controlCalls = new Set<readonly ControlCall[]>();
  readonly judged: CaseResult[] = [];
  /** The topics that may outlive the run. */
  readonly leftovers = new Set<string>();
  /** The number of tests of each case that has begun. */
  readonly testsOfCase = new Map<string, number>();
  /** The work of the whole run. */
  readonly work = noWork();
  /** The work of each test that has begun, by its name. */
  readonly workOfTests = new Map<string, WorkCounter>();
  /** Why the subject is gone for good, if it is. No further group of tests runs then. */
  goneReason: string | undefined;
  readonly stop: RunStop;
  readonly overdue: OverdueStates;
  readonly lateWaits: LateWaits;
  readonly laterExits: LaterExits;
  readonly #options: RunOptions;
  readonly #beganMs = performance.now();
  /** The ids of the cases that could not run because the subject is gone. */
  readonly #leftOut = new Set<string>();
  /** The names of the tests that have a result. */
  readonly #names = new Set<string>();
  /** The attempts of tests that have no result yet, by name and number. */
  readonly #attempts = new Map<string, Map<number, AttemptFacts>>();
  /** The names of the complete tests that have no result yet. */
  readonly #complete = new Set<string>();
  /** The attempts whose data waits for the restart of a cluster. */
  readonly #kept = new Set<CaseResult>();
  /** By the attempt that has written the data, what the restart has shown about it. */
  readonly #restarts = new Map<CaseResult, CaseResult>();
  /** The tests that have differed from the baseline, by name, with the number of their repetitions so far. */
  readonly #repetitions = new Map<string, number>();
  /** The case id of each running test, by its name. */
  readonly #running = new Map<string, string>();
  #isClosed = false;

  constructor(options: RunOptions) {
    this.#options = options;
    this.stop = new RunStop(options);
    this.lateWaits = new LateWaits(options);
    this.laterExits = new LaterExits(options, this);
    this.overdue = new OverdueStates(options.subject.waits);
  }

  /** The cases that have begun and not ended. */
  get unfinished(): string[] {
    return [...new Set(this.#running.values())];
  }

  /** The real time since the run began. */
  get elapsedMs(): number {
    return Math.round(performance.now() - this.#beganMs);
  }

  noteBegun(caseId: string, name: string): void {
    this.#running.set(name, caseId);
  }

  noteEnded(name: string): void {
    this.#running.delete(name);
    this.lateWaits.noteEnded(name);
  }

  /**
   * Notes an attempt, or what has become known about it. It counts even if the test never runs again. The
   * test gets its result at once if that is due. The call is ignored after `close`, and so are further facts
   * about a test that has its result.
   */
  add(attempt: CaseResult, facts: Partial<AttemptFacts>): void {
    const name = nameOf(attempt);
    if (this.#isClosed || (this.#names.has(name) && facts.own === undefined)) return;
    const attempts = this.#attempts.get(name) ?? new Map<number, AttemptFacts>();
    attempts.set(attempt.attempt, { own: attempt, ...attempts.get(attempt.attempt), ...facts });
    this.#attempts.set(name, attempts);
    this.#judgeIfDue(name);
  }

  /**
   * Adds the failures of the version probe as first attempts. What the probe has found counts also if the run
   * ends before its case. A crash is left to that case, unless the adapter reports exits: the crash may not
   * recur there, so it is recorded now.
   */
  addProbed(failed: VersionProbe['failed']): void {
    for (const { definition, axis, trace } of failed) {
      const judgement = judge(definition, trace, this.#options.claims);
      const timing = { startedAt: 0, durationMs: this.elapsedMs, attempt: 1 };
      const own = caseResult({
        definition,
        axis,
        judgement,
        timing,
        counters: trace.counters,
        run: this.#options,
      });
      if (own.verdict === 'fail') this.add(own, { own });
      else if (own.ending?.exit !== undefined && this.#options.subject.exits)
        this.add(own, { own, trouble: this.#options.troubleBetween?.(0, performance.now()) });
    }
  }

  /** Holds back the result of this attempt's test, which runs again if its data goes before the restart. */
  awaitRestart(attempt: CaseResult): void {
    this.#kept.add(attempt);
  }

  /**
   * Notes what the restart has shown about the data of an attempt, and announces its first failure. With
   * `isFinal` that attempt stops waiting. The restart gets its result in `close`.
   */
  addRestart(writer: CaseResult, part: CaseResult, isFinal: boolean): void {
    if (this.#isClosed) return;
    const isFirstFailure = hasFailed(part) && ![...this.#restarts.values()].some(hasFailed);
    this.#restarts.set(writer, part);
    if (isFirstFailure) this.announce(part);

    if (isFinal) this.#kept.delete(writer);
    this.#judgeIfDue(nameOf(writer));
  }

  /**
   * Whether the attempt's test must wait for the result of the restart. It also waits if the restart has
   * failed on its data: should the run be killed now, `--continue` then runs the test again.
   */
  #waitsForRestart({ own }: AttemptFacts): boolean {
    const part = this.#restarts.get(own);
    return this.#kept.has(own) || (part !== undefined && (hasFailed(part) || part.whyUnread !== undefined));
  }

  /** Counts the attempts of a test that has no result yet. It is 0 once the test has one. */
  attemptCount(name: string): number {
    return this.#factsOf(name).length;
  }

  /** Notes in the attempt of each of these tests that the subject has ended while they were running. */
  addSharedEnd(suspects: readonly Suspected[], repetition: SharedEnd['repetition']): void {
    for (const { result } of suspects) this.add(result, { sharedEnd: sharedEndOf(suspects, repetition) });
  }

  /** Whether one more attempt can change the result of this test. In a simulation it never can. */
  needsRetry(attempt: CaseResult): boolean {
    return this.#options.subject.clock === 'real' && needsRetry(this.#factsOf(nameOf(attempt)));
  }

  /** Marks a test as not running again. It gets its result as soon as its data has been read. */
  complete(caseId: string, axis: AxisValues): void {
    this.#complete.add(caseName(caseId, axis));
    this.#judgeIfDue(caseName(caseId, axis));
  }

  /** Lets a complete test that has no result yet run again. Returns whether it was such a test. */
  reopen(attempt: CaseResult): boolean {
    return this.#complete.delete(nameOf(attempt));
  }

  /**
   * Forgets the attempt if it is the only one of its test, and has passed, because the restart can no longer
   * confirm that pass. Returns whether it was forgotten.
   */
  withdraw(attempt: CaseResult): boolean {
    const name = nameOf(attempt);
    if (attempt.verdict !== 'pass' || this.#attempts.get(name)?.size !== 1) return false;
    this.#complete.delete(name);
    this.#kept.delete(this.#factsOf(name)[0]!.own);
    return this.#attempts.delete(name);
  }

  /**
   * Lets a complete test run again if it differs from the baseline, and returns whether it must. Otherwise
   * the test gets its result if that is due.
   */
  reopenIfDifferent(caseId: string, axis: AxisValues): boolean {
    const name = caseName(caseId, axis);
    if (!this.#complete.has(name) || this.#factsOf(name).some(({ own }) => this.#kept.has(own))) return false;
    if (!this.#awaitsRepetition(name)) {
      // Only a test that has waited for a repetition can have become due.
      if (this.#repetitions.has(name)) this.#judgeIfDue(name);
      return false;
    }
    this.#repetitions.set(name, (this.#repetitions.get(name) ?? 0) + 1);
    return this.#complete.delete(name);
  }

  /** Whether the test differs from the baseline, and lacks a repetition. */
  #awaitsRepetition(name: string): boolean {
    const { repetitionsOf, failFast } = this.#options;
    const attempts = this.#factsOf(name);
    if (failFast || attempts.length === 0) return false;

    return (this.#repetitions.get(name) ?? 0) < (repetitionsOf?.(resultOf(attempts)) ?? 0);
  }

  /** Returns the attempts of a test that has no result yet. */
  #factsOf(name: string): AttemptFacts[] {
    return [...(this.#attempts.get(name)?.values() ?? [])];
  }

  /**
   * Gives a test its final result if it is complete, and awaits neither the restart nor the end of its
   * cluster. Until then it tells the listener about failures. With `--fail-fast` a failure does not wait.
   */
  #judgeIfDue(name: string): void {
    const attempts = this.#factsOf(name);
    if (attempts.length === 0) return;

    const { failFast, listener, subject } = this.#options;
    const result = resultOf(attempts);
    const needsRepetition = this.#complete.has(name) && this.#awaitsRepetition(name);
    if (needsRepetition) this.#repetitions.getOrInsert(name, 0);
    const isComplete = this.#complete.has(name) && !needsRepetition;
    const isPending = attempts.some((each) => each.awaitsClusterEnd || this.#waitsForRestart(each));
    if (isComplete && (!isPending || (failFast && hasFailed(result)))) {
      this.#finalize(result);
      return;
    }

    // No repetition disproves wrong data.
    const isCertain = isComplete
      ? hasFailed(result)
      : hasFailed(result) && result.checks.some(showsWrongData);
    if (subject.clock === 'real' && !result.knownFault) {
      const last = resultOfAttempt(attempts.at(-1)!);
      if (isCertain) this.announce(result);
      else if (hasFailed(last) && (isGone(last) || needsRepetition || needsRetry(attempts)))
        listener.failedOnce?.(last);
    }
    if (isComplete || needsRepetition) this.overdue.noteResult(result);
  }

  /** Stores a final result, tells the listener, and stops the run after a failure with `--fail-fast`. */
  #finalize(own: CaseResult): void {
    const testsOfCase = this.testsOfCase.get(own.caseId);
    const name = nameOf(own);
    const work = this.workOfTests.get(name);
    const result = { ...own, ...(testsOfCase && { testsOfCase }), ...(work && { work: { ...work } }) };
    this.#attempts.delete(name);
    this.#complete.delete(name);
    this.judged.push(result);
    this.#names.add(name);
    this.overdue.noteResult(own);
    this.#options.listener.judged(result);
    if (failures.includes(result.verdict) && !result.knownFault) this.stop.noteFailure();
  }

  /** Tells the listener about a failure that is certain before its test has a result. */
  readonly announce = (result: CaseResult): void => {
    this.#options.listener.failing?.(result);
    this.stop.noteFailure();
  };

  /** Announces that the test of this attempt has failed, if that is so by its attempts until now. */
  announceFailureOf(attempt: CaseResult): void {
    const attempts = this.#factsOf(nameOf(attempt));
    const result = attempts.length > 0 ? resultOf(attempts) : undefined;
    if (result && hasFailed(result) && !result.knownFault) this.announce(result);
  }

  /** Records a case as skipped, with the verdict and reason of the refusal. */
  refuse(definition: CaseDefinition, axis: AxisValues, refusal: Refusal): void {
    this.#completeWithoutRun(refusedResult(definition, axis, refusal, this.elapsedMs, this.#options));
  }

  /** Adds a result for which nothing has run as the last attempt of its test, and completes the test. */
  #completeWithoutRun(result: CaseResult): void {
    const own = { ...result, attempt: (this.#factsOf(nameOf(result)).at(-1)?.own.attempt ?? 0) + 1 };
    this.add(own, { own });
    this.complete(own.caseId, own.axes);
  }

  /** Whether this test has its result. */
  has(caseId: string, axis: AxisValues): boolean {
    return this.#names.has(caseName(caseId, axis));
  }

  /**
   * Records a case as untestable because the subject is gone and does not come back. No further group of
   * cases runs.
   */
  refuseAsGone(definition: CaseDefinition, axis: AxisValues, reason: string): void {
    this.goneReason ??= reason;
    this.#leftOut.add(definition.id);
    this.refuse(definition, axis, { verdict: 'untestable', cause: 'subject-gone', reason });
  }

  /**
   * Records tests that cannot run because there is no cluster. They are inconclusive if ktck starts the
   * subject. Otherwise they are untestable, and no further group of tests runs.
   */
  leaveOut(subject: Subject, tests: readonly Test[], why: string): void {
    if (subject.capabilities.has('restart')) {
      for (const definition of new Set(tests.map((each) => each.definition)))
        this.notStarted(definition, why);
      return;
    }
    this.goneReason ??= why;
    for (const { definition, axis } of tests) this.refuseAsGone(definition, axis, why);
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
    this.#completeWithoutRun(caseResult({ definition, judgement, timing, run: this.#options }));
  }

  /**
   * Gives its result to a test that has none at the end of the run. A test without a result is run again by
   * `--continue`.
   */
  #finalizeUnfinished(attempts: readonly AttemptFacts[]): void {
    const result = resultOf(attempts);
    if (isVoid(result)) return;

    // A failure always counts. Another verdict does not if the test had more to do.
    if (unremarkable.includes(result.verdict)) {
      // Only the report of a run with a time limit lists unfinished cases. From any other, `--continue` would
      // take them as complete.
      if (this.#options.signal?.aborted && !this.stop.isTimeUp) return;
      // A further attempt was running, and not only a first one that the time limit has cut off.
      if (this.#running.has(nameOf(result)) && !attempts[0]!.cutOff) return;
      if (this.stop.isCutOff && this.#awaitsRepetition(nameOf(result))) return;
    }
    this.#finalize(result);
  }

  /** Gives the restart after the tests its result, if it has taken place on any cluster. */
  #finalizeRestart(): void {
    if (this.#restarts.size === 0) return;
    const text = 'the data of some tests, because the run ended before its last read';
    const gaps: Gap[] = this.#kept.size > 0 ? [{ cause: 'time', text, requirements: [] }] : [];
    this.#finalize(withGaps(joinedRestart([...this.#restarts.values()]), gaps));
  }

  /**
   * Accepts no further facts, after giving their results to the unfinished tests whose attempts count, and to
   * the restart. If the run was stopped or the subject is gone, it returns how many cases did not run, and
   * why.
   */
  close(): NotRun | undefined {
    this.lateWaits.close();
    for (const attempts of this.#attempts.values()) this.#finalizeUnfinished([...attempts.values()]);
    this.#finalizeRestart();
    this.#isClosed = true;
    // The exit of a node that no result has would be lost otherwise.
    if (!this.stop.isInterrupted) this.stop.reason = this.laterExits.unreported ?? this.stop.reason;

    const decided = new Set(this.judged.map(({ caseId }) => caseId));
    const cases = this.#options.cases.filter(({ id }) => !decided.has(id) || this.#leftOut.has(id)).length;
    const reason = this.goneReason ?? this.stop.reason;
    if (cases === 0 || reason === undefined) return undefined;
    return { cases, reason, ...(this.goneReason !== undefined && { cause: 'subject-gone' }) };
  }
}
