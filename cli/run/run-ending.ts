/**
 * The end of a run on the terminal: the details that were not printed yet, the summary, and with a baseline
 * what has changed.
 */

import type { Report, Summary } from '../../conformance/judging/report.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { faultsText } from '../../conformance/judging/timeline/fault-counts.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { isKnownFailure } from '../../conformance/judging/verdict/exit-code.ts';
import { faultBehind, faultsMatching } from '../../conformance/judging/verdict/known-faults.ts';
import { featureTable } from '../../conformance/reports/feature-table.ts';
import { type Finding, findingsOf } from '../../conformance/reports/findings.ts';
import { headlineOf } from '../../conformance/reports/headline.ts';
import {
  derivationText,
  faultsIn,
  faultsShownBy,
  withoutKnownFault,
} from '../../conformance/reports/known-faults.ts';
import { isOfLibrary, mechanismTable } from '../../conformance/reports/mechanism-results.ts';
import { nothingTestedText, notRunNotice, skipLines } from '../../conformance/reports/not-run.ts';
import { someOf } from '../../conformance/reports/phrases.ts';
import {
  featureSummary,
  type Labelled,
  rowsOf,
  type SummaryRow,
  summaryRows,
} from '../../conformance/reports/summary-rows.ts';
import { paint, paragraph, type Screen } from '../../conformance/reports/terminal.ts';
import { clientsText, clientTotals } from '../../conformance/reports/terminal-clients.ts';
import {
  findingList,
  findingsText,
  nameOfFinding,
  unnumberedText,
} from '../../conformance/reports/terminal-failures.ts';
import { outcomeOf, totalsText } from '../../conformance/reports/verdict-words.ts';
import { repeatCommand, runCommand } from '../../conformance/runner/command-line.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import { nextCommands } from './next-command.ts';
import type { SubjectRun } from './run-report.ts';

interface EndingOptions {
  /** The comparison with the baseline. The output ends with it. */
  readonly comparison?: string | undefined;
  /** Sentences about the failures of earlier runs. */
  readonly earlier?: readonly string[];
  /** The last rows of a table of features that was printed during the run. */
  readonly rows?: string;
  /** The failures that were printed in detail during the run. */
  readonly shown?: ReadonlySet<string>;
  readonly verbose?: boolean | undefined;
}

/** Formats what a run prints at its end. */
export function endingText(run: SubjectRun, screen: Screen, options: EndingOptions = {}): string {
  if (run.report === undefined) return totalLines(run, screen);
  // A command may have decided on another exit code than the report has.
  const report = { ...run.report, summary: run.summary };
  const { comparison = '', rows, shown, verbose = false } = options;
  const findings = findingsOf(report);
  const hasBaseline = report.header.baseline !== undefined;
  const changes = hasBaseline ? findings.filter(isChange) : [];
  const isUnseen = (finding: Finding): boolean =>
    report.summary.exitCode !== 0 && !hasBaseline && !shown?.has(nameOfFinding(finding));

  const blocks = [
    rows ?? (verbose && !isOfLibrary(report) ? featureTable(report, screen) : ''),
    verbose ? clientsText(report.summary.clients, screen) : '',
    verbose
      ? findingsText(findings, screen, 'all', (finding) => !changes.includes(finding))
      : findingsText(findings, screen, 'first', isUnseen),
    knownBugsText(report, screen, verbose),
    headlineText(report, screen),
    hasBaseline ? '' : findingList(findings, screen),
    isOfLibrary(report) ? mechanismTable(report, screen) : '',
    rowsText(report, findings, run.folder, screen, options),
    changes.map((finding) => unnumberedText(finding, screen)).join(''),
    chanceText(report, run, screen),
    comparison,
  ];
  const text = blocks.flatMap((block) => (block ? `${block.trimEnd()}\n` : [])).join('\n');
  // A failure that was printed during the run ends with an empty line.
  return rows !== undefined || shown?.size ? text : `\n${text}`;
}

/**
 * Whether a finding is a change since the baseline. A baseline records no warnings, and no API that a client
 * misses.
 */
const isChange = ({ isListed, verdict }: Finding): boolean =>
  !isListed && verdict !== 'warn' && verdict !== 'breaks';

