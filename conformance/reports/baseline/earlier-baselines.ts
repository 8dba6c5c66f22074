/**
 * Converts the baseline of an earlier release of ktck when it is read, so that no other code needs to know
 * its form. The rows of version 1 did not say which problem of their requirement they stood for. At first it
 * had a row for each diagnosis of a requirement, and kept the failed checks of each test.
 */

import { type Baseline, type BaselineRow, idOfRow, isRowOfApi } from '../../judging/baseline.ts';
import type { Outcome } from '../../judging/problem.ts';
import { idOf } from '../../judging/result.ts';
import { replacedCases } from '../../runner/replaced-cases.ts';

type StoredRow = BaselineRow & { readonly diagnosis?: string };

export interface StoredBaseline extends Omit<Baseline, 'schemaVersion'> {
  readonly schemaVersion: 1 | 2;
  readonly failures: readonly StoredRow[];
}

/** The diagnoses of rows whose requirement was only the first one of their case. */
const formerOutcomes: readonly (readonly [RegExp, Outcome])[] = [
  [/^(crash|timeout)$/, 'crash'],
  [/^inconclusive not-read$/, 'unread'],
  [/^(inconclusive|untestable)\b/, 'undecided'],
];

/** Returns a row of version 1 in today's form, in which it accepts the same problems. */
export const upgradedRow = (row: BaselineRow): BaselineRow =>
  isRowOfApi(row) ? row : { ...row, harm: row.harm ?? 'any' };

/** Returns a baseline in today's form. Rows that differed only in their diagnosis become one. */
export function upgradedBaseline(stored: StoredBaseline): Baseline {
  if (stored.schemaVersion === 2) return { ...stored, schemaVersion: 2 };
  const { failures, tested, apiVersions } = stored;

  // The diagnoses `fail` and `untestable` have recorded that a test is skipped in some runs.
  const isOfSkip = ({ diagnosis, intermittent }: StoredRow): boolean =>
    intermittent === true && (diagnosis === 'fail' || diagnosis === 'untestable');
  const skipped = failures
    .filter(isOfSkip)
    .flatMap(({ cases = [] }) => cases.flatMap((name) => [name, idOf(name)]));

  const former = failures.filter((row) => row.diagnosis && !isOfSkip(row)).map(converted);
  const alike = Map.groupBy(former, (row) =>
    JSON.stringify([idOfRow(row), row.reason, row.issue, row.onPurpose]),
  );
  const joined = [...alike.values()].map((rows) => ({
    ...(rows.find(({ intermittent }) => intermittent) ?? rows[0]!),
    cases: [...new Set(rows.flatMap(({ cases }) => cases!))].sort(),
  }));
  return {
    schemaVersion: 2,
    failures: [...failures.filter(({ diagnosis }) => !diagnosis), ...joined].map(upgradedRow),
    ...(tested && { tested: tested.filter((name) => !skipped.includes(name)) }),
    ...(apiVersions && { apiVersions }),
  };
}

/** Drops the diagnosis of a row, and renames the cases that others have replaced. */
function converted({ diagnosis = '', requirement, cases = [], ...rest }: StoredRow): BaselineRow {
  const outcome = formerOutcomes.find(([pattern]) => pattern.test(diagnosis))?.[1];
  return {
    ...(outcome ? { outcome } : { requirement: requirement! }),
    ...rest,
    cases: cases.map((name) => replacedCases.get(idOf(name))?.result ?? name),
  };
}
