/**
 * Gives the end of a subject to one of the cases that were running.
 *
 * Shape   pure functions. A crash counts once, also if no case causes it again.
 */

import type { CaseResult } from '../result.ts';
import { besideCrash } from './attempts.ts';
import { caseName } from './case-result.ts';

/** A case during which the subject ended. */
export interface Suspected {
  readonly result: CaseResult;
  /** Whether it has an unanswered request of a kind that the subject had never answered. */
  readonly askedNewKind: boolean;
}

export const isOutage = ({ ending }: CaseResult): boolean => ending?.cause === 'stopped-serving';

/** The most likely cause if repeating the cases does not show it: a case with an unanswered request of a new kind, else the first case. */
export function mostLikely<Case extends Suspected>(suspects: readonly Case[]): Case {
  const crashed = suspects.filter(({ result }) => result.verdict === 'crash');
  const candidates = crashed.length > 0 ? crashed : suspects;
  return candidates.find(({ askedNewKind }) => askedNewKind) ?? candidates[0]!;
}

/** The attempts of the suspects, of which only the most likely one keeps its verdict. `wereRepeated`: each has run alone since. */
export function withOneBlamed(suspects: readonly Suspected[], wereRepeated: boolean): CaseResult[] {
  if (suspects.length === 1 && !wereRepeated) return [suspects[0]!.result];
  const blamed = mostLikely(suspects);
  const names = suspects.map(({ result }) => caseName(result.caseId, result.axes)).sort();
  return suspects.map(({ result }) => {
    if (result !== blamed.result) return besideCrash(result);
    const reason = `${result.reason}; these cases were running and ${outcomeOf(result, wereRepeated)}: ${names.join(', ')}`;
    return { ...result, reason, ending: { ...result.ending!, ...(wereRepeated && { isRace: true }) } };
  });
}

function outcomeOf(result: CaseResult, wereRepeated: boolean): string {
  if (!wereRepeated) return 'cannot run again';
  return isOutage(result)
    ? 'did not stop a new cluster, so the cause may be an earlier request'
    : 'did not end it alone';
}
