/**
 * `ktck baseline update|show|prune`: maintains the file of a subject's known failures, so that a run in CI
 * fails only for new ones.
 */

import { existsSync } from 'node:fs';
import { Command } from 'commander';
import { isOwnCase } from '../../conformance/case.ts';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import {
  type Baseline,
  type BaselineRow,
  emptyBaseline,
  idOfRow,
  wholeRowsOf,
} from '../../conformance/judging/baseline.ts';
import type { Report } from '../../conformance/judging/report.ts';
import { idOf, restartTest } from '../../conformance/judging/result.ts';
import { testedAfter } from '../../conformance/judging/verdict/problems/tested-cases.ts';
import { changed, linesOf } from '../../conformance/reports/baseline/changed-baseline.ts';
import { titleOf } from '../../conformance/reports/diff/changes-text.ts';
import { subjectDifference } from '../../conformance/reports/merge/merge.ts';
import { counted } from '../../conformance/reports/phrases.ts';
import { rowName } from '../../conformance/reports/problem-text.ts';
import { caseIndex } from '../../conformance/runner/case-index.ts';
import { runCommand } from '../../conformance/runner/command-line.ts';
import { isDirectoryCase } from '../../conformance/runner/other-subjects/directory-cases.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { defaultBaseline, readBaseline, writeBaseline } from '../io/baseline-file.ts';
import { readReport } from '../io/read-report.ts';

interface BaselineFlags {
  readonly baseline: string;
  readonly reason: string;
  readonly intermittent?: boolean;
}

const examples = `
Examples:
  ktck run tcp:127.0.0.1:9092 --out report
  ktck baseline update report --reason 'transactions are not supported yet'
  ktck run tcp:127.0.0.1:9092 --out report --baseline ktck.baseline.yaml
  ktck baseline update first second third    three runs of the same broker
  ktck baseline update report --intermittent --reason 'a race in CreateTopics'
  ktck baseline prune report
  ktck baseline show

A row without cases stands for a whole requirement or API in all tests. Write such rows yourself, under "failures":
  - api: DeleteRecords
    onPurpose: true
    reason: records are never deleted on request`;

const reportHint =
  '(the report is the folder in the last line of a run, such as .ktck/file-ktck.subject.yaml)';

export function baselineCommand(): Command {
  const command = new Command('baseline').description('keep a list of known failures');
  const file = ['--baseline <file>', 'file with the known failures', defaultBaseline] as const;
  command
    .command('update')
    .showHelpAfterError(reportHint)
    .description('record the failures of reports, and remove those that no longer occur')
    .argument(
      '<report...>',
      'folders of the reports of one broker; failures that differ between them are intermittent',
    )
    .option(...file)
    .option('--reason <text>', 'the reason for new rows', 'not examined yet')
    .option('--intermittent', 'the broker is unchanged: mark failures that came or went as intermittent')
    .action((reports: string[], flags: BaselineFlags) => change(reports, flags, flags.reason));
  command
    .command('prune')
    .showHelpAfterError(reportHint)
    .description('remove failures that no longer occur, and add none')
    .argument('<report...>', 'folders of the reports')
    .option(...file)
    .action((reports: string[], flags: BaselineFlags) => change(reports, flags));
  command
    .command('show')
    .description('list the known failures with their reasons')
    .option(...file)
    .action(({ baseline }: BaselineFlags) => show(readBaseline(baseline)));
  for (const each of command.commands) each.addHelpText('after', commandsAsTyped(examples));
  return command.addHelpText('after', commandsAsTyped(examples));
}

