/**
 * Lists everything that has gone wrong in a test as problems: in every attempt, and in responses that the
 * test has only seen. It knows no excuse; `problems.ts` says afterwards which problems count. The exit code,
 * baselines, `verify`, `diff` and all formats use this one list.
 */

import { clausesOf } from '../../../../spec/requirements/clauses.ts';
import { type RequirementId, requirements } from '../../../../spec/requirements/index.ts';
import { isAboutData } from '../../../driver/checks/consequences.ts';
import { isOffsetAhead } from '../../../driver/checks/difference.ts';
import type { Consequence } from '../../../driver/checks/meaning.ts';
import { type Gap, isUndecided } from '../../../driver/gaps.ts';
import {
  failedChecks,
  hasVerdict,
  isGone,
  isNoteworthy,
  isRandomScenario,
  isSeenOnce,
} from '../../attempts.ts';
import { type Claims, isEnforced } from '../../claims.ts';
import { consequenceOfCheck, isViolation, readableResponse } from '../../diagnosis/checks.ts';
import { type Harm, type Identity, keyOfProblem, type Problem, type ProblemKind } from '../../problem.ts';
import type { Attempt, CaseResult, CheckResult } from '../../result.ts';
import { harmsData } from '../data-rule.ts';
import { isSkipped, provesClaim } from '../first-tests.ts';
import { repeatsLoss } from '../one-loss.ts';
import { classifyResponse } from '../retry-rule.ts';

/** A problem with the facts that show it. */
export interface FoundProblem {
  readonly problem: Problem;
  /** The first attempt that has it. The attempt that stands for the test is searched first. */
  readonly attempt: Attempt;
  readonly checks: readonly CheckResult[];
}

/** Lists the problems of a test, each once. `claims` are those of the run. */
export function findProblems(result: CaseResult, claims?: Claims): FoundProblem[] {
  const ofAttempts = [result, ...(result.otherAttempts ?? [])].flatMap((attempt) => [
    ...violationsOf(attempt, result),
    ...endingOf(attempt, result).map((problem) => ({ problem, attempt, checks: [] })),
  ]);
  const ofTest = [...unreadDataOf(result), ...wrongAnswersOf(result, claims), ...missingOf(result, claims)];
  // A report that another program has changed may lack the checks of a failure.
  const lacksCheck = result.verdict === 'fail' && failedChecks(result).length === 0;
  if (lacksCheck) ofTest.push({ kind: 'violation' });
  const all = [...ofAttempts, ...ofTest.map((problem) => ({ problem, attempt: result, checks: [] }))];

  // An excuse for a problem of one attempt must not cover the same problem of another one.
  const keyOf = ({ problem, attempt }: FoundProblem): string =>
    `${problem.kind} ${keyOfProblem(problem)} ${attempt.verdict}`;
  return [...Map.groupBy(all, keyOf).values()].map((same) => ({
    ...same[0]!,
    checks: [...new Set(same.flatMap(({ checks }) => checks))],
  }));
}

/**
 * Returns the checks that an attempt has violated, with its warnings. The end of a broker explains all but
 * wrong responses.
 */
export function violatedChecks(attempt: Attempt): CheckResult[] {
  const isWrongAnswer = (check: CheckResult): boolean =>
    harmsData(check) ||
    isAboutData(check.consequence) ||
    (check.difference !== undefined && classifyResponse(check) === 'wrong');
  return attempt.checks.filter(
    (check) => isViolation(check) && (hasVerdict(attempt) || isWrongAnswer(check)),
  );
}

/** Returns the checks that have failed in an attempt which could not confirm them. */
export const unconfirmedChecks = ({ checks, ending }: Attempt): CheckResult[] =>
  ['not-repeated', 'machine', 'neighbour'].includes(ending?.cause ?? '')
    ? checks.filter(({ verdict }) => verdict === 'inconclusive')
    : [];

/** Lists the violations of an attempt, with each loss once. A warning is none unless it loses data. */
function violationsOf(attempt: Attempt, result: CaseResult): FoundProblem[] {
  const kindOf = (check: CheckResult): ProblemKind => {
    // A failure that a retry has confirmed is in the result itself. So a transient one that only another
    // attempt has is unconfirmed.
    const isDoubtful = check.verdict === 'inconclusive' || (check.isTransient && attempt !== result);
    if (isDoubtful) return 'unconfirmed';
    return harmsData(check) ? 'data' : 'violation';
  };

  return [...violatedChecks(attempt), ...unconfirmedChecks(attempt)]
    .filter((check) => (check.verdict !== 'warn' || harmsData(check)) && !repeatsLoss(check, attempt))
    .map((check) => {
      const seenAt = check.exchange?.api;
      const problem = { kind: kindOf(check), ...identityOf(check, result), ...(seenAt && { seenAt }) };
      return { problem, attempt, checks: [check] };
    });
}

/** Returns what tells the violation of this check from others. */
export function identityOf(check: CheckResult, result: CaseResult): Identity {
  const { req: requirement, clause, exchange } = check;
  const harm = harmOfCheck(check);
  const fault = harm === 'lost' && faultOf(check, result);
  return {
    requirement,
    ...clauseOf(requirement, clause),
    harm,
    ...(fault && { fault }),
    // PIPE-011 holds for every request, so only the request tells two bugs apart.
    ...(requirement === readableResponse && requestOf(exchange)),
  };
}

