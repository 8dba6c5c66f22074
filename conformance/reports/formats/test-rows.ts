/**
 * Translates the results of a run into the terms of CI servers: passed, failed, error and skipped. JUnit,
 * CTRF and TAP all render these rows, so they agree with each other. They also agree with the exit code: a
 * run that is undecided although no test has failed gets a row of its own.
 */

import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { Challenge, Header, Report, Summary } from '../../judging/report.ts';
import type { CaseResult, Verdict } from '../../judging/result.ts';
import { caseName } from '../../judging/result.ts';
import { openProblemsOf } from '../../judging/verdict/problems/problems.ts';
import { challengeText, isAbout } from '../../runner/challenges.ts';
import { repeatCommand } from '../../runner/command-line.ts';
import { mechanismOf } from '../../runner/mechanisms.ts';
import { accountLines } from '../account-text.ts';
import { otherAttemptLines } from '../attempts-text.ts';
import { bugTitle, evidenceLines, signatureLines } from '../known-bugs.ts';
import { leftOutText } from '../not-run.ts';
import { fixedRowOf, listedRowOf, rowText } from '../result-fields.ts';
import { outcomeOf } from '../verdict-words.ts';

/** `failed` and `error` count as failures; an `error` did not come from a violated requirement. */
export type Outcome = 'passed' | 'failed' | 'error' | 'skipped';

/** One line of a test report. Its texts may contain anything that the subject answered. */
export interface TestRow {
  readonly name: string;
  readonly mechanism: string;
  readonly outcome: Outcome;
  readonly verdict: Verdict;
  /** A known failure of the baseline or a known bug of the release: it is reported, but does not count. */
  readonly isKnown: boolean;
  readonly durationMs: number;
  readonly requirements: readonly string[];
  /** One sentence; absent for a pass at the first attempt. */
  readonly message?: string;
  /** More lines: each violated requirement with its title, and the command that repeats the case. */
  readonly details: readonly string[];
}

/** Returns the outcome of a test. Any problem that counts and violates no requirement is an error. */
function outcomeIn(result: CaseResult): Outcome {
  const kinds = openProblemsOf(result).map(({ kind }) => kind);
  if (kinds.includes('crash')) return 'error';
  if (kinds.includes('data') || kinds.includes('violation')) return 'failed';
  // The tests of its requirement report a wrong answer, or else the row of the whole run does.
  if (kinds.some((kind) => kind !== 'wrong-answer')) return 'error';
  return outcomeOf(result) === 'passed' ? 'passed' : 'skipped';
}

/** The rows of a report, in the order in which the cases ended. */
export function testRowsOf({ cases, summary, header }: Report): TestRow[] {
  const rows = cases.map((result) => testRowOf(result, header, summary.challenges));
  const isRed = rows.some(({ outcome }) => outcome === 'failed' || outcome === 'error');
  const undecided = summary.notRun !== undefined || (summary.exitCode !== 0 && !isRed);
  return [...rows, ...leftOut(summary), ...(undecided ? [wholeRun(summary)] : [])];
}

/** Returns a skipped row for the cases that a time limit has left out. They are no failure. */
function leftOut(summary: Summary): TestRow[] {
  const message = leftOutText(summary);
  return message === undefined
    ? []
    : [{ ...ofRun, name: 'the run ended in time', outcome: 'skipped', message }];
}

/** A row about the whole run. */
const ofRun = {
  mechanism: 'run',
  verdict: 'inconclusive',
  isKnown: false,
  durationMs: 0,
  requirements: [],
  details: [],
} as const;

/** How many rows have each outcome. */
export function countsOf(rows: readonly TestRow[]): Readonly<Record<Outcome, number>> {
  const counts = { passed: 0, failed: 0, error: 0, skipped: 0 };
  for (const { outcome } of rows) counts[outcome]++;
  return counts;
}

/** Converts a result into the row that all formats for CI show. */
function testRowOf(result: CaseResult, header: Header, challenges: readonly Challenge[] = []): TestRow {
  const { caseId, axes, verdict, durationMs, reqs, checks, reason, repro } = result;
  const broken = checks.filter((check) => check.verdict === 'fail' || check.verdict === 'warn');
  const messages = [...new Set(broken.map(({ req, message }) => `${req}: ${message}`))];
  const message = verdict === 'fail' || verdict === 'warn' ? messages[0] : (reason ?? messages[0]);
  const titles = [...new Set(broken.map(({ req }) => req))].map(
    (req) => `${req} ${requirements[req as RequirementId]?.title ?? ''}`,
  );
  const disputes = challenges
    .filter((challenge) => broken.some((check) => isAbout(challenge, caseId, check)))
    .map(challengeText);
  const evidence = result.knownFault ? evidenceLines(result.knownFault) : signatureLines(result);
  const calm = verdict === 'pass' || verdict === 'inapplicable' || verdict === 'untestable';
  const isKnown = outcomeOf(result) === 'failed as expected';
  const prefix = prefixOf(result, header);
  return {
    name: caseName(caseId, axes),
    mechanism: mechanismOf(caseId),
    outcome: outcomeIn(result),
    verdict,
    isKnown,
    durationMs,
    requirements: reqs,
    ...(verdict === 'pass' && prefix === '' && otherAttemptLines(result).length === 0
      ? {}
      : {
          message: `${prefix}${message ?? (verdict === 'pass' ? 'the case passes' : 'no reason was given')}`,
        }),
    details: calm
      ? otherAttemptLines(result)
      : [
          ...titles,
          ...messages,
          ...accountLines(result),
          ...otherAttemptLines(result),
          ...disputes,
          ...evidence,
          `Rerun: ${repeatCommand(repro.command, header.invocation.argv)}`,
        ],
  };
}

/** Names a known bug, or what the comparison with the baseline says. */
function prefixOf(result: CaseResult, { baseline }: Header): string {
  const outcome = outcomeOf(result);
  const [fixed, listed] = [fixedRowOf(result), listedRowOf(result)];
  if (outcome === 'failed') return baseline ? 'new failure: ' : '';
  if (result.knownFault) return `known bug (${bugTitle(result.knownFault)}): `;
  if (fixed) return `a known failure went away (${rowText(fixed)}): `;
  return listed && outcome === 'failed as expected' ? `known failure (${rowText(listed)}): ` : '';
}

/** Says why the exit code is not 0 where no single case does. */
function wholeRun({ notRun, exitCode, exitReason, counts }: Summary): TestRow {
  const message = notRun
    ? `${notRun.cases} ${notRun.cases === 1 ? 'case was' : 'cases were'} not run: ${notRun.reason}`
    : (exitReason ?? `the exit code is ${exitCode}`);
  const isEmpty = !notRun && counts.pass + counts.warn + counts.untestable === 0;
  const name = isEmpty ? 'a selected case was tested' : 'every selected case was decided';
  return { ...ofRun, name, outcome: 'error', message };
}
