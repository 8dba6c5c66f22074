/**
 * Parses a YAML file that a user wrote.
 *
 * Errors  `CommandError` 65 with file, line and cause.
 */
import { type Document, isMap, isNode, LineCounter, parseDocument } from 'yaml';
import { CommandError, exitCodes } from '../exit.ts';
import { oneLine } from './schema-check.ts';

/** A parsed document, and the counter that finds the lines of its nodes. */
export interface YamlFile {
  readonly document: Document;
  readonly lines: LineCounter;
}

/** Parses YAML, and reports an error with its line. */
export function parseYaml(path: string, text: string): YamlFile {
  const lines = new LineCounter();
  const unix = text.replace(/\r\n?/g, '\n');
  if (unix.trim() === '') throw refusalAt(path, 1, 'the file is empty');
  const document = parseDocument(unix, { lineCounter: lines, prettyErrors: false });
  const rows = unix.split('\n');
  const broken = document.errors[0];
  // A pasted character can also leave a valid document with other keys, or break a later line.
  const pastedAt = rows.findIndex((row) => /^```|^[ -]*\u00a0|^[ \w-]+:\u00a0/.test(row));
  if (pastedAt !== -1) throw refusalAt(path, pastedAt + 1, pasted(rows[pastedAt]!)!);
  if (broken === undefined) return { document, lines };
  const { line } = lines.linePos(broken.pos[0]);
  throw refusalAt(path, line, pasted(rows[line - 1] ?? '') ?? oneLine(broken.message));
}

/** Explains a YAML error that comes from pasted text: a Markdown fence or a no-break space. */
function pasted(line: string): string | undefined {
  if (line.startsWith('```')) return 'this line is a Markdown fence: delete it';
  return line.includes('\u00a0') ? 'the line has a no-break space: replace it with a space' : undefined;
}

/** Makes the error for bad data at a line of a file. */
export const refusalAt = (path: string, line: number, reason: string): CommandError =>
  new CommandError(exitCodes.badData, `${path}:${line}: ${reason}.`);

/** Finds the line of the key at a place in the document, or of the nearest place above it. */
export function lineOf(document: Document, path: readonly string[], lines: LineCounter): number {
  for (let depth = path.length; depth > 0; depth--) {
    const parent = depth === 1 ? document.contents : document.getIn(path.slice(0, depth - 1), true);
    const pair = isMap(parent)
      ? parent.items.find((item) => String(item.key) === path[depth - 1])
      : undefined;
    const node = pair?.key ?? document.getIn(path.slice(0, depth), true);
    if (isNode(node) && node.range) return lines.linePos(node.range[0]).line;
  }
  return 1;
}
