/**
 * From the attempts of each test to the exit code of a run.
 *
 * A run in CI must fail for a new bug. It must not fail for a known bug or for a busy machine, and it must
 * not pass if it could not find out. One verdict for each test cannot say all that, because a test can meet a
 * known bug and a new one. So everything that goes wrong is listed as a *problem*, and an *excuse* accepts
 * one problem, never a whole test.
 *
 *     test  attempt  what happened                  problem      excuse    code
 *     A     1        a Fetch timed out              unconfirmed  retry
 *           2        passed
 *     B     1        a wrong error code             violation    baseline
 *                    records stayed unavailable     unread       none      2     ◀ the run exits with 2
 *
 * The invariant is: a run exits with 0 only if every problem has an excuse. Otherwise the worst problem
 * without one gives the code (`problemKinds` in `judging/problem.ts` has their order):
 *
 *     1   The broker is wrong. It has lost or changed data, violated a MUST or crashed, or it lacks a
 *         feature that the user claims for it.
 *     2   The run is undecided. Data could not be read back, no retry has confirmed a failure, a test could
 *         not decide its checks, the adapter or the machine has failed, or the run lacks a test that it
 *         needs. Or a test has seen a violation of a MUST that it is not about, and so has not judged it.
 *     3   A problem that the baseline lists no longer occurs.
 *     70  ktck has a bug. An interrupted run exits with 130.
 *
 * Before this file, `attempt.ts` gives each attempt its verdict, and `result-of.ts` combines the attempts of
 * a test. All these functions get recorded facts, and never ask the broker or read a clock. So a run, a merge
 * of reports and a continued run follow the same rules.
 */

import type { Derivation } from '../../../driver/subject/apache-release.ts';
import { attemptsOf, hasVerdict } from '../../attempts.ts';
import { type Baseline, explanationOf, listable, rowFor } from '../../baseline.ts';
import type { Claims } from '../../claims.ts';
import type { Problem } from '../../problem.ts';
import { type Acceptance, isOutcome, type ProblemKind, problemKinds } from '../../problem.ts';
import type { Header, OpenWait } from '../../report.ts';
import type { CaseResult } from '../../result.ts';
import { nameOf } from '../../result.ts';
import { changeOfRow, rowsNaming } from '../comparison.ts';
import { isSkipped } from '../first-tests.ts';
import { bugCausing, bugsShownBy } from '../known-bugs.ts';
import { staysUndecided } from '../retry-rule.ts';
import type { FoundProblem } from './find-problems.ts';
import { findProblems } from './find-problems.ts';
import { isNoLongerTested } from './tested-cases.ts';

/** A problem that no excuse accepts. A problem of the whole run has no result. */
export interface OpenProblem extends Problem {
  readonly result?: CaseResult;
}

/** Returns the exit code of a run, with the problems that decide it. */
export function decideExit(
  results: readonly CaseResult[],
  problemsOfRun: readonly Problem[],
): { exitCode: number; deciding: OpenProblem[] } {
  // Each test lists the problems of all its attempts (1), and notes the excuse beside each (2).
  const ofTests = results.flatMap((result) => problemsOf(result).map((problem) => ({ ...problem, result })));

  // Some problems belong to no single test: the run has stopped early, has tested nothing, or was to show a
  // failover and has not. `run/exit.ts` finds them.
  const all: OpenProblem[] = [...ofTests, ...problemsOfRun];

  // A problem with an excuse stays in the report, but does not count.
  const open = all.filter(({ excuse }) => excuse === undefined);

  // The worst kind that is left gives the code. So one lost record outweighs any number of undecided tests.
  const kinds = Object.keys(problemKinds) as ProblemKind[];
  const worst = kinds.find((kind) => open.some((problem) => problem.kind === kind));
  const deciding = open.filter(({ kind }) => kind === worst);
  return { exitCode: worst === undefined ? 0 : problemKinds[worst].code, deciding };
}