/** Returns the clause only if its requirement has several. */
function clauseOf(id: string, clause: number | undefined): Pick<Identity, 'clause'> {
  const requirement = requirements[id as RequirementId];
  return clause !== undefined && requirement && clausesOf(requirement).length > 1 ? { clause } : {};
}

/** The word for each consequence in baselines and reports. */
export const harms: Readonly<Record<Consequence, Harm>> = {
  lost: 'lost',
  records: 'wrong-records',
  crash: 'crash',
  stall: 'stall',
  error: 'refused',
  offset: 'wrong-offset',
  kept: 'kept',
  state: 'wrong-state',
  accepted: 'accepted',
  timing: 'timing',
  detail: 'detail',
  code: 'wrong-error',
};

/** A consumer begins to read at the offsets in their responses. */
const positioningApis: readonly (string | undefined)[] = ['ListOffsets', 'OffsetFetch'];

/** Names the harm of a failed check. A consumer that gets too high an offset, or none, skips records. */
export function harmOfCheck(check: CheckResult): Harm {
  const { difference, exchange } = check;
  const harm = harms[consequenceOfCheck(check)];
  if (harm === 'wrong-records' && difference?.records?.repeated) return 'repeated';
  const skips = isOffsetAhead(difference) && positioningApis.includes(exchange?.api);
  return harm !== 'lost' && skips ? 'skipped' : harm;
}

/** Names the fault of a loss. Reports of earlier releases have not recorded it. */
function faultOf({ lastFault, isAfterFault }: CheckResult, result: CaseResult): string | undefined {
  if (isRandomScenario(result)) return 'random';
  return isAfterFault === false ? 'none' : lastFault;
}

/** Returns the API and the error code of an exchange. */
const requestOf = (exchange: Attempt['exchange']): Pick<Identity, 'api' | 'error'> => ({
  ...(exchange && { api: exchange.api }),
  ...(exchange?.error && { error: exchange.error }),
});

/** Returns the problem of an attempt that has ended without a verdict on its checks, if it has one. */
function endingOf(attempt: Attempt, result: CaseResult): Problem[] {
  const { verdict, ending, exchange, reason } = attempt;
  const found = (kind: ProblemKind, more: Partial<Problem> = {}): Problem[] => [
    { kind, ...more, ...(reason && { text: reason }) },
  ];

  if (isGone(attempt)) return found('crash');
  if (verdict === 'kit-fault') return found('kit-error');
  if (verdict === 'harness-fault') return found('adapter-error');
  if (ending?.cause === 'too-little-evidence') return found('undecided');
  if (verdict !== 'inconclusive' || (attempt !== result && !isNoteworthy(attempt))) return [];

  if (ending?.cause === 'not-read') return found('unread');
  if (ending?.cause === 'machine') return found('machine');
  if (isSeenOnce(attempt) && unconfirmedChecks(attempt).length > 0) return [];
  // The last request says nothing about the cause if it has succeeded.
  const hasFailed = exchange?.error !== undefined || exchange?.isUnanswered;
  return found('undecided', {
    ...(hasFailed && requestOf(exchange)),
    ...(exchange && { seenAt: exchange.api }),
  });
}

const unreadDataOf = ({ whyUnread }: CaseResult): Problem[] =>
  whyUnread === undefined ? [] : [{ kind: 'unread', text: whyUnread }];

/** Lists the wrong answers that the test has seen and not judged, under each MUST that they violate. */
function wrongAnswersOf({ gaps = [] }: CaseResult, claims: Claims | undefined): Problem[] {
  const isEnforcedMust = (id: string): boolean => {
    const requirement = id in requirements ? requirements[id as RequirementId] : undefined;
    return requirement?.level === 'MUST' && (claims === undefined || isEnforced(requirement, claims));
  };
  const problemsOfGap = ({ requirements: ids, clause, consequence, text }: Gap): Problem[] =>
    ids.filter(isEnforcedMust).map((requirement) => ({
      kind: 'wrong-answer',
      requirement,
      ...clauseOf(requirement, clause),
      harm: consequence ? harms[consequence] : 'undecided',
      text,
    }));
  return gaps.filter(isUndecided).flatMap(problemsOfGap);
}

/**
 * Returns a problem if the run needs something of this test, and has not got it. A test that has run without
 * a situation that it needs is undecided. No excuse accepts one that was due and has not run.
 */
function missingOf(result: CaseResult, claims: Claims | undefined): Problem[] {
  const { caseId, gaps = [], ending, reason = 'it was skipped' } = result;
  if (claims !== undefined && isSkipped(result) && provesClaim(caseId, claims))
    return [{ kind: 'missing-evidence', text: reason }];

  const required = gaps.find(({ isRequired }) => isRequired);
  if (required === undefined || ending?.cause === 'too-little-evidence') return [];
  const hasRun = !isSkipped(result) && ending?.cause !== 'subject-gone' && ending?.cause !== 'throttled';
  return [{ kind: hasRun ? 'undecided' : 'missing-evidence', text: required.text }];
}
