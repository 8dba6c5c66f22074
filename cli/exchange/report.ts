/**
 * Formats the results of `ktck exchange` as Markdown tables. A `Cell` says whether one broker could read the
 * files that another wrote before a clean stop or a kill.
 */
import { markdownTable } from 'markdown-table';
import { md } from '../../conformance/reports/formats/markdown-text.ts';
import type { Cell } from './exchanged-topic.ts';

/** Formats a cell: ✓ with the number of compared values, or ✗ with that of the findings. */
const sign = ({ findings, looks }: Cell): string =>
  findings.length === 0 ? `✓ ${looks}` : `✗ ${findings.length} of ${looks}`;

/** Renders a table with a row for each writer and stop, and a column for each reader. */
export function tableOf(cells: readonly Cell[]): string[] {
  const readers = [...new Set(cells.map(({ reader }) => reader))];
  const stopOf = ({ stop }: Cell): string => (stop === 'clean' ? 'clean stop' : 'kill -9');
  const rows = [...Map.groupBy(cells, (cell) => `${cell.writer} ${stopOf(cell)}`).values()].map((mine) => [
    mine[0]!.writer,
    stopOf(mine[0]!),
    ...readers.map((reader) => mine.filter((one) => one.reader === reader).map(sign)[0]),
  ]);
  const head = ['written by', 'ended by', ...readers.map((reader) => `read by ${reader}`)];
  const align = ['', '', ...readers.map(() => 'c')];
  return markdownTable([head, ...rows], { align, alignDelimiters: false }).split('\n');
}

/** Lists the differences of all cells, each with its writer and its reader. */
export function findingsOf(cells: readonly Cell[]): string[] {
  return cells.flatMap(({ writer, reader, stop, findings }) =>
    findings.map((finding) => `${writer} → ${reader} (${stop}): ${finding}`),
  );
}

/** The results of both kinds of exchange. */
export interface Exchanged {
  readonly partitions: readonly Cell[];
  readonly wholes: readonly Cell[];
}

/** Renders `docs/generated/exchange.md`. */
export function exchangePage({ partitions, wholes }: Exchanged): string {
  const findings = [...findingsOf(partitions), ...findingsOf(wholes)];
  return [
    '# Exchange of directories',
    '',
    '`ktck exchange --write` makes this page. The number after ✓ counts the compared values.',
    '',
    '## Partition directories',
    '',
    'One product writes and is stopped or killed. The reader opens a copy of the directories as a topic of its own (only the topic',
    'id is changed). It must return the same bytes, offsets, timestamps, epochs and producers. Then it writes more, and the first product',
    'reads that.',
    '',
    ...tableOf(partitions),
    '',
    '## Whole log directories',
    '',
    'The whole directory with its identity, metadata log and checkpoints, unchanged. No release opens the directory of a newer one.',
    '',
    ...tableOf(wholes),
    '',
    ...(findings.length === 0
      ? []
      : ['## Differences', '', ...findings.map((finding) => md`- ${finding}`.source), '']),
  ].join('\n');
}
