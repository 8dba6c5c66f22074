/**
 * `npm start` saves time by running one test for each requirement, and the header of its report names these
 * tests. This file says which requirements they meet. Any other test can still violate one. No flag of `ktck`
 * selects this rule, because so few tests would miss many bugs of a broker other than the reference.
 */
import type { NpmStart } from '../../report.ts';
import { type CaseResult, caseName } from '../../result.ts';
import { caseOutcomes, checkedState } from '../case-outcomes.ts';
import { isSkipped } from '../first-tests.ts';
import type { RunFacts } from './run-facts.ts';

export const npmStartText = 'one test decides each requirement';

/**
 * The listed requirements whose tests have passed, and those whose tests have neither passed nor been
 * skipped.
 */
export interface NpmStartOutcome {
  readonly met: ReadonlySet<string>;
  readonly open: ReadonlySet<string>;
}

/**
 * Divides the requirements of `npm start` into met and open ones, by the tests that its header names for
 * each. A requirement whose tests were all skipped is in neither set.
 */
export function npmStartOutcome({ tests }: NpmStart, run: RunFacts): NpmStartOutcome {
  const byCase = Map.groupBy(run.cases, ({ caseId }) => caseId);
  const resultsOf = (test: string): CaseResult[] => {
    const own = byCase.get(test.split('[')[0]!) ?? [];
    if (own.every(isSkipped)) return own;
    if (!byCase.has(test)) return own.filter(({ caseId, axes }) => caseName(caseId, axes) === test);
    // Another requirement may have a short form of the same case.
    const whole = own.filter(({ isShortened }) => !isShortened);
    return caseOutcomes(whole).get(test)?.isPartial ? [] : whole;
  };

  const meets = (id: string, results: readonly CaseResult[]): boolean =>
    results.every(({ verdict }) => ['pass', 'warn', 'inapplicable'].includes(verdict)) &&
    checkedState(id, results, run.header?.subject.claims) === 'covered-pass';

  const met = new Set<string>();
  const open = new Set<string>();
  for (const [id, names] of Object.entries(tests)) {
    const applicable = names.map(resultsOf).filter((own) => own.length === 0 || !own.every(isSkipped));
    if (applicable.length > 0) (applicable.every((own) => meets(id, own)) ? met : open).add(id);
  }
  return { met, open };
}
