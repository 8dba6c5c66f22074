/**
 * Finds the entries that the arguments of `ktck verify` name. An entry is one cause of failures in a report,
 * with the tests that show it. It searches the reports of the subject, and the failures of earlier runs that
 * no later run has decided.
 *
 * Errors  `CommandError` 64 for a name without an entry, and 65 if the subject has no report.
 */
import { existsSync } from 'node:fs';
import { asTyped } from '../../conformance/driver/as-typed.ts';
import type { Header, Report } from '../../conformance/judging/report.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import type { Entry } from '../../conformance/reports/entry.ts';
import { openIn } from '../../conformance/reports/open-entries.ts';
import { someOf } from '../../conformance/reports/phrases.ts';
import { defaultFolder } from '../../conformance/runner/command-line.ts';
import { parsePatterns, wantsAxis } from '../../conformance/runner/selection.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { readReport, readReportSoFar } from '../io/read-report.ts';
import { readOpenFailures } from './open-failures.ts';
import { reportFoldersOf, type SubjectName, withoutRepeats } from './subject-reports.ts';

/** An entry with the header of its report. */
export interface ReportedEntry extends Entry {
  readonly header: Header;
}

/** The reports in which entries are looked up. */
export interface Sources {
  /** The folders of the reports. An entry's number refers to the first one, whose report is `numbered`. */
  readonly folders: readonly string[];
  readonly numbered: Report;
  /** The reports, the newest first, each without the failures that a newer one has decided. */
  readonly open: readonly Report[];
}

/** Whether a word names a case. The address of a subject has a colon before any slash. */
const isCase = (word: string): boolean => /^[\w*-]+\//.test(word);

/** Whether a word names a failure: by its number, its requirement or its case. */
export const isEntryName = (word: string): boolean => /^([a-z][a-z0-9]*-)*\d+$/i.test(word) || isCase(word);

/** Reads the report of one folder, and the failures that are still open there. */
export function sourcesIn(folder: string): Sources {
  const last = readReport(folder);
  return { folders: [folder], numbered: last, open: [last, ...readOpenFailures(folder, last)] };
}

/** Finds all reports of a subject, and the failures that are still open in them. */
export function sourcesOf(subject: SubjectName): Sources {
  const usual = defaultFolder(subject.address);
  const found = reportFoldersOf(subject);
  if (found.length === 0 && existsSync(usual)) return sourcesIn(usual);
  if (found.length === 0)
    throw new CommandError(
      exitCodes.badData,
      `No report of ${subject.address} was found in ${usual} or near it. Write one with ${asTyped('ktck run')}, or name its folder with --report.`,
    );
  const lasts = found.map((folder) => ({ folder, last: readReportSoFar(folder) }));
  lasts.sort((a, b) => timeOf(b.last) - timeOf(a.last));
  const open = lasts
    .flatMap(({ folder, last }) => [last, ...readOpenFailures(folder, last)])
    .sort((a, b) => timeOf(b) - timeOf(a))
    .flatMap((report) =>
      lasts
        .filter(({ last }) => timeOf(last) > timeOf(report))
        .reduce((rest, { last }) => rest.flatMap((each) => openIn(each, last)), [report]),
    );
  const newestFirst = lasts.map(({ folder }) => folder);
  const numbered = lasts.find(({ folder }) => withoutRepeats(newestFirst).includes(folder))!;
  return { folders: [...new Set([numbered.folder, ...newestFirst])], numbered: numbered.last, open };
}

/** The time at which a run has ended. */
const timeOf = ({ footer }: Report): number => Date.parse(footer.finishedAt);

/** Finds the entries with these names, or without names all open ones. It refuses an unknown name. */
export function entriesNamed(
  names: readonly string[],
  { folders, numbered, open }: Sources,
): ReportedEntry[] {
  const all = open.flatMap((report) => reportedEntries(report, report === numbered));
  if (names.length === 0) return all;
  return names.flatMap((name) => {
    const candidates = /^\d+$/.test(name)
      ? [reportedEntries(numbered, true).filter((_, at) => at + 1 === Number(name))]
      : [open, [numbered]].map((reports) => entriesCalled(name, reports));
    const found = candidates.find(({ length }) => length > 0);
    if (found) return found;
    const known = someOf([...new Set(all.map((each) => each.name))], 20) || 'none';
    throw new CommandError(
      exitCodes.usage,
      `${folders[0]} has no failure ${name}; it has ${known}. Name another report with --report.`,
    );
  });
}

/** Finds the entries of a requirement or of a case in these reports. */
function entriesCalled(name: string, reports: readonly Report[]): ReportedEntry[] {
  const listed = reports
    .flatMap((report) => reportedEntries(report))
    .filter(({ requirement }) => requirement === name.toUpperCase());
  return listed.length > 0
    ? listed
    : reports.flatMap(({ header, cases }) => reportedEntries({ header, cases: resultsOf(name, cases) }));
}

/**
 * Converts the entries of a report into named entries. An entry without a requirement is called by its
 * number, or else by its case.
 */
const reportedEntries = (report: Pick<Report, 'header' | 'cases'>, hasNumbers = false): ReportedEntry[] =>
  entriesOf(report).map((entry) => ({
    ...entry,
    header: report.header,
    name: hasNumbers ? entry.name : (entry.requirement ?? entry.cases[0]?.id ?? 'clients'),
  }));

/**
 * Returns the results of the named cases, or the checks of a requirement that is listed under another entry.
 */
function resultsOf(name: string, results: readonly CaseResult[]): CaseResult[] {
  if (isCase(name)) {
    const patterns = parsePatterns([name]);
    return results.filter(({ caseId, axes }) => wantsAxis(patterns, caseId, axes));
  }
  return results
    .filter(({ verdict }) => verdict === 'fail' || verdict === 'warn')
    .map((result) => ({ ...result, checks: result.checks.filter(({ req }) => req === name.toUpperCase()) }));
}
