/**
 * Combines the attempts of a test into its result, within a run and across `--continue`, and says whether it
 * needs another attempt.
 *
 * A failure counts at once, unless `retry-rule.ts` calls it *transient*. A transient one is cleared by a
 * pass, counts when a retry repeats it, and is inconclusive until then. Nothing clears data that could not be
 * read back.
 */

import type { Cause } from '../../driver/endings.ts';
import { isUndecided } from '../../driver/gaps.ts';
import { distinctShown } from '../acknowledged/state/effects.ts';
import { unreadableKey } from '../acknowledged/unreadable.ts';
import {
  attemptOf,
  attemptsOf,
  failedChecks,
  hasFailed,
  hasVerdict,
  isGone,
  totalReadBack,
} from '../attempts.ts';
import { consequenceOfCheck, showsWrongData } from '../diagnosis/checks.ts';
import type { Attempt, CaseResult, CheckResult, ExcusedEvent } from '../result.ts';
import { undecided, withGaps, withoutUndecidedGaps } from './change-result.ts';
import { afterSharedEnd, type LaterExit, type SharedEnd, withLaterExit } from './crashes.ts';
import { type CutOffFacts, resultAtCutOff } from './cut-off-attempt.ts';
import { asUnread, type DataFacts, withData } from './data-checks.ts';
import { resultDuring, type Trouble } from './machine-trouble.ts';
import { classifyResponse, staysUndecided, withTransient } from './retry-rule.ts';

/** Everything that is known about one attempt. */
export interface AttemptFacts {
  /** The result by the checks of the case itself. */
  readonly own: CaseResult;
  readonly data?: DataFacts | undefined;
  /** An election or a stall that the case had not caused, as a clause. */
  readonly disturbance?: string | undefined;
  /** It has waited for a fault that it shared with other cases. */
  readonly hasSharedFault?: boolean;
  readonly trouble?: Trouble | undefined;
  /** The run ended during this attempt. */
  readonly cutOff?: CutOffFacts | undefined;
  /** The subject ended during this attempt. */
  readonly sharedEnd?: SharedEnd | undefined;
  /** It is the last attempt on a cluster that still runs, so it is charged with any later exit of a node. */
  readonly awaitsClusterEnd?: boolean;
  readonly laterExit?: LaterExit | undefined;
  /** The events on its cluster after its end that were excused. */
  readonly laterEvents?: readonly ExcusedEvent[];
  /**
   * A retry may have another result: the clock is real, and no full wait has failed these requirements
   * before.
   */
  readonly mayDiffer?: boolean;
  /** It has failed, and the baseline lists all its failures, so that no retry has to confirm them. */
  readonly isListed?: boolean;
}

/** A transient failure gets a third attempt if its retry has failed in another way, or has no verdict. */
const mostAttempts = 3;
/** Attempts that end so say nothing about the subject. */
const ofTheRunner: readonly (Cause | undefined)[] = ['dismissed', 'neighbour', 'not-started', 'subject-gone'];

/**
 * Combines the facts of one attempt into its result: it marks the transient failures, and applies a cut-off,
 * a shared crash, a later exit, trouble of the machine and the verdict on acknowledged data.
 */
export function resultOfAttempt(facts: AttemptFacts): CaseResult {
  const seen = withLaterEvents(facts);
  const own = facts.cutOff ? resultAtCutOff(seen, facts.cutOff) : seen;
  const { data, disturbance, hasSharedFault = false, trouble, sharedEnd, laterExit } = facts;
  const checks = withTransient(own.checks, {
    isDisturbed: disturbance !== undefined,
    isHeldUp: hasSharedFault || trouble !== undefined,
    isLogChecked: data?.isLogChecked ?? false,
  });
  // After an election or a stall, responses may disagree although each of them is right.
  const marked = disturbance ? { ...withoutUndecidedGaps(own), checks, disturbance } : { ...own, checks };
  const blamed = sharedEnd ? afterSharedEnd(marked, sharedEnd) : marked;
  return withData(resultDuring(trouble, laterExit ? withLaterExit(blamed, laterExit) : blamed), data);
}

