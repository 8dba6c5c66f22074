/**
 * Known failures: compares results with a baseline, and changes the baseline to the results.
 *
 * Shape   pure functions. A row has a requirement, a diagnosis, a reason, and the exact names of the cases that fail in this way, so that a
 *         row never covers a failure that nobody has seen.
 */
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { caseName } from '../../runner/case-result.ts';
import type { CaseResult, CheckResult, Verdict } from '../../runner/result.ts';
import { tooLittleEvidence } from '../../runner/verdicts.ts';

/** What failed: the requirement, and a stable code of how. */
export interface Failure {
  readonly requirement: string;
  readonly diagnosis: string;
}

/** One known failure with its cases. */
export interface BaselineRow extends Failure {
  readonly reason: string;
  readonly issue?: string;
  /** Names with axis values, such as `produce/acks[version=9]`. */
  readonly cases: readonly string[];
}

/** The content of a baseline file. */
export interface Baseline {
  readonly schemaVersion: 1;
  readonly failures: readonly BaselineRow[];
}

/** What a result is, compared with the baseline. */
export type Comparison =
  | { readonly kind: 'known'; readonly rows: readonly BaselineRow[] }
  | { readonly kind: 'gone'; readonly rows: readonly BaselineRow[] }
  /** `rows` are the failures that were expected in place of these. */
  | {
      readonly kind: 'new' | 'changed';
      readonly rows: readonly BaselineRow[];
      readonly failures: readonly Failure[];
    };

const endings: readonly Verdict[] = ['crash', 'timeout', 'inconclusive'];

/** The failures of a result that a baseline may hold: everything that makes the exit code 1 or 2, except faults of ktck and of adapters. */
export function failuresOf({ verdict, checks, reqs, reason }: CaseResult): Failure[] {
  if (verdict === 'fail') {
    const failed = checks.filter((check) => check.verdict === 'fail');
    const all = failed.map((check) => ({ requirement: check.req, diagnosis: diagnosisOf(check) }));
    return [...new Map(all.map((failure) => [keyOf(failure), failure])).values()];
  }
  const counts = endings.includes(verdict) || reason?.startsWith(tooLittleEvidence);
  return counts ? [{ requirement: reqs[0]!, diagnosis: verdict }] : [];
}

/** Another error code is another cause; other values may differ in every run. */
const diagnosisOf = ({ diag, actual = '' }: CheckResult): string =>
  /^-?\d+ [A-Z_]+$/.test(actual) ? `${diag} ${actual}` : diag;

/** One text for a failure. */
export const keyOf = ({ requirement, diagnosis }: Failure): string => `${requirement} ${diagnosis}`;

/** Compares one result; `undefined` if neither the result nor the baseline has a failure, if the case could not run, or if it shows a known fault. */
export function compare(baseline: Baseline, result: CaseResult): Comparison | undefined {
  if (result.knownFault) return undefined;
  const name = caseName(result.caseId, result.axes);
  const rows = baseline.failures.filter(({ cases }) => cases.includes(name));
  const failures = failuresOf(result);
  if (failures.length === 0) {
    const gone = rows.filter((row) => !hasMoved(row, result));
    const isGone = gone.length > 0 && (result.verdict === 'pass' || result.verdict === 'warn');
    return isGone ? { kind: 'gone', rows: gone } : undefined;
  }
  const unknown = failures.filter((failure) => !rows.some((row) => covers(row, failure, result)));
  if (unknown.length === 0) return { kind: 'known', rows };
  const present = new Set(failures.map(keyOf));
  const replaced = rows.filter((row) => !present.has(keyOf(row)));
  return { kind: replaced.length > 0 ? 'changed' : 'new', rows: replaced, failures: unknown };
}

/**
 * Whether the rule of a row no longer counts in this result because the specification has moved it: to a SHOULD, to a profile that is not
 * claimed, or into a requirement of its own. The subject has not changed then, so the run must not fail.
 */
