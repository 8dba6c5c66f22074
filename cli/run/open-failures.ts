/**
 * A run replaces the report in its folder, even if it tests less than the run before it. So that `ktck
 * verify` still finds the earlier failures, this file keeps them in that folder until a later run has decided
 * them. Until then they are called open. `openIn(report, later)` reduces a report to the failures that
 * `later` leaves open.
 *
 * Shape   a list of reports, the newest first, each with only its open failures.
 * Errors  `CommandError` 64 if the file cannot be written, and 65 if `readOpenFailures` finds it damaged.
 */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Report } from '../../conformance/judging/report.ts';
import { withProblems } from '../../conformance/judging/verdict/problems/problems.ts';
import { openIn } from '../../conformance/reports/open-entries.ts';
import { storedReport } from '../../conformance/reports/result-fields.ts';
import { repeatFolder, verifyCommandOf } from '../../conformance/runner/command-line.ts';
import { writeOutputFile } from '../io/output-file.ts';
import { readReports } from '../io/read-report.ts';
import { withoutDerivedFields } from '../io/stored-fields.ts';
import { reportPath, type SubjectRun } from './run-report.ts';
import type { RunRequest } from './run-request.ts';
import { isSameSubject } from './subject-reports.ts';
import { readRest, readUnendedRun, withRest } from './unended-run.ts';

export const verifyFolder = '.ktck/verify';

/** The path of the file with a folder's open failures. */
const fileIn = (folder: string): string => join(folder, '.ktck-open.json');

/**
 * Saves the failures that earlier reports in the folder have left open. Call it before the run replaces the
 * report.
 */
export function keepOpenFailures(request: RunRequest): void {
  const folder = reportPath(request);
  const last = folder === repeatFolder ? undefined : storedSoFar(folder);
  if (last === undefined) return;
  const [verified] = storedIn(join(verifyFolder, 'report.json'));
  const open = [...openIn(last), ...openAfter(last, storedIn(fileIn(folder)))];
  write(
    folder,
    open.flatMap((each) => (verified && follows(verified, each) ? openIn(each, verified, 'fixes') : each)),
  );
}

/** Drops the failures that the run has decided, and returns a line about the others. */
export function settleOpenFailures({ report, folder }: SubjectRun): string[] {
  if (report === undefined) return [];
  const { header } = report;
  const open = openAfter(report, storedIn(fileIn(folder)));
  write(folder, open);
  const count = open.reduce(
    (sum, each) =>
      sum +
      each.cases.filter(({ verdict }) => verdict !== 'warn').length +
      (each.summary.clients?.length ?? 0),
    0,
  );
  if (count === 0) return [];
  const command = verifyCommandOf(undefined, header.subject.address, header.invocation);
  return [
    `Still open from earlier runs: ${count} ${count === 1 ? 'failure' : 'failures'}. A test that is random or lost data must pass three times. Check with ${command}`,
  ];
}

/** Reads the failures of earlier reports that `last`, the report in the folder, leaves open. */
export const readOpenFailures = (folder: string, last: Report): Report[] =>
  existsSync(fileIn(folder)) ? openAfter(last, readReports(fileIn(folder))) : [];

/** Reduces the earlier reports of the same subject to the failures that `last` leaves open. */
const openAfter = (last: Report, earlier: readonly Report[]): Report[] =>
  earlier
    .filter(({ header }) => isSameSubject(header.subject, last.header.subject))
    .flatMap((report) => openIn(report, last));

/** Whether `later` tested the same subject after the other report had ended. */
const follows = (later: Report, { header, footer }: Report): boolean =>
  later.header.startedAt > footer.finishedAt && isSameSubject(later.header.subject, header.subject);

/**
 * Reads the reports in a file; none if it is damaged. It does not use `readReport`, because a damaged report
 * must not prevent a run, nor add the requirements of its own cases to it.
 */
function storedIn(file: string): Report[] {
  try {
    const reports = [JSON.parse(readFileSync(file, 'utf8'))].flat() as Report[];
    return reports
      .filter((each) => each.header.tool.name === 'ktck' && each.summary && Array.isArray(each.cases))
      .map(withNewProblems);
  } catch {
    return [];
  }
}

/** Derives the problems of the tests in a stored report anew. */
function withNewProblems(stored: Report): Report {
  const report = withoutDerivedFields(stored);
  return { ...report, cases: report.cases.map((result) => withProblems(result, report.header)) };
}

/** Reads the report of a folder like `storedIn`, with the results of runs that were killed. */
function storedSoFar(folder: string): Report | undefined {
  try {
    const [finished] = storedIn(join(folder, 'report.json'));
    const killed = finished ? undefined : readUnendedRun(join(folder, 'events.ndjson'));
    const report = finished ?? (killed && withNewProblems(killed));
    const rest = readRest(folder);
    return report && withRest(report, rest && withNewProblems(rest));
  } catch {
    return undefined;
  }
}

/** Writes the open failures of a folder, or removes their file if there are none. */
function write(folder: string, open: readonly Report[]): void {
  if (open.length > 0) writeOutputFile(fileIn(folder), JSON.stringify(open.map(storedReport)));
  else rmSync(fileIn(folder), { force: true });
}
