/**
 * Finds where a requirement is enforced in the code, and where the chapters explain it. A *mark* is a comment
 * in the code that names a requirement, either at a line or in the doc comment of a declaration.
 */
import { anchorOf } from './glossary.ts';
import type { Ledger, Place } from './model.ts';

const isComment = (line: string): boolean => /^\s*(\/\/|\/?\*|$)/.test(line);

/**
 * Returns the lines that enforce a requirement, the most exact first. A mark in a doc comment stands for the
 * line of that file which a mutant of the requirement changes, or else for its declaration.
 */
export function placesOfRule({ marks, mutants, source }: Ledger, id: string): Place[] {
  const own = marks.filter((mark) => mark.id === id);
  const atLines = own.filter(({ kind }) => kind === 'line');
  const declared = own.flatMap(({ kind, path, line }): Place[] => {
    if (kind === 'line') return [];
    const text = source(path)!;
    const mutant = mutants.find(({ requirement, file }) => requirement === id && file === path);
    const changedAt = mutant && !atLines.some((mark) => mark.path === path) ? text.indexOf(mutant.from) : -1;
    if (changedAt >= 0) return [{ path, line: text.slice(0, changedAt).split('\n').length }];
    const following = text.split('\n').slice(line - 1);
    return [{ path, line: line + following.findIndex((each) => !isComment(each)) }];
  });
  const all = [...atLines, ...declared];
  return [...new Map(all.map(({ path, line }) => [`${path}:${line}`, { path, line }])).values()];
}

/** A section of a page. */
export interface Explanation {
  readonly path: string;
  readonly heading: string;
  readonly anchor: string;
}

const argumentPath = 'docs/why-no-record-is-lost.md';

/**
 * Lists, for each requirement, the sections whose prose refers to it. Tables and other rules do not count.
 */
export function explanationsIn({ chapters, source }: Ledger): Map<string, Explanation[]> {
  const found = new Map<string, Explanation[]>();
  for (const path of [argumentPath, ...chapters.map((chapter) => chapter.path)])
    for (const section of (source(path) ?? '').split(/^#{2,3} /m).slice(1)) {
      const [heading = '', ...lines] = section.split('\n');
      const prose = lines.filter((line) => !/^(\||>|<!--)/.test(line)).join('\n');
      for (const id of new Set(prose.match(/\b[A-Z]{3,5}-\d{3}\b/g)))
        found.getOrInsert(id, []).push({ path, heading, anchor: anchorOf(heading) });
    }
  return found;
}
