/** Shortens each entry of a report to one line, for `report.json` and `ktck list failures`. */

import type { ListedEntry } from '../judging/report.ts';
import { harmless } from '../wire/harmless.ts';
import type { Entry } from './entry.ts';
import { counted } from './phrases.ts';
import { verdictWords } from './verdict-words.ts';

/** Reduces each entry to the facts of one line. A client that lacks an API counts as one test. */
export const entryList = (entries: readonly Entry[]): ListedEntry[] =>
  entries.map(({ number, verdict, harm, requirement, title, failures, members, isListed }) => ({
    number,
    verdict,
    harm,
    ...(requirement !== undefined && { requirement }),
    title,
    tests: failures + members.filter(({ cell, result }) => cell && !result).length,
    ...(isListed && { isInBaseline: true }),
  }));

/** Formats the entries in aligned columns. Each has exactly one line, however long its title is. */
export function entryLines(entries: readonly ListedEntry[]): string[] {
  const widthOf = (text: (entry: ListedEntry) => string): number =>
    Math.max(...entries.map((entry) => text(entry).length));
  const numberWidth = `${entries.length}`.length;
  const harmWidth = widthOf(({ harm }) => harm);
  const idWidth = widthOf(({ requirement = '-' }) => requirement);

  return entries.map(({ number, verdict, harm, requirement = '-', title, tests, isInBaseline }) => {
    const remarks = [
      counted(tests, 'test'),
      verdict !== 'fail' && verdictWords[verdict],
      isInBaseline && 'in the baseline',
    ].filter(Boolean);
    const text = `${harmless(title.replace(/\s+/g, ' '))} (${remarks.join(', ')})`;
    return [
      `${number}`.padStart(numberWidth),
      harm.padEnd(harmWidth),
      requirement.padEnd(idWidth),
      text,
    ].join('  ');
  });
}
