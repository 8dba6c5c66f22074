/** Writes the comparison with a baseline into the fields of a result, and removes it again. */

import { hasFailed } from '../../judging/attempts.ts';
import type { CaseResult, Explanation } from '../../judging/result.ts';
import { isSkipped } from '../../judging/verdict/first-tests.ts';
import { withoutRequiredGaps, withRequiredGap } from '../../judging/verdict/result-gaps.ts';
import { type Baseline, recordedFor } from './baseline.ts';
import { coveringRow } from './covering-row.ts';
import { failuresOf, isOfUnreadable, keyOf } from './diagnoses.ts';
import { lossKindsIn, unrecordedAmong } from './known-losses.ts';
import { withNewChecks } from './new-checks.ts';
import { compare } from './result-comparison.ts';

const expectations = {
  known: 'expected',
  chance: 'expected',
  undecided: 'expected',
  gone: 'stale',
  new: 'new',
  changed: 'unexpected',
  unrecorded: 'unexpected',
} as const;

/** Compares the result with the baseline, and marks it with its expectation and its row. */
export function marked(baseline: Baseline, stored: CaseResult): CaseResult {
  const result = unmarked(stored);
  const comparison = compare(baseline, result);
  if (comparison === undefined || (comparison.kind === 'undecided' && !hasFailed(result))) return result;

  const [row] = comparison.rows;
  const explanations = failuresOf(result).flatMap((failure): Explanation[] => {
    const covering = coveringRow(baseline, failure, result);
    if (covering === undefined) return [];
    const { api, reason, issue, onPurpose } = covering;
    const optional = { ...(api && { api }), ...(issue && { issue }), ...(onPurpose && { onPurpose }) };
    const kind = isOfUnreadable(failure) && { isUnreadable: true };
    return [{ requirement: failure.requirement, reason, ...optional, ...kind }];
  });
  return {
    ...(comparison.kind === 'undecided' ? withRequiredGap(result, 'not-occurred', comparison.why) : result),
    checks: withNewChecks(
      result,
      'failures' in comparison ? comparison.failures : [],
      recordedFor(baseline, result),
      unrecordedAmong(baseline, lossKindsIn(result)),
    ),
    ...(explanations.length > 0 && { explanations }),
    expectation: expectations[comparison.kind],
    ...(comparison.kind === 'unrecorded' && { isUnrecorded: true }),
    ...(row ? { baselineRow: `${keyOf(row)}: ${row.reason}` } : {}),
    ...(comparison.kind === 'chance' && {
      isFoundByChance: true,
      baselineRow: `found by chance: ${comparison.why}`,
    }),
  };
}

/** Whether a baseline has marked the result as one of a case that can no longer run. */
export const isNoLongerTested = (result: CaseResult): boolean =>
  isSkipped(result) && result.expectation === 'new' && result.ending?.cause !== 'too-little-evidence';

/** Removes the marks of a baseline. The result of a continued run may have been compared with another one. */
function unmarked(stored: CaseResult): CaseResult {
  const { isUnrecorded: _unrecorded, isFoundByChance: _chance, ...compared } = stored;
  const { baselineRow, explanations: _explanations, ...result } = compared;
  const rest = withoutRequiredGaps(result);
  if (isNoLongerTested(result))
    return { ...rest, expectation: result.verdict === 'inapplicable' ? 'expected' : 'unexpected' };
  if (baselineRow === undefined) return result;
  return {
    ...(hasFailed(result) ? rest : result),
    expectation: result.verdict === 'pass' ? 'expected' : 'unexpected',
  };
}
