/**
 * The flag `--format NAME=FILE`: writes the results of a run for other tools.
 *
 * Shape   `prepareTargets` runs before the first case: it removes files of earlier runs, so that no run is
 *         judged by the results of another.
 * Errors  `InvalidArgumentError` for a malformed value, `CommandError` 64 for a file that cannot be written.
 */

import { appendFileSync, lstatSync, rmSync, truncateSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import type { Report } from '../../conformance/judging/report.ts';
import { type FormatName, formats } from '../../conformance/reports/formats/formats.ts';
import { isSpecialFile, replaceFile } from '../../conformance/reports/replace-file.ts';
import { type Screen, standardScreen } from '../../conformance/reports/terminal.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { makeDirectories } from '../run/report-folder.ts';

/** A format and the file for it. */
export interface FormatTarget {
  readonly name: FormatName;
  readonly file: string;
}

const readers: Readonly<Record<FormatName, string>> = {
  junit: 'JUnit XML, for GitLab, Jenkins and other CI servers',
  ctrf: 'CTRF, a JSON format for test reports',
  tap: 'TAP 13, for example for prove',
  markdown: 'a job summary for GitHub Actions',
  statement: 'Markdown with one row for each feature',
  badge: 'JSON for a shields.io endpoint badge',
  clients: 'the table of clients in Markdown, for a README',
};

/** The formats for the help, one in each line. */
export const formatHelp: string = [
  ...Object.entries(readers).map(([name, reader]) => `  ${name.padEnd(10)}${reader}`),
  'FILE may be - for standard output.',
].join('\n');

const standardOutput = '-';

const namesOfStandardOutput = [standardOutput, '/dev/stdout', '/dev/fd/1', '/proc/self/fd/1'];

/** Returns the screen for results: standard output, or standard error if a format uses that. */
export const resultScreen = (targets: readonly FormatTarget[]): Screen =>
  standardScreen(targets.some(({ file }) => namesOfStandardOutput.includes(file)) ? 'stderr' : 'stdout');

/** Reads one value of the flag. */
function collectTarget(value: string, previous: FormatTarget[]): FormatTarget[] {
  const [, name = value, file = ''] = /^([^=]*)=(.*)$/s.exec(value) ?? [];
  if (!Object.hasOwn(formats, name))
    throw new InvalidArgumentError(`Formats: ${Object.keys(formats).join(', ')}.`);
  if (file === '') throw new InvalidArgumentError(`A file is missing: write it like ${name}=FILE.`);
  if (previous.some((other) => resolve(other.file) === resolve(file)))
    throw new InvalidArgumentError(`${file} is already used by another format.`);
  return [...previous, { name: name as FormatName, file }];
}

/** Defines the flag `--format`, which every command has that writes a report. */
export const formatOption = (): Option =>
  new Option(
    '--format <name=file>',
    'also write the results as junit, ctrf, tap, markdown, statement, badge or clients (repeatable)',
  )
    .argParser(collectTarget)
    .default([]);

/** Makes the folders of the files and removes files of an earlier run. */
export function prepareTargets(targets: readonly FormatTarget[]): void {
  for (const { file } of targets) {
    if (file === standardOutput) continue;
    writing(file, () => {
      makeDirectories(dirname(resolve(file)));
      appendFileSync(file, '');
      if (isStepSummary(file) || isSpecialFile(file)) return;
      if (lstatSync(file).isSymbolicLink()) truncateSync(file);
      else rmSync(file);
    });
  }
}

/** Writes the report to each file. */
export function writeTargets(targets: readonly FormatTarget[], report: Report): void {
  for (const { name, file } of targets) {
    const text = formats[name](report);
    if (file === standardOutput) process.stdout.write(text);
    else if (isStepSummary(file)) writing(file, () => appendFileSync(file, text));
    else writing(file, () => replaceFile(file, text));
  }
}

/**
 * Whether a file is the summary of a step in a GitHub workflow. Other commands of the step write to it too.
 */
const isStepSummary = (file: string): boolean => {
  const summary = process.env.GITHUB_STEP_SUMMARY;
  return summary !== undefined && summary !== '' && resolve(summary) === resolve(file);
};

/** Runs a write, and reports its failure as a usage error of `--format`. */
function writing(file: string, write: () => void): void {
  try {
    write();
  } catch (error) {
    throw new CommandError(
      exitCodes.usage,
      `The results cannot be written to ${file}: ${(error as Error).message}. Choose another file with --format.`,
    );
  }
}
