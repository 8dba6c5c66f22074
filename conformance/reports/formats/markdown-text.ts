/**
 * Writes Markdown in which text stays text. A string is escaped unless a function here has made it markup.
 */
import { type Content, Markup, oneLine, type Template, templateWith } from './markup.ts';

/** The characters of inline markup, and those that make an address a link or a word an emoji. */
const inlineMarkup = /[\\`*_[\]<>&|~#!$]|:(?=\/\/|[\w+-]+:)|(?<=www)\./gi;
/** The place before the character that would begin a list or a rule, or underline a heading. */
const blockMarkup = /^ ?(?:\d+(?=[.)](?: |$))|(?=[-+=]+(?: |$)))/;

/** The tag for templates of Markdown. A space of no width after `@` prevents a mention. */
export const md: Template = templateWith((text) =>
  oneLine(text)
    .replace(/ +/g, ' ')
    .replace(inlineMarkup, '\\$&')
    .replace(blockMarkup, '$&\\')
    .replaceAll('@', '@&#8203;'),
);

/** Joins lines to a document that ends with one line feed. */
export const documentOf = (lines: readonly Content[]): string =>
  `${md`${lines.map((line) => md`${line}\n`)}`.source.trimEnd()}\n`;

/** Returns a fence that is longer than any run of backticks in the text. */
const fenceFor = (text: string, shortest: number): string =>
  '`'.repeat((text.match(/`+/g) ?? []).reduce((length, run) => Math.max(length, run.length + 1), shortest));

const longestText = 400;

/** Renders a code span. */
export function code(text: string, longest = longestText): Markup {
  const plain = oneLine(text);
  const short = plain.length > longest ? `${plain.slice(0, longest).toWellFormed()}…` : plain;
  const fence = fenceFor(short, 1);
  return new Markup(short.trim() === '' ? '' : `${fence} ${short} ${fence}`);
}

export function codeBlock(lines: readonly string[]): Markup[] {
  const fence = fenceFor(lines.join(), 3);
  return [`${fence}text`, ...lines.map(oneLine), fence].map((line) => new Markup(line));
}

/** Renders a URL as a link. Any other text stays text. */
export const linkOrText = (text: string): Content =>
  /^https?:\/\/[^\s<>\p{C}]+$/u.test(text) ? new Markup(`<${text}>`) : text;

/** Renders the lines of a table, in which the first `textColumns` columns are aligned left. */
export function table(
  heads: readonly string[],
  rows: readonly (readonly Content[])[],
  textColumns = heads.length,
): Markup[] {
  const rule = heads.map((_, at) => (at < textColumns ? md`---` : md`---:`));
  return [heads, rule, ...rows].map((cells) => md`|${cells.map((cell) => md` ${inCell(cell)} |`)}`);
}

/** Escapes the bars in a code span, which would end the cell. Those of other text are escaped already. */
const inCell = (cell: Content): Markup => new Markup(md`${cell}`.source.replace(/(?<!\\)\|/g, '\\|'));
