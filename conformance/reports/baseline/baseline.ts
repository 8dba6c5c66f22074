/**
 * Known failures: compares results with a baseline, and changes the baseline to the results.
 *
 * Shape   pure functions. A row has a requirement, a diagnosis, a reason, and the exact names of the cases that
 *         fail in this way. Only where chance decides which case meets a fault does it cover other cases.
 */
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { isIntermittent, showsWrongData } from '../../runner/attempts.ts';
import { caseName } from '../../runner/case-result.ts';
import type { CaseResult } from '../../runner/result.ts';
import {
  type Failure,
  type FoundFailure,
  failuresOf,
  hasDiagnosis,
  isOfVerdict,
  isWorseThan,
  keyOf,
} from './diagnoses.ts';

/** One known failure with its cases. */
export interface BaselineRow extends Failure {
  readonly reason: string;
  readonly issue?: string;
  /** It occurs only in some runs, so a pass does not show that it is gone. */
  readonly intermittent?: boolean;
  /** Names with axis values, such as `produce/acks[version=9]`. */
  readonly cases: readonly string[];
}

/** The content of a baseline file. */
export interface Baseline {
  readonly schemaVersion: 1;
  /** Of the runs that it records. */
  readonly seeds?: readonly number[];
  readonly failures: readonly BaselineRow[];
  /** Not in the file; see `forSeed`. */
  readonly isOfOtherSeeds?: true;
}

/**
 * The baseline for a run with this seed. Which faults of a broken mechanism a history meets depends on the seed.
 * So with a new one, a model that is known to fail counts only if it finds wrong records or offsets, or a crash.
 */
export const forSeed = (baseline: Baseline, seed: number): Baseline =>
  baseline.seeds?.includes(seed) === false ? { ...baseline, isOfOtherSeeds: true } : baseline;

/** What a result is, compared with the baseline. */
export type Comparison =
  /** `failures` are those that no row has, in a model that fails anyway. */
  | { readonly kind: 'known'; readonly rows: readonly BaselineRow[]; readonly failures?: readonly Failure[] }
  | { readonly kind: 'gone'; readonly rows: readonly BaselineRow[] }
  /** `rows` are the failures that were expected in place of these. */
  | {
      readonly kind: 'new' | 'changed';
      readonly rows: readonly BaselineRow[];
      readonly failures: readonly Failure[];
    };

/** Compares one result; `undefined` if neither the result nor the baseline has a failure, if the case could not run, or if it shows a known fault. */
export function compare(baseline: Baseline, result: CaseResult): Comparison | undefined {
  if (result.knownFault) return undefined;
  const name = caseName(result.caseId, result.axes);
  const rows = baseline.failures.filter(({ cases }) => cases.includes(name));
  const failures = failuresOf(result);
  if (failures.length === 0) {
    const gone = rows.filter((row) => !result.isDrawn && !mayRecur(row, result) && !hasMoved(row, result));
    const isGone = gone.length > 0 && (result.verdict === 'pass' || result.verdict === 'warn');
    return isGone ? { kind: 'gone', rows: gone } : undefined;
  }
  // Of the versions of a case that all violate a requirement, the first to run may get another error.
  const coversAsSibling = (row: BaselineRow, failure: FoundFailure): boolean =>
    isOfCase(row, result) &&
    covers(row, failure) &&
    rows.some((own) => isSameRule(own, failure)) &&
    isMinor(failure, result);
  const covering = failures.map(
    (failure) =>
      rows.find((row) => covers(row, failure)) ??
      baseline.failures.find((row) => coversAsSibling(row, failure) || coversByChance(row, failure, result)),
  );
  const unknown = failures.filter((_, at) => covering[at] === undefined);
  if (unknown.length === 0) return { kind: 'known', rows: covering.filter((row) => row !== undefined) };
  const ofModel =
    result.isDrawn && baseline.isOfOtherSeeds ? baseline.failures.filter((row) => isOfCase(row, result)) : [];
  if (ofModel.length > 0 && unknown.every((failure) => isMinor(failure, result)))
    return { kind: 'known', rows: ofModel, failures: unknown };
  const replaced = result.isDrawn ? [] : rows.filter((row) => !covering.includes(row));
  return { kind: replaced.length > 0 ? 'changed' : 'new', rows: replaced, failures: unknown };
}

/**
 * Whether the rule of a row no longer counts in this result because the specification has moved it: to a SHOULD, to a profile that is not
 * claimed, or into a requirement of its own. The subject has not changed then, so the run must not fail.
 */
function hasMoved(row: Failure, { checks, reqs }: CaseResult): boolean {
  if (isOfVerdict(row)) return false;
  const { requirement } = row;
  const own = checks.filter(({ req }) => req === requirement);
  const isUnclaimed = own.length > 0 && own.every(({ verdict }) => verdict === 'inapplicable');
  const isRelaxed = (requirements[requirement as RequirementId]?.level ?? 'MUST') !== 'MUST';
  const isSplit = checks.some(({ req, diag }) => diag !== 'held' && wasPartOf(req, requirement));
  return isUnclaimed || isRelaxed || isSplit || !reqs.includes(requirement);
}

const wasPartOf = (part: string, whole: string): boolean =>
  requirements[part as RequirementId]?.splitFrom?.includes(whole) ?? false;

