/** `ktck baseline update|show|prune`: keeps the list of known failures for `ktck run --baseline`. */

import { existsSync } from 'node:fs';
import { Command } from 'commander';
import { isOwnCase } from '../../conformance/case.ts';
import type { Report } from '../../conformance/judging/report.ts';
import type { Baseline } from '../../conformance/reports/baseline/baseline.ts';
import { changed, linesOf } from '../../conformance/reports/baseline/changed-baseline.ts';
import { keyOf } from '../../conformance/reports/baseline/diagnoses.ts';
import { testedAfter } from '../../conformance/reports/baseline/tested-cases.ts';
import { caseIndex } from '../../conformance/runner/case-index.ts';
import { runCommand } from '../../conformance/runner/command-line.ts';
import { isDirectoryCase } from '../../conformance/runner/execution/directory-cases.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { helpText } from '../help.ts';
import { defaultBaseline, emptyBaseline, readBaseline, writeBaseline } from '../io/baseline-file.ts';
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
  ktck baseline update report --intermittent --reason 'a race in CreateTopics'
  ktck baseline prune report
  ktck baseline show

A row without cases stands for a whole requirement or API. Write such rows yourself, under "failures":
  - api: DeleteRecords
    onPurpose: true
    reason: records are never deleted on request`;

const reportHint =
  '(the report is the folder in the last line of a run, such as .ktck/file-ktck.subject.yaml)';

/** Defines `ktck baseline` and its subcommands. */
export function baselineCommand(): Command {
  const command = new Command('baseline').description('keep a list of known failures');
  const file = ['--baseline <file>', 'file with the known failures', defaultBaseline] as const;
  command
    .command('update')
    .showHelpAfterError(reportHint)
    .description('record the failures of a report, and remove those that no longer occur')
    .argument('<report>', 'folder of the report')
    .option(...file)
    .option('--reason <text>', 'why the new failures are accepted', 'not examined yet')
    .option('--intermittent', 'the broker is unchanged: mark failures that came or went as intermittent')
    .action((report: string, flags: BaselineFlags) => change(report, flags, flags.reason));
  command
    .command('prune')
    .showHelpAfterError(reportHint)
    .description('remove failures that no longer occur, and add none')
    .argument('<report>', 'folder of the report')
    .option(...file)
    .action((report: string, flags: BaselineFlags) => change(report, flags));
  command
    .command('show')
    .description('list the known failures with their reasons')
    .option(...file)
    .action(({ baseline }: BaselineFlags) => show(readBaseline(baseline)));
  for (const each of command.commands) each.addHelpText('after', helpText(examples));
  return command.addHelpText('after', helpText(examples));
}

/** Rewrites the baseline by the results of a report. Only with a `reason` does it add new failures. */
async function change(path: string, flags: BaselineFlags, reason?: string): Promise<void> {
  const isNew = reason !== undefined && !existsSync(flags.baseline);
  const before = isNew ? emptyBaseline : readBaseline(flags.baseline);
  const report = readReport(path);
  const { cases: results, header } = report;
  const declared = new Map(
    [...(await outlineSuite()), ...caseIndex.libraries, ...caseIndex.clients].map(({ id, checks }) => [
      id,
      checks,
    ]),
  );
  const after = changed(before, {
    results,
    intermittent: flags.intermittent,
    declared: (id) => declared.get(id),
    exists: (id) => declared.has(id) || isOwnCase(id) || isDirectoryCase(id),
    ...(reason === undefined ? {} : { reason }),
  });
  // A list of an earlier release is taken for one of the default seed.
  const { seeds: former = before.failures.length > 0 ? [1] : [] } = before;
  const seeds = reason === undefined ? before.seeds : [...new Set([...former, header.invocation.seed])];
  const tested = reason === undefined ? before.tested : testedAfter(before.tested ?? [], results);
  const { apiVersions } = reason === undefined ? before : header.subject.identity;
  const { schemaVersion, ...recorded } = after;
  writeBaseline(flags.baseline, {
    schemaVersion,
    ...(seeds && { seeds }),
    ...recorded,
    ...(tested && { tested }),
    ...(apiVersions && { apiVersions }),
  });
  const [old, now] = [new Set(linesOf(before)), new Set(linesOf(after))];
  const removed = [...old].filter((line) => !now.has(line)).map((line) => `- ${line}`);
  const added = [...now].filter((line) => !old.has(line)).map((line) => `+ ${line}`);
  const untested = (before.tested ?? [])
    .filter((name) => !tested?.includes(name))
    .map((name) => `- tested  ${name}`);
  for (const line of [...removed, ...added, ...untested]) process.stdout.write(`${harmless(line)}\n`);
  process.stderr.write(
    `${flags.baseline}: ${added.length} added, ${removed.length} removed, ${now.size} known failures\n`,
  );
  if (reason !== undefined && isPartial(report))
    process.stderr.write(
      `The run was partial: it ended before all selected tests had run. A later failure of a test that the baseline has never recorded gives exit code 2. To record the rest, run ${runCommand(['run', '--continue', path])} and update the baseline again.\n`,
    );
}

/** Whether the run has left out cases or has stopped early. */
function isPartial({ summary: { leftOut }, footer }: Report): boolean {
  return leftOut ? leftOut.cases.length + leftOut.partly.length > 0 : footer.stoppedEarly !== undefined;
}

/** Prints the rows of a baseline. */
function show({ failures, wholeRows = [] }: Baseline): void {
  for (const { requirement, api, reason, issue, onPurpose } of wholeRows) {
    const head = `${requirement ?? api}: all failures${onPurpose ? ' (on purpose)' : ''}`;
    process.stdout.write(`${harmless(head)}\n${harmless(`  ${reason}${issue ? ` (${issue})` : ''}`)}\n`);
  }
  for (const row of failures) {
    const title = requirements[row.requirement as RequirementId]?.title ?? 'unknown requirement';
    const issue = row.issue === undefined ? '' : ` (${row.issue})`;
    const lines = [
      `${keyOf(row)}: ${title}${row.intermittent ? ' (flaky)' : ''}${row.onPurpose ? ' (on purpose)' : ''}`,
      `  ${row.reason}${issue}`,
      ...row.cases.map((name) => `  ${name}`),
    ];
    process.stdout.write(`${lines.map(harmless).join('\n')}\n`);
  }
  if (failures.length + wholeRows.length === 0) process.stdout.write('No known failures.\n');
}
