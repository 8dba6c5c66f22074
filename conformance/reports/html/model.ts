/** Groups the results of a report by case, each with its worst verdict, for the pages of the HTML report. */

import type { Report } from '../../judging/report.ts';
import type { CaseResult, Verdict } from '../../judging/result.ts';

/** One case with all its runs. */
export interface CaseView {
  readonly id: string;
  readonly runs: readonly CaseResult[];
  readonly worst: Verdict;
}

/** The verdicts from bad to good. A case is shown with the first that one of its runs has. */
export const worstFirst: readonly Verdict[] = [
  'kit-fault',
  'harness-fault',
  'crash',
  'timeout',
  'fail',
  'warn',
  'inconclusive',
  'untestable',
  'pass',
  'inapplicable',
];

export const worstVerdict = (verdicts: readonly Verdict[]): Verdict =>
  worstFirst.find((verdict) => verdicts.includes(verdict)) ?? 'inapplicable';

/** Groups the results of a report by case, sorted by id. */
export function caseViews(report: Report): CaseView[] {
  return [...Map.groupBy(report.cases, (result) => result.caseId)]
    .map(([id, results]) => ({
      id,
      runs: results,
      worst: worstVerdict(results.map((result) => result.verdict)),
    }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
}
