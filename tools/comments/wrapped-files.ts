/** Applies the formatter's line width to the comments of all source files that are written by hand. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { matchingFiles } from '../matching-files.ts';
import { wrapComments } from './wrap-comments.ts';

const extensions = '{ts,tsx,cjs,mjs,c,css,go,java,py,rs,sh}';
const sources = [
  `{*,.*}.${extensions}`,
  `{adapters,bench,cli,conformance,docs,examples,reference,scripts,spec,tests,tools}/**/*.${extensions}`,
];
const exclude = ['**/{node_modules,generated}/**', 'docs/site/**'];

/** The new text of each file that has a comment to wrap, by its path. */
export function wrappedFiles(root: string, only?: readonly string[]): Map<string, string> {
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  const width: number = JSON.parse(read('biome.json')).formatter.lineWidth;

  const files = new Map<string, string>();
  for (const path of matchingFiles(root, { include: sources, exclude }, only)) {
    const source = read(path);
    const wrapped = wrapComments(path, source, width);
    if (wrapped !== source) files.set(path, wrapped);
  }
  return files;
}
