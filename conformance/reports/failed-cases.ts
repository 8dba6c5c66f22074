/** Finds the tests of a report that have to run again, because they have a problem without an excuse. */

import type { Report } from '../judging/report.ts';
import { testsToRepeat } from '../judging/result.ts';
import { openProblemsOf } from '../judging/verdict/problems/problems.ts';

/** Returns the names of the failed tests, which are patterns of `--select`. */
export const failedCases = ({ cases }: Pick<Report, 'cases'>): string[] => [
  ...new Set(cases.filter((result) => openProblemsOf(result).length > 0).flatMap(testsToRepeat)),
];