const withLaterEvents = ({ own, laterEvents }: AttemptFacts): CaseResult =>
  laterEvents ? { ...own, excusedEvents: [...(own.excusedEvents ?? []), ...laterEvents] } : own;

/** Decides the result of a case from all its attempts, which are in the order in which they ran. */
export function resultOf(attempts: readonly AttemptFacts[]): CaseResult {
  const results = attempts.map(resultOfAttempt);
  // A retry that the end of the run has cut off clears nothing.
  const isPartial = results.length > 1 && attempts.at(-1)!.cutOff && !hasFailed(results.at(-1)!);
  const factsOf = (each: CaseResult): AttemptFacts => attempts[results.indexOf(each)]!;
  return withUndecidedGapsOf(results, combineAttempts(isPartial ? results.slice(0, -1) : results, factsOf));
}

/** Adds the wrong answers that any attempt has left undecided. No retry clears them. */
const withUndecidedGapsOf = (attempts: readonly CaseResult[], result: CaseResult): CaseResult =>
  withGaps(
    result,
    attempts.flatMap(({ gaps = [] }) => gaps.filter(isUndecided)),
  );

/**
 * The result of a case that has run again in a later run on the same subject. A failure that has counted
 * stays.
 */
export function resultAcrossRuns(earlier: CaseResult, later: CaseResult): CaseResult {
  const count = attemptsOf(earlier).at(-1)!.attempt;
  const renumbered = <Any extends Attempt>(each: Any): Any => ({ ...each, attempt: count + each.attempt });
  const result = combineAttempts([earlier, renumbered(later)], () => ({}), earlier);
  const others = [...(earlier.otherAttempts ?? []), ...(later.otherAttempts ?? []).map(renumbered)];
  return withUndecidedGapsOf([earlier, later], {
    ...result,
    otherAttempts: [...result.otherAttempts!, ...others],
  });
}

/** Whether one more attempt can change the result. An attempt without a verdict gets one retry. */
export function needsRetry(attempts: readonly AttemptFacts[]): boolean {
  const telling = attempts.map(resultOfAttempt).filter((each) => !isVoid(each));
  const last = telling.at(-1);
  if (last === undefined || hasFailed(resultOf(attempts))) return false;
  const hasOpenFailure = last.verdict === 'inconclusive' && telling.some(isTransient);
  if (isTransient(last) || hasOpenFailure) return telling.length < mostAttempts;
  const isDoubtfulWarning = last.verdict === 'warn' && last.checks.some((check) => check.isTransient);
  const mayGetVerdict = lacksVerdict(last) && !staysUndecided(last);
  return telling.length === 1 && (isDoubtfulWarning || mayGetVerdict);
}

/** Whether the attempt has decided nothing for a reason that may pass, such as a busy machine. */
const lacksVerdict = ({ verdict, ending }: CaseResult): boolean =>
  verdict === 'inconclusive' || ending?.isTransient === true || ending?.cause === 'too-little-evidence';

/** Whether the attempt says nothing about the subject, because the runner or another case has ended it. */
export const isVoid = (result: CaseResult): boolean =>
  !hasFailed(result) && !result.whyUnread && ofTheRunner.includes(result.ending?.cause);

/** Whether the attempt has failed only in ways that a successful retry clears. */
const isTransient = (result: CaseResult): boolean =>
  (result.verdict === 'fail' || result.verdict === 'timeout') &&
  !result.knownFault &&
  !result.ending?.isRace &&
  failedChecks(result).every((check) => check.isTransient);

/**
 * Returns a key for each failed check, by which attempts are compared: its requirement, or one common key for
 * all missing answers.
 */
const failureKeysOf = (result: CaseResult): string[] =>
  failedChecks(result).map((check) => (classifyResponse(check) === 'missing' ? 'no answer' : check.req));

