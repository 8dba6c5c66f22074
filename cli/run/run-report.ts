/**
 * Writes the report of a run while it goes on: the folder, the progress on the terminal, and the comparison
 * with known failures.
 *
 * Shape   a run calls `opened` once, `judged` for each result, and `finish` at its end.
 */

import type { CaseOutline } from '../../conformance/case.ts';
import { digest } from '../../conformance/driver/chance.ts';
import type { Baseline } from '../../conformance/judging/baseline.ts';
import type { Claims } from '../../conformance/judging/claims.ts';
import type { Header, Report, Summary } from '../../conformance/judging/report.ts';
import { type CaseResult, caseName } from '../../conformance/judging/result.ts';
import { withProblems } from '../../conformance/judging/verdict/problems/problems.ts';
import { isListed, repetitionsOf } from '../../conformance/reports/baseline/repetitions.ts';
import { cellsOf } from '../../conformance/reports/client-cells.ts';
import type { EarlyFailures } from '../../conformance/reports/early-failures.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { entryList } from '../../conformance/reports/entry-list.ts';
import { factSentences } from '../../conformance/reports/entry-text.ts';
import { renderHtml } from '../../conformance/reports/html/html.ts';
import { merged } from '../../conformance/reports/merge/merge.ts';
import type { Progress } from '../../conformance/reports/progress.ts';
import type { ReportFolder } from '../../conformance/reports/report-folder.ts';
import { canonical } from '../../conformance/runner/canonical.ts';
import { defaultFolder } from '../../conformance/runner/command-line.ts';
import { headerOf, type Invocation, type SubjectFacts } from '../../conformance/runner/execution/header.ts';
import type { RunOutcome } from '../../conformance/runner/scheduling/run-outcome.ts';
import { summarise } from '../../conformance/runner/summary.ts';
import { toolFacts } from '../tool.ts';
import type { CaseRequest } from './chosen-cases.ts';
import { openReportFolder, replaceReport } from './report-folder.ts';
import { noteReportFolder } from './subject-reports.ts';

/** The options of a run that its report needs. */
export interface ReportRequest extends CaseRequest {
  readonly address: string;
  readonly subjectFile?: NonNullable<Header['subject']['file']>;
  readonly out?: string;
  /**
   * Whether this is one of several runs from which a command makes its report. It then writes nothing outside
   * its folder.
   */
  readonly isPart?: boolean;
  readonly strict?: boolean;
  readonly timeoutScale?: number;
  /** Known failures, which do not count. */
  readonly known?: { readonly path: string; readonly baseline: Baseline };
  readonly progress: Progress;
  readonly early?: EarlyFailures;
  readonly argv: readonly string[];
  /** Gets the report as soon as it has its header. */
  readonly onOpened?: (report: RunReport) => void;
}

/** The report and the exit code of a finished run. */
export interface SubjectRun {
  readonly report: Report | undefined;
  readonly summary: Summary;
  readonly folder: string;
  /** The frames of the evidence, by their path in the folder. */
  readonly frames: ReadonlyMap<string, Uint8Array>;
  readonly scenarios: ReportFolder['scenarios'];
  readonly exitCode: number;
}

export const reportPath = ({ out, address }: Pick<ReportRequest, 'out' | 'address'>): string =>
  out ?? defaultFolder(address);

/** Summarises the results, and writes the end of the report and its HTML page. */
function closed(folder: ReportFolder, outcome: RunOutcome, strict: boolean, header?: Header): SubjectRun {
  const { leftovers, notRun, leftOut, stoppedEarly } = outcome;
  const results = outcome.results.map((result) => withProblems(result, header));
  const clients = cellsOf(results) ?? outcome.clients;
  const run = { header, summary: { notRun, leftOut }, footer: { stoppedEarly } };
  const counted = {
    ...summarise(results, leftovers, strict, run),
    ...(clients && { clients }),
    ...(outcome.work && { work: outcome.work }),
    ...(outcome.faults && { faults: outcome.faults }),
    ...(outcome.faultLimits?.length ? { faultLimits: outcome.faultLimits } : {}),
  };
  const entries = entriesOf({ cases: results, summary: counted, ...(header && { header }) });
  const suggestions = entries.flatMap((each) =>
    each.suggestion ? { ...each.suggestion, entry: each.name, facts: factSentences(each) } : [],
  );
  const summary = {
    ...counted,
    entries: entryList(entries),
    ...(suggestions.length > 0 && { suggestions }),
  };

  const report = folder.finish(summary, stoppedEarly);
  const { path, frames, scenarios } = folder;
  if (report) folder.html(renderHtml(report, frames));
  return { report, summary, folder: path, frames, scenarios, exitCode: summary.exitCode };
}

