/**
 * Keeps the failures of earlier runs in a report folder until their cases have run again, for `ktck verify`.
 *
 * Shape   a list of reports, the newest first, each with only its open failures.
 * Errors  `CommandError` 64 if the file cannot be written, and 65 if `readOpenFailures` finds it damaged.
 */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { failuresOf } from '../../conformance/reports/failures.ts';
import { isSameCell, nameOf } from '../../conformance/reports/verification.ts';
import { repeatFolder, verifyCommandOf } from '../../conformance/runner/command-line.ts';
import { isKnownFailure } from '../../conformance/runner/judging/verdicts.ts';
import type { CaseResult, ClientCell, Report } from '../../conformance/runner/result.ts';
import { writeOutputFile } from '../io/output-file.ts';
import { readReports } from '../io/read-report.ts';
import { reportPath, type SubjectRun } from './run-report.ts';
import type { RunRequest } from './run-request.ts';

const fileIn = (folder: string): string => join(folder, '.ktck-open.json');

/** Call it before the run replaces the report. */
export function keepOpenFailures(request: RunRequest): void {
  const folder = reportPath(request);
  const [last] = folder === repeatFolder ? [] : storedIn(join(folder, 'report.json'));
  if (last) write(folder, [...openIn(last), ...openAfter(last, storedIn(fileIn(folder)))]);
}

/** Drops the failures that the run has decided, and returns a line about the others. A whole run decides all. */
export function settleOpenFailures(
  { selection, shard }: RunRequest,
  { report, folder }: SubjectRun,
): string[] {
  if (report === undefined) return [];
  const { header, summary, footer } = report;
  // A continued run has the patterns of its first part.
  const { select, skip } = header.invocation;
  const isNarrow =
    shard !== undefined || [...Object.values(selection), select, skip].some(({ length }) => length > 0);
  const isWhole = !isNarrow && footer.complete && !summary.notRun && !summary.leftOut;
  const open = isWhole ? [] : openAfter(report, storedIn(fileIn(folder)));
  write(folder, open);
  const count = open.reduce((sum, each) => sum + each.cases.length + (each.summary.clients?.length ?? 0), 0);
  if (count === 0) return [];
  const command = verifyCommandOf(undefined, header.subject.address, header.invocation);
  return [
    `Still open from earlier runs: ${count} ${count === 1 ? 'failure' : 'failures'}. Check with ${command}`,
  ];
}

/** What `last`, the report in the folder, leaves open of earlier ones. */
export const readOpenFailures = (folder: string, last: Report): Report[] =>
  existsSync(fileIn(folder)) ? openAfter(last, readReports(fileIn(folder))) : [];

const openAfter = (last: Report, earlier: readonly Report[]): Report[] =>
  earlier
    .filter(({ header }) => header.subject.address === last.header.subject.address)
    .flatMap((report) => openIn(report, last));

/** The report with only the failures that the later one has not decided; nothing if there is none. */
function openIn(report: Report, later?: Report): Report[] {
  const hasEntry = (result: CaseResult): boolean => failuresOf(result, () => []).length > 0;
  const decided = new Set(
    later?.cases.filter((each) => each.verdict === 'pass' || hasEntry(each)).map(nameOf),
  );
  const isPlayed = (cell: ClientCell): boolean =>
    (later?.summary.clients ?? []).some((each) => isSameCell(cell, each) && each.state !== 'not tested');
  const cases = report.cases
    .filter((each) => hasEntry(each) && !isKnownFailure(each) && !decided.has(nameOf(each)))
    .map((each) => ({ ...each, evidence: each.evidence.filter(({ account }) => account) }));
  const clients = (report.summary.clients ?? []).filter((cell) => cell.state === 'breaks' && !isPlayed(cell));
  const summary = { ...report.summary, requirements: [], clients };
  return cases.length + clients.length > 0 ? [{ ...report, cases, summary }] : [];
}

/** Not by `readReport`: a damaged report must not prevent a run, nor add the requirements of its own cases to it. */
function storedIn(file: string): Report[] {
  try {
    const reports = [JSON.parse(readFileSync(file, 'utf8'))].flat() as Report[];
    return reports.filter(
      (each) => each.header.tool.name === 'ktck' && each.summary && Array.isArray(each.cases),
    );
  } catch {
    return [];
  }
}

function write(folder: string, open: readonly Report[]): void {
  if (open.length > 0) writeOutputFile(fileIn(folder), JSON.stringify(open));
  else rmSync(fileIn(folder), { force: true });
}
