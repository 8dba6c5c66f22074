/** What the terminal says about a run with a baseline: what is new, what changed and what went away. */

import { requirements } from '../../../spec/requirements/index.ts';
import {
  ofRequirement,
  progressLines,
  progressText,
  totalProgress,
} from '../../judging/diagnosis/named-checks.ts';
import type { CaseResult } from '../../judging/result.ts';
import { caseName, idOf } from '../../judging/result.ts';
import { harmless } from '../../wire/harmless.ts';
import { fixedAndNewLines, fixesOf } from '../fixed-and-new.ts';
import { someOf } from '../phrases.ts';
import { type Baseline, progressSince, seenBy } from './baseline.ts';
import { inWords, keyOf } from './diagnoses.ts';
import { lossKindsIn, unrecordedAmong } from './known-losses.ts';
import { isNoLongerTested } from './marked-result.ts';
import { type Comparison, compare, mayBeRace } from './result-comparison.ts';
import { wideRowLines } from './wide-rows.ts';

const shownLines = 20;
const noEarlierResult = 'the test had not finished when the baseline was written';

/** The requirements that are fixed, those with a new failure, and those that the run has not decided. */
export function baselineChanges(baseline: Baseline, results: readonly CaseResult[]): string[] {
  const byChance = baseline.failures.filter((row) => row.intermittent).map((row) => row.requirement);
  const drawn = new Set(results.filter(({ isDrawn }) => isDrawn).map(({ caseId }) => caseId));
  const known = baseline.failures
    .filter((row) => !byChance.includes(row.requirement))
    .flatMap((row) =>
      row.cases
        .filter((name) => !mayBeRace(baseline, row, name))
        .map((name) => ({ case: name, seen: seenBy(baseline, row, name) })),
    )
    .filter((each) => !each.seen.isEnding && !drawn.has(idOf(each.case)))
    .map((each) => ({
      ...each,
      isLoss: Object.values(ofRequirement(each.seen.failed, each.seen.requirement)).includes('lost'),
    }));
  const compared = results.map((result) => ({ result, comparison: compare(baseline, result) }));
  const added = compared.flatMap(({ comparison }) =>
    comparison?.kind === 'new' || comparison?.kind === 'changed'
      ? comparison.failures.filter(
          ({ requirement, cause }) =>
            cause || !comparison.rows.some((row) => row.requirement === requirement),
        )
      : [],
  );
  const undecided = compared.flatMap(({ result, comparison }) => {
    if (comparison?.kind === 'unrecorded')
      return comparison.failures.map(({ requirement }) => ({ requirement, cause: noEarlierResult }));
    if (comparison?.kind !== 'undecided') return [];
    const ids =
      comparison.rows.length > 0 ? comparison.rows.map((row) => row.requirement) : [result.reqs[0]!];
    return ids.map((requirement) => ({ requirement, cause: comparison.why }));
  });
  const idle = (baseline.wholeRows ?? [])
    .flatMap(({ requirement }) => requirement ?? [])
    .filter((id) => !(id in requirements));
  const untested = [...new Set(results.filter(isNoLongerTested).map(({ caseId }) => caseId))];
  return [
    ...fixedAndNewLines(fixesOf(known, results), added, undecided),
    ...(idle.length > 0 ? [`These rows name no requirement, and have no effect: ${someOf(idle)}.`] : []),
    ...wideRowLines(baseline, results),
    ...progressLines(totalProgress(results.map((result) => progressSince(baseline, result)))),
    ...(untested.length > 0
      ? [`No longer tested: ${someOf(untested)}. If that is intended, update the baseline.`]
      : []),
  ];
}

/**
 * Describes a run against its baseline: what is fixed and new, the counts, and one line for each difference.
 */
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
  const open = count('undecided') + count('unrecorded');
  const counts = `${count('known')} known, ${count('new')} new, ${count('changed')} with a changed cause, ${count('gone')} gone${open > 0 ? `, ${open} undecided` : ''}${count('chance') > 0 ? `, ${count('chance')} found by chance` : ''}`;
  return [
    ...baselineChanges(baseline, results),
    `Failures compared with ${path}: ${counts}`,
    ...lines.slice(0, shownLines),
    ...more,
    '',
  ].join('\n');
}

/** Formats one difference: a word such as `new`, the test, and a text. */
const lineOf = (word: string, { caseId, axes }: CaseResult, text: string): string =>
  harmless(`  ${word.padEnd(8)}${caseName(caseId, axes)}: ${text}`);

/** Describes how one result differs from the baseline. A known failure gets no line. */
function differenceLines(
  baseline: Baseline,
  result: CaseResult,
  comparison: Comparison | undefined,
): string[] {
  if (comparison === undefined || comparison.kind === 'known') return [];
  if (comparison.kind === 'undecided') return [lineOf('open', result, comparison.why)];
  const was = comparison.rows.map(keyOf).join(', ');
  if (comparison.kind === 'gone') return [lineOf('gone', result, was)];
  const now = comparison.failures.map(inWords).map(keyOf).join(', ');
  if (comparison.kind === 'chance') return [lineOf('chance', result, `${now}; ${comparison.why}`)];
  if (comparison.kind === 'unrecorded') return [lineOf('open', result, `${now}; ${noEarlierResult}`)];
  if (comparison.kind === 'changed') return [lineOf('changed', result, `now ${now}, before ${was}`)];
  const recorded = result.isDrawn ? undefined : baseline.checks?.[caseName(result.caseId, result.axes)];
  const further = comparison.failures
    .flatMap(({ checks }) => Object.entries(checks))
    .flatMap(([name, found]) => (recorded && recorded[name] !== found ? name : []));
  const kinds = unrecordedAmong(baseline, lossKindsIn(result));
  const details = [...further, ...kinds];
  return [lineOf('new', result, `${now}${details.length > 0 ? ` (${someOf(details, 2)})` : ''}`)];
}