/** An early end of a case is counted against one of its requirements, which changes when requirements move. */
const covers = (row: Failure, failure: FoundFailure): boolean =>
  hasDiagnosis(row, failure) && (failure.isEnding || isSameRule(row, failure));

const isSameRule = (row: Failure, { requirement }: Failure): boolean =>
  row.requirement === requirement || wasPartOf(requirement, row.requirement);

const idOf = (name: string): string => name.split('[', 1)[0]!;

const isOfCase = ({ cases }: BaselineRow, { caseId }: CaseResult): boolean =>
  cases.some((name) => idOf(name) === caseId);

const isMinor = (failure: Failure, { checks }: CaseResult): boolean =>
  !isOfVerdict(failure) &&
  !checks.some((check) => check.req === failure.requirement && showsWrongData(check));

/** Whether the row covers the failure of a case that it does not name. */
function coversByChance(row: BaselineRow, failure: FoundFailure, result: CaseResult): boolean {
  const { isDrawn, ending, checks } = result;
  const isOwnCase = isOfCase(row, result);
  // A race in the creation of topics, or one that ends the broker, hits any case.
  const hitsAnyCase = isOfVerdict(failure) && (ending?.cause === 'no-topic' || ending?.isRace === true);
  if (row.intermittent && (isOwnCase || hitsAnyCase) && covers(row, failure)) return true;
  if (!isDrawn) return false;
  if (failure.isEnding) return hasDiagnosis(row, failure) && (isOwnCase || !isOfVerdict(failure));
  // Each history meets a violated requirement in another way.
  const basic = [
    ...(requirements[failure.requirement as RequirementId]?.followsFrom ?? []),
    ...checks.filter(({ req }) => req === failure.requirement).map(({ followsFrom }) => followsFrom),
  ];
  return (
    !isOfVerdict(row) &&
    !isWorseThan(row, failure) &&
    (isSameRule(row, failure) || basic.includes(row.requirement))
  );
}

/** Whether the row is marked as intermittent, or an attempt that does not count has shown its failure. */
const mayRecur = (row: BaselineRow, result: CaseResult): boolean =>
  row.intermittent === true ||
  (result.otherAttempts ?? [])
    .flatMap((each) => failuresOf({ ...result, ...each }))
    .some((each) => covers(row, each));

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
  /** Marks the new failures, and those that did not occur, as intermittent. */
  readonly intermittent?: boolean | undefined;
}

/** Removes failures that went away, and adds new ones if there is a reason for them. Cases that did not run keep their rows. */
export function changed(baseline: Baseline, { results, exists, reason, intermittent }: Change): Baseline {
  const decided = new Map(
    results.filter(isDecided).map((result) => [caseName(result.caseId, result.axes), result]),
  );
  const violated = new Set([...decided.values()].flatMap(failuresOf).map(({ requirement }) => requirement));
  const stays = (row: BaselineRow, result: CaseResult): boolean =>
    mayRecur(row, result) ||
    failuresOf(result).some((failure) => isRowOf(row, failure)) ||
    // Another seed may meet it again.
    (result.isDrawn === true && (reason !== undefined || violated.has(row.requirement)));
  const rows = new Map<string, BaselineRow>();
  const add = ({ cases: _cases, ...row }: BaselineRow, name: string): void => {
    const key = `${keyOf(row)} ${row.reason} ${row.issue} ${row.intermittent}`;
    rows.set(key, { ...row, cases: [...(rows.get(key)?.cases ?? []), name] });
  };
  for (const row of baseline.failures)
    for (const name of row.cases.filter((each) => exists(idOf(each)))) {
      const result = decided.get(name);
      if (result === undefined || stays(row, result)) add(row, name);
      else if (intermittent) add({ ...row, intermittent }, name);
    }
  for (const [name, result] of reason === undefined ? [] : decided) {
    const own = baseline.failures.filter(({ cases }) => cases.includes(name));
    const mark = (intermittent || isIntermittent(result)) && { intermittent: true };
    for (const failure of failuresOf(result).filter((each) => !own.some((row) => isRowOf(row, each))))
      add(
        {
          requirement: failure.requirement,
          diagnosis: failure.diagnosis,
          reason: reason!,
          ...mark,
          cases: [],
        },
        name,
      );
  }
  const failures = [...rows.values()]
    .map((row) => ({ ...row, cases: [...new Set(row.cases)].sort() }))
    .sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
  return { schemaVersion: 1, failures };
}

const isRowOf = (row: Failure, failure: FoundFailure): boolean =>
  row.requirement === failure.requirement && hasDiagnosis(row, failure);

/** A case that could not run, or that ktck or an adapter broke, says nothing about the failure. A known fault needs no row. */
const isDecided = (result: CaseResult): boolean =>
  result.verdict === 'pass' ||
  result.verdict === 'warn' ||
  (failuresOf(result).length > 0 && !result.knownFault);

/** Each case with a failure, as one line: what a change adds or removes. */
export const linesOf = ({ failures }: Baseline): string[] =>
  failures.flatMap((row) =>
    row.cases.map((name) => `${keyOf(row)}  ${name}${row.intermittent ? ' (intermittent)' : ''}`),
  );
