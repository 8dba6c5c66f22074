/** Wraps the comments of a source file that are wider than the code. The formatter leaves comments alone. */
import { commentLines } from './comment-lines.ts';

/** A line of a comment's text. */
interface Prose {
  /** The indentation, `*` or `//`, and the spaces after it. */
  readonly marker: string;
  /** Everything before the words: indentation, `*` or `//`, and a label or a bullet. */
  readonly lead: string;
  /** The lead of a line that continues this one. */
  readonly nextLead: string;
  readonly text: string;
}

const proseLine = /^(\s*(?:\*|\/\/[/!]?|#) +)((?:- |Method: |\d+\. |\S.{0,40}? {2,})?)(\S.*)$/;
/** Tools read such a comment from one line, and so does Markdown for a table or a fence. */
const keepsItsLine = /^(biome-ignore|@ts-|\||```)/;
/** Drawn lines, or columns outside a piece of code. */
const isDiagram = (text: string): boolean => /[─-◿]| {2}/.test(text.replace(/`[^`]*`/g, '…'));
/** A short piece of code or a link is one word. No line may begin with what looks like a bullet or a tag. */
const word = /(?:`[^`]{1,60}`|\{@link [^}]*\}|\S)+(?: (?:[-+*|>]|\d+\.|@\S+)(?= |$))*/g;

function parseProse(line: string): Prose | undefined {
  const [, marker, label = '', text = ''] = proseLine.exec(line) ?? [];
  if (marker === undefined || keepsItsLine.test(label + text) || isDiagram(text)) return undefined;
  return { marker, lead: marker + label, nextLead: marker + ' '.repeat(label.length), text };
}

/** Distributes the words over as few lines as possible. A word that is wider than a line stays whole. */
function fill({ lead, nextLead, text }: Omit<Prose, 'marker'>, width: number): string[] {
  const [first, ...rest] = text.match(word) ?? [];
  const lines = [lead + first];
  for (const next of rest) {
    if (lines.at(-1)!.length + 1 + next.length <= width) lines.push(`${lines.pop()} ${next}`);
    else lines.push(nextLead + next);
  }
  return lines;
}

/** Fills a paragraph, and begins each line of requirement ids with their tag, which ends with its line. */
function fillWithTag(prose: Prose, width: number): string[] {
  const [, text, ids] = /^(.*?) ?@requirement ((?:[A-Z]+-\d+ ?)+)$/.exec(prose.text) ?? [];
  if (ids === undefined) return fill(prose, width);

  const lead = `${prose.nextLead}@requirement `;
  const tagLines = fill({ lead, nextLead: lead, text: ids }, width);
  return text ? [...fill({ ...prose, text }, width), ...tagLines] : tagLines;
}

/** Gives the text of each wide comment a line of its own: above its code, or between the marks of a block. */
function separateComments(path: string, source: string, width: number): string {
  const comments = commentLines(path, source);
  const separate = (line: string, index: number): string[] => {
    const comment = comments.get(index);
    if (comment === undefined || line.length <= width) return [line];

    const indent = line.slice(0, line.search(/\S/));
    const code = line.slice(0, comment.column).trimEnd();
    if (code !== '') return comment.isBlock ? [line] : [indent + line.slice(comment.column), code];

    const [, opening, text] = /^\s*(\/\*\*?) (.*) \*\/$/.exec(line) ?? [];
    return opening ? [indent + opening, `${indent} * ${text}`, `${indent} */`] : [line];
  };
  return source.split('\n').flatMap(separate).join('\n');
}

/**
 * Returns the lines of comments that may be filled, by their index. Fenced code is none of them. Nor is an
 * indented line, which is an example, unless it continues a label or a bullet.
 */
function proseLines(path: string, source: string): Map<number, Prose> {
  const comments = commentLines(path, source);
  const found = new Map<number, Prose>();
  const openLeads = new Set<string>();
  let isFenced = false;

  for (const [index, line] of source.split('\n').entries()) {
    if (comments.has(index) && /^\s*\* +```/.test(line)) isFenced = !isFenced;
    const isIndented = /^\s*(\*|\/\/[/!]?|#) {2}/.test(line);
    if (!isIndented) openLeads.clear();

    const prose = comments.has(index) && !isFenced ? parseProse(line) : undefined;
    if (prose === undefined || (isIndented && !openLeads.has(prose.marker))) continue;
    openLeads.add(prose.nextLead);
    found.set(index, prose);
  }
  return found;
}

/**
 * Whether the next line goes on with the sentence of a list item, without being indented below its text. The
 * whole item then keeps that style.
 */
const continuesUnindented = (item: Prose, next: Prose | undefined): boolean =>
  /(?:-|\d\.) $/.test(item.lead) && !/[.:!?]$/.test(item.text) && next?.lead === item.marker;

/** Fills each paragraph anew from its first wide line on. It leaves examples and diagrams as they are. */
function fillParagraphs(path: string, source: string, width: number): string {
  const prose = proseLines(path, source);
  const lines = source.split('\n');

  const filled: string[] = [];
  for (let index = 0; index < lines.length; index++) {
    const line = lines[index]!;
    const first = line.length > width ? prose.get(index) : undefined;
    if (first === undefined) {
      filled.push(line);
      continue;
    }

    let { text } = first;
    let next = prose.get(index + 1);
    const nextLead = continuesUnindented(first, next) ? first.marker : first.nextLead;
    while (next?.lead === nextLead && !next.text.startsWith('@')) {
      text += ` ${next.text}`;
      index++;
      next = prose.get(index + 1);
    }
    filled.push(...fillWithTag({ ...first, nextLead, text }, width));
  }
  return filled.join('\n');
}

/** Returns the source with its comments wrapped at `width` columns. The code and the words stay the same. */
export function wrapComments(path: string, source: string, width: number): string {
  const mayHaveWideComment = source
    .split('\n')
    .some((line) => line.length > width && /^\s*(\/?\*|# )|\/\/[/!]? /.test(line));
  return mayHaveWideComment ? fillParagraphs(path, separateComments(path, source, width), width) : source;
}
