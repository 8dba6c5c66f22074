/**
 * Derives the fields of a test in `report.json` that only repeat its verdict and its problems. They are
 * output for other programs, and ktck reads none of them.
 */

import { explanationOf, idOfRow, wholeRowsOf } from '../judging/baseline.ts';
import { type Explanation, failsRun, isOutcome, type Problem } from '../judging/problem.ts';
import type { Header, Report } from '../judging/report.ts';
import type { Attempt, CaseResult, Verdict } from '../judging/result.ts';
import {
  failsAsExpected,
  isOwnProblem,
  openProblemsOf,
  problemsOf,
} from '../judging/verdict/problems/problems.ts';

/** Where the cause of a verdict lies. */
type Attribution = 'subject' | 'harness' | 'kit' | 'environment';

type StoredAttempt = Attempt & { readonly attribution: Attribution };

/** A result as `report.json` and `events.ndjson` have it. */
export interface StoredResult extends CaseResult {
  readonly attribution: Attribution;
  /**
   * Compared with the baseline: `expected` is a pass or a known failure, `stale` a known failure that went
   * away, and `new` a failure or a skipped test that the baseline lacks.
   */
  readonly expectation: 'expected' | 'unexpected' | 'stale' | 'new';
  /** The known failure that was expected, with its reason. */
  readonly baselineRow?: string;
  /** What the baseline says about each problem that it accepts. */
  readonly explanations?: readonly Explanation[];
  /** The verdict of the test's own checks, if it has seen a wrong answer. */
  readonly ownVerdict?: Verdict;
  readonly otherAttempts?: readonly StoredAttempt[];
  readonly replaces?: StoredAttempt;
}

const ofOwnVerdicts: readonly Verdict[] = ['pass', 'warn', 'untestable', 'inapplicable'];

/** Returns the report as `report.json` has it. */
export const storedReport = (report: Report): Report => ({
  ...report,
  header: storedHeader(report.header),
  cases: report.cases.map((result) => storedResult(result, report.header)),
});

/** Adds the rows without tests to a header that has a baseline. */
export function storedHeader(header: Header): Header {
  const wholeRows = wholeRowsOf(header.baseline?.content).map(explanationOf);
  const baseline = header.baseline && wholeRows.length > 0 && { ...header.baseline, wholeRows };
  return baseline ? { ...header, baseline } : header;
}

/** Adds the derived fields to a result. */
export function storedResult(result: CaseResult, header?: Header): StoredResult {
  const { otherAttempts, replaces, ...facts } = result;
  const problems = problemsOf(result);
  const explanations = problems.flatMap(explanationFor);
  const expectation = expectationOf(result, header?.baseline !== undefined);
  const row = expectation === 'stale' ? fixedRowOf(result) : failsAsExpected(result) && listedRowOf(result);
  const hasWrongAnswer = problems.some(({ kind }) => kind === 'wrong-answer');

  return {
    ...withAttribution(facts),
    expectation,
    ...(row && { baselineRow: rowText(row) }),
    ...(explanations.length > 0 && { explanations }),
    ...(hasWrongAnswer && ofOwnVerdicts.includes(result.verdict) && { ownVerdict: result.verdict }),
    ...(otherAttempts && { otherAttempts: otherAttempts.map(withAttribution) }),
    ...(replaces && { replaces: withAttribution(replaces) }),
  };
}

function withAttribution<Any extends Attempt>(attempt: Any): Any & StoredAttempt {
  const { verdict } = attempt;
  if (verdict === 'kit-fault') return { ...attempt, attribution: 'kit' };
  if (verdict === 'harness-fault') return { ...attempt, attribution: 'harness' };
  const isOpen = ['inapplicable', 'untestable', 'inconclusive'].includes(verdict);
  return { ...attempt, attribution: isOpen ? 'environment' : 'subject' };
}

function expectationOf(result: CaseResult, hasBaseline: boolean): StoredResult['expectation'] {
  const open = openProblemsOf(result).filter(isOwnProblem);
  if (hasBaseline && open.some((each) => failsRun(each) || each.kind === 'no-longer-tested')) return 'new';
  if (open.length > 0) return 'unexpected';
  if (fixedRowOf(result)) return 'stale';
  const isFine = result.verdict === 'pass' || result.verdict === 'inapplicable' || failsAsExpected(result);
  return isFine ? 'expected' : 'unexpected';
}

/** Returns the row that accepts a problem, under the requirement or outcome of that problem. */
function explanationFor({ kind, requirement, excuse }: Problem): Explanation[] {
  if (excuse?.by !== 'baseline') return [];
  return [{ ...excuse.row, ...(requirement ? { requirement } : isOutcome(kind) && { outcome: kind }) }];
}

/** Returns the first row of the baseline whose problem the test no longer has. */
export const fixedRowOf = (result: CaseResult): Explanation | undefined =>
  problemsOf(result).find(({ kind }) => kind === 'fixed')?.row;

/** Returns the first row of the baseline that accepts a problem of the test itself. */
export const listedRowOf = (result: CaseResult): Explanation | undefined =>
  problemsOf(result)
    .filter(isOwnProblem)
    .flatMap(({ excuse }) => (excuse?.by === 'baseline' ? excuse.row : []))[0];

/** Names a row with its reason, as in `PRD-002: acks is ignored`. */
export const rowText = (row: Explanation): string => `${idOfRow(row)}: ${row.reason}`;
