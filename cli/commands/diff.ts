/** `ktck diff <old> <new>`: compares two reports. */
import { Command } from 'commander';
import { differencesOf, exitCodeOfDifferences } from '../../conformance/reports/diff/differences.ts';
import { differencesText } from '../../conformance/reports/diff/differences-text.ts';
import { canonicalPretty } from '../../conformance/runner/canonical.ts';
import { helpText } from '../help.ts';
import { readReport } from '../io/read-report.ts';

const examples = `
Examples:
  ktck run tcp:127.0.0.1:9092 --out before
  ktck run tcp:127.0.0.1:9092 --out after
  ktck diff before after
  ktck diff before/report.json after/report.json --json

Exit codes:
  0    no failure is new, and none has another cause
  1    a failure is new or has another cause
  2    neither, but a failure was checked in only one of the runs, or cases with a result in OLD have none in NEW
  64   wrong usage
  65   unreadable input`;

/** Defines `ktck diff`. */
export const diffCommand = (): Command =>
  new Command('diff')
    .description('compare two reports')
    .argument('<old>', 'folder of the earlier report, or its report.json')
    .argument('<new>', 'folder of the later report, or its report.json')
    .option('--json', 'print the differences as JSON')
    .addHelpText('after', helpText(examples))
    .action((before: string, now: string, { json }: { json?: boolean }) => {
      const differences = differencesOf(readReport(before), readReport(now));
      const exitCode = exitCodeOfDifferences(differences);
      process.stdout.write(
        json
          ? canonicalPretty({ schemaVersion: 1, ...differences, exitCode })
          : differencesText(differences, [before, now]),
      );
      process.exitCode = exitCode;
    });
