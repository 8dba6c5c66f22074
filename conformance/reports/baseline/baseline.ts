/**
 * The content of a baseline, which lists the known failures of a subject, and what it has recorded about a
 * test.
 *
 * Shape   a row has a requirement, a diagnosis, a reason, and the exact names of the cases that fail in this
 *         way. spec/schemas/baseline.schema.json describes the file.
 */

import { requirementIds } from '../../../spec/requirements/index.ts';
import { type CheckProgress, type FailedChecks, progressOf } from '../../judging/diagnosis/named-checks.ts';
import type { CaseResult, Explanation } from '../../judging/result.ts';
import { caseName, idOf } from '../../judging/result.ts';
import type { Conditions, SeenFailure } from '../../judging/verdict/comparison.ts';
import { type Failure, failuresOf, isCause, isOfVerdict } from './diagnoses.ts';
import type { ApiVersions } from './dropped-versions.ts';
import { wholeRowOf } from './whole-rows.ts';

/** One known failure with its cases. */
export interface BaselineRow extends Failure, Omit<Explanation, 'requirement'> {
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
  /** In the file they are the first of `failures`. */
  readonly wholeRows?: readonly Explanation[];
  /** The failed checks of each listed case. */
  readonly checks?: Readonly<Record<string, FailedChecks>>;
  readonly conditions?: Readonly<Record<string, Conditions>>;
  /** See tested-cases.ts. */
  readonly tested?: readonly string[];
  /** Not in the file: the cases that applied to the subject, by default the tested ones. */
  readonly applicable?: readonly string[];
  /** Not in the file: a failure is new even if its test is not in `tested`. */
  readonly coversAllTests?: true;
  /** What the subject advertised. */
  readonly apiVersions?: ApiVersions;
}

/** Whether an entry of `tested` names this test. A case that could not start has no axis values. */
export function standsFor(name: string, { caseId, axes }: CaseResult): boolean {
  const own = caseName(caseId, axes);
  return name === caseId || name === own || idOf(name) === own;
}

/** Returns what the baseline has recorded about the failure of the row in one of its cases. */
export function seenBy({ checks, conditions }: Baseline, row: BaselineRow, name: string): SeenFailure {
  const failed = checks?.[name] ?? {};
  const isEnding = isOfVerdict(row) || (isCause(row) && row.requirement in failed);
  return { ...conditions?.[name], requirement: row.requirement, isEnding, failed };
}

/** Returns the failed checks that the baseline has recorded for this test. */
export const recordedFor = ({ checks }: Baseline, { caseId, axes }: CaseResult): FailedChecks =>
  checks?.[caseName(caseId, axes)] ?? {};

/** How many of the recorded checks of the case hold now. */
export const progressSince = (baseline: Baseline, result: CaseResult): CheckProgress =>
  progressOf(isDecided(result) ? recordedFor(baseline, result) : {}, result);

/**
 * Whether the result can confirm or remove a row: it is a pass, or a failure other than a known bug. A case
 * that could not run, or that ktck or an adapter broke, decides nothing.
 */
export const isDecided = (result: CaseResult): boolean =>
  result.verdict === 'pass' ||
  result.verdict === 'warn' ||
  (failuresOf(result).length > 0 && !result.knownFault);

/** The requirements that have a row, or name an API that has one. */
export const requirementsOf = ({ failures, wholeRows = [] }: Baseline): string[] => [
  ...failures.map(({ requirement }) => requirement),
  ...requirementIds.filter((id) => wholeRowOf(wholeRows, id)),
];
