/**
 * The entries that the arguments of `ktck verify` name, in a report and among the open failures of earlier runs.
 *
 * Errors  `CommandError` 64 for a name without an entry.
 */
import { someOf } from '../../conformance/reports/finding-text.ts';
import { type Finding, findingsOf } from '../../conformance/reports/findings.ts';
import { parsePatterns, wantsAxis } from '../../conformance/runner/plan.ts';
import type { CaseResult, Header, Report } from '../../conformance/runner/result.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { readReport } from '../io/read-report.ts';
import { readOpenFailures } from './open-failures.ts';

/** A finding with the header of its report. */
export interface Entry extends Finding {
  readonly header: Header;
}

/** The address of a subject has a colon before any slash. */
const isCase = (word: string): boolean => /^[\w*-]+\//.test(word);

export const isEntryName = (word: string): boolean => /^([a-z][a-z0-9]*-)*\d+$/i.test(word) || isCase(word);

/** Without names all entries. */
export function entriesNamed(names: readonly string[], path: string): Entry[] {
  const last = readReport(path);
  const reports = [last, ...readOpenFailures(path, last)];
  const all = entriesOf(reports);
  if (names.length === 0) return all;
  return names.flatMap((name) => {
    const id = name.toUpperCase();
    const listed = all.filter(({ requirement }, at) => requirement === id || at + 1 === Number(name));
    const found =
      listed.length > 0
        ? listed
        : entriesOf(reports.map(({ header, cases }) => ({ header, cases: resultsOf(name, cases) })));
    if (found.length > 0) return found;
    const known = someOf([...new Set(all.map((each) => each.name))], 20) || 'none';
    throw new CommandError(
      exitCodes.usage,
      `${path} has no entry ${name}; it has ${known}. Name another report with --report.`,
    );
  });
}

const entriesOf = (reports: readonly Pick<Report, 'header' | 'cases'>[]): Entry[] =>
  reports
    .flatMap((report) => findingsOf(report).map((finding) => ({ ...finding, header: report.header })))
    .map((entry, at) => ({ ...entry, name: entry.requirement ?? String(at + 1) }));

/** The results of these cases, or the checks of a requirement that is listed under another entry. */
function resultsOf(name: string, results: readonly CaseResult[]): CaseResult[] {
  if (isCase(name)) {
    const patterns = parsePatterns([name], 'result');
    return results.filter(({ caseId, axes }) => wantsAxis(patterns, caseId, axes));
  }
  return results
    .filter(({ verdict }) => verdict === 'fail' || verdict === 'warn')
    .map((result) => ({ ...result, checks: result.checks.filter(({ req }) => req === name.toUpperCase()) }));
}
