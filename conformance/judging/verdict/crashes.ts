/**
 * When a broker crashes, all tests that are running on it fail. This file blames one of them, so that the
 * crash counts once, also if no test causes it again. Until one test has caused it alone, the result lists
 * the `suspects`.
 */

import type { Ending } from '../../driver/endings.ts';
import { failedChecks } from '../attempts.ts';
import type { CaseResult, Evidence } from '../result.ts';
import { nameOf } from '../result.ts';
import type { Trace } from './attempt.ts';
import { joinedEvidence, undecided, withVerdict } from './change-result.ts';

/** A case during which the subject ended. */
export interface Suspected {
  readonly result: CaseResult;
  /** Whether it has an unanswered request of a kind that the subject had never answered. */
  readonly askedNewKind: boolean;
}

export interface SharedEnd {
  /** The names of the cases that were running, and of the most likely cause among them. */
  readonly cases: readonly string[];
  readonly likeliest: string;
  /**
   * Whether one of them has ended the subject when they ran again, one at a time. A repetition is `needless`
   * if no other case can be the cause.
   */
  readonly repetition: 'none' | 'needless' | 'survived' | 'ended';
}

/** The exit of a node while no case was running on its cluster. */
export interface LaterExit {
  readonly reason: string;
  readonly exit: string;
  readonly evidence: readonly Evidence[];
}

const hasCrashed = ({ ending }: Trace): boolean => ending?.kind === 'gone' && ending.how === 'crash';

/**
 * Makes the exit of a node the way in which the attempt has ended, unless the case has found a crash itself.
 * The exit explains any other early end.
 */
export function withExit(trace: Trace, ending: Ending | undefined): Trace {
  if (ending === undefined || hasCrashed(trace)) return trace;
  const { error: _error, ...seen } = trace;
  return { ...seen, ending };
}

/** Turns the result into a crash of unknown cause. Its failed checks stay. */
export function withLaterExit(result: CaseResult, { reason, exit, evidence }: LaterExit): CaseResult {
  const ending = { cause: 'node-gone', trigger: 'fault', exit, suspects: [nameOf(result)] } as const;
  return withVerdict(result, 'crash', {
    reason,
    ending,
    evidence: joinedEvidence(evidence, result.evidence),
  });
}

/** Whether the case has ended because the cluster stopped serving. */
export const isOutage = ({ ending }: CaseResult): boolean => ending?.cause === 'stopped-serving';

/**
 * Rates a case as the cause of a crash: 2 for an unanswered invalid request, 1 for an unanswered request of a
 * kind that the subject had never answered, and otherwise 0.
 */
export function suspicionOf({ askedNewKind, result }: Suspected): number {
  if (!askedNewKind) return 0;
  return result.ending?.trigger === 'invalid' ? 2 : 1;
}

/**
 * Picks the most suspicious case, preferring those that saw a crash, and of equal ones the first. It is
 * blamed if repeating the cases does not show the cause.
 */
export function mostLikely<Case extends Suspected>(suspects: readonly Case[]): Case {
  const crashed = suspects.filter(({ result }) => result.verdict === 'crash');
  const candidates = crashed.length > 0 ? crashed : suspects;
  return candidates.toSorted((a, b) => suspicionOf(b) - suspicionOf(a))[0]!;
}

/** Describes the end of a subject by the names of the running cases, and of its most likely cause. */
export const sharedEndOf = (
  suspects: readonly Suspected[],
  repetition: SharedEnd['repetition'],
): SharedEnd => ({
  cases: suspects.map(({ result }) => nameOf(result)).sort(),
  likeliest: nameOf(mostLikely(suspects).result),
  repetition,
});

/**
 * Adjusts the result of a case that was running when the subject ended. Only the most likely case keeps its
 * verdict, and none does if a repetition has ended the subject again. The others become inconclusive, or fail
 * on an earlier wrong answer.
 */
export function afterSharedEnd(result: CaseResult, { cases, likeliest, repetition }: SharedEnd): CaseResult {
  if (repetition === 'ended' || nameOf(result) !== likeliest) return besideCrash(result);
  if (repetition === 'needless') return withLastRequest(result);

  const wereRepeated = repetition === 'survived';
  const ending = { ...result.ending!, suspects: cases, ...(wereRepeated && { isRace: true as const }) };
  if (cases.length === 1 && !wereRepeated) return { ...result, ending };

  const circumstances =
    cases.length === 1 && !isOutage(result)
      ? 'this did not happen again on a retry'
      : `these cases were running and ${repetitionText(result, wereRepeated)}: ${cases.join(', ')}`;
  const reason = `${result.reason}; ${circumstances}`;
  return { ...result, reason, ending };
}

/**
 * Appends to the reason the message of the first check that got no response, because it names the request.
 */
function withLastRequest(result: CaseResult): CaseResult {
  const unanswered = failedChecks(result).find(({ difference }) => difference?.kind === 'reply');
  return unanswered ? { ...result, reason: `${result.reason}; ${unanswered.message}` } : result;
}

/** Says what came of repeating the suspected cases, as the end of a sentence. */
function repetitionText(result: CaseResult, wereRepeated: boolean): string {
  if (!wereRepeated) return 'were not retried';
  return isOutage(result)
    ? 'did not stop a new cluster, so the cause may be an earlier request'
    : 'did not crash the broker when retried alone';
}

/**
 * Makes the result of a case inconclusive because another case has ended the subject. A wrong answer before
 * that still fails.
 */
function besideCrash(result: CaseResult): CaseResult {
  if (failedChecks(result).every(({ isTransient }) => isTransient))
    return undecided(result, 'neighbour', 'another case probably crashed the broker');
  const checks = result.checks.filter(({ isTransient }) => !isTransient);
  return { ...result, verdict: 'fail', checks, endedEarly: true, ending: { cause: 'neighbour' } };
}
