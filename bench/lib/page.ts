/**
 * The page docs/generated/bench.md. Each benchmark renews its own sections and keeps the others.
 *
 * Shape   a section ends with the machine, the command and the commit.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { basename, isAbsolute } from 'node:path';
import { currentCommit, withCommit } from '../../conformance/reports/traceability/measured-commit.ts';
import { machineLine, table } from './report.ts';
import { summaryTable } from './summary.ts';

const titles = [
  'One broker',
  'Security',
  'Transactions',
  'Replication',
  'Consumer groups',
  'Storage',
  'Lookups against the number of segments',
  'Tiered storage',
  'Codec',
  'Failover of the active controller',
  'One change of the metadata',
  'Loading a snapshot',
  'Elections in ZooKeeper mode',
  'Requests for one failure',
  'Start of the embedded broker',
  'Idle partitions',
  'Simulator',
  'Model',
  'All cases on the reference',
  'Whole runs of ktck',
  'Everyday commands',
  'Dumping a segment',
] as const;

export interface Section {
  readonly title: (typeof titles)[number];
  readonly text: string;
  /**
   * The run has measured only some rows of the section's table. The page keeps the others, unless the columns
   * have changed.
   */
  readonly isPartial?: boolean;
}

const introduction = `# Benchmarks

This page compares the reference broker with Apache Kafka. A ratio is the reference's figure divided by Apache Kafka's. Clients and brokers share one machine, so CPU time
is more reliable than a rate, and only figures of the same run are comparable. Each section gives its method, machine, command and commit.
`;

const file = new URL('../../docs/generated/bench.md', import.meta.url);
const loadBefore = loadavg()[0]!;

const sectionIn = (sections: readonly string[], title: string): string | undefined =>
  sections.find((section) => section.startsWith(`## ${title}\n`));

/** The page with these sections in place of the earlier ones, and a new summary. */
export function withSections(page: string, sections: readonly string[]): string {
  const all = [...sections, ...page.split(/\n(?=## )/)];
  const kept = titles.flatMap((title) => sectionIn(all, title) ?? []);
  const summary = summaryTable((title) => tableCells(sectionIn(kept, title) ?? ''));
  return [introduction, `${summary}\n`, ...kept].join('\n');
}

/** The lines of the table in a section, as cells. */
const tableCells = (section: string): string[][] =>
  (section.match(/^\|.*\|$/gm) ?? []).map((line) =>
    line
      .slice(1, -1)
      .split('|')
      .map((cell) => cell.trim()),
  );

const continues = ([title]: readonly string[]): boolean => title!.startsWith('…');

/** A row that begins with "…" is identified together with the row that it continues. */
const keyOf = (row: readonly string[], at: number, rows: readonly string[][]): string =>
  `${rows.slice(0, at + 1).findLast((one) => !continues(one))![0]}|${row[0]}`;

const namesOf = (rows: readonly string[][]): string[] =>
  rows.filter((row) => !continues(row)).map(([title]) => `"${title}"`);

/** The paragraph that gives the run of some rows. */
const rowNote = /^For (".*"): (.*)$/;
const noteOn = (names: readonly string[], how: string): string[] =>
  names.length === 0 ? [] : [`For ${names.join(', ')}: ${how}`];

/**
 * The section with the rows of a partial run in place of the earlier ones. It describes only the runs from
 * which it still has a row.
 */
export function withRows(section: string, partial: string, how: string): string {
  const measured = tableCells(partial).slice(2);
  const [head, , ...earlier] = tableCells(section);
  const byKey = new Map(
    [earlier, measured].flatMap((all) => all.map((row, at) => [keyOf(row, at, all), row])),
  );
  const rows = [...byKey.values()];
  const renewed = namesOf(measured);
  const kept = namesOf(rows).filter((name) => !renewed.includes(name));
  const hasRowOfWholeRun = kept.some((name) => !section.includes(name));
  const paragraphs = section
    .trimEnd()
    .split('\n\n')
    .flatMap((paragraph) => {
      if (paragraph.startsWith('|')) return table(head!, rows);
      const [, noted = '', earlierRun] = rowNote.exec(paragraph) ?? [];
      const stillNoted = kept.filter((name) => noted.includes(name));
      if (earlierRun !== undefined) return noteOn(stillNoted, earlierRun);
      const describesWholeRun = /Made by `|^Measured at commit/.test(paragraph);
      return describesWholeRun && !hasRowOfWholeRun ? [] : paragraph;
    });
  return `${[...paragraphs, ...(kept.length === 0 ? [how] : noteOn(renewed, how))].join('\n\n')}\n`;
}

/** Whether the tables have the same heading. Rows that compare with another commit do not fit together. */
export const haveSameColumns = (section: string, other: string): boolean =>
  String(tableCells(section)[0]) === String(tableCells(other)[0]);

/** The command of a benchmark, without the directories of this machine. */
export const commandOf = (name: string, args: readonly string[]): string =>
  ['npm run bench --', name, ...args.map((arg) => (isAbsolute(arg) ? basename(arg) : arg))].join(' ');

/** Prints the sections, and with `--write` puts them into the page. */
export function publish(name: string, sections: readonly Section[], write: boolean): void {
  const command = commandOf(name, process.argv.slice(2));
  const how = `${machineLine()}; load average before the run: ${loadBefore.toFixed(1)}. Made by \`${command}\`.`;
  const texts = sections.map(({ title, text }) => withCommit(`## ${title}\n${text.trim()}\n\n${how}`));
  process.stdout.write(texts.join('\n'));
  if (!write) return;
  const page = readFileSync(file, 'utf8');
  const written = sections.map(({ title, text, isPartial }, at) => {
    const earlier = isPartial ? sectionIn(page.split(/\n(?=## )/), title) : undefined;
    return earlier === undefined || !haveSameColumns(earlier, text)
      ? texts[at]!
      : withRows(earlier, text, `${how} Measured at commit ${currentCommit()}.`);
  });
  writeFileSync(file, withSections(page, written));
}
