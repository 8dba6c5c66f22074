/** Helpers that format the arguments and answers of a library as labelled lines, and mark the wrong one. */
import { errorName } from '../../../../spec/protocol/errors.ts';
import type { LibraryCall } from '../../../judging/result.ts';

export type Line = NonNullable<LibraryCall['lines']>[number];

const mostEntries = 10;
const mostCharacters = 220;

export const errorText = (code: number): string => errorName(code) ?? `error ${code}`;

export const cut = (text: string): string =>
  text.length > mostCharacters ? `${text.slice(0, mostCharacters)}…` : text;

/** Adds the mark of the wrong step to a line. */
export const marked = (line: Line, isWrong = true): Line =>
  isWrong ? { ...line, text: `${line.text} <- here` } : line;

function valueText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(valueText).join(', ')}]`;
  if (typeof value === 'object' && value !== null) return `{${fieldsText(value)}}`;
  return value === '' ? "''" : String(value);
}

/** Formats the fields of an object under their own names, as in `leader: 1, isr: [1, 2]`. */
export const fieldsText = (fields: object): string =>
  cut(
    Object.entries(fields)
      .map(
        ([name, value]) =>
          `${name}: ${valueText(value)}${name === 'errorCode' && value ? ` (${errorText(value)})` : ''}`,
      )
      .join(', '),
  );

/** Keeps the lines around the one with this index, and counts the others. */
export function around(lines: readonly Line[], index = 0): Line[] {
  const start = Math.max(0, Math.min(index - mostEntries / 2, lines.length - mostEntries));
  const omitted = (count: number): Line[] => (count > 0 ? [{ label: '…', text: `${count} more` }] : []);
  return [
    ...omitted(start),
    ...lines.slice(start, start + mostEntries),
    ...omitted(lines.length - start - mostEntries),
  ];
}

export const isTable = (value: unknown): value is object[] =>
  Array.isArray(value) && typeof value[0] === 'object';

/** Formats a message as one line of its plain fields, and one line for each object in its lists. */
export function messageLines(label: string, lead: string, message: object, index = 0): Line[] {
  const fields = Object.entries(message);
  const plain = fieldsText(Object.fromEntries(fields.filter(([, value]) => !isTable(value))));
  const rows = fields.flatMap(([name, value]) =>
    isTable(value)
      ? around(
          value.map((row, at) => ({ label, text: `${name}[${at}] ${fieldsText(row)}` })),
          index,
        )
      : [],
  );
  const text = `${lead} ${plain}`.trim();
  return text === '' ? rows : [{ label, text }, ...rows];
}

/** Marks the line with this index, which by default is the last. */
export const markedAt = (lines: readonly Line[], index = lines.length - 1): Line[] =>
  lines.map((line, at) => marked(line, at === index));
