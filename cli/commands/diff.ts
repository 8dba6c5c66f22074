/** `ktck diff <old> <new>`: compares two reports. */

import { Command } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { changesText } from '../../conformance/reports/diff/changes-text.ts';
import { differencesOf, exitCodeOfDifferences } from '../../conformance/reports/diff/differences.ts';
import { canonicalPretty } from '../../conformance/runner/canonical.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import { readReport } from '../io/read-report.ts';

const examples = `
Examples:
  ktck run tcp:127.0.0.1:9092 --out before
  ktck run tcp:127.0.0.1:9092 --out after
  ktck diff before after
  ktck diff before/report.json after/report.json --json

Exit codes:
  0    nothing is newly failing
  1    a failure is newly failing, or NEW has a crash or lost data that OLD lacks
  2    neither, but something was tested in only one of the runs
  64   wrong usage
  65   unreadable input`;

export const diffCommand = (): Command =>
  new Command('diff')
    .description('compare two reports')
    .argument('<old>', 'folder of the earlier report, or its report.json')
    .argument('<new>', 'folder of the later report, or its report.json')
    .option('--json', 'print the differences as JSON')
    .addHelpText('after', commandsAsTyped(examples))
    .action((before: string, now: string, { json }: { json?: boolean }) => {
      const differences = differencesOf(readReport(before), readReport(now));
      const exitCode = exitCodeOfDifferences(differences);
      const notes = differences.notes.map((note) => `${harmless(note)}.\n`);
      process.stdout.write(
        json
          ? canonicalPretty({ schemaVersion: 2, ...differences, exitCode })
          : `${notes.join('')}${changesText(differences.failures, before, true)}`,
      );
      process.exitCode = exitCode;
    });
