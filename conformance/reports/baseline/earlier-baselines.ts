/**
 * Converts the baseline of an earlier release of ktck when it is read, so that no other code needs to know
 * these forms.
 */
import { replacedCases } from '../../runner/replaced-cases.ts';
import type { Baseline, BaselineRow } from './baseline.ts';
import { type Failure, isOfVerdict } from './diagnoses.ts';

/** Converts a baseline of an earlier release to the current cases and diagnoses. */
export function upgradedBaseline(baseline: Baseline): Baseline {
  const failures = baseline.failures.flatMap(withCurrentCases).map(withPattern);
  // Without `tested`, only the cases that failed are known to have run.
  const applicable = baseline.tested ? [] : failures.flatMap(({ cases }) => cases);
  return { ...baseline, failures, ...(applicable.length > 0 && { applicable }) };
}

/**
 * Adds a pattern to a row with a diagnosis of an earlier release, so that it matches the current form. That
 * diagnosis had only its first part, unless it named an error code, and many error codes were compared with
 * `equals`.
 */
export function withPattern<Row extends Failure>(row: Row): Row {
  const { diagnosis } = row;
  if (!/^[a-z-]+$/.test(diagnosis)) return row;
  const how = diagnosis === 'equals' ? '(equals|is-error)' : diagnosis;
  const what = diagnosis === 'is-error' || diagnosis === 'is-one-of-errors' ? '[a-z]' : '';
  return { ...row, pattern: new RegExp(`^${how} ${what}`) };
}

/**
 * Renames the replaced cases in a row. Each gets a row of its own, because its cell describes the same bug in
 * another way.
 */
function withCurrentCases(row: BaselineRow): BaselineRow[] {
  const kept = row.cases.filter((name) => !replacedCases.has(name.split('[')[0]!));
  if (kept.length === row.cases.length) return [row];
  const moved = row.cases
    .flatMap((name) => replacedCases.get(name.split('[')[0]!) ?? [])
    .map(({ result, diagnosis }) => ({
      ...row,
      ...(diagnosis && !isOfVerdict(row) && { diagnosis }),
      cases: [result],
    }));
  return kept.length > 0 ? [{ ...row, cases: kept }, ...moved] : moved;
}
