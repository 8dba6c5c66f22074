/**
 * The rows below the headline of a run, for the terminal, the HTML report and Markdown.
 *
 * Shape   they use only words that the project's README explains. Reasons and tables are in `--verbose` and
 *         the report.
 */

import { grouped } from '../driver/grouped.ts';
import { attemptsOf } from '../judging/attempts.ts';
import type { Report } from '../judging/report.ts';
import type { CaseResult } from '../judging/result.ts';
import {
  type Assessment,
  assess,
  type FeatureResult,
  type PlayedFault,
} from '../judging/verdict/assessment.ts';
import { isSkipped } from '../judging/verdict/first-tests.ts';
import { durabilityOf } from './durability.ts';
import { coreFirst } from './feature-table.ts';
import { faultsIn } from './known-faults.ts';
import { leftOutCases } from './not-run.ts';
import { counted, someOf } from './phrases.ts';
import { hasEvidence, totalsText } from './verdict-words.ts';

export interface SummaryRow {
  readonly label: string;
  readonly lines: readonly string[];
}

/** Texts by their labels. Those that are absent get no line. */
export type Labelled = Readonly<Record<string, Line | readonly Line[]>>;
type Line = string | false | undefined;

/** Converts each label that has a text into a row. */
export const rowsOf = (labelled: Labelled): SummaryRow[] =>
  Object.entries(labelled)
    .map(([label, texts]) => ({ label, lines: [texts].flat().filter((text): text is string => !!text) }))
    .filter(({ lines }) => lines.length > 0);

/** Returns the rows that every format shows. */
export function summaryRows(report: Report): SummaryRow[] {
  const { cases, summary } = report;
  const assessment = assess(report);
  return rowsOf({
    Tests: totalsText(cases),
    Data: dataText(report),
    Faults: !cases.every(isSkipped) && [...coreFaultLines(assessment, report), roundsText(cases)],
    'Left out': summary.leftOut && `${leftOutCases(summary.leftOut)}, for lack of time`,
    Known: knownBugLines(assessment, cases),
  });
}

/** Says what became of the acknowledged data, without the alarm that the headline has. */
function dataText(report: Report): string | undefined {
  const durability = durabilityOf(report);
  return durability?.text.slice(durability.alarm?.length).trim();
}

/** Names the core faults that have passed, and the others by what became of them. */
function coreFaultLines({ coreFaults }: Assessment, { header, summary }: Report): Line[] {
  const inState = (wanted: PlayedFault['state']): PlayedFault[] =>
    coreFaults.filter(({ state }) => state === wanted);
  const lineOf = (word: string, state: PlayedFault['state']): Line =>
    inState(state).length > 0 &&
    `${word}: ${inState(state)
      .map(({ name }) => name)
      .join(', ')}`;
  if (coreFaults.length === 0) return [];

  const total = counted(coreFaults.length, 'core fault');
  const isStarted = header.subject.claims.capabilities.includes('lifecycle');
  const why = isStarted ? '' : ', because ktck disturbs only brokers that it has started';
  const isAnyPlayed = coreFaults.some(({ state }) => state !== 'not run' && state !== 'skipped');
  if (!isAnyPlayed && !(isStarted && summary.leftOut)) return [`none of the ${total} was run${why}`];

  const count = `${inState('passed').length} of ${total} passed`;
  return [
    lineOf(count, 'passed') || count,
    lineOf('failed', 'failed'),
    ...inState('not shown').map(({ name, reason }) => `without a result: ${name} (${reason})`),
    lineOf(summary.leftOut ? 'no time for' : 'not run', 'not run'),
    lineOf(`skipped${why}`, 'skipped'),
  ];
}

/** Counts the rounds of faults that were completed. A result has only those of the attempt that it shows. */
function roundsText(cases: readonly CaseResult[]): string | undefined {
  const played = cases.filter(({ isDrawn, vacuity }) => isDrawn && vacuity.got.rounds);
  const count = played.reduce((sum, { vacuity }) => sum + vacuity.got.rounds!, 0);
  if (count === 0) return undefined;

  const hasOthers = played.flatMap(attemptsOf).some(({ firstRound }) => firstRound !== undefined);
  const isTooShort = count === 1 && played[0]!.verdict === 'pass';
  const remark = isTooShort ? ', although most bugs need several in a row' : '';
  return `random faults under load: ${hasOthers ? 'at least ' : ''}${count}${remark}`;
}

/**
 * Names the known bugs of Apache Kafka that tests have met, and those for which they have left out a part.
 */
function knownBugLines({ avoidedBugs }: Assessment, cases: readonly CaseResult[]): Line[] {
  const met = faultsIn(cases).map(({ id }) => id);
  return [
    met.length > 0 && `bugs of Apache Kafka that occurred, and do not fail the run: ${met.join(', ')}`,
    avoidedBugs.length > 0 &&
      `bugs of Apache Kafka that tests avoided by leaving out steps: ${avoidedBugs.join(', ')}`,
  ];
}

/** In the order of their lines. */
const featureWords = [
  'failed',
  'with known bugs',
  'passed',
  'partly tested',
  'not offered',
  'not tested',
] as const;

/** Returns the word under which the summary lists a feature. */
function wordOf(result: FeatureResult): (typeof featureWords)[number] {
  const { state, failed, known, isUnmetClaim } = result;
  if (failed > known || isUnmetClaim) return 'failed';
  if (state === 'failing') return 'with known bugs';
  if (state === 'conforming') return 'passed';
  if (state === 'not offered') return state;
  return state === 'partial' || hasEvidence(result) ? 'partly tested' : 'not tested';
}

/**
 * Returns one line for each result that features have. It stands for their table. Features that have failed,
 * have known bugs or have passed are all named.
 */
export function featureSummary({ features }: Pick<Assessment, 'features'>): string[] {
  const byWord = grouped(coreFirst(features), wordOf);
  return featureWords.flatMap((word) => {
    const titles = byWord.get(word)?.map(({ title }) => title);
    if (titles === undefined) return [];
    const namesAll = word === 'failed' || word === 'with known bugs' || word === 'passed';
    return `${word}: ${namesAll ? titles.join(', ') : someOf(titles)}`;
  });
}
