/**
 * `ktck merge <report>…`: joins the reports of all shards of a run, or writes one whole report again, with
 * other formats or another baseline.
 */

import { resolve } from 'node:path';
import { Command } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { comparisonText } from '../../conformance/reports/baseline/comparison-text.ts';
import { merged, type Part, whyNotOneRun } from '../../conformance/reports/merge/merge.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { readBaseline } from '../io/baseline-file.ts';
import { readEvidence, readReport } from '../io/read-report.ts';
import {
  type FormatTarget,
  formatHelp,
  formatOption,
  prepareTargets,
  resultScreen,
  writeTargets,
} from '../io/write-formats.ts';
import { endingText } from '../run/run-ending.ts';
import { baselineFacts, writeReport } from '../run/run-report.ts';

const examples = `
Examples:
  ktck run tcp:127.0.0.1:9092 --shard 1/2 --out shard-1
  ktck run tcp:127.0.0.1:9092 --shard 2/2 --out shard-2
  ktck merge shard-1 shard-2 --out report --format junit=ktck.xml
  ktck merge report --baseline ktck.baseline.yaml --format statement=COMPATIBILITY.md

Formats for --format NAME=FILE:
${formatHelp}

The exit code is that of one run with all cases. 65: the reports are not all shards of one run.`;

interface MergeFlags {
  readonly out: string;
  readonly baseline?: string;
  readonly format: FormatTarget[];
}

export const mergeCommand = (): Command =>
  new Command('merge')
    .description('merge the reports of all shards of a run, or convert the report of a whole run')
    .argument('<report...>', 'folders of the reports')
    .option('--out <dir>', 'folder for the merged report', '.ktck/merged')
    .option('--baseline <file>', 'list of known failures, in place of that of the run')
    .addOption(formatOption())
    .addHelpText('after', commandsAsTyped(examples))
    .action(merge);

/** Performs `ktck merge`: joins the reports, writes the result, and sets the exit code. */
function merge(paths: string[], { out, format, baseline }: MergeFlags): void {
  const parts = paths.map((path) => ({ path, report: readReport(path) }));
  const { invocation } = parts[0]!.report.header;
  const error = parts.length === 1 && invocation.shard === undefined ? undefined : whyNotOneRun(parts);
  if (error !== undefined) throw new CommandError(exitCodes.badData, error);
  if (paths.some((path) => resolve(path) === resolve(out)))
    throw new CommandError(exitCodes.usage, `--out ${out} is one of the reports: choose another folder.`);
  const frames = new Map(parts.flatMap(({ path, report }) => [...readEvidence(path, report)]));
  prepareTargets(format);
  const strict = invocation.argv.includes('--strict');
  const known = baseline === undefined ? undefined : { path: baseline, baseline: readBaseline(baseline) };
  if (known === undefined) requireOneBaseline(parts);
  const whole = merged(parts);
  const header = { ...whole.header, ...baselineFacts(known) };
  const outcome = writeReport(out, { ...whole, header }, { frames, strict });
  writeTargets(format, outcome.report);
  const screen = resultScreen(format);
  screen.write(endingText(outcome, screen, { comparison: comparisonText(outcome.report) }));
  process.exitCode = outcome.exitCode;
}

/** Throws if the shards have run with different baselines. */
function requireOneBaseline([first, ...others]: readonly Part[]): void {
  const other = others.find(
    ({ report }) => report.header.baseline?.sha256 !== first!.report.header.baseline?.sha256,
  );
  if (other)
    throw new CommandError(
      exitCodes.badData,
      `${first!.path} and ${other.path} have run with different baselines: name the one that counts with --baseline.`,
    );
}
