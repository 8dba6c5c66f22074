/**
 * Formats what a run prints at its end: the worst entries (causes of failures), the changes since the
 * baseline, and the summary.
 */

import type { Report, Summary } from '../../conformance/judging/report.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { faultsText } from '../../conformance/judging/timeline/fault-counts.ts';
import { bugBehind, bugsMatching, bugsShownBy } from '../../conformance/judging/verdict/known-bugs.ts';
import { shownCells } from '../../conformance/reports/client-needs.ts';
import { entriesOfReport } from '../../conformance/reports/derived-facts.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import type { Entry } from '../../conformance/reports/entry.ts';
import { featureTable } from '../../conformance/reports/feature-table.ts';
import { headlineOf } from '../../conformance/reports/headline.ts';
import { derivationText, knownBugsIn, withoutKnownBugs } from '../../conformance/reports/known-bugs.ts';
import { isOfLibrary, mechanismTable } from '../../conformance/reports/mechanism-results.ts';
import { nothingTestedText, notRunNotice, skipLines } from '../../conformance/reports/not-run.ts';
import { someOf } from '../../conformance/reports/phrases.ts';
import {
  isReadyMade,
  type Labelled,
  labelledRows,
  type SummaryRow,
  summaryRows,
} from '../../conformance/reports/summary-rows.ts';
import { paint, paragraph, type Screen } from '../../conformance/reports/terminal.ts';
import { clientsText } from '../../conformance/reports/terminal-clients.ts';
import { entriesText, entryListText } from '../../conformance/reports/terminal-failures.ts';
import { isFlaky, totalsText } from '../../conformance/reports/verdict-words.ts';
import { defaultFolder, runCommand } from '../../conformance/runner/command-line.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import { nextCommand } from './next-command.ts';
import type { SubjectRun } from './run-report.ts';

interface EndingOptions {
  /** The comparison with the baseline. */
  readonly comparison?: string | undefined;
  /** Sentences about the failures of earlier runs. */
  readonly earlier?: readonly string[];
  /** The last rows of a table of features that was printed during the run. */
  readonly rows?: string;
  readonly verbose?: boolean | undefined;
}

const shownEntries = 5;

export function endingText(run: SubjectRun, screen: Screen, options: EndingOptions = {}): string {
  if (run.report === undefined) return totalLines(run, screen);
  // A command may have decided on another exit code than the report has.
  const report = { ...run.report, summary: run.summary };
  const { comparison = '', rows, verbose = false } = options;
  const entries = entriesOfReport(report);

  const blocks = [
    rows ?? (verbose && !isOfLibrary(report) ? featureTable(report, screen) : ''),
    verbose ? clientsText(shownCells(report), screen) : '',
    verbose ? entriesText(entries, screen) : worstEntries(report, entries, run.folder, screen),
    knownBugsText(report, screen, verbose),
    isOfLibrary(report) ? mechanismTable(report, screen) : '',
    comparison,
    answerText(report, screen),
    rowsText(report, entries, run.folder, screen, options),
  ];
  const text = blocks.flatMap((block) => (block ? `${block.trimEnd()}\n` : [])).join('\n');
  return rows === undefined ? `\n${text}` : text;
}

/**
 * Formats the first entries: in full if they fail the run, and otherwise in a line each. With a baseline it
 * has only those that the baseline lacks.
 */
function worstEntries(report: Report, entries: readonly Entry[], folder: string, screen: Screen): string {
  const { header, summary } = report;
  const wanted = header.baseline ? entries.filter(isChange) : entries;
  const failures = summary.exitCode === 0 ? [] : wanted.filter(({ verdict }) => verdict !== 'warn');
  const full = failures.slice(0, shownEntries);
  const others = wanted.filter((entry) => !full.includes(entry));
  if (others[0] === undefined) return entriesText(full, screen);

  const listed = others.slice(0, shownEntries - full.length);
  const place = folder === defaultFolder(header.subject.address) ? [] : ['--report', folder];
  const more = others.length - listed.length;
  return [
    entriesText(full, screen),
    entryListText(listed, screen),
    more > 0 ? `    … and ${more} more. To list all: ${runCommand(['list', 'failures', ...place])}\n` : '',
    `    To read an entry: ${runCommand(['explain', `${others[0].number}`, ...place])}\n`,
  ].join('');
}

/**
 * Whether an entry is a change since the baseline. A baseline records no warnings, and no API that a client
 * library needs and the broker lacks (the verdict `breaks`).
 */
const isChange = ({ isListed, verdict }: Entry): boolean =>
  !isListed && verdict !== 'warn' && verdict !== 'breaks';

const toneColours = { good: 'green', bad: 'red', unsure: 'yellow' } as const;

