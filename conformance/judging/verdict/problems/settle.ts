/**
 * Gives a test its problems, each with the excuse that accepts it. Every command does that last, after it has
 * joined its results, and only by the header of its report.
 *
 * Shape   pure functions. `settled` reads only facts, so it gives the same result when it is called again,
 *         and another baseline leaves no trace.
 */

import { type Baseline, explanationOf, rowFor } from '../../baseline.ts';
import type { Claims } from '../../claims.ts';
import type { Problem } from '../../problem.ts';
import type { Header, OpenWait } from '../../report.ts';
import type { CaseResult } from '../../result.ts';
import { changeOfRow, nameOf, rowsNaming } from '../comparison.ts';
import { excuseFor } from './excuses.ts';
import { findProblems } from './problems.ts';
import { isNoLongerTested } from './tested-cases.ts';

/** The parts of a header that decide which problems count. */
export interface Terms {
  readonly subject?: { readonly claims?: Claims } & Pick<Header['subject'], 'derivedFrom'>;
  readonly baseline?: { readonly content: Baseline } | undefined;
}

/** Returns the result with its problems, in place of any that it had. */
export function settled({ problems: _former, ...result }: CaseResult, terms: Terms = {}): CaseResult {
  const { claims, derivedFrom } = terms.subject ?? {};
  const baseline = terms.baseline?.content;

  const own = findProblems(result, claims).map((found): Problem => {
    const excuse = excuseFor(found, result, { baseline, basis: derivedFrom?.basis });
    return excuse ? { ...found.problem, excuse } : found.problem;
  });
  return { ...result, problems: [...own, ...(baseline ? changesSince(baseline, result, claims) : [])] };
}

/** Lists what the baseline has recorded about the test and is no longer so. */
function changesSince(baseline: Baseline, result: CaseResult, claims: Claims | undefined): Problem[] {
  if (isNoLongerTested(baseline, result, claims))
    return [{ kind: 'no-longer-tested', text: result.reason ?? 'it was skipped' }];

  return rowsNaming(baseline, result)
    .filter((row) => changeOfRow(baseline, row, nameOf(result), [result]).state === 'fixed')
    .map((row) => ({ kind: 'fixed', row: explanationOf(row) }));
}

/**
 * Returns the problems of a test. Those of a result that no report has yet are settled without a baseline.
 */
export const problemsOf = (result: CaseResult): readonly Problem[] =>
  result.problems ?? settled(result).problems!;

/** Returns the problems that count for the exit code. */
export const openProblemsOf = (result: CaseResult): Problem[] =>
  problemsOf(result).filter(({ excuse }) => excuse === undefined);

/** Whether the user has accepted the problem, by a row of the baseline or as a known bug of the release. */
export const isKnown = ({ excuse }: Problem): boolean =>
  excuse?.by === 'baseline' || excuse?.by === 'known-bug';

/** Whether the problem is one of the test itself, and not of the baseline or of another requirement. */
export const isOwnProblem = ({ kind }: Problem): boolean => kind !== 'wrong-answer' && kind !== 'fixed';

/** Whether the test has gone wrong only in ways that the user has accepted. */
export function failsAsExpected(result: CaseResult): boolean {
  const own = problemsOf(result).filter(isOwnProblem);
  return own.some(isKnown) && own.every(({ excuse }) => excuse !== undefined);
}

/**
 * Returns the waits that were overdue at the end of a run, without those for which the baseline lists each
 * requirement in that test.
 */
export function unacceptedWaits(waits: readonly OpenWait[] = [], { baseline }: Terms = {}): OpenWait[] {
  const isAccepted = ({ test, requirements }: OpenWait): boolean =>
    requirements.every((requirement) => {
      const problem = { kind: 'overdue', requirement, harm: 'undecided' } as const;
      return baseline && rowFor(baseline.content, problem, { name: test });
    });
  return waits.filter((wait) => !isAccepted(wait));
}
