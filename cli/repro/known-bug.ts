/**
 * `ktck repro FAULT-9`: runs the test of a known bug, and leaves one folder for a ticket.
 *
 * Shape   unlike in `ktck run`, the bug counts for the exit code. The stored report marks it as known. If the
 *         test passes on Apache Kafka, as it may with a race, the Java program of the bug runs too.
 */

import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { apacheKafkaWith } from '../../adapters/apache-kafka/apache-kafka-adapter.ts';
import { resolveToolchain } from '../../adapters/apache-kafka/toolchain.ts';
import { bugsMatching, bugsShownBy } from '../../conformance/judging/verdict/known-bugs.ts';
import { type BugEntry, entryMarkdown, rateText } from '../../conformance/reports/bug-entries.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { bugTitle, violatedBy, withoutKnownBugs } from '../../conformance/reports/known-bugs.ts';
import { paragraph, type Screen } from '../../conformance/reports/terminal.ts';
import { entriesText } from '../../conformance/reports/terminal-failures.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { claimReportFolder } from '../run/report-folder.ts';
import { totalLines } from '../run/run-ending.ts';
import type { SubjectRun } from '../run/run-report.ts';
import type { RunRequest } from '../run/run-request.ts';
import { runSubject } from '../run/run-subject.ts';
import {
  type JavaProgram,
  javaProgram,
  type ProgramRun,
  programReleases,
  runProgram,
} from './java-program.ts';
import { stagedCases } from './staged-cases.ts';
import { ticketText } from './ticket.ts';

/** The run of the test, and that of the Java program if it was needed. */
export interface BugRun extends SubjectRun {
  readonly program?: ProgramRun;
}

const contents = `| file | contents |
|---|---|
| \`ticket/\` | \`ticket.txt\`, the text of a ticket, and the Java program to attach if the bug has one |
| \`report.html\` | the timeline, and the decoded requests and responses, which have the settings of the topics |
| \`output/\` | the log of each node that ktck has started; for \`apache-kafka@RELEASE\` at the level INFO |
| \`nodes/\` | for \`apache-kafka@RELEASE\`: \`server.properties\` and the data of each node at the failure, unless \`--keep-data\` names another folder |`;

/**
 * Removes the steps, ticket and nodes of an earlier reproduction. Refuses a folder in which these names are
 * the user's.
 */
function clearEarlierRun(out: string): void {
  const mark = join(out, '.ktck-repro');
  const existing = ['nodes', 'ticket', 'README.md'].map((name) => join(out, name)).filter(existsSync);
  if (existing.length > 0 && !existsSync(mark))
    throw new CommandError(
      exitCodes.usage,
      `${existing[0]} would be replaced: choose a new folder with --out.`,
    );

  for (const path of existing) rmSync(path, { recursive: true });
  writeFileSync(mark, '');
}

function writeTicket(folder: string, bug: BugEntry, program: JavaProgram | undefined): void {
  mkdirSync(folder);
  writeFileSync(join(folder, 'ticket.txt'), ticketText(bug, program));
  if (program) writeFileSync(join(folder, program.fileName), program.source);
}

/** Runs the test of the bug on the subject of the request, and writes the folder. */
export async function runBug(bug: BugEntry, request: Omit<RunRequest, 'selection'>): Promise<BugRun> {
  const { test = bug.case } = bug.reproduction;
  const isApache = request.address.startsWith('apache-kafka@');
  const staged = stagedCases.find(({ id }) => id === test);
  if (staged && !isApache)
    throw new CommandError(
      exitCodes.usage,
      `The steps of ${bug.id} are made for apache-kafka@RELEASE. On another broker, run the case ${bug.case}.`,
    );

  const out = claimReportFolder(request.out ?? join('.ktck', bug.id));
  const nodes = join(out, 'nodes');
  clearEarlierRun(out);
  const program = javaProgram(bug.id);
  writeTicket(join(out, 'ticket'), bug, program);

  const tested = await runSubject({
    ...request,
    ...(isApache && { adapter: apacheKafkaWith([], 'INFO'), keepData: request.keepData ?? nodes }),
    ...(staged && { few: [], moreCases: [staged] }),
    selection: { select: [test], skip: [], reqs: [], levels: [] },
    out,
  });

  const release = programReleases.find((each) => request.address === `apache-kafka@${each}`);
  const hasPassed = tested.exitCode === 0 && !tested.summary.knownFaults;
  const run: BugRun =
    program && release && hasPassed
      ? {
          ...tested,
          program: runProgram(
            program,
            join(out, 'ticket'),
            resolveToolchain(release, () => undefined),
          ),
        }
      : tested;

  const runSection = `## This run\nThe subject was \`${request.address}\`. ${resultText(bug, run)}`;
  const parts = [`# ${bugTitle(bug)}`, entryMarkdown(bug), runSection, contents];
  writeFileSync(join(out, 'README.md'), `${parts.join('\n\n')}\n`);
  return withBugsCounted(run);
}

/** Gives a run that has failed only by known bugs the exit code of a failure. */
function withBugsCounted(run: BugRun): BugRun {
  const showsBug = run.summary.knownFaults || run.program?.outcome === 'reproduced';
  if (run.exitCode !== 0 || !showsBug) return run;
  return { ...run, exitCode: 1, summary: { ...run.summary, exitCode: 1 } };
}

/** Says whether the run has reproduced the known bug. */
function resultText(bug: BugEntry, { report, program }: BugRun): string {
  if (program?.outcome === 'reproduced') return `The test passed, but the Java program reproduced ${bug.id}.`;

  const failed = report?.cases.filter(({ verdict }) => verdict === 'fail') ?? [];
  const showing = failed.find((result) => bugsShownBy(result).some(({ id }) => id === bug.id));
  if (showing?.shownFaults)
    return `${bug.id} was reproduced: see ${violatedBy(bug).join(', ')}. The test has other failures too.`;
  if (showing) return `${bug.id} was reproduced.`;
  if (failed.flatMap(bugsMatching).some(({ id }) => id === bug.id))
    return `The failure has the signature of ${bug.id}, although the subject is no release that is known for it.`;
  if (failed.length > 0) return `The test failed, but this failure is not recorded as ${bug.id}.`;
  return `This run did not show ${bug.id}. ${rateText(bug)}`;
}

/** Returns the failures in full, the totals, and the place of the folder. */
export function bugEnding(bug: BugEntry, run: BugRun, screen: Screen): string {
  const report = run.report && { ...run.report, cases: run.report.cases.map(withoutKnownBugs) };
  return [
    report ? `\n${entriesText(entriesOf(report), screen)}` : '',
    run.program ? `\n${run.program.output.replace(/^/gm, '  ')}\n\n` : '',
    paragraph(resultText(bug, run), screen, '  Result    '),
    totalLines({ ...run, report }, screen),
    `  Steps     ${join(run.folder, 'README.md')}\n`,
    `  Ticket    ${join(run.folder, 'ticket')}\n`,
  ].join('');
}
