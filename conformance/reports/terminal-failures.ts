/** Formats the entries of a report for a terminal, in full or in one line each. */

import { accountText } from '../judging/timeline/account.ts';
import { harmless } from '../wire/harmless.ts';
import type { Entry } from './entry.ts';
import { type EntryLine, linesOf, testsText } from './entry-text.ts';
import { colourOf, paint, paragraph, type Screen } from './terminal.ts';
import { verdictText } from './verdict-words.ts';

const leadOf = (number: number): string => `${String(number).padStart(2)}) `;

/** Formats an entry in full, under its number in the report. */
export const numberedText = (entry: Entry, screen: Screen): string =>
  fullText(entry, leadOf(entry.number), screen);

/** Formats an entry in full and without a number. */
export const unnumberedText = (entry: Entry, screen: Screen): string => fullText(entry, '  ✗ ', screen);

/** Formats entries in full. */
export const entriesText = (entries: readonly Entry[], screen: Screen): string =>
  entries.map((entry) => numberedText(entry, screen)).join('');

/** Lists entries in a line each. */
export const entryListText = (entries: readonly Entry[], screen: Screen): string =>
  entries.map((entry) => headOf(entry, leadOf(entry.number), screen, 1)).join('');

const fullText = (entry: Entry, lead: string, screen: Screen): string =>
  `${headOf(entry, lead, screen, 2)}${bodyOf(entry, screen)}\n`;

/** Formats the coloured heading of an entry. */
function headOf(
  { verdict, requirement, title, cases: [first] }: Entry,
  lead: string,
  screen: Screen,
  lines: number,
): string {
  const kind = verdict === 'fail' ? '' : `${verdictText(verdict, first?.id)}: `;
  // Different crashes can print the same panic.
  const place = verdict === 'crash' && first && first.id !== title ? `${first.id}: ` : '';
  const text = harmless(`${kind}${place}${requirement ? `${requirement} ` : ''}${title}`);
  return paint(screen, colourOf(verdict), paragraph(text, screen, lead, lines));
}

/** Formats the labelled lines and the timeline of an entry. */
function bodyOf(entry: Entry, screen: Screen): string {
  const textOf = ({ label, text }: EntryLine): string => {
    const lead = `    ${label.padEnd(10)}`;
    // A wrapped command or path cannot be pasted.
    if (['Rerun', 'Explain', 'Read'].includes(label)) return `${lead}${harmless(text)}\n`;
    // The last output of a node comes as indented lines.
    return paragraph(harmless(text.replace(/\n[ \t]+/g, ' ')), screen, lead, label === 'Found' ? 16 : 5);
  };
  const { observed, explanation, commands } = linesOf(entry);
  const tests: EntryLine[] = entry.cases.length > 0 ? [{ label: 'Test', text: testsText(entry) }] : [];
  const timeline = entry.timeline ? accountText(entry.timeline) : [];
  return [
    ...observed.map(textOf),
    indentedAccount(timeline.map(harmless)),
    ...[...explanation, ...tests, ...commands].map(textOf),
  ].join('');
}

/** Joins the lines of an account, and indents all but the first. */
export const indentedAccount = (lines: readonly string[]): string =>
  lines.map((line, row) => `${row === 0 ? '' : '  '}    ${line}\n`).join('');
