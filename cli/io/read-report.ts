/**
 * Reads the report of an earlier run by its folder or its `report.json`, and the bytes of its evidence.
 *
 * Errors  `CommandError` 65 with one sentence that names the file and what was expected.
 * Source  spec/schemas/result.schema.json
 */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { asTyped } from '../../conformance/driver/as-typed.ts';
import { digest } from '../../conformance/driver/chance.ts';
import { attemptsOf } from '../../conformance/judging/attempts.ts';
import type { Report } from '../../conformance/judging/report.ts';
import { quoted } from '../../spec/protocol/shell-word.ts';
import { addOwnRequirements } from '../../spec/requirements/own.ts';
import challengeSchema from '../../spec/schemas/challenge.schema.json' with { type: 'json' };
import resultSchema from '../../spec/schemas/result.schema.json' with { type: 'json' };
import { CommandError, exitCodes } from '../exit.ts';
import { readRest, readUnendedRun, restFolder, withRest } from '../run/unended-run.ts';
import { upgraded } from './earlier-reports.ts';
import { checked, contentOf } from './schema-check.ts';
import { readText } from './text-input.ts';

/** Returns a function that makes the error for a file that is no valid report. */
const refusalOf =
  (file: string) =>
  (why: string): CommandError =>
    new CommandError(exitCodes.badData, `${file} is not a report of this version of ktck: ${why}.`);

/** Validates a report, registers the requirements of its `--cases`, and converts it to the current form. */
function schemaChecked(file: string, content: unknown): Report {
  const report = checked<Report>(resultSchema, content, refusalOf(file), [challengeSchema]);
  addOwnRequirements(report.header.suite.ownRequirements ?? {});
  return upgraded(report);
}

/** Reads a report, or what a run had written when it was killed. */
export function readReportSoFar(path: string): Report {
  const events = eventsOfUnended(path);
  if (events === undefined) return readReport(path);
  const report = readUnendedRun(events);
  if (report === undefined)
    throw new CommandError(
      exitCodes.badData,
      `${path} has no results: the run was killed before its subject had answered. Run it again without --continue.`,
    );
  return withCheckedRest(path, schemaChecked(events, report));
}

/** Adds to a report the results of a run with `--continue` that was killed before it could join them. */
function withCheckedRest(folder: string, report: Report): Report {
  const rest = readRest(folder);
  return withRest(report, rest && schemaChecked(restFolder(folder), rest));
}

/** Whether the folder has a report, or the beginning of one. */
export function hasReportSoFar(folder: string): boolean {
  const events = eventsOfUnended(folder);
  return events === undefined
    ? existsSync(join(folder, 'report.json'))
    : readUnendedRun(events) !== undefined;
}

/**
 * Whether the parser came to the end of the text. A text that is cut behind an inner object also ends with a
 * brace.
 */
const isCutOff = (text: string, why: string): boolean =>
  text.startsWith('{') &&
  (!text.trimEnd().endsWith('}') || Number(/position (\d+)/.exec(why)?.[1]) >= text.trimEnd().length);

/** Reads and checks a report. */
export function readReport(path: string): Report {
  const file = reportFile(path);
  const report = schemaChecked(file, jsonIn(file));
  return basename(file) === 'report.json' ? withCheckedRest(dirname(file), report) : report;
}

/** Reads and checks a file with a list of reports. */
export const readReports = (file: string): Report[] =>
  [jsonIn(file)].flat().map((each) => schemaChecked(file, each));

/** Parses the JSON of a report, and says if the file is empty or truncated. */
function jsonIn(file: string): unknown {
  const refuse = refusalOf(file);
  const text = readText(file, 'The report');

  if (text.trim() === '') throw refuse('expected JSON, but the file is empty');
  return contentOf(
    () => JSON.parse(text) as unknown,
    (why) =>
      refuse(
        isCutOff(text, why)
          ? 'expected a complete JSON document, but it is truncated'
          : `expected JSON: ${why}`,
      ),
  );
}

/**
 * Reads the evidence of a report, by its paths in the folder. It leaves out files that were not copied with
 * the report, and refuses a file with a wrong digest.
 */
export function readEvidence(
  path: string,
  { cases }: Pick<Report, 'cases'>,
): ReadonlyMap<string, Uint8Array> {
  const folder = dirname(eventsOfUnended(path) ?? reportFile(path));
  const frames = new Map<string, Uint8Array>();
  const attempts = cases.flatMap((result) => [attemptsOf(result), result.replaces ?? []].flat());
  for (const { path: name, sha256 } of attempts.flatMap(({ evidence }) => evidence)) {
    if (frames.has(name) || !/^evidence\/\w+\.bin$/.test(name)) continue;
    const file = [folder, restFolder(folder)].map((each) => join(each, name)).find(existsSync);
    if (file === undefined) continue;
    const bytes = readFileSync(file);
    if (digest(bytes) !== sha256)
      throw new CommandError(
        exitCodes.badData,
        `${file} is damaged: expected the evidence with the SHA-256 ${sha256}.`,
      );
    frames.set(name, bytes);
  }
  return frames;
}

/** Returns the path of the events in the folder of a run that has not ended. */
function eventsOfUnended(path: string): string | undefined {
  const events = join(path, 'events.ndjson');
  return existsSync(events) && !existsSync(join(path, 'report.json')) ? events : undefined;
}

/** Finds the `report.json` that a path names, or says why there is none. */
function reportFile(path: string): string {
  const refuse = (why: string): CommandError =>
    new CommandError(
      exitCodes.badData,
      `${path} ${why}: expected a folder that ${asTyped('ktck run')} has written, or its report.json.`,
    );
  if (!existsSync(path)) throw refuse('does not exist');
  if (!statSync(path).isDirectory()) return path;
  const file = join(path, 'report.json');
  if (existsSync(file)) return file;
  if (eventsOfUnended(path) === undefined) throw refuse('has no report');
  throw new CommandError(
    exitCodes.badData,
    `${path} is the folder of a run that has not ended. If it was killed, ${asTyped(`ktck run --continue ${quoted(path)}`)} runs the rest.`,
  );
}
