/**
 * The results of `npm start`: each row on the terminal when it is complete, each failure when it is known,
 * and the report.
 *
 * Shape   `take` for all news, `done` after each job, `finish` at the end.
 */
import { openReportFolder } from '../../cli/run/report-folder.ts';
import { endingText } from '../../cli/run/run-ending.ts';
import { toolFacts } from '../../cli/tool.ts';
import type { CaseOutline } from '../../conformance/case.ts';
import type { Header, NpmStart, Summary } from '../../conformance/judging/report.ts';
import { type CaseResult, restartTest } from '../../conformance/judging/result.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { coreMechanisms } from '../../conformance/judging/verdict/core-faults.ts';
import { joinedRestart } from '../../conformance/judging/verdict/restart-result.ts';
import { cellsOf } from '../../conformance/reports/client-cells.ts';
import { EarlyFailures } from '../../conformance/reports/early-failures.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { entryList } from '../../conformance/reports/entry-list.ts';
import { featureLine } from '../../conformance/reports/feature-table.ts';
import { renderHtml } from '../../conformance/reports/html/html.ts';
import type { Progress } from '../../conformance/reports/progress.ts';
import type { ReportFolder } from '../../conformance/reports/report-folder.ts';
import { paint, type Screen } from '../../conformance/reports/terminal.ts';
import { headerOf, type SubjectFacts } from '../../conformance/runner/execution/header.ts';
import { summarise } from '../../conformance/runner/summary.ts';
import { type FeatureId, features } from '../../spec/features/index.ts';
import { type Batch, batchesOf, rowOrder } from './batches.ts';
import { address, claims, type Job, type News, seed, shortFormNames } from './jobs.ts';

export interface StartOptions {
  readonly npmStart: NpmStart;
  readonly suite: readonly CaseOutline[];
  readonly out: string;
  readonly screen: Screen;
  readonly progress: Progress;
  readonly verbose?: boolean | undefined;
}

const titleWidth = Math.max(...features.map(({ title }) => title.length));

export class StartReport {
  /**
   * In the order in which they should begin. The short forms are long, so they follow the core mechanisms
   * directly.
   */
  readonly jobs: readonly Job[];
  readonly #options: StartOptions;
  readonly #folder: ReportFolder;
  readonly #early: EarlyFailures;
  readonly #open: Set<Job>;
  readonly #results: CaseResult[] = [];
  /** Each batch has its own restart, and the report gets them as one. */
  readonly #restarts: CaseResult[] = [];
  readonly #leftovers: string[] = [];
  readonly #failedForms: string[] = [];
  readonly #printed = new Map<FeatureId, string>();
  #header: Header | undefined;

  constructor(options: StartOptions) {
    const batches = batchesOf(options.npmStart, options.suite);
    const isCore = ({ row }: Batch): boolean => coreMechanisms.includes(row);
    this.jobs = [...batches.filter(isCore), ...shortFormNames, ...batches.filter((each) => !isCore(each))];
    this.#open = new Set(this.jobs);
    this.#options = options;
    this.#folder = openReportFolder(options.out);
    this.#early = new EarlyFailures(options.screen, options.progress);
  }

  take(news: News): void {
    const { progress } = this.#options;
    if ('opened' in news) this.#header ??= this.#writeHeader(news.opened);
    else if ('started' in news) progress.started(news.started);
    else if ('ended' in news) progress.tally.ended(news.ended);
    else if ('judged' in news && news.judged.caseId === restartTest) this.#restarts.push(news.judged);
    else if ('judged' in news) this.#judged(news.judged);
    else if ('evidence' in news) this.#folder.store(news.evidence);
    else if ('scenario' in news) progress.note(`Saved ${this.#folder.scenario(news.scenario)}`);
    else if ('leftovers' in news) this.#leftovers.push(...news.leftovers);
    else if ('passedForm' in news) progress.detail(`passed ${news.passedForm}`);
    else if ('failedForm' in news) this.#failedForm(news.failedForm);
    else progress.note(news.note);
  }

  done(job: Job): void {
    this.#open.delete(job);
    const waiting = [...this.#open].find((each) => typeof each !== 'string');
    const complete = rowOrder.slice(0, waiting && rowOrder.indexOf(waiting.row));
    if (complete.length > this.#printed.size) this.#printRows(complete);
  }

  /** Returns the exit code. Jobs that are still open mean that the run was interrupted. */
  finish(): number {
    const { screen, progress, verbose } = this.#options;
    if (this.#restarts.length > 0) this.#judged(joinedRestart(this.#restarts));
    progress.end();
    const stoppedEarly = this.#open.size > 0 ? 'interrupted' : undefined;
    const summary = this.#summary(stoppedEarly);
    const report = this.#folder.finish(summary, stoppedEarly);
    const { path: folder, frames, scenarios } = this.#folder;
    if (report) this.#folder.html(renderHtml(report, frames));
    const rows =
      stoppedEarly || this.#failedForms.length > 0
        ? ''
        : `  ${paint(screen, 'green', '✓')} Data directories, power cuts, and the mechanisms as libraries\n`;
    const run = { report, summary, folder, frames, scenarios, exitCode: summary.exitCode };
    screen.write(endingText(run, screen, { rows, verbose }));
    return summary.exitCode;
  }

  #summary(stoppedEarly: string | undefined): Summary {
    const run = { header: this.#header, footer: { stoppedEarly } };
    const summary = summarise(this.#results, this.#leftovers.toSorted(), false, run);
    const clients = this.#options.npmStart.hasAllCases && cellsOf(this.#results);
    // As for a case, a failure takes precedence over an undecided run.
    const exitReason = [0, 2].includes(summary.exitCode) && this.#failedForms.join('; ');
    const counted = { ...summary, ...(clients && { clients }) };
    const entries = entryList(
      entriesOf({ cases: this.#results, summary: counted, ...(this.#header && { header: this.#header }) }),
    );
    return { ...counted, entries, ...(exitReason && { exitCode: 1, exitReason }) };
  }

  #writeHeader(subject: SubjectFacts): Header {
    const { suite, npmStart } = this.#options;
    const selection = { select: [], skip: [], npmStart };
    const invocation = {
      argv: ['run', address],
      out: this.#folder.path,
      seed,
      jobs: 1,
      timeoutScale: 1,
      ...selection,
    };
    const header = headerOf(subject, suite, claims, invocation, toolFacts());
    this.#folder.header(header);
    return header;
  }

  #judged(result: CaseResult): void {
    this.#results.push(result);
    this.#folder.case(result);
    this.#options.progress.judged(result);
    this.#early.failed(result, this.#header);
  }

  #failedForm(failure: string): void {
    this.#failedForms.push(failure);
    this.#print(`  ${paint(this.#options.screen, 'red', '✗')} ${failure}\n`);
  }

  /** A row is printed again if a later test has violated one of its requirements. */
  #printRows(rows: readonly FeatureId[]): void {
    const results = assess({ header: this.#header, cases: this.#results }).features;
    for (const row of rows) {
      const result = results.find(({ feature }) => feature?.id === row);
      const isShown = result && (result.state !== 'not tested' || result.isSelected);
      const line = isShown ? featureLine(result, titleWidth, this.#options.screen) : '';
      if (line !== this.#printed.get(row)) this.#print(line);
      this.#printed.set(row, line);
    }
  }

  #print(text: string): void {
    this.#options.progress.clear();
    this.#options.screen.write(text);
  }
}