// ── 1. A test lists its problems ──

/** The parts of a report's header that decide which problems count. */
export interface Terms {
  readonly subject?: { readonly claims?: Claims } & Pick<Header['subject'], 'derivedFrom'>;
  readonly baseline?: { readonly content: Baseline } | undefined;
}

/**
 * Returns the result with its problems, in place of any that it had. A report calls this when it writes a
 * result. Nothing here reads the former problems, so a report can be judged again with another baseline.
 */
export function withProblems({ problems: _former, ...result }: CaseResult, terms: Terms = {}): CaseResult {
  const { claims, derivedFrom } = terms.subject ?? {};
  const baseline = terms.baseline?.content;

  // These are the failed checks and the early end of every attempt, also of one whose retry has passed.
  const found = findProblems(result, claims);

  const own = found.map((each): Problem => {
    const excuse = excuseFor(each, result, { baseline, basis: derivedFrom?.basis });
    return excuse ? { ...each.problem, excuse } : each.problem;
  });

  // A baseline that is out of date is a problem too. It would accept the return of a fixed bug.
  return { ...result, problems: [...own, ...(baseline ? changesSince(baseline, result, claims) : [])] };
}

/** Returns the problems of a test. If no report has listed them yet, they are found without a baseline. */
export const problemsOf = (result: CaseResult): readonly Problem[] =>
  result.problems ?? withProblems(result).problems!;

/** Lists what the baseline has recorded about the test and is no longer so. */
function changesSince(baseline: Baseline, result: CaseResult, claims: Claims | undefined): Problem[] {
  if (isNoLongerTested(baseline, result, claims))
    return [{ kind: 'no-longer-tested', text: result.reason ?? 'it was skipped' }];

  return rowsNaming(baseline, result)
    .filter((row) => changeOfRow(baseline, row, nameOf(result), [result]).state === 'fixed')
    .map((row) => ({ kind: 'fixed', row: explanationOf(row) }));
}

// ── 2. An excuse accepts a problem ──

/** What the user has told the run to accept. */
interface Accepted {
  readonly baseline?: Baseline | undefined;
  /** Whether the user has named the release of Apache Kafka, or ktck has only recognised it. */
  readonly basis?: Derivation['basis'] | undefined;
}

interface ExcuseRule {
  readonly kinds: readonly ProblemKind[];
  /** Describes the evidence that the excuse needs. docs/verdicts.md is generated from these texts. */
  readonly needs: string;
  accept(found: FoundProblem, result: CaseResult, accepted: Accepted): Acceptance | false | undefined;
}

/** The excuses, each with the kinds of problems that it can accept. Only the user can accept a loss. */
export const excuses: Readonly<Record<Acceptance['by'], ExcuseRule>> = {
  retry: {
    kinds: ['unconfirmed', 'undecided', 'machine', 'crash'],
    needs:
      'A delay explains it, and [another attempt](#retries) has decided the test. Of crashes it accepts only a hang.',
    accept: (found, result) => isClearedByRetry(found, result) && { by: 'retry' },
  },
  machine: {
    kinds: ['unconfirmed'],
    needs: 'ktck has seen a full disk or its own thread blocked. The problem `machine` stays.',
    accept: ({ attempt }) => attempt.ending?.cause === 'machine' && { by: 'machine' },
  },
  neighbour: {
    kinds: ['unconfirmed'],
    needs: 'Another test has ended the broker, and has the problem `crash`. This test stays `undecided`.',
    accept: ({ attempt }) => attempt.ending?.cause === 'neighbour' && { by: 'neighbour' },
  },
  'known-bug': {
    kinds: ['data', 'violation', 'unread', 'wrong-answer'],
    needs: 'The test shows the signature of a [known bug](#known-bugs-of-apache-kafka) of the release.',
    accept: acceptKnownBug,
  },
  baseline: {
    kinds: ['data', 'violation', 'crash', 'unread', 'unconfirmed', 'undecided', 'wrong-answer', 'overdue'],
    needs: 'A row of your [baseline](guides/run-in-ci.md#known-failures) has recorded this problem.',
    accept: ({ problem }, result, { baseline }) => {
      const row = baseline && rowFor(baseline, problem, listable(result));
      return row && { by: 'baseline', row: explanationOf(row) };
    },
  },
};

