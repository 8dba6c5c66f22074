/** Prints one entry of a report in full, for a command such as `ktck explain 7`. */
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { numberedText } from '../../conformance/reports/terminal-failures.ts';
import { entriesIn, entryAt } from '../run/numbered-entries.ts';

/** Formats the entry with this number in full. By default it is from the report that was written last. */
export function entryText(number: number, folder?: string): string {
  const report = entriesIn(folder);
  const text = numberedText(entryAt(number, report), standardScreen('stdout'));
  return `${text}This is entry ${number} of ${report.entries.length} in ${report.folder}.\n`;
}