/** Rewrites the baseline by the results of reports. Only with a `reason` does it add new failures. */
async function change(paths: readonly string[], flags: BaselineFlags, reason?: string): Promise<void> {
  const isNew = reason !== undefined && !existsSync(flags.baseline);
  const before = isNew ? emptyBaseline : readBaseline(flags.baseline);
  const reports = reportsOfOneSubject(paths);
  const results = reports.flatMap(({ cases }) => cases);

  const ids = new Set(
    [...(await outlineSuite()), ...caseIndex.libraries, ...caseIndex.clients].map(({ id }) => id),
  );
  // Besides the listed cases, there are cases that a run creates or that the user adds.
  const exists = (id: string): boolean =>
    ids.has(id) || id === restartTest || id.startsWith('soak/') || isOwnCase(id) || isDirectoryCase(id);
  const after = {
    ...changed(before, {
      results,
      subject: reports[0]!.header.subject,
      exists,
      reason,
      intermittent: flags.intermittent,
    }),
    ...(reason !== undefined && {
      tested: testedAfter(before.tested ?? [], results),
      apiVersions: reports[0]!.header.subject.identity.apiVersions,
    }),
  };
  writeBaseline(flags.baseline, after);
  printChanges(before, after, flags.baseline);

  for (const [at, report] of reports.entries())
    if (reason !== undefined && isPartial(report))
      process.stderr.write(
        `The run was partial: it ended before all selected tests had run. A later failure of the other tests counts as newly failing. To record them, run ${runCommand(['run', '--continue', paths[at]!])} and update the baseline again.\n`,
      );
}

/** Reads the reports, and refuses those of different subjects, and one that is named twice. */
function reportsOfOneSubject(paths: readonly string[]): Report[] {
  const reports = paths.map((path) => readReport(path));
  for (const [at, { header }] of reports.entries()) {
    const difference = subjectDifference(reports[0]!.header, header);
    if (difference)
      throw new CommandError(
        exitCodes.badData,
        `${paths[0]} and ${paths[at]} differ in ${difference}: name reports of one broker.`,
      );
    const first = reports.findIndex(
      (each) => each.header.runId === header.runId && each.header.startedAt === header.startedAt,
    );
    if (first < at)
      throw new CommandError(
        exitCodes.usage,
        `${paths[first]} and ${paths[at]} are reports of the same run: name each run once.`,
      );
  }
  return reports;
}

/**
 * Prints the tests that were removed and added, and warns about each new row that excuses its problem in all
 * tests.
 */
function printChanges(before: Baseline, after: Baseline, path: string): void {
  const [old, now] = [new Set(linesOf(before)), new Set(linesOf(after))];
  const stillTested = new Set(
    after.tested?.flatMap((name) => [name, ...(before.tested ?? []).filter((each) => idOf(each) === name)]),
  );
  const lines = [
    ...[...old.difference(now)].map((line) => `- ${line}`),
    ...[...now.difference(old)].map((line) => `+ ${line}`),
    ...(before.tested ?? []).filter((name) => !stillTested.has(name)).map((name) => `- tested  ${name}`),
  ];
  for (const line of lines) process.stdout.write(`${harmless(line)}\n`);

  const coveredAllBefore = new Set(wholeRowsOf(before).map(rowName));
  const unguarded = wholeRowsOf(after)
    .filter((row) => !coveredAllBefore.has(rowName(row)))
    .map(
      (row) =>
        `${rowName(row)} comes and goes, so its row covers all tests. No run now stops for this problem: ${titleOf(idOfRow(row))}.\n`,
    );
  process.stderr.write(
    `${unguarded.join('')}${path} has ${counted(after.failures.length, 'known failure')}.\n`,
  );
}

/** Whether the run has left out cases or has stopped early. */
function isPartial({ summary: { leftOut }, footer }: Report): boolean {
  return leftOut ? leftOut.cases.length + leftOut.partly.length > 0 : footer.stoppedEarly !== undefined;
}

function show({ failures }: Baseline): void {
  for (const row of failures) process.stdout.write(`${linesOfRow(row).map(harmless).join('\n')}\n`);
  if (failures.length === 0) process.stdout.write('No known failures.\n');
}

function linesOfRow(row: BaselineRow): string[] {
  const { reason, issue, onPurpose, intermittent, cases = ['all tests'] } = row;
  return [
    [rowName(row), titleOf(idOfRow(row)), intermittent && '(intermittent)', onPurpose && '(on purpose)']
      .filter(Boolean)
      .join(' '),
    `  ${reason}${issue ? ` (${issue})` : ''}`,
    ...cases.map((name) => `  ${name}`),
  ];
}
