/**
 * `ktck repro FAULT-9`: runs the test of a known bug, and leaves one folder for a ticket.
 *
 * Shape   unlike in `ktck run`, the bug counts for the exit code. The stored report marks it as known.
 */

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { apacheKafkaWith } from '../../adapters/apache-kafka/apache-kafka-adapter.ts';
import { faultsMatching } from '../../conformance/judging/verdict/known-faults.ts';
import { type BugEntry, entryMarkdown, rateText } from '../../conformance/reports/bug-entries.ts';
import { findingsOf } from '../../conformance/reports/findings.ts';
import {
  faultsShownBy,
  faultTitle,
  violatedBy,
  withoutKnownFault,
} from '../../conformance/reports/known-faults.ts';
import { paragraph, type Screen } from '../../conformance/reports/terminal.ts';
import { findingsText } from '../../conformance/reports/terminal-failures.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { claimReportFolder } from '../run/report-folder.ts';
import { totalLines } from '../run/run-ending.ts';
import type { SubjectRun } from '../run/run-report.ts';
import type { RunRequest } from '../run/run-request.ts';
import { runSubject } from '../run/run-subject.ts';
import { stagedCases } from './staged-cases.ts';

const contents = `| file | contents |
|---|---|
| \`report.html\` | the timeline, and the decoded requests and responses, which have the settings of the topics |
| \`output/\` | the log of each node that ktck has started; for \`apache-kafka@RELEASE\` at the level INFO |
| \`nodes/\` | for \`apache-kafka@RELEASE\`: \`server.properties\` and the data of each node at the failure, unless \`--keep-data\` names another folder |`;

/**
 * Removes the steps and nodes of an earlier reproduction. Refuses a folder in which these names are the
 * user's.
 */
function clearEarlierRun(out: string): void {
  const mark = join(out, '.ktck-repro');
  const existing = ['nodes', 'README.md'].map((name) => join(out, name)).filter(existsSync);
  if (existing.length > 0 && !existsSync(mark))
    throw new CommandError(
      exitCodes.usage,
      `${existing[0]} would be replaced: choose a new folder with --out.`,
    );

  for (const path of existing) rmSync(path, { recursive: true });
  writeFileSync(mark, '');
}

/** Runs the test of the bug on the subject of the request, and writes the folder. */
export async function runBug(bug: BugEntry, request: Omit<RunRequest, 'selection'>): Promise<SubjectRun> {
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
  const run = await runSubject({
    ...request,
    ...(isApache && { adapter: apacheKafkaWith([], 'INFO'), keepData: request.keepData ?? nodes }),
    ...(staged && { few: [], moreCases: [staged] }),
    selection: { select: [test], skip: [], reqs: [], levels: [] },
    out,
  });

  const ofRun = `## This run\nThe subject was \`${request.address}\`. ${resultText(bug, run)}`;
  const parts = [`# ${faultTitle(bug)}`, entryMarkdown(bug), ofRun, contents];
  writeFileSync(join(out, 'README.md'), `${parts.join('\n\n')}\n`);
  return withBugsCounted(run);
}

/** Gives a run that has failed only by known bugs the exit code of a failure. */
function withBugsCounted(run: SubjectRun): SubjectRun {
  if (run.exitCode !== 0 || !run.summary.knownFaults) return run;
  return { ...run, exitCode: 1, summary: { ...run.summary, exitCode: 1 } };
}

/** Says whether the run has reproduced the known bug. */
function resultText(bug: BugEntry, { report }: SubjectRun): string {
  const failed = report?.cases.filter(({ verdict }) => verdict === 'fail') ?? [];
  const showing = failed.find((result) => faultsShownBy(result).some(({ id }) => id === bug.id));
  if (showing?.shownFaults)
    return `${bug.id} was reproduced: see ${violatedBy(bug).join(', ')}. The test has other failures too.`;
  if (showing) return `${bug.id} was reproduced.`;
  if (failed.flatMap(faultsMatching).some(({ id }) => id === bug.id))
    return `The failure has the signature of ${bug.id}, although the subject is no release that is known for it.`;
  if (failed.length > 0) return `The test failed, but this failure is not recorded as ${bug.id}.`;
  return `This run did not show ${bug.id}. ${rateText(bug)}`;
}

/** Returns the failures in full, the totals, and the place of the folder. */
export function bugEnding(bug: BugEntry, run: SubjectRun, screen: Screen): string {
  const report = run.report && { ...run.report, cases: run.report.cases.map(withoutKnownFault) };
  return [
    report ? `\n${findingsText(findingsOf(report), screen, 'all')}` : '',
    paragraph(resultText(bug, run), screen, '  Result    '),
    totalLines({ ...run, report }, screen),
    `  Steps     ${join(run.folder, 'README.md')}\n`,
  ].join('');
}
