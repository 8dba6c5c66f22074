/**
 * A stored report has fields that are only derived from its other fields, for readers of the JSON. This file
 * removes them when a report is read, so that they are derived anew. Earlier releases have kept some facts
 * only in these fields, and those are recovered first.
 *
 * Shape   pure functions.
 */

import { type Baseline, type BaselineRow, emptyBaseline } from '../../conformance/judging/baseline.ts';
import type { Explanation } from '../../conformance/judging/problem.ts';
import type { Header, Report } from '../../conformance/judging/report.ts';
import type { Attempt, CaseResult } from '../../conformance/judging/result.ts';
import { nameOf } from '../../conformance/judging/result.ts';
import { isSkipped } from '../../conformance/judging/verdict/first-tests.ts';
import { upgradedRow } from '../../conformance/reports/baseline/earlier-baselines.ts';
import type { StoredResult } from '../../conformance/reports/result-fields.ts';

type StoredBaselineFacts = Omit<NonNullable<Header['baseline']>, 'content'> & {
  readonly content?: Baseline;
  readonly wholeRows?: readonly Explanation[];
};

/** Returns the report with only the facts of its tests, and with the content of its baseline. */
export function withoutDerivedFields(report: Report): Report {
  const stored = report.cases as readonly StoredResult[];
  const cases = stored.map(factsOf);
  if (report.header.baseline === undefined) return { ...report, cases };

  const { wholeRows = [], content, ...facts }: StoredBaselineFacts = report.header.baseline;
  const baseline = { ...facts, content: content ?? formerBaseline(stored, wholeRows) };
  return { ...report, header: { ...report.header, baseline }, cases };
}

/**
 * Removes the derived fields of a result, and restores its own verdict. Earlier releases of ktck stored the
 * verdict `inconclusive` for a test that saw a wrong answer, and kept the original verdict in `ownVerdict`.
 */
function factsOf(stored: StoredResult): CaseResult {
  const { expectation: _expectation, baselineRow: _row, explanations: _rows, ownVerdict, ...result } = stored;
  const { otherAttempts, replaces } = result;
  return {
    ...withoutAttribution(result),
    verdict: ownVerdict ?? result.verdict,
    ...(otherAttempts && { otherAttempts: otherAttempts.map(withoutAttribution) }),
    ...(replaces && { replaces: withoutAttribution(replaces) }),
  };
}

function withoutAttribution<Any extends Attempt>({
  attribution: _,
  ...attempt
}: Any & { attribution?: string }): Any {
  return attempt as unknown as Any;
}

/**
 * Rebuilds the baseline (the list of known failures) of an old report, which does not contain it but notes
 * the matching rows in each result. `wholeRows` are the rows that apply to all tests.
 */
function formerBaseline(results: readonly StoredResult[], wholeRows: readonly Explanation[]): Baseline {
  const rowsOfTests = results.flatMap((result) =>
    formerRows(result).map((row): BaselineRow => ({ ...row, cases: [nameOf(result)] })),
  );
  const skipped = results.filter((result) => isSkipped(result) && result.expectation === 'new');
  return {
    ...emptyBaseline,
    failures: [...wholeRows, ...rowsOfTests].map(upgradedRow),
    tested: skipped.map(nameOf),
  };
}

/** Returns the rows that have covered the failures of a test. The first releases have kept only one text. */
function formerRows({
  expectation,
  baselineRow,
  explanations,
  checks,
  verdict,
}: StoredResult): Explanation[] {
  if (explanations)
    return explanations.map(({ api: _api, ...row }) => row).filter((row) => row.requirement ?? row.outcome);
  if (baselineRow === undefined || expectation !== 'expected') return [];

  const reason = baselineRow;
  const violated = new Set(checks.flatMap((check) => (check.verdict === 'fail' ? check.req : [])));
  const outcome = verdict === 'inconclusive' ? 'undecided' : 'crash';
  return [
    ...[...violated].map((requirement) => ({ requirement, reason })),
    ...(verdict === 'fail' ? [] : [{ outcome, reason } as const]),
  ];
}
