/**
 * Says which rows of a baseline have covered a loss without naming its kind, so that they cover others too.
 */
import type { CaseResult } from '../../judging/result.ts';
import { isRandomScenario } from '../../judging/verdict/comparison.ts';
import { someOf } from '../phrases.ts';
import type { Baseline } from './baseline.ts';
import { coveringRow } from './covering-row.ts';
import { failuresOf, keyOf } from './diagnoses.ts';
import { coversEveryKind, harmsData, lossKindsOf } from './known-losses.ts';
import { coveringWholeRow } from './whole-rows.ts';

/**
 * Returns one line for each such row that a run has used. The row of a fixed case is none, because its case
 * has only one kind of fault.
 */
export function wideRowLines(baseline: Baseline, results: readonly CaseResult[]): string[] {
  const lines = results.flatMap((result) =>
    failuresOf(result)
      .filter(harmsData)
      .flatMap((failure) => {
        if (coveringWholeRow(baseline.wholeRows, failure))
          return `The row ${failure.requirement} lists no cases, so it covers every kind of loss in every test.`;

        const row = isRandomScenario(result) ? coveringRow(baseline, failure, result) : undefined;
        if (row === undefined || !coversEveryKind(baseline, row)) return [];
        const advice = lossKindsOf(failure, result).length > 0 ? ' Update the baseline to narrow it.' : '';
        return `The row "${keyOf(row)}" covers every kind of loss in ${someOf(row.cases, 2)}.${advice}`;
      }),
  );
  return [...new Set(lines)];
}
