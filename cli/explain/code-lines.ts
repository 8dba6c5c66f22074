/**
 * Finds the lines of the reference that implement a requirement. Such a line has a comment with the
 * requirement's id, which is called a mark here.
 */
import { join, relative } from 'node:path';
import type { Mark } from '../../conformance/reports/traceability/model.ts';
import { linesOf, readMarks } from '../../conformance/reports/traceability/sources.ts';
import { isClone, packageFolder } from '../tool.ts';

/**
 * Returns the path by which the user can open a file of the package. In a clone of the repository it stays
 * relative, because npm runs commands in the root folder.
 */
export function shownPath(path: string): string {
  if (isClone) return path;
  const absolute = join(packageFolder, path);
  const fromHere = relative(process.cwd(), absolute);
  return fromHere.startsWith('..') ? absolute : fromHere;
}

let marks: readonly Mark[] | undefined;

/**
 * Finds the places in the reference that name a requirement. Marks on single lines of code come before those
 * on declarations.
 */
export function marksOfRequirement(id: string): Mark[] {
  marks ??= readMarks(packageFolder);
  const own = marks.filter((mark) => mark.id === id);
  return [...own.filter(({ kind }) => kind === 'line'), ...own.filter(({ kind }) => kind !== 'line')];
}

/** Formats a mark as `path:line`. */
export const placeOf = ({ path, line }: Mark): string => `${shownPath(path)}:${line}`;

/**
 * Formats the place of a mark, and below it the code: its own line, or the first one after the comment that
 * has it.
 */
export function codeLines(mark: Mark): string[] {
  const code = linesOf(packageFolder, mark.path)
    .slice(mark.line - 1)
    .find((line) => !/^\s*(\/\/|\/?\*|$)/.test(line));
  return [placeOf(mark), `    ${code?.trim() ?? ''}`];
}
