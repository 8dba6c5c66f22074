/**
 * Finds the problems that belong to a whole run, such as an early stop, and words the reason for its exit
 * code. `../problems/problems.ts` decides that code.
 */

import { isOwnCase } from '../../../case.ts';
import type { Problem, ProblemKind } from '../../problem.ts';
import { type CaseResult, nameOf, restartTest } from '../../result.ts';
import { isSkipped } from '../first-tests.ts';
import { decideExit, type OpenProblem, unacceptedWaits } from '../problems/problems.ts';
import { droppedVersions } from '../problems/tested-cases.ts';
import type { FeatureResult } from './features.ts';
import { missingEvidenceOf } from './missing-evidence.ts';
import type { RunFacts } from './run-facts.ts';

export interface Demands {
  /** A skipped MUST leaves the run undecided. */
  readonly strict?: boolean;
  /** So does a run that has tested nothing, by default unless it is a shard. */
  readonly needsResult?: boolean;
}

export interface Exit {
  readonly exitCode: number;
  readonly exitReason?: string;
}

/** Returns the exit code of a run, and the reason for any code other than 0. */
export function exitOf(run: RunFacts, features: readonly FeatureResult[], demands: Demands): Exit {
  const { exitCode, deciding } = decideExit(run.cases, problemsOfRun(run, features, demands));
  return deciding.length === 0 ? { exitCode } : { exitCode, exitReason: reasonOf(deciding, run) };
}

/** Lists the problems that no single test has, and those that only a flag of the run makes one. */
function problemsOfRun(run: RunFacts, features: readonly FeatureResult[], demands: Demands): OpenProblem[] {
  const { header, cases, summary: { leftOut } = {}, footer: { stoppedEarly } = {} } = run;
  const { strict = false, needsResult = header?.invocation?.shard === undefined } = demands;
  const advertised = header?.subject.identity?.apiVersions;
  const dropped = header?.baseline && advertised ? droppedVersions(header.baseline.content, advertised) : [];
  const hasTested = cases.some((each) => !isSkipped(each) && each.caseId !== restartTest);

  const texts: Partial<Record<ProblemKind, readonly string[]>> = {
    interrupted: stoppedEarly === 'interrupted' ? ['the run was interrupted'] : [],
    'unmet-claim': features
      .filter(({ isUnmetClaim }) => isUnmetClaim)
      .map(({ feature, reason }) => `the feature ${feature?.id} is claimed, but ${reason}`),
    overdue: unacceptedWaits(leftOut?.openWaits, header).map(
      ({ test, text }) => `${leftOut!.reason} ended while something was overdue: ${test} ${text}`,
    ),
    'missing-evidence': missingEvidenceOf(run),
    'no-longer-tested': dropped.map(
      (name) => `the broker no longer offers ${name}, as it did in the baseline`,
    ),
    stopped: stoppedEarly ? [`the run was stopped early: ${stoppedEarly}`] : [],
    untested: needsResult && !hasTested ? ['no selected case applies'] : [],
  };
  const skipped = strict
    ? cases.filter(({ verdict, level }) => verdict === 'untestable' && level === 'MUST')
    : [];
  return [
    ...Object.entries(texts).flatMap(([kind, all]) =>
      all.map((text) => ({ kind: kind as ProblemKind, text })),
    ),
    ...skipped.map((result) => ({ kind: 'skipped', result }) as const),
  ];
}

/** Words problems of one kind: it names the first, and counts the others. */
function reasonOf(problems: readonly OpenProblem[], run: RunFacts): string {
  const first = problems[0]!;
  const others = new Set(problems.map(({ result, text }) => result ?? text)).size - 1;
  if (first.result === undefined) return `${first.text}${others > 0 ? ` (and ${others} more)` : ''}`;
  return `${nameOf(first.result)}${others > 0 ? ` and ${others} more` : ''} ${predicateOf(first, first.result, run)}`;
}

/** Says what a test with this problem has done, as the rest of a sentence that begins with its name. */
function predicateOf({ kind, text }: Problem, result: CaseResult, run: RunFacts): string {
  switch (kind) {
    case 'data':
      return `found lost or changed data${adviceOnKnownBug(result, run)}`;
    case 'kit-error':
      return isOwnCase(result.caseId) ? 'hit an error in your own case (--cases)' : 'hit a bug in ktck';
    case 'violation':
    case 'crash':
      return 'failed';
    case 'adapter-error':
      return 'ended with an error of the adapter';
    case 'unread':
      return `could not read its data back: ${text}`;
    case 'wrong-answer':
      return `has left open ${text}`;
    case 'missing-evidence':
    case 'no-longer-tested':
      return `has no verdict: ${text}`;
    case 'skipped':
      return `skipped a MUST (--strict)${result.reason ? `: ${result.reason}` : ''}`;
    case 'fixed':
      return 'no longer failed as the baseline expects';
    default:
      return result.verdict === 'inconclusive' || !text ? 'remained inconclusive' : `has no verdict: ${text}`;
  }
}

/** Names a known bug that the user could accept, if ktck has only recognised the release. */
function adviceOnKnownBug({ shownFaults: [bug] = [] }: CaseResult, { header }: RunFacts): string {
  const { basis, release } = header?.subject.derivedFrom ?? {};
  if (basis !== 'apis' || bug === undefined) return '';
  return `, as in the known bug ${bug.id} of Apache Kafka ${release}; to accept it, pass --derived-from ${release}`;
}

type Answer = 'passed' | 'failed' | 'undecided';

/** Returns the answer of a run in one word. An outdated baseline is no failure of the subject. */
export function answerOf(exitCode: number): Answer {
  if (exitCode === 0 || exitCode === 3) return 'passed';
  return exitCode === 1 ? 'failed' : 'undecided';
}
