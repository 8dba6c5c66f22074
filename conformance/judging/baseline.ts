/**
 * A baseline lists the known problems of a subject, so that CI fails only for new ones. This file defines its
 * rows, and finds the row that accepts a problem. docs/guides/run-in-ci.md has the rules as a table.
 *
 * Source  spec/schemas/baseline.schema.json
 */

import { type RequirementId, requirementIds, requirements } from '../../spec/requirements/index.ts';
import {
  type Explanation,
  type Harm,
  type Identity,
  idOfProblem,
  isOutcome,
  type Problem,
} from './problem.ts';
import { type CaseResult, idOf, nameOf } from './result.ts';

/** One known problem: of a requirement, of an API, or an *outcome* of a whole test, such as a crash. */
export interface BaselineRow extends Explanation, Omit<Identity, 'harm'> {
  /**
   * `any` accepts every problem of the requirement or the outcome, as all rows in files of schema version 1
   * do.
   */
  readonly harm?: Harm | 'any';
  /** It occurs only in some runs, so a pass does not show that it is fixed. */
  readonly intermittent?: boolean;
  /** The names of its tests, such as `produce/acks[version=9]`. Without them it stands for all tests. */
  readonly cases?: readonly string[];
  /** The cases whose records the restart after the tests may lose. Without them it may lose any. */
  readonly writers?: readonly string[];
}

/** The versions of each API, such as `{ Produce: '3-9' }`. */
export type ApiVersions = Readonly<Record<string, string>>;

export interface Baseline {
  readonly schemaVersion: 2;
  readonly failures: readonly BaselineRow[];
  /** The tests that ran, so that a later run notices when one of them is skipped. */
  readonly tested?: readonly string[];
  /** By the name of a test that a row lists, how many parts it has left out. */
  readonly gaps?: Readonly<Record<string, number>>;
  /** The API versions that the subject advertised. */
  readonly apiVersions?: ApiVersions;
}

export const emptyBaseline: Baseline = { schemaVersion: 2, failures: [] };

/** The facts of a test by which a row finds it. */
export interface Listable extends Pick<CaseResult, 'isDrawn' | 'writers'> {
  /** Its case id with its parameter values. */
  readonly name: string;
}

export const listable = (result: CaseResult): Listable => ({
  ...result,
  name: nameOf(result),
});

/** Returns the requirement, the outcome or the API of a row. */
export const idOfRow = ({ requirement, outcome, api }: Explanation): string =>
  (requirement ?? outcome ?? api)!;

/** Whether the row stands for all that an API does wrong, and not for one problem. */
export const isRowOfApi = ({ requirement, outcome }: Explanation): boolean => !requirement && !outcome;

/** Finds the row that accepts a problem of a test. One that names the test is preferred. */
export function rowFor({ failures }: Baseline, problem: Problem, test: Listable): BaselineRow | undefined {
  const namesTest = ({ cases = [] }: BaselineRow): boolean =>
    cases.includes(test.name) || cases.includes(idOf(test.name));
  const hasWriters = ({ writers }: BaselineRow): boolean =>
    (test.writers ?? []).every((writer) => writers?.includes(idOf(writer)) ?? true);

  const rows = failures.filter((row) => records(row, problem) && hasWriters(row));
  return (
    rows.find(namesTest) ??
    rows.find((row) => coversOtherTest(row, problem, test)) ??
    failures.find(
      (row) => row.outcome === 'undecided' && namesTest(row) && coversWrongAnswer(row, problem),
    ) ??
    failures.find((row) => isRowOfApi(row) && isOfApi(problem, row.api!))
  );
}

/** Whether the row is about this problem, whichever tests it names. */
export function records(row: BaselineRow, problem: Problem): boolean {
  if (isRowOfApi(row) || idOfRow(row) !== idOfProblem(problem)) return false;
  if (row.harm === 'any' || problem.harm === 'undecided') return true;

  // A row that a user has written may omit fields, which then match any value. Without a `harm` it still
  // accepts no lost or changed data.
  const isWide = row.requirement !== undefined && row.harm === undefined;
  if (isWide && problem.kind === 'data') return false;
  const fits = (field: keyof Identity): boolean =>
    row[field] === problem[field] || (row[field] === undefined && (isWide || field === 'fault'));
  return (['clause', 'harm', 'fault', 'api', 'error'] as const).every(fits);
}

/**
 * Whether a row of the problem covers a test that it does not name. Any test may see a wrong answer. A
 * generated test reaches old bugs in new ways, but harmed data and outcomes need a row of its case.
 */
function coversOtherTest({ cases }: BaselineRow, { kind }: Problem, { name, isDrawn }: Listable): boolean {
  if (cases === undefined || kind === 'wrong-answer') return true;
  if (!isDrawn) return false;
  return kind === 'data' || isOutcome(kind) ? cases.some((each) => idOf(each) === idOf(name)) : true;
}

/** Files of schema version 1 list a test that has seen a wrong answer as `undecided`, with the harm `any`. */
const coversWrongAnswer = ({ harm }: BaselineRow, { kind }: Problem): boolean =>
  harm === 'any' && (kind === 'wrong-answer' || kind === 'overdue');

/** Whether the row of an API covers the problem. It covers no crash, and no harmed or unread data. */
function isOfApi({ kind, requirement = '', seenAt }: Problem, api: string): boolean {
  if (kind === 'data' || kind === 'crash' || kind === 'unread') return false;
  return seenAt === api || isAboutApi(requirement, api);
}

/** Whether the title of the requirement names the API. Its text may name many APIs that it is not about. */
const isAboutApi = (id: string, api: string): boolean =>
  new RegExp(`\\b${api}\\b`).test(requirements[id as RequirementId]?.title ?? '');

/** Returns the rows that name no test. */
export const wholeRowsOf = (baseline: Baseline | undefined): BaselineRow[] =>
  baseline?.failures.filter(({ cases }) => cases === undefined) ?? [];

/** Finds the row of the requirement, or else that of an API which its title names. */
export const rowOfRequirement = (rows: readonly Explanation[], id: string): Explanation | undefined =>
  rows.find(({ requirement }) => requirement === id) ??
  rows.find((row) => isRowOfApi(row) && isAboutApi(id, row.api!));

/** The requirements that have a row, or name an API that has one. */
export const requirementsOf = ({ failures }: Baseline): string[] =>
  requirementIds.filter((id) => rowOfRequirement(failures, id));

/** Returns what a report shows of a row. */
export function explanationOf(row: BaselineRow): Explanation {
  const { requirement, outcome, api, reason, issue, onPurpose } = row;
  return {
    ...(requirement ? { requirement } : outcome ? { outcome } : { api: api! }),
    reason,
    ...(issue !== undefined && { issue }),
    ...(onPurpose !== undefined && { onPurpose }),
  };
}