/**
 * Chooses the attempt that stands for the case, and attaches the others. That is the worst failure that
 * counts, else an attempt that no pass can clear, else the last. The failure of `confirmed` always counts. A
 * chosen failure that does not count becomes inconclusive.
 */
function combineAttempts(
  attempts: readonly CaseResult[],
  factsOf: (attempt: CaseResult) => Pick<AttemptFacts, 'mayDiffer' | 'isListed'>,
  confirmed?: CaseResult,
): CaseResult {
  const telling = attempts.filter((each) => !isVoid(each));
  const last =
    telling.findLast((each) => hasVerdict(each) || isGone(each)) ?? telling.at(-1) ?? attempts.at(-1)!;
  const hasPassed = hasVerdict(last) && !hasFailed(last);

  const failed = telling.filter(hasFailed);
  const listed = failed.filter((each) => factsOf(each).isListed);
  const isRepeated = (one: CaseResult): boolean =>
    failed.some(
      (other) => other !== one && failureKeysOf(other).some((each) => failureKeysOf(one).includes(each)),
    );
  const counted = failed.filter(
    (each) =>
      each === confirmed ||
      !isTransient(each) ||
      (!hasPassed && (isGone(each) || !factsOf(each).mayDiffer || listed.includes(each) || isRepeated(each))),
  );

  const open =
    telling.find(({ whyUnread }) => whyUnread) ?? (hasPassed ? telling.find(staysUndecided) : undefined);
  // A known bug must not stand for anything else.
  const shown = worstOf(counted.filter(({ knownFault }) => !knownFault)) ?? open ?? counted.at(-1) ?? last;
  const result = counted.includes(shown) ? withFailuresOf(shown, counted) : withoutFailure(shown);
  if (attempts.length === 1) return result;

  const readBack = totalReadBack(attempts);
  const otherAttempts = attempts.filter((each) => each !== shown).map(attemptOf);
  const effects =
    attempts.some((each) => each.shown) && distinctShown(attempts.flatMap((each) => each.shown ?? []));
  return {
    ...result,
    ...(readBack && { readBack }),
    ...(effects && { shown: effects }),
    otherAttempts,
  };
}

/**
 * Makes a failed result inconclusive, with the reason that no retry has confirmed it. Other results stay as
 * they are.
 */
function withoutFailure(result: CaseResult): CaseResult {
  if (!hasFailed(result)) return result;
  const open = undecided(
    result,
    'not-repeated',
    'the case failed once, and no retry has shown whether it is flaky',
  );
  return result.whyUnread === undefined ? open : asUnread(open, result.whyUnread);
}

/** Returns the most severe failure; of equal ones the last, which has run alone. */
const worstOf = (results: readonly CaseResult[]): CaseResult | undefined =>
  results.toReversed().sort((a, b) => rankOf(a) - rankOf(b))[0];

/** Ranks a failure by severity, from 0 to 3: a crash, a timeout, wrong data, any other. */
function rankOf(result: CaseResult): number {
  if (isGone(result)) return result.verdict === 'crash' ? 0 : 1;
  return result.checks.some(showsWrongData) ? 2 : 3;
}

/**
 * Adds the failed checks that only other attempts have, and removes the passed checks of their requirements.
 */
function withFailuresOf(shown: CaseResult, others: readonly CaseResult[]): CaseResult {
  const keyOf = (check: CheckResult): string =>
    `${check.req} ${check.key === unreadableKey ? check.key : consequenceOfCheck(check)}`;
  const own = new Set(failedChecks(shown).map(keyOf));
  const added = others.flatMap(failedChecks).filter((check) => !own.has(keyOf(check)));
  const violated = added.map(({ req }) => req);
  const checks = shown.checks.filter(({ req, verdict }) => verdict !== 'pass' || !violated.includes(req));
  return { ...shown, checks: [...checks, ...added], reqs: [...new Set([...shown.reqs, ...violated])] };
}
