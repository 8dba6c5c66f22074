/**
 * The first lines of a comparison with a baseline or an earlier report: the requirements that are fixed, new
 * and undecided.
 */

import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { grouped } from '../driver/grouped.ts';
import { isViolation } from '../judging/diagnosis/checks.ts';
import { isEarlyEnd } from '../judging/diagnosis/named-checks.ts';
import type { CaseResult } from '../judging/result.ts';
import { caseName } from '../judging/result.ts';
import {
  fewestPasses,
  isRandomScenario,
  passesIn,
  type SeenFailure,
  whyUndecided,
} from '../judging/verdict/comparison.ts';
import { harmless } from '../wire/harmless.ts';
import { someOf } from './phrases.ts';

/** A failed check of an earlier run. */
export interface Violation {
  readonly case: string;
  readonly seen: SeenFailure;
  readonly isLoss: boolean;
  /** Of one that depends on chance: how often its case must pass. */
  readonly passes?: number;
}

export interface Fixes {
  /** No check of them fails, and they hold in each formerly failing case that ran again. */
  readonly fixed: readonly string[];
  /** The same, but a race can pass as seldom as they have. */
  readonly unconfirmed: readonly string[];
}

/** Sorts the earlier violations into fixed ones and those that the new results cannot confirm as fixed. */
export function fixesOf(before: readonly Violation[], results: readonly CaseResult[]): Fixes {
  const byName = new Map(results.map((result) => [caseName(result.caseId, result.axes), result]));
  const failed = results.flatMap(({ checks }) =>
    checks.filter((each) => isViolation(each) && !isEarlyEnd(each)),
  );
  const violated = new Set(failed.map(({ req }) => req));
  const fixes = { fixed: [] as string[], unconfirmed: [] as string[] };
  for (const [id, violations] of grouped(before, ({ seen }) => seen.requirement)) {
    const repeated = violations.flatMap((each) => {
      const result = byName.get(each.case);
      return result ? [{ ...each, result, passed: passesIn(id, result) }] : [];
    });
    const certain = repeated.filter(({ result }) => !isRandomScenario(result));
    const again = certain.length > 0 ? certain : repeated;
    const isUndecided = again.some(({ seen, result }) => whyUndecided(seen, result) !== undefined);
    if (again.length === 0 || violated.has(id) || isUndecided) continue;
    const losses = again.filter(({ isLoss }) => isLoss);
    const isConfirmed =
      again.every(({ passes = 1, passed }) => passed >= passes) &&
      (losses.length === 0 || losses.reduce((sum, { passed }) => sum + passed, 0) >= fewestPasses);
    fixes[isConfirmed ? 'fixed' : 'unconfirmed'].push(id);
  }
  return fixes;
}

/** A requirement, or the cause by which a case ended before its checks. */
export type Named = { readonly requirement: string; readonly cause?: string | undefined };

const shownRequirements = 10;
const shownCauses = 5;

/** Formats a label with its requirements as one line, or as none if there are none. */
function lineOf(label: string, all: readonly string[], rest = ''): string[] {
  const ids = [...new Set(all)];
  const title = ids.length === 1 ? requirements[ids[0] as RequirementId]?.title : undefined;
  const text = `${someOf(ids, shownRequirements)}${title ? ` ${title}` : ''}`;
  return ids.length === 0 ? [] : [`${label.padEnd(6)} ${text}${rest}`];
}

/** Formats one line for each of the most frequent causes. */
function causeLines(items: readonly Named[], textOf: (cause: string, ids: string[]) => string): string[] {
  const groups = [...grouped(items, ({ cause = '' }) => cause)].sort(([, a], [, b]) => b.length - a.length);
  const lines = groups.map(([cause, own]) =>
    textOf(cause, [...new Set(own.map((each) => each.requirement))]),
  );
  const rest = lines.length - shownCauses;
  return [...lines.slice(0, shownCauses).map(harmless), ...(rest > 0 ? [`… and ${rest} more causes`] : [])];
}

/** Formats the lines that say which requirements are fixed, newly failing and undecided. */
export const fixedAndNewLines = (
  { fixed, unconfirmed, fixedCauses = [] }: Fixes & { readonly fixedCauses?: readonly string[] },
  added: readonly Named[],
  undecided: readonly Named[],
): string[] => [
  ...lineOf('Fixed:', fixed),
  ...(fixedCauses.length > 0 ? [harmless(`Fixed: ${someOf(fixedCauses, shownCauses)}`)] : []),
  ...lineOf(
    'New:',
    added.flatMap(({ requirement, cause }) => (cause === undefined ? requirement : [])),
  ),
  ...causeLines(
    added.filter(({ cause }) => cause !== undefined),
    (cause) => `New:   ${cause}`,
  ),
  ...lineOf('Passed, but too seldom to rule out a race:', unconfirmed),
  ...causeLines(undecided, (cause, ids) => `Undecided: ${someOf(ids)}: ${cause}`),
];
