/** The results of a run on the terminal: the features, the failures, and the totals. */

import { attemptsOf } from '../../conformance/judging/attempts.ts';
import { caseName, type Report, type Summary } from '../../conformance/judging/result.ts';
import { faultsText } from '../../conformance/judging/timeline/fault-counts.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { faultBehind, faultsMatching } from '../../conformance/judging/verdict/known-faults.ts';
import { durabilityOf } from '../../conformance/reports/durability.ts';
import { featureTable } from '../../conformance/reports/feature-table.ts';
import { findingsOf } from '../../conformance/reports/findings.ts';
import {
  derivationText,
  faultsIn,
  faultsShownBy,
  withoutKnownFault,
} from '../../conformance/reports/known-faults.ts';
import { isOfLibrary, mechanismTable } from '../../conformance/reports/mechanism-results.ts';
import {
  leftOutText,
  nothingTestedText,
  notRunNotice,
  selectionText,
  unfinishedText,
} from '../../conformance/reports/not-run.ts';
import { someOf } from '../../conformance/reports/phrases.ts';
import { paint, paragraph, type Screen } from '../../conformance/reports/terminal.ts';
import { clientsText, clientTotals } from '../../conformance/reports/terminal-clients.ts';
import { findingsText } from '../../conformance/reports/terminal-failures.ts';
import { outcomeOf, totalsText } from '../../conformance/reports/verdict-words.ts';
import { runCommand, withoutFlags } from '../../conformance/runner/command-line.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import type { SubjectRun } from './run-report.ts';

const knownFailureGone = 3;

interface EndingOptions {
  /** Lines about a baseline or about earlier runs. */
  readonly changes?: readonly string[];
  /** In place of the table of features. */
  readonly rows?: string;
  /** The failures that were printed in detail during the run. */
  readonly shown?: ReadonlySet<string>;
  readonly verbose?: boolean | undefined;
}

/** Formats what a run prints at its end: failures, tables, remarks, next commands and totals. */
export function endingText(run: SubjectRun, screen: Screen, options: EndingOptions = {}): string {
  const { report, summary } = run;
  const { changes = [], rows, verbose } = options;
  if (report === undefined) return totalLines(run, screen);
  const detail = verbose ? 'all' : summary.exitCode === 0 ? 'brief' : 'usual';
  return [
    rows ??
      `${options.shown?.size ? '' : '\n'}${(isOfLibrary(report) ? mechanismTable : featureTable)(report, screen)}`,
    '\n',
    verbose ? clientsText(summary.clients, screen) : '',
    findingsText(findingsOf(report), screen, detail, options.shown),
    knownBugsText(report, screen, verbose),
    ...changes.map((line) => `${line}\n`),
    ...rowsOf(remarksOn(report), (lead, text) => paragraph(text, screen, lead)),
    // A wrapped command cannot be pasted.
    ...rowsOf(commandsAfter(report, run), (lead, text) => `${lead}${text}\n`),
    totalLines(run, screen),
  ].join('');
}

/** Prints known bugs like other failures: those whose case was selected by its id, or all with `verbose`. */
function knownBugsText({ cases, header }: Report, screen: Screen, verbose = false): string {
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

/** The last lines of a run, and why it has tested nothing if that is so. */
export function totalLines({ report, summary, folder }: SubjectRun, screen: Screen): string {
  const { exitCode, exitReason } = summary;
  const results = report?.cases ?? [];
  const nothing = nothingTestedText(results);
  const total = `${totalsText(results)}${unfinishedText(summary)}${exitCode === 0 || exitReason ? '' : `; exit ${exitCode}`}`;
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

type Rows = Readonly<Record<string, string | false | undefined>>;

/** Formats the label at the beginning of a line. */
const leadOf = (label: string): string => `  ${label.padEnd(10)}`;

/** Formats each row that has a text, behind its label. */
const rowsOf = (rows: Rows, format: (lead: string, text: string) => string): string[] =>
  Object.entries(rows).flatMap(([label, text]) => (text ? format(leadOf(label), harmless(text)) : []));

/** Gives the completed rounds of the attempt that stands for the case, and says if there were others. */
function roundsOfCase(result: Report['cases'][number]): string {
  const hasGoneOn = attemptsOf(result).some(({ firstRound }) => firstRound !== undefined);
  return `${result.vacuity.got.rounds} in ${result.caseId}${hasGoneOn ? ' and others on further clusters' : ''}`;
}

/** Gives the completed rounds of faults of each case that plays them. */
function roundsText(cases: Report['cases']): string | undefined {
  const played = cases.filter(({ isDrawn, vacuity }) => isDrawn && vacuity.got.rounds);
  if (played.length === 0) return undefined;

  const counts = played.map(roundsOfCase).join(', ');
  const cutShort = played.find(({ verdict, vacuity }) => verdict === 'pass' && vacuity.got.rounds === 1);
  if (!cutShort) return `${counts}.`;

  const which = played.length > 1 ? ` in ${cutShort.caseId}` : '';
  return `${counts}. One round${which} is too few, because most bugs need several faults in a row.`;
}

/** Collects the remarks at the end of a run by their labels, such as `Data`, `Faults` and `Next`. */
function remarksOn(report: Report): Rows {
  const { cases, summary, header } = report;
  const bugs = faultsIn(cases).map(({ id }) => id);
  const flaky = cases.filter((each) => outcomeOf(each) === 'flaky');
  return {
    Data: durabilityOf(report)?.text,
    Faults: summary.faults && [faultsText(summary.faults), ...(summary.faultLimits ?? [])].join(' '),
    Rounds: roundsText(cases),
    Clients: clientTotals(summary.clients),
    Flaky: someOf(flaky.map(({ caseId, axes }) => caseName(caseId, axes))),
    Release: derivationText(header.subject) ?? derivationAdvice(report),
    Expected: bugs.length > 0 && `Known bugs of this release do not fail the run: ${someOf(bugs, 5)}.`,
    Cleanup:
      summary.leftovers.length > 0 && `Topics that could not be deleted: ${someOf(summary.leftovers, 1)}`,
    Next: stageAdvice(report),
    Scope: selectionText(report),
    Budget: leftOutText(summary),
    Stopped: notRunNotice(summary, header.subject)?.text,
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

/** Collects the commands that are useful after this run, by their labels. */
function commandsAfter({ header }: Report, { summary, folder }: SubjectRun): Rows {
  const { argv, shard } = header.invocation;
  const baseline = summary.exitCode === knownFailureGone ? header.baseline?.path : undefined;
  const canContinue = summary.leftOut !== undefined && argv[0] === 'run' && shard === undefined;
  // The report has the selection.
  const dropped = ['--budget', '--select', '--skip', '--rerun-failed', '--continue'];
  return {
    Run: notRunNotice(summary, header.subject)?.command,
    Continue: canContinue && runCommand([...withoutFlags(argv, dropped), '--continue', folder]),
    Prune: baseline && runCommand(['baseline', 'prune', folder, '--baseline', baseline]),
  };
}
