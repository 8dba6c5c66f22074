/** Says whether the attempts of a test have failed, puts them in order, and adds up their counts. */
import { isUndecided } from '../driver/gaps.ts';
import { type Attempt, attemptFields, type CaseResult, type CheckResult, type ReadBack } from './result.ts';

/** Whether a node has crashed or stopped answering. */
export const isGone = ({ verdict }: Attempt): boolean => verdict === 'crash' || verdict === 'timeout';

export const hasFailed = (attempt: Attempt): boolean => attempt.verdict === 'fail' || isGone(attempt);

/** Whether the attempt has decided its own checks. */
export const hasVerdict = ({ verdict }: Attempt): boolean => ['pass', 'warn', 'fail'].includes(verdict);

/** Whether the attempt has failed, but no repetition has confirmed that. */
export const isSeenOnce = ({ ending }: Attempt): boolean => ending?.cause === 'not-repeated';

/**
 * Whether the case is a random history, which may miss a bug that is still there. A situation is none,
 * because it asks the same questions again.
 */
export const isRandomScenario = ({ isDrawn, caseId }: CaseResult): boolean =>
  isDrawn === true && !caseId.startsWith('situations/');

export const failedChecks = ({ checks }: Pick<Attempt, 'checks'>): CheckResult[] =>
  checks.filter(({ verdict }) => verdict === 'fail');

/**
 * Whether the check has failed only because of an earlier violation, which is at least as severe. A known bug
 * lists the requirements that it violates, so all its checks count.
 */
export const isFollowUp = (
  { followUpOf, verdict }: CheckResult,
  { checks, knownFault }: CaseResult,
): boolean =>
  followUpOf !== undefined &&
  knownFault === undefined &&
  checks.some(
    (cause) => cause.req === followUpOf && !cause.followUpOf && ['fail', verdict].includes(cause.verdict),
  );

/** Describes the parts of the test that did not run. */
export const leftOutOf = ({ gaps = [] }: Pick<CaseResult, 'gaps'>): string[] =>
  gaps.filter((gap) => !gap.isRequired && !isUndecided(gap)).map(({ text }) => text);

/** Whether the test as a whole has not shown what the run needs of it. */
export const hasRequiredGap = ({ gaps = [] }: Pick<CaseResult, 'gaps'>): boolean =>
  gaps.some(({ isRequired }) => isRequired);

export function attemptOf(result: Attempt): Attempt {
  const present = attemptFields.filter((name) => result[name] !== undefined);
  return Object.fromEntries(present.map((name) => [name, result[name]])) as Attempt;
}

/** All attempts of the result, in the order in which they ran. */
export const attemptsOf = (result: CaseResult): Attempt[] =>
  [result, ...(result.otherAttempts ?? [])].sort((a, b) => a.attempt - b.attempt);

/**
 * Whether another attempt of the failed test has passed. An attempt that only continues the rounds of faults
 * on a new cluster is no repetition.
 */
export const isIntermittent = ({ verdict, otherAttempts = [] }: CaseResult): boolean =>
  verdict !== 'pass' &&
  otherAttempts.some((each) => each.verdict === 'pass' && each.firstRound === undefined);

/** Whether the attempt counts in the report. One that was ended for the sake of another case does not. */
export const isNoteworthy = ({ verdict, ending }: Attempt): boolean =>
  verdict === 'fail' || (ending?.cause !== 'dismissed' && ending?.cause !== 'neighbour');

export function attemptCounts(result: CaseResult): Record<'failures' | 'attempts', number> {
  const all = attemptsOf(result).filter(isNoteworthy);
  return { failures: all.filter(({ verdict }) => verdict !== 'pass').length, attempts: all.length };
}

export function totalReadBack(results: readonly CaseResult[]): ReadBack | undefined {
  const all = results.flatMap(({ readBack }) => readBack ?? []);
  if (all.length === 0) return undefined;
  const sum = (count: 'found' | 'lost' | 'unread'): number =>
    all.reduce((total, each) => total + each[count], 0);
  const faults = [...new Set(all.flatMap((each) => each.faults))].sort();
  const withoutEffect = [...new Set(all.flatMap((each) => each.withoutEffect ?? []))].filter(
    (kind) => !faults.includes(kind),
  );
  const withoutRisk = faults.filter((kind) =>
    all.every((each) => !each.faults.includes(kind) || each.withoutRisk?.includes(kind)),
  );
  const counts = { found: sum('found'), lost: sum('lost'), unread: sum('unread') };
  return {
    ...counts,
    faults,
    ...(withoutEffect.length > 0 && { withoutEffect }),
    ...(withoutRisk.length > 0 && { withoutRisk }),
  };
}
