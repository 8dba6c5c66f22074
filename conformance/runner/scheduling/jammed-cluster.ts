/**
 * Decides which retries need a new cluster. A request that a broker never answers may hold a lock or a
 * thread, and so change what the other cases on that cluster see.
 *
 * Shape   pure functions.
 */

import { failedChecks } from '../../judging/attempts.ts';
import type { CaseResult } from '../../judging/result.ts';

/** Whether the attempt has failed at a request that got neither a response nor a closed connection. */
export const hasHungRequest = (result: CaseResult): boolean =>
  failedChecks(result).some(
    ({ diag, difference }) =>
      diag === 'no-answer' || (difference?.kind === 'reply' && difference.actual === 'timeout'),
  );

/**
 * Orders the retries so that the likely cause comes last: the case whose request was the first to hang. The
 * attempts are given in the order in which they have ended.
 */
export function victimsFirst<Attempt extends { readonly result: CaseResult }>(
  attempts: readonly Attempt[],
): Attempt[] {
  const hung = attempts.filter(({ result }) => hasHungRequest(result));
  const byCase = [...Map.groupBy(hung, ({ result }) => result.caseId).values()];
  return [...attempts.filter((each) => !hung.includes(each)), ...byCase.reverse().flat()];
}
