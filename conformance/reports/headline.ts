/** Words the first sentence of a summary in every format: whether the run has passed, and why not. */

import type { Report } from '../judging/report.ts';
import { answerOf, selectingFlags } from '../judging/verdict/assessment.ts';
import { isKnown, problemsOf } from '../judging/verdict/problems/problems.ts';
import { durabilityOfReport } from './derived-facts.ts';
import { nothingTestedText } from './not-run.ts';
import { counted, listed } from './phrases.ts';
import { fixedRowOf } from './result-fields.ts';
import { outcomeOf } from './verdict-words.ts';

export interface Headline {
  /** A pass is `unsure` if it has failures that do not count, has tested nothing, or was cut short. */
  readonly tone: 'good' | 'bad' | 'unsure';
  /** Passed, failed or undecided, with the reason, and any harm to acknowledged data. */
  readonly answer: string;
  /** What has limited the run; empty if nothing has. The terminal omits it. */
  readonly scope: string;
}

const answerWords = { passed: 'Passed', failed: 'Failed', undecided: 'Undecided' } as const;

/** Words the result of a run. It follows the exit code of the report, which `--strict` may have changed. */
export function headlineOf(report: Report): Headline {
  const { cases, summary } = report;
  const alarm = durabilityOfReport(report)?.alarm;
  const nothing = nothingTestedText(cases);
  const answer = answerOf(summary.exitCode);
  const code = summary.exitCode === 0 ? '' : ` (exit code ${summary.exitCode})`;
  const reasons = { passed: whyPassed, failed: whyFailed, undecided: whyUndecided };
  const sentences = [
    // A run in which nothing was tested has no failure, but has shown nothing either.
    !(nothing && answer === 'passed') && `${answerWords[answer]}${code}: ${reasons[answer](report)}.`,
    nothing,
    alarm,
  ];

  const isInDoubt = code || alarm || nothing || summary.leftOut || cases.flatMap(problemsOf).some(isKnown);
  return {
    tone: answer === 'failed' ? 'bad' : isInDoubt ? 'unsure' : 'good',
    answer: sentences.filter(Boolean).join(' '),
    scope: scopeOf(report),
  };
}

/** Says that nothing has failed, or which kinds of failures do not count. */
function whyPassed({ cases }: Report): string {
  if (cases.some(fixedRowOf)) return 'no failure is new, but the baseline lists one that no longer occurs';

  const known = cases.flatMap(problemsOf).filter(isKnown);
  const excuses = [
    known.some(({ excuse }) => excuse?.by === 'baseline') && 'is in the baseline',
    known.some(({ excuse }) => excuse?.by === 'known-bug') && 'is a known bug of Apache Kafka',
  ];
  return known.length === 0 ? 'no test failed' : `every failure ${excuses.filter(Boolean).join(' or ')}`;
}

/** Counts the tests that have failed, or with a baseline those that fail in a new way. */
function whyFailed(report: Report): string {
  const { header, cases } = report;
  const failed = cases.filter((result) => outcomeOf(result) === 'failed');
  if (failed.length === 0) return whyUndecided(report);
  if (header.baseline)
    return `${counted(failed.length, 'test')} ${failed.length === 1 ? 'has' : 'have'} a failure that is not in the baseline`;
  return `${counted(failed.length, 'test')} failed`;
}

/** Returns the reason for the exit code. Reports of earlier releases lack it. */
function whyUndecided({ summary, footer }: Report): string {
  const reason = summary.exitReason ?? footer.stoppedEarly;
  return reason || 'the results of the tests give the reason';
}

/** Says which flags or events have limited the run. */
function scopeOf(report: Report): string {
  const { header, summary, footer } = report;
  const limits = [...selectingFlags(report), ...(summary.leftOut ? [summary.leftOut.reason] : [])];

  if (!footer.complete) return `This run was stopped early: ${footer.stoppedEarly}.`;
  if (header.invocation.npmStart) return 'This run had one test for each requirement.';
  if (header.invocation.quick && limits.length === 1) return 'This run had all tests of --quick.';
  return limits.length > 0 ? `This run was limited by ${listed(limits)}.` : '';
}