/** Formats the answer of the run in its colour. */
function answerText(report: Report, screen: Screen): string {
  const { tone, answer } = headlineOf(report);
  return paint(screen, toneColours[tone], paragraph(harmless(answer), screen, '').trimEnd());
}

/** Formats the rows of the summary. They end with the next command and the path of the report. */
function rowsText(
  report: Report,
  entries: readonly Entry[],
  folder: string,
  screen: Screen,
  options: EndingOptions,
): string {
  const textOf = (rows: readonly SummaryRow[], format: (lead: string, text: string) => string): string[] =>
    rows.flatMap(({ label, lines }) =>
      lines.map((text, at) => format(leadOf(at === 0 ? label : ''), harmless(text))),
    );
  const wrapped = [...summaryRows(report), ...labelledRows(remarksOn(report, options))];
  // A wrapped command or path cannot be pasted.
  const unwrapped = labelledRows({
    Next: nextCommand(report, entries.filter(isChange), folder),
    Report: `${folder}/report.html`,
  });
  return [
    ...textOf(wrapped, (lead, text) => paragraph(text, screen, lead)),
    ...textOf(unwrapped, (lead, text) => `${lead}${text}\n`),
  ].join('');
}

/** Prints known bugs like other failures: those whose case was selected by its id, or all with `verbose`. */
function knownBugsText({ cases, header }: Report, screen: Screen, verbose: boolean): string {
  const named = header.invocation.select.map((pattern) => pattern.split('[')[0]);
  const shown = cases.filter(({ knownFault, caseId }) => knownFault && (verbose || named.includes(caseId)));
  const entries = knownBugsIn(shown).flatMap(({ id }) => {
    const own = shown
      .filter((result) => bugsShownBy(result).some((bug) => bug.id === id))
      .map((result) => ({
        ...withoutKnownBugs(result),
        checks: result.checks.filter((check) => (bugBehind(check, result)?.id ?? id) === id),
      }));
    return entriesOf({ cases: own, header }).map((each) => ({
      ...each,
      command: runCommand(['repro', id]),
    }));
  });
  return entriesText(entries, screen);
}

/** Formats the last lines of a command that shows no summary. If it has tested nothing, they say why. */
export function totalLines({ report, summary, folder }: SubjectRun, screen: Screen): string {
  const { exitCode, exitReason } = summary;
  const results = report?.cases ?? [];
  const nothing = nothingTestedText(results);
  const total = `${totalsText(results)}${exitCode === 0 || exitReason ? '' : `; exit ${exitCode}`}`;
  return [
    nothing ? paragraph(harmless(nothing), screen, leadOf('Skipped')) : '',
    exitLine(summary, screen),
    `${leadOf('Tests')}${paint(screen, exitCode !== 0 ? 'red' : nothing ? 'yellow' : 'green', total)}\n`,
    report ? `${leadOf('Report')}${folder}/report.html\n` : '',
  ].join('');
}

/** Formats the line that explains the exit code; empty for 0. */
export const exitLine = ({ exitCode, exitReason }: Summary, screen: Screen): string =>
  exitReason ? paragraph(harmless(exitReason), screen, leadOf(`Exit ${exitCode}`)) : '';

/** Formats the label at the beginning of a line. */
const leadOf = (label: string): string => `  ${label.padEnd(10)}`;

/** Collects the rows that only the terminal has, by their labels. */
function remarksOn(report: Report, { earlier, verbose }: EndingOptions): Labelled {
  const { cases, summary, header, footer } = report;
  const testsBroker = !isOfLibrary(report) && !cases.some(({ surface }) => surface === 'client');
  const flaky = cases.filter(isFlaky).map(({ caseId, axes }) => caseName(caseId, axes));
  return {
    Injected: verbose && summary.faults && faultsText(summary.faults),
    Limits: summary.faultLimits,
    // The few tests of a library or client are skipped for reasons that its adapter can remove.
    Skipped: !testsBroker && skipLines(cases),
    Flaky: flaky.length > 0 && `passed only when repeated: ${someOf(flaky)}`,
    Release: derivationText(header.subject) ?? derivationAdvice(report),
    Cleanup:
      summary.leftovers.length > 0 && `Topics that could not be deleted: ${someOf(summary.leftovers, 1)}`,
    Stopped: notRunNotice(summary, header.subject)?.text ?? footer.stoppedEarly,
    Earlier: earlier,
  };
}

/** Names the flag for forks of Apache Kafka, if a failure of another broker looks like a known bug. */
function derivationAdvice(report: Report): string | undefined {
  if (isReadyMade(report) || !report.cases.some((each) => bugsMatching(each).length > 0)) return undefined;
  return 'If the broker derives from Apache Kafka, --derived-from RELEASE keeps its known bugs from failing the run.';
}
