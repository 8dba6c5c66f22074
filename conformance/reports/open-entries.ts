/**
 * Finds the failures of a report that a later run leaves open, so that `ktck verify` still offers them. A
 * failure is closed if it is fixed, if the later report has an entry for it, or if the subject no longer has
 * its feature.
 */

import { featureOf } from '../../spec/features/index.ts';
import { isIntermittent } from '../judging/attempts.ts';
import type { ClientCell, Report } from '../judging/report.ts';
import type { CaseResult } from '../judging/result.ts';
import { nameOf, testsToRepeat } from '../judging/result.ts';
import { assess } from '../judging/verdict/assessment.ts';
import {
  changeOf,
  fewestPasses,
  needsOtherCases,
  passesNeeded,
  stillFails,
} from '../judging/verdict/comparison.ts';
import { featureOfResult } from '../judging/verdict/first-tests.ts';
import { failsAsExpected, openProblemsOf } from '../judging/verdict/problems/problems.ts';
import { type Failure, failuresOf } from './failures.ts';
import { idOfFailure } from './listed-failures.ts';
import { isSameCell } from './verification.ts';

/**
 * Returns the report with only its open failures, or nothing if there is none. With `fixes`, a failure that
 * the later report has too stays open.
 */
export function openIn(report: Report, later?: Report, settling: 'fixes' | 'all' = 'all'): Report[] {
  const isSettled = later ? settledBy(later, report, settling === 'all') : () => false;
  const closing: readonly ClientCell['state'][] =
    settling === 'all' ? ['works', 'breaks', 'not offered'] : ['works'];
  const hasRunAgain = (cell: ClientCell): boolean =>
    (later?.summary.clients ?? []).some((each) => isSameCell(cell, each) && closing.includes(each.state));
  const cases = report.cases
    .filter((each) => !failsAsExpected(each) && failuresOf(each).some((failure) => !isSettled(failure, each)))
    .map((each) => ({ ...each, evidence: each.evidence.filter(({ account }) => account) }));
  const clients = (report.summary.clients ?? []).filter(
    (cell) => cell.state === 'breaks' && !cell.case && !hasRunAgain(cell),
  );
  const summary = { ...report.summary, requirements: [], clients };
  return cases.length + clients.length > 0 ? [{ ...report, cases, summary }] : [];
}

/** Returns a predicate that says whether the later report has settled a failure of the earlier one. */
function settledBy(
  later: Report,
  report: Report,
  replaces: boolean,
): (failure: Failure, before: CaseResult) => boolean {
  const results = new Map(later.cases.map((result) => [nameOf(result), result]));
  const hasHeld = (id: string, before: CaseResult, passes = 1): boolean => {
    const now = results.get(nameOf(before));
    return changeOf({ id, test: nameOf(before), before, passes }, now ? [now] : []).state === 'fixed';
  };
  const { features, whyPartial } = assess(later);
  const ranAll = later.header.invocation.argv[0] === 'run' && whyPartial.length === 0;
  const absent = features.flatMap(({ feature, isAbsent }) => (isAbsent ? [feature] : []));
  return (failure, before) => {
    const { requirement = '', consequence } = failure;
    const now = results.get(nameOf(before));
    if (absent.includes(featureOf(requirement)) || absent.includes(featureOfResult(before))) return true;
    // Without a consequence nothing was decided. A case that a whole run lacks no longer exists.
    if (ranAll && (consequence === undefined || (now === undefined && !before.isDrawn))) return true;
    if (now === undefined) return false;

    const id = idOfFailure(failure);
    if (stillFails({ id }, now)) return replaces;
    if (!hasHeld(id, before)) return false;
    if (needsOtherCases(before)) return ranAll;
    // As in `verify`, the passes of all tests that have shown a failure count, unless it was intermittent.
    const passed = report.cases.filter((each) => stillFails({ id }, each) && hasHeld(id, each));
    const hasPassedEnough = !isIntermittent(before) && passed.length >= fewestPasses;
    return hasPassedEnough || hasHeld(id, before, passesNeeded(id, before));
  };
}

/** Returns the names of the tests with a problem that counts, as patterns of `--select` to run them again. */
export const failedCases = ({ cases }: Pick<Report, 'cases'>): string[] => [
  ...new Set(cases.filter((result) => openProblemsOf(result).length > 0).flatMap(testsToRepeat)),
];
