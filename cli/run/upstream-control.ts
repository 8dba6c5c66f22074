/**
 * A proxy must not be blamed for a bug of the brokers behind it. So, as a control experiment, each test that
 * fails through the proxy is repeated on a cluster without it. A failure that this cluster has too counts
 * only if it harms data.
 *
 * Shape   the repetitions run beside the other cases, on one cluster at a time. The listener gets the failed
 *         results at the end.
 */

import { type Subject, SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { hasFailed, isGone } from '../../conformance/judging/attempts.ts';
import { isViolation } from '../../conformance/judging/diagnosis/checks.ts';
import type { CaseResult, CheckResult } from '../../conformance/judging/result.ts';
import { idOf, restartTest, testsToRepeat } from '../../conformance/judging/result.ts';
import { harmsData } from '../../conformance/judging/verdict/data-rule.ts';
import { someOf } from '../../conformance/reports/phrases.ts';
import type { RunListener, RunOptions } from '../../conformance/runner/execution/run-options.ts';
import { runCases } from '../../conformance/runner/scheduling/run.ts';
import type { RunOutcome } from '../../conformance/runner/scheduling/run-outcome.ts';
import { testNameOf } from './joined-results.ts';

const ignore = (): void => undefined;
const silent: RunListener = {
  opened: ignore,
  started: ignore,
  judged: ignore,
  note: ignore,
  keepEvidence: () => [],
};

/** Whether a result has a failure or warning that must be tried without the proxy. */
const needsControl = (result: CaseResult): boolean =>
  (hasFailed(result) || result.verdict === 'warn') && !result.knownFault;

/**
 * Runs the cases. For a proxy it repeats the failed ones without it, and drops the failures that the cluster
 * behind it has too. Lost or changed data stays a failure, whichever of them has caused it.
 */
export async function runWithControl(options: RunOptions): Promise<RunOutcome> {
  const { subject, listener } = options;
  if (!subject.openUpstream) return await runCases(options);
  const control = new Control(options);
  const judged = (result: CaseResult): void => {
    if (needsControl(result)) control.add(result);
    else listener.judged(result);
  };
  const failing = (attempt: CaseResult): void => control.add(attempt);
  const outcome = await runCases({ ...options, listener: { ...listener, judged, failing } });
  const direct = await control.results();
  const results = outcome.results.map((result) => {
    if (!needsControl(result)) return result;
    const own = withoutSharedFailures(result, direct.get(testNameOf(result)));
    listener.judged(own);
    return own;
  });
  const open = outcome.results.filter((each) => needsControl(each) && !direct.has(testNameOf(each)));
  if (open.length > 0)
    listener.note(
      `Not retried without the proxy, and counted as its failures: ${someOf(open.map(testNameOf))}.`,
    );
  return { ...outcome, results };
}

/** Runs failed tests without the proxy, one batch after the other. */
class Control {
  readonly #options: RunOptions;
  readonly #added = new Set<string>();
  readonly #waiting: CaseResult[] = [];
  readonly #results = new Map<string, CaseResult>();
  #working: Promise<void> = Promise.resolve();

  constructor(options: RunOptions) {
    this.#options = options;
  }

  /** Queues a failed test for its run without the proxy, once. */
  add(failed: CaseResult): void {
    if (this.#added.has(testNameOf(failed))) return;
    this.#added.add(testNameOf(failed));
    this.#waiting.push(failed);
    this.#working = this.#working.then(async () => await this.#run(this.#waiting.splice(0)));
    this.#working.catch(ignore); // `results` throws it.
  }

  /** Waits for all runs without the proxy, and returns their results by test. */
  async results(): Promise<ReadonlyMap<string, CaseResult>> {
    await this.#working;
    return this.#results;
  }

  /** Runs these tests on the cluster behind the proxy. */
  async #run(failed: readonly CaseResult[]): Promise<void> {
    const { subject, cases, claims, allowCrash, jobs, seed, timeoutScale, signal, listener } = this.#options;
    if (failed.length === 0 || signal?.aborted) return;
    const select = [...new Set(failed.flatMap(testsToRepeat))];
    listener.note(`Failed through the proxy, and retried without it: ${someOf(failed.map(testNameOf))}.`);
    const { call, diagnostics, stop } = await subject.openUpstream!();
    // With the same capabilities, each case runs in the same form. The proxy's own cluster may have stopped
    // by now.
    const {
      openAnother: _,
      hiddenBrokers: _hidden,
      describeNodes: _nodes,
      exits: _exits,
      ...facts
    } = subject;
    const direct: Subject = { ...facts, stopsAllNodes: false, call, diagnostics, stop, outputs: () => [] };
    try {
      const { results } = await runCases({
        ...{ claims, allowCrash, jobs, seed, timeoutScale, select, ...(signal && { signal }) },
        subject: direct,
        cases: cases.filter(({ id }) => select.some((name) => idOf(name) === id)),
        skipsRestarts: !failed.some(({ caseId }) => caseId === restartTest),
        failFast: false,
        listener: silent,
      });
      for (const result of results) this.#results.set(testNameOf(result), result);
    } catch (error) {
      if (!(error instanceof SubjectUnavailable)) throw error;
      listener.note(error.message);
    } finally {
      await stop();
    }
  }
}

/**
 * Returns a key that is equal for two checks that fail alike: by rule, effect and error. Values differ from
 * run to run.
 */
const kindOf = ({ req, clause, diag, consequence, exchange }: CheckResult): string =>
  JSON.stringify([req, clause, diag, consequence, exchange?.api, exchange?.error]);

/** Removes the failures that harm no data and that `direct`, the same test without the proxy, has too. */
function withoutSharedFailures(result: CaseResult, direct: CaseResult | undefined): CaseResult {
  if (direct === undefined || !needsControl(direct)) return result;
  const shared = new Set(direct.checks.filter(isViolation).map(kindOf));
  const checks = result.checks.filter(
    (check) => !isViolation(check) || harmsData(check) || !shared.has(kindOf(check)),
  );
  if (isGone(result) && result.verdict !== direct.verdict) return { ...result, checks };
  const own = checks.filter(isViolation);
  const reason = 'the cluster behind the proxy fails this case in the same way without the proxy';
  if (own.length > 0) {
    const verdict = own.some((check) => check.verdict === 'fail') ? 'fail' : 'warn';
    return { ...result, checks, verdict, ...(own.every((check) => shared.has(kindOf(check))) && { reason }) };
  }
  const { readBack: _, endedEarly: _ended, ...rest } = result;
  return {
    ...rest,
    checks,
    verdict: 'untestable',
    reason,
    ending: { cause: 'declined' },
  };
}