/** Formats the failures that a baseline lacks, and that do not count because they were found by chance. */
function chanceText({ header, cases }: Report, { folder, scenarios }: SubjectRun, screen: Screen): string {
  const found = cases
    .filter((result) => result.isFoundByChance && isKnownFailure(result))
    .map((result) => ({ ...result, expectation: 'new' as const }));
  const entries = findingsOf({ header, cases: found })
    .filter(isChange)
    .map(({ sample, ...finding }) => {
      // `ktck verify` knows only the failures that count.
      const command = sample && repeatCommand(sample.result.repro.command, header.invocation.argv);
      return unnumberedText({ ...finding, sample, command }, screen);
    });
  if (entries.length === 0) return '';

  const steps = scenarios.length > 0 ? ` The steps of random tests are saved in ${folder}/scenarios.` : '';
  return `These failures were found by chance, and count only with --strict.${steps}\n\n${entries.join('')}`;
}

const toneColours = { good: 'green', bad: 'red', unsure: 'yellow' } as const;

/** Formats the answer of the run in its colour, and its scope. */
function headlineText(report: Report, screen: Screen): string {
  const { tone, answer, scope } = headlineOf(report, harmless);
  const text = paragraph(harmless(answer), screen, '').trimEnd();
  return `${paint(screen, toneColours[tone], text)}\n${paragraph(scope, screen, '')}`;
}

/** Formats the rows of the summary. They end with the next commands and the path of the report. */
function rowsText(
  report: Report,
  findings: readonly Finding[],
  folder: string,
  screen: Screen,
  options: EndingOptions,
): string {
  const textOf = (rows: readonly SummaryRow[], format: (lead: string, text: string) => string): string[] =>
    rows.flatMap(({ label, lines }) =>
      lines.map((text, at) => format(leadOf(at === 0 ? label : ''), harmless(text))),
    );
  const wrapped = [...summaryRows(report), ...rowsOf(remarksOn(report, options))];
  // A wrapped command or path cannot be pasted.
  const unwrapped = rowsOf({
    Next: nextCommands(report, findings.filter(isChange), folder),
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
  const findings = faultsIn(shown).flatMap(({ id }) => {
    const own = shown
      .filter((result) => faultsShownBy(result).some((fault) => fault.id === id))
      .map((result) => ({
        ...withoutKnownFault(result),
        checks: result.checks.filter((check) => (faultBehind(check, result)?.id ?? id) === id),
      }));
    return findingsOf({ cases: own, header }).map((each) => ({
      ...each,
      command: runCommand(['repro', id]),
    }));
  });
  return findingsText(findings, screen, 'all');
}

/** The last lines of a command that shows no summary, and why it has tested nothing if that is so. */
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
function remarksOn(report: Report, { earlier, rows, verbose }: EndingOptions): Labelled {
  const { cases, summary, header } = report;
  const isOfBroker = !isOfLibrary(report) && !cases.some(({ surface }) => surface === 'client');
  const showsFeatures = isOfBroker && rows === undefined && !verbose && !header.baseline;
  const flaky = cases.filter((each) => outcomeOf(each) === 'flaky');
  return {
    Features: showsFeatures && featureSummary(assess(report)),
    Injected: verbose && summary.faults && faultsText(summary.faults),
    Limits: summary.faultLimits,
    // The few tests of a library or client are skipped for reasons that its adapter can remove.
    Skipped: !isOfBroker && skipLines(cases),
    Clients: !header.baseline && clientTotals(summary.clients),
    Flaky:
      flaky.length > 0 &&
      `passed only when repeated: ${someOf(flaky.map(({ caseId, axes }) => caseName(caseId, axes)))}`,
    Release: derivationText(header.subject) ?? derivationAdvice(report),
    Cleanup:
      summary.leftovers.length > 0 && `Topics that could not be deleted: ${someOf(summary.leftovers, 1)}`,
    Stopped: notRunNotice(summary, header.subject)?.text,
    Earlier: earlier,
    Stage: stageAdvice(report),
  };
}

/** The user does not build these subjects. `builtin:limited/stage:N` plays a broker that is being built. */
const readyMade = /^(builtin:(?!limited\/stage:)|reference-process|apache-kafka@)/;

/** Names the flag for forks of Apache Kafka, if a failure of another broker looks like a known bug. */
function derivationAdvice({ header: { subject }, cases }: Report): string | undefined {
  if (readyMade.test(subject.address) || !cases.some((each) => faultsMatching(each).length > 0))
    return undefined;
  return 'If the broker derives from Apache Kafka, --derived-from RELEASE keeps its known bugs from failing the run.';
}

/** Advises the next stage of the guide "Build a broker", if this run has passed the earlier ones. */
function stageAdvice(report: Report): string | undefined {
  if (readyMade.test(report.header.subject.address)) return undefined;
  const { nextStage } = assess(report);
  return nextStage?.isReached ? nextStage.text : undefined;
}