function hasMoved({ requirement, diagnosis }: Failure, { checks, reqs }: CaseResult): boolean {
  if ((endings as readonly string[]).includes(diagnosis)) return false;
  const own = checks.filter(({ req }) => req === requirement);
  const isUnclaimed = own.length > 0 && own.every(({ verdict }) => verdict === 'inapplicable');
  const isRelaxed = (requirements[requirement as RequirementId]?.level ?? 'MUST') !== 'MUST';
  const isSplit = checks.some(({ req, diag }) => diag !== 'held' && wasPartOf(req, requirement));
  return isUnclaimed || isRelaxed || isSplit || !reqs.includes(requirement);
}

const wasPartOf = (part: string, whole: string): boolean =>
  requirements[part as RequirementId]?.splitFrom?.includes(whole) ?? false;

/** An early end of a case is counted against one of its requirements, which changes when requirements move. */
function covers(row: Failure, failure: Failure, result: CaseResult): boolean {
  if (row.diagnosis !== failure.diagnosis) return false;
  if (row.requirement === failure.requirement || wasPartOf(failure.requirement, row.requirement)) return true;
  const isEarlyEnd = ({ checkId, req }: CheckResult): boolean =>
    req === failure.requirement && checkId.endsWith('#unexpected');
  return result.verdict !== 'fail' || result.checks.some(isEarlyEnd);
}

const expectations = { known: 'expected', gone: 'stale', new: 'new', changed: 'unexpected' } as const;

/** The result as reports show it, with its expectation. */
export function marked(baseline: Baseline, result: CaseResult): CaseResult {
  const comparison = compare(baseline, result);
  if (comparison === undefined) return result;
  const [row] = comparison.rows;
  return {
    ...result,
    expectation: expectations[comparison.kind],
    ...(row ? { baselineRow: `${keyOf(row)}: ${row.reason}` } : {}),
  };
}

/** How a baseline is changed. */
export interface Change {
  readonly results: readonly CaseResult[];
  /** Whether the suite still has a case. */
  readonly exists: (caseId: string) => boolean;
  /** The reason for new failures; without it none is added. */
  readonly reason?: string;
}

/** Removes failures that went away, and adds new ones if there is a reason for them. Cases that did not run keep their rows. */
export function changed(baseline: Baseline, { results, exists, reason }: Change): Baseline {
  const decided = new Map(
    results.filter(isDecided).map((result) => [caseName(result.caseId, result.axes), failuresOf(result)]),
  );
  const stays = (row: BaselineRow, name: string): boolean =>
    exists(name.split('[', 1)[0]!) &&
    (decided.get(name)?.some((failure) => keyOf(failure) === keyOf(row)) ?? true);
  const kept = baseline.failures.map((row) => ({
    ...row,
    cases: row.cases.filter((name) => stays(row, name)),
  }));
  const covered = new Set(kept.flatMap((row) => row.cases.map((name) => `${name} ${keyOf(row)}`)));
  const rows = new Map(kept.map((row) => [`${keyOf(row)} ${row.reason} ${row.issue ?? ''}`, row]));
  for (const [name, failures] of reason === undefined ? [] : decided) {
    for (const failure of failures.filter((each) => !covered.has(`${name} ${keyOf(each)}`))) {
      const key = `${keyOf(failure)} ${reason} `;
      const row = rows.get(key) ?? { ...failure, reason: reason!, cases: [] };
      rows.set(key, { ...row, cases: [...row.cases, name] });
    }
  }
  const failures = [...rows.values()]
    .filter(({ cases }) => cases.length > 0)
    .map((row) => ({ ...row, cases: [...new Set(row.cases)].sort() }))
    .sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
  return { schemaVersion: 1, failures };
}

/** A case that could not run, or that ktck or an adapter broke, says nothing about the failure. A known fault needs no row. */
const isDecided = (result: CaseResult): boolean =>
  result.verdict === 'pass' ||
  result.verdict === 'warn' ||
  (failuresOf(result).length > 0 && !result.knownFault);

/** Each case with a failure, as one line: what a change adds or removes. */
export const linesOf = ({ failures }: Baseline): string[] =>
  failures.flatMap((row) => row.cases.map((name) => `${keyOf(row)}  ${name}`));