/** Writes a report from results that are there already. */
export function writeReport(
  path: string,
  { header, ...outcome }: RunOutcome & { readonly header: Header },
  { frames, strict }: { readonly frames: ReadonlyMap<string, Uint8Array>; readonly strict: boolean },
): SubjectRun & { readonly report: Report } {
  return replaceReport(path, (folder) => {
    for (const bytes of frames.values()) folder.store(bytes);
    folder.header({ ...header, invocation: { ...header.invocation, out: path } });
    for (const result of outcome.results) folder.case(result);
    const written = closed(folder, outcome, strict, header);
    return { ...written, report: written.report! };
  });
}

/** Writes a report into another folder, or anew into its own. */
export function copyReport(
  path: string,
  report: Report,
  options: Parameters<typeof writeReport>[2],
): SubjectRun {
  const { faults, faultLimits, work } = report.summary;
  const outcome = { ...merged([{ report }]), ...(faults && { faults }), faultLimits, work };
  return writeReport(path, { ...outcome, header: report.header }, options);
}

export class RunReport {
  readonly folder: ReportFolder;
  readonly #request: ReportRequest;
  readonly #judged: CaseResult[] = [];
  /** The failures of the tests that have no result yet, by name. */
  readonly #failing = new Map<string, CaseResult>();
  #header: Header | undefined;
  #finished: SubjectRun | undefined;

  constructor(request: ReportRequest) {
    this.#request = request;
    this.folder = openReportFolder(reportPath(request));
  }

  get isOpened(): boolean {
    return this.#header !== undefined;
  }

  opened(
    subject: SubjectFacts,
    suite: readonly CaseOutline[],
    claims: Claims,
    plan: Pick<Invocation, 'seed' | 'jobs' | 'shard' | 'shardPlan' | 'quick'>,
  ): void {
    const { argv, selection, timeoutScale = 1, known, subjectFile } = this.#request;
    const { select, skip } = selection;
    const invocation = { argv, out: this.folder.path, select, skip, timeoutScale, ...plan };
    const header = headerOf(subject, suite, claims, invocation, toolFacts());
    this.#header = {
      ...header,
      subject: { ...header.subject, ...(subjectFile && { file: subjectFile }) },
      ...baselineFacts(known),
    };
    this.folder.header(this.#header);
    this.#request.onOpened?.(this);
  }

  readonly judged = (judgement: CaseResult): void => {
    if (this.#finished) return;
    this.#judged.push(judgement);
    this.#failing.delete(caseName(judgement.caseId, judgement.axes));

    const result = this.folder.case(judgement);
    this.#request.progress.judged(result);
    this.#request.early?.failed(result, this.#header);
  };

  readonly repetitionsOf = (result: CaseResult): number => repetitionsOf(result, this.#header);

  readonly isListed = (attempt: CaseResult): boolean => isListed(attempt, this.#header);

  readonly failing = (attempt: CaseResult): void => {
    this.keepFailure(attempt);
    const result = withProblems(attempt, this.#header);
    this.#request.progress.failing(result);
    this.#request.early?.failed(result, this.#header);
  };

  readonly failedOnce = (attempt: CaseResult): void => {
    if (!this.#failing.has(caseName(attempt.caseId, attempt.axes))) this.keepFailure(attempt);
    this.#request.progress.tally.awaitsRetry(caseName(attempt.caseId, attempt.axes));
    this.#request.early?.failedOnce(withProblems(attempt, this.#header));
  };

  /** Stores a failure whose test has no result yet, so that no ending of the run loses it. */
  readonly keepFailure = (attempt: CaseResult): void => {
    if (this.#finished) return;
    this.#failing.set(caseName(attempt.caseId, attempt.axes), attempt);
    this.folder.failing(attempt);
  };

  /** Saves the steps of a failed random test. Except in a plain run, it names the first file. */
  readonly keepScenario = (scenario: { readonly model: string }): void => {
    const path = this.folder.scenario(scenario);
    const { progress, argv } = this.#request;
    const line = `Saved ${path}: copy it, and replay it with --cases FILE --select 'own/*'`;
    if (argv[0] === 'run' || this.folder.scenarios.length > 1) progress.detail(line);
    else progress.note(line);
  };

  /**
   * Completes the report with the results so far, for a run that was stopped and does not come to its end.
   */
  abandon(stoppedEarly: string): SubjectRun {
    for (const failure of [...this.#failing.values()]) this.judged(failure);
    return this.finish({ results: this.#judged, leftovers: [], stoppedEarly });
  }

  /** Completes and writes the report with the outcome of the run. Only the first call counts. */
  finish(outcome: RunOutcome): SubjectRun {
    this.#finished ??= this.#close(outcome);
    return this.#finished;
  }

  #close(outcome: RunOutcome): SubjectRun {
    this.#request.progress.end();
    if (!this.#request.isPart) noteReportFolder(this.folder.path);
    return closed(this.folder, outcome, this.#request.strict ?? false, this.#header);
  }
}

/** Describes the baseline for the header of a report. */
export function baselineFacts(known: ReportRequest['known']): Pick<Header, 'baseline'> {
  if (known === undefined) return {};
  const { path, baseline } = known;
  const sha256 = digest(canonical(baseline));
  return { baseline: { path, sha256, rows: baseline.failures.length, content: baseline } };
}
