/**
 * Reads the chapters and the *marks*, which are comments in the code that name a requirement, from a clone or
 * from the installed package. A *splice* is the marker `{{ID}}` that places a requirement in a chapter.
 *
 * Errors  a file that cannot be read throws.
 */
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Chapter, Mark } from './model.ts';

const anId = /\b[A-Z]{3,5}-\d{3}\b/g;

export const linesOf = (root: string, path: string): string[] =>
  readFileSync(join(root, path), 'utf8').split('\n');

const pathsOf = (root: string, pattern: string): string[] =>
  globSync(pattern, { cwd: root })
    .map((file) => file.replaceAll('\\', '/'))
    .sort();

function readChapter(root: string, path: string): Chapter {
  const text = linesOf(root, path);
  const splices = text.flatMap((line, index) =>
    [...line.matchAll(/\{\{([A-Z]{3,5}-\d{3})\}\}/g)].map((found) => ({
      id: found[1]!,
      path,
      line: index + 1,
    })),
  );
  const title = text.find((line) => line.startsWith('# '))?.slice(2) ?? path;
  return { path, slug: basename(path, '.md').replace(/^\d+-/, ''), title, splices };
}

export const readChapters = (root: string): Chapter[] =>
  pathsOf(root, 'spec/text/[0-9]*.md').map((path) => readChapter(root, path));

/**
 * Marks of one source file: ids after `@requirement` up to the end of the line, and ids in a `//` comment.
 */
export function marksOf(path: string, text: readonly string[]): Mark[] {
  return text.flatMap((line, index) => {
    const declared = /@requirement\s+(.*)$/.exec(line)?.[1];
    const atLine = /\/\/.*$/.exec(line)?.[0];
    const place = { path, line: index + 1 };
    if (declared !== undefined) {
      return (declared.match(anId) ?? []).map((id): Mark => ({ ...place, id, kind: 'declaration' }));
    }
    return (atLine?.match(anId) ?? []).map((id): Mark => ({ ...place, id, kind: 'line' }));
  });
}

/** Every place in the reference and in the example client that names a requirement. */
export const readMarks = (root: string): Mark[] =>
  ['conformance/other-subjects/client-cases/example', 'reference']
    .flatMap((folder) => pathsOf(root, `${folder}/**/*.ts`))
    .filter((path) => !/\.test\.ts$|\/generated\//.test(path))
    .flatMap((path) => marksOf(path, linesOf(root, path)));
