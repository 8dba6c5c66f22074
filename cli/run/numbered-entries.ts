/**
 * Looks up the entries of a report (its causes of failures) by their numbers, for `ktck list failures`, `ktck
 * explain 7` and `ktck repro 7`.
 *
 * Errors  `CommandError` 64 for a number without an entry, and 65 if there is no report.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { asTyped } from '../../conformance/driver/as-typed.ts';
import type { Header } from '../../conformance/judging/report.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import type { Entry } from '../../conformance/reports/entry.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { readReportSoFar } from '../io/read-report.ts';
import { reportFoldersOf, withoutRepeats } from './subject-reports.ts';

export interface NumberedEntries {
  readonly folder: string;
  readonly header: Header;
  readonly entries: readonly Entry[];
}

/** Reads the entries of a report, by default of the one that was written last. */
export function entriesIn(folder = lastReportFolder()): NumberedEntries {
  const { header: stored, ...report } = readReportSoFar(folder);
  // The report may have been moved since its run.
  const header = { ...stored, invocation: { ...stored.invocation, out: folder } };
  return { folder, header, entries: entriesOf({ ...report, header }) };
}

/** Returns the entry with this number, and refuses a number that the report lacks. */
export function entryAt(number: number, { folder, entries }: NumberedEntries): Entry {
  const entry = entries[number - 1];
  if (entry === undefined)
    throw new CommandError(
      exitCodes.usage,
      `${folder} has no entry ${number}; it has ${entries.length || 'none'}. Name another report with --report.`,
    );
  return entry;
}

/** Finds the report near the working directory that was written last. */
function lastReportFolder(): string {
  const timeOf = (folder: string): number => statSync(join(folder, 'events.ndjson')).mtimeMs;
  const [last] = withoutRepeats(reportFoldersOf()).sort((a, b) => timeOf(b) - timeOf(a));
  if (last === undefined)
    throw new CommandError(
      exitCodes.badData,
      `No report was found in this folder or below it. Write one with ${asTyped('ktck run')}, or name its folder with --report.`,
    );
  return last;
}
