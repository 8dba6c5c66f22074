/**
 * Marks the failures that the baseline of a run has: those of emulated clients, and those beside a new
 * failure of their case.
 */
import type { CaseResult, Explanation } from '../judging/result.ts';
import { failuresOf, isOfUnreadable } from './baseline/diagnoses.ts';
import type { Failure } from './failures.ts';

/** Marks the failures that the baseline lists with `isListed`. */
export function withListed(
  failures: readonly Failure[],
  cases: readonly CaseResult[],
  wholeRows: readonly Explanation[] = [],
): Failure[] {
  const rows = [...wholeRows, ...cases.flatMap(({ explanations = [] }) => explanations)];
  const isListedApi = (name: string): boolean => wholeRows.some(({ api }) => api === name.split(' ')[0]);
  const isListed = ({ result, cell, requirement, exchange, isUnreadable = false }: Failure): boolean => {
    const isOwn = (row: Explanation): boolean => requirement !== undefined && row.requirement === requirement;
    if (result === undefined)
      return rows.some(isOwn) || (cell?.lacks ?? [exchange?.api ?? '']).every(isListedApi);
    // A result has one explanation for each listed way in which it violates a requirement.
    // Unreadable records have their own entry.
    const explained = (result.explanations ?? []).filter(
      (each) => isOwn(each) && (each.isUnreadable ?? false) === isUnreadable,
    );
    const ways = failuresOf(result).filter(
      (each) => each.requirement === requirement && isOfUnreadable(each) === isUnreadable,
    );
    return explained.length > 0 && explained.length === ways.length;
  };
  return failures.map((failure) => (isListed(failure) ? { ...failure, isListed: true } : failure));
}
