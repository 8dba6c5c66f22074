/**
 * Builds the rows of a summary, such as `Tests`, `Score` and `Data`. The terminal has only those that say
 * what the run has found, in words that the tutorial explains. HTML and Markdown have more.
 *
 *     Tests     1 passed
 *     Score     1 of 2,289 tests for Kafka 4.3.1 (protocol, isr), in a partial run (--select)
 *     Data      Acknowledged records survived. After kill: 17 records read back.
 *
 * The *core faults* are those that expose bugs of the core mechanisms, such as a killed leader. The *stages*
 * are the steps in which the guide "Build a broker" adds APIs.
 */

import { attemptsOf } from '../judging/attempts.ts';
import type { Report } from '../judging/report.ts';
import type { CaseResult } from '../judging/result.ts';
import type { Assessment, CoreFaultResult } from '../judging/verdict/assessment.ts';
import { openProblemsOf } from '../judging/verdict/problems/problems.ts';
import { blockingApiText } from './client-needs.ts';
import { assessmentOfReport, durabilityOfReport } from './derived-facts.ts';
import { excusedCountText } from './excused-events.ts';
import { knownBugsIn } from './known-bugs.ts';
import { leftOutCases } from './not-run.ts';
import { counted, someOf } from './phrases.ts';
import { scoreLine } from './score.ts';
import { totalsText } from './verdict-words.ts';

export interface SummaryRow {
  readonly label: string;
  readonly lines: readonly string[];
}

/** Texts by their labels. Those that are absent get no line. */
export type Labelled = Readonly<Record<string, Line | readonly Line[]>>;
type Line = string | false | undefined;

/** Converts each label that has a text into a row. */
export const labelledRows = (labelled: Labelled): SummaryRow[] =>
  Object.entries(labelled)
    .map(([label, texts]) => ({ label, lines: [texts].flat().filter((text): text is string => !!text) }))
    .filter(({ lines }) => lines.length > 0);

/** Returns the rows that every format shows. */
export function summaryRows(report: Report): SummaryRow[] {
  const { header, cases, summary } = report;
  const { identity, claims } = header.subject;
  const assessment = assessmentOfReport(report);
  return labelledRows({
    Tests: [totalsText(cases), wrongAnswersText(cases)],
    Score: scoreLine(report, assessment.whyPartial),
    Clients: blockingApiText(identity.apiVersions, claims.features, summary.clients),
    Data: dataText(report),
    'Left out': summary.leftOut && `${leftOutCases(summary.leftOut)}, for lack of time`,
    Excused: excusedCountText(cases),
    Known: knownBugLines(assessment, cases),
  });
}

/** Returns the rows of the HTML report and of Markdown, which also say how far the run and the broker are. */
export function reportRows(report: Report): SummaryRow[] {
  const assessment = assessmentOfReport(report);
  return [
    ...summaryRows(report),
    ...labelledRows({
      Faults: [...coreFaultLines(assessment, report), roundsText(report.cases)],
      // The next stage is suggested only when the earlier ones pass.
      Stage: !isReadyMade(report) && assessment.nextStage?.isReached && assessment.nextStage.text,
    }),
  ];
}

/** Whether the subject is none that the user builds. `builtin:limited/stage:N` imitates an unfinished one. */
export const isReadyMade = ({ header }: Report): boolean =>
  /^(builtin:(?!limited\/stage:)|reference-process|apache-kafka@)/.test(header.subject.address);

/** Names the requirements of the wrong answers that tests have only seen. They have no entry of their own. */
function wrongAnswersText(cases: readonly CaseResult[]): string | undefined {
  const seen = cases
    .map((result) => openProblemsOf(result).filter(({ kind }) => kind === 'wrong-answer'))
    .filter((problems) => problems.length > 0);
  if (seen.length === 0) return undefined;
  const ids = someOf([...new Set(seen.flat().map(({ requirement }) => requirement!))]);
  return `${counted(seen.length, 'test')} saw a wrong answer that other tests are about: ${ids}`;
}

/** Says what became of the acknowledged data, without the alarm that the headline has. */
function dataText(report: Report): string | undefined {
  const durability = durabilityOfReport(report);
  return durability?.text.slice(durability.alarm?.length).trim();
}

/** Names the core faults that the run has injected or had no time for, by what became of them. */
function coreFaultLines({ coreFaults }: Assessment, { header, summary }: Report): Line[] {
  const inState = (wanted: CoreFaultResult['state']): CoreFaultResult[] =>
    coreFaults.filter(({ state }) => state === wanted);
  const lineOf = (words: string, state: CoreFaultResult['state']): Line =>
    inState(state).length > 0 &&
    `${words}: ${inState(state)
      .map(({ name }) => name)
      .join(', ')}`;

  // A subject that ktck cannot restart would not have got these faults with more time either.
  const lacksTime = summary.leftOut && header.subject.claims.capabilities.includes('restart');
  return [
    lineOf('passed', 'passed'),
    lineOf('failed', 'failed'),
    ...inState('not shown').map(({ name, reason }) => `inconclusive: ${name} (${reason})`),
    lacksTime && lineOf('no time for', 'not run'),
  ];
}

/** Counts the rounds of faults that were completed. A result has only those of the attempt that it shows. */
function roundsText(cases: readonly CaseResult[]): string | undefined {
  // `vacuity.got` has the counters of a result's evidence.
  const withRounds = cases.filter(({ isDrawn, vacuity }) => isDrawn && vacuity.got.rounds);
  const count = withRounds.reduce((sum, { vacuity }) => sum + vacuity.got.rounds!, 0);
  if (count === 0) return undefined;

  const hasUncountedRounds = withRounds
    .flatMap(attemptsOf)
    .some(({ firstRound }) => firstRound !== undefined);
  const isTooShort = count === 1 && withRounds[0]!.verdict === 'pass';
  const remark = isTooShort ? ', although most bugs need several in a row' : '';
  return `random faults under load: ${hasUncountedRounds ? 'at least ' : ''}${count}${remark}`;
}

/**
 * Names the known bugs of Apache Kafka that tests have met, and those for which they have left out a part.
 */
function knownBugLines({ avoidedBugs }: Assessment, cases: readonly CaseResult[]): Line[] {
  const met = knownBugsIn(cases).map(({ id }) => id);
  return [
    met.length > 0 && `bugs of Apache Kafka that occurred, and do not fail the run: ${met.join(', ')}`,
    avoidedBugs.length > 0 &&
      `bugs of Apache Kafka that tests avoided by leaving out steps: ${avoidedBugs.join(', ')}`,
  ];
}
