/**
 * Marks the failures that the baseline of a run lists, also if they are failures of emulated clients, or
 * stand beside a new failure of their case. A *whole row* of the baseline names no tests, so it applies to
 * all.
 */

import { isGone } from '../judging/attempts.ts';
import { type Baseline, isRowOfApi, wholeRowsOf } from '../judging/baseline.ts';
import { idOfProblem } from '../judging/problem.ts';
import type { CaseResult } from '../judging/result.ts';
import { isOwnProblem, problemsOf } from '../judging/verdict/problems/problems.ts';
import type { Failure } from './failures.ts';

/** Returns the requirement of a failure, or else the outcome of its test. */
export function idOfFailure({ requirement, result }: Pick<Failure, 'requirement' | 'result'>): string {
  if (requirement !== undefined) return requirement;
  if (result && isGone(result)) return 'crash';
  return result?.whyUnread ? 'unread' : 'undecided';
}

/** Marks the failures that the baseline lists with `isListed`. */
export function withListed(
  failures: readonly Failure[],
  cases: readonly CaseResult[],
  baseline: Baseline | undefined,
): Failure[] {
  const wholeRows = wholeRowsOf(baseline);
  const accepted = cases.flatMap(problemsOf).filter(({ excuse }) => excuse?.by === 'baseline');
  const listedIds = new Set([...wholeRows, ...accepted].map(({ requirement }) => requirement));
  const isListedApi = (name: string): boolean =>
    wholeRows.some((row) => isRowOfApi(row) && row.api === name.split(' ')[0]);

  const isListed = (failure: Failure): boolean => {
    const { result, cell, requirement, exchange, alsoViolates = [] } = failure;
    if (result === undefined)
      return (
        (requirement !== undefined && listedIds.has(requirement)) ||
        (cell?.lacks ?? [exchange?.api ?? '']).every(isListedApi)
      );

    // What follows from a listed loss is no problem of its own.
    const problems = problemsOf(result).filter(isOwnProblem);
    const ids = [idOfFailure(failure), ...alsoViolates];
    const isOpen = problems.some((each) => !each.excuse && ids.includes(idOfProblem(each)));
    return !isOpen && problems.some(({ excuse }) => excuse?.by === 'baseline');
  };
  return failures.map((failure) => (isListed(failure) ? { ...failure, isListed: true } : failure));
}
