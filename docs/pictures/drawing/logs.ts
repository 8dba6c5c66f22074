/**
 * Logs as rows of cells, with offsets above them and marks below.
 *
 * Units   a mark at n stands before the cell n, as an offset that ends a range does.
 */
import {
  box,
  type Drawing,
  LINE_HEIGHT,
  line,
  MARGIN,
  type Tone,
  text,
  WIDTH,
  widestOf,
  wrapped,
} from './svg.ts';

export interface Cell {
  readonly says: string;
  /** A cell without a tone is left empty. */
  readonly tone?: Tone;
}

export interface Logs {
  /** The name of the first row, then the text above each column. */
  readonly head: readonly [name: string, ...columns: (string | number)[]];
  readonly rows: readonly (readonly [name: string, ...cells: Cell[]])[];
  readonly marks?: readonly (readonly [at: number, says: string])[];
}

export const cells = (tone: Tone, ...texts: string[]): Cell[] => texts.map((says) => ({ says, tone }));

export const gaps = (count: number): Cell[] => Array.from({ length: count }, () => ({ says: '' }));

export function logs({ head: [headName, ...columns], rows, marks = [] }: Logs): Drawing {
  const names = [headName, ...rows.map(([name]) => name)];
  const left = MARGIN + widestOf(names.flatMap((name) => name.split('\n'))) + 10;
  const cellWidth = (WIDTH - MARGIN - left) / columns.length;
  const xOf = (at: number): number => left + at * cellWidth;
  const elements = [
    ...text({ x: MARGIN, y: 0 }, [headName], 'start quiet'),
    ...columns.flatMap((column, at) => text({ x: xOf(at + 0.5), y: 0 }, [String(column)], 'quiet')),
  ];
  let y = LINE_HEIGHT + 4;
  for (const [name, ...own] of rows) {
    const nameLines = name.split('\n');
    const cellLines = own.map(({ says }) => wrapped(says, cellWidth - 6));
    const height = Math.max(...[nameLines, ...cellLines].map(({ length }) => length)) * LINE_HEIGHT + 10;
    const topOf = (lines: readonly string[]): number => y + (height - lines.length * LINE_HEIGHT) / 2;
    elements.push(...text({ x: MARGIN, y: topOf(nameLines) }, nameLines, 'start'));
    for (const [at, { tone }] of own.entries()) {
      if (tone === undefined) continue;
      const lines = cellLines[at]!;
      elements.push(box({ x: xOf(at) + 2, y }, cellWidth - 4, height, tone));
      elements.push(...text({ x: xOf(at + 0.5), y: topOf(lines) }, lines));
    }
    y += height + 6;
  }
  const markLines = Math.max(0, ...marks.map(([, says]) => says.split('\n').length));
  elements.push(...marks.flatMap(([at, says]) => mark(xOf(at), y + 6, says.split('\n'))));
  return { elements, height: markLines === 0 ? y - 6 : y + 8 + markLines * LINE_HEIGHT };
}

function mark(x: number, bottom: number, lines: readonly string[]): string[] {
  const centre = Math.min(x, WIDTH - MARGIN - widestOf(lines) / 2);
  return [
    line({ x, y: LINE_HEIGHT }, { x, y: bottom }, 'mark'),
    ...text({ x: centre, y: bottom + 2 }, lines),
  ];
}