/** Finds the first excuse that accepts a problem of a test. */
function excuseFor(found: FoundProblem, result: CaseResult, accepted: Accepted): Acceptance | undefined {
  for (const { kinds, accept } of Object.values(excuses)) {
    const acceptance = kinds.includes(found.problem.kind) && accept(found, result, accepted);
    if (acceptance) return acceptance;
  }
  return undefined;
}

/**
 * Whether a retry clears the problem. It must come from an attempt that the result does not show, a delay
 * must explain it, and another attempt must have decided the test or found that it does not apply. A second
 * attempt that passes proves little else, because a bug in replication often shows in only some runs.
 */
function isClearedByRetry({ problem, attempt }: FoundProblem, result: CaseResult): boolean {
  if (attempt === result || attempt.verdict === 'crash' || attempt.ending?.isRace) return false;
  if (problem.kind === 'undecided' && staysUndecided(attempt)) return false;

  return isSkipped(result) || attemptsOf(result).some((other) => other !== attempt && hasVerdict(other));
}

/**
 * Accepts a violation whose checks all have the signature of a known bug. What a test could not read or judge
 * is accepted only if known bugs explain all its failures.
 */
function acceptKnownBug(
  { problem, checks }: FoundProblem,
  result: CaseResult,
  { basis }: Accepted,
): Acceptance | undefined {
  // A test that harms data has a `knownFault` only if the user has named the release.
  const isNamed = basis === 'stated' || (basis === undefined && result.knownFault !== undefined);
  if (!isNamed && (problem.kind === 'data' || problem.kind === 'unread')) return undefined;

  const bugs = checks.map((check) => bugCausing(check, bugsShownBy(result)));
  const bug = checks.length === 0 ? result.knownFault : bugs.every(Boolean) ? bugs[0] : undefined;
  return bug && { by: 'known-bug', bug: bug.id };
}

// ── 3. What commands and reports ask about the problems ──

/** Whether a row of a baseline can record the problem. */
export const isListable = ({ kind, requirement }: Problem): boolean =>
  excuses.baseline.kinds.includes(kind) && (requirement !== undefined || isOutcome(kind));

/** Returns the problems that count for the exit code. */
export const openProblemsOf = (result: CaseResult): Problem[] =>
  problemsOf(result).filter(({ excuse }) => excuse === undefined);

/** Whether the user has accepted the problem, by a row of the baseline or as a known bug of the release. */
export const isKnown = ({ excuse }: Problem): boolean =>
  excuse?.by === 'baseline' || excuse?.by === 'known-bug';

/** Whether the problem is one of the test itself, and not of the baseline or of another requirement. */
export const isOwnProblem = ({ kind }: Problem): boolean => kind !== 'wrong-answer' && kind !== 'fixed';

/** Whether the test has gone wrong only in ways that the user has accepted. */
export function failsAsExpected(result: CaseResult): boolean {
  const own = problemsOf(result).filter(isOwnProblem);
  return own.some(isKnown) && own.every(({ excuse }) => excuse !== undefined);
}

/**
 * Returns the waits that were overdue at the end of a run, without those for which the baseline lists each
 * requirement in that test.
 */
export function unacceptedWaits(waits: readonly OpenWait[] = [], { baseline }: Terms = {}): OpenWait[] {
  const isAccepted = ({ test, requirements }: OpenWait): boolean =>
    requirements.every((requirement) => {
      const problem = { kind: 'overdue', requirement, harm: 'undecided' } as const;
      return baseline && rowFor(baseline.content, problem, { name: test });
    });
  return waits.filter((wait) => !isAccepted(wait));
}
