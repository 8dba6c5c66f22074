/** What the terminal says about a run with a baseline: what is new, what changed and what went away. */

import { caseName } from '../../runner/judging/case-result.ts';
import type { CaseResult } from '../../runner/result.ts';
import { harmless } from '../../wire/harmless.ts';
import { someOf } from '../finding-text.ts';
import { fixedAndNewLines, fixedRequirements } from '../fixed-and-new.ts';
import { type Baseline, type Comparison, compare, progressSince } from './baseline.ts';
import { isOfVerdict, keyOf } from './diagnoses.ts';
import { progressLines, progressText, totalProgress } from './named-checks.ts';
import { isNoLongerTested } from './tested-cases.ts';

const shownLines = 20;

/** The requirements that are fixed, and those with a new failure. */
export function baselineChanges(baseline: Baseline, results: readonly CaseResult[]): string[] {
  const byChance = baseline.failures.filter((row) => row.intermittent).map((row) => row.requirement);
  const known = baseline.failures
    .filter((row) => !isOfVerdict(row) && !byChance.includes(row.requirement))
    .flatMap(({ requirement, cases }) => cases.map((name) => ({ requirement, case: name })));
  const added = results.flatMap((result) => {
    const comparison = compare(baseline, result);
    if (comparison?.kind !== 'new' && comparison?.kind !== 'changed') return [];
    return comparison.failures
      .map(({ requirement }) => requirement)
      .filter((id) => !comparison.rows.some((row) => row.requirement === id));
  });
  const untested = [...new Set(results.filter(isNoLongerTested).map(({ caseId }) => caseId))];
  return [
    ...fixedAndNewLines(fixedRequirements(known, results), added),
    ...progressLines(totalProgress(results.map((result) => progressSince(baseline, result)))),
    ...(untested.length > 0
      ? [`No longer tested: ${someOf(untested)}. If that is intended, update the baseline.`]
      : []),
  ];
}

/** What is fixed and new, counts, then one line for each difference. */
export function comparisonText(baseline: Baseline, results: readonly CaseResult[], path: string): string {
  const compared = results.map((result) => ({ result, comparison: compare(baseline, result) }));
  const count = (kind: string): number =>
    compared.filter(({ comparison }) => comparison?.kind === kind).length;
  const lines = [
    ...compared.flatMap(({ result, comparison }) => differenceLines(baseline, result, comparison)),
    ...results
      .filter(isNoLongerTested)
      .map((result) => lineOf('skipped', result, result.reason ?? result.verdict)),
    ...compared.flatMap(({ result, comparison }) => {
      const progress = progressSince(baseline, result);
      const isBetter = comparison?.kind === 'known' && progress.hold.length > 0;
      return isBetter
        ? [lineOf('better', result, `${progressText(progress)}: ${someOf(progress.hold, 2)}`)]
        : [];
    }),
  ];
  const more = lines.length > shownLines ? [`  … and ${lines.length - shownLines} more in the report`] : [];
  const counts = `${count('known')} known, ${count('new')} new, ${count('changed')} with a changed cause, ${count('gone')} gone`;
  return [
    ...baselineChanges(baseline, results),
    `Failures compared with ${path}: ${counts}`,
    ...lines.slice(0, shownLines),
    ...more,
    '',
  ].join('\n');
}

const lineOf = (word: string, { caseId, axes }: CaseResult, text: string): string =>
  harmless(`  ${word.padEnd(8)}${caseName(caseId, axes)}: ${text}`);

function differenceLines(
  baseline: Baseline,
  result: CaseResult,
  comparison: Comparison | undefined,
): string[] {
  if (comparison === undefined) return [];
  const was = comparison.rows.map(keyOf).join(', ');
  if (comparison.kind === 'gone') return [lineOf('gone', result, was)];
  const now = comparison.failures?.map(keyOf).join(', ');
  if (comparison.kind === 'known')
    return now
      ? [lineOf('also', result, `${now}; not counted, because this model also fails with other seeds`)]
      : [];
  if (comparison.kind === 'changed') return [lineOf('changed', result, `now ${now}, before ${was}`)];
  const recorded = result.isDrawn ? undefined : baseline.checks?.[caseName(result.caseId, result.axes)];
  const further = comparison.failures
    .flatMap(({ checks }) => Object.entries(checks))
    .flatMap(([name, found]) => (recorded && recorded[name] !== found ? name : []));
  return [lineOf('new', result, `${now}${further.length > 0 ? ` (${someOf(further, 2)})` : ''}`)];
}
