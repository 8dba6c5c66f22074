/**
 * Explains a word such as `ISR` or `compaction`: its meaning in the glossary, its chapter of the
 * specification, and the code that implements that chapter.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CaseOutline } from '../../conformance/case.ts';
import { asTyped } from '../../conformance/driver/as-typed.ts';
import { operationsOfChapter } from '../../conformance/driver/library/mechanisms.ts';
import {
  type GlossaryRow,
  glossaryRows,
  plainText,
} from '../../conformance/reports/traceability/glossary.ts';
import type { Chapter } from '../../conformance/reports/traceability/model.ts';
import { inReadingOrder } from '../../conformance/reports/traceability/parts.ts';
import { readChapters } from '../../conformance/reports/traceability/sources.ts';
import { type Tour, toursIn, toursPath } from '../../conformance/reports/traceability/tours.ts';
import { simplestCases } from '../run/named-requirements.ts';
import { packageFolder } from '../tool.ts';
import { marksOfRequirement, shownPath } from './code-lines.ts';
import { section, wrap } from './layout.ts';

const shownFiles = 6;

/** Reads a file of the package. */
const read = (path: string): string => readFileSync(join(packageFolder, path), 'utf8');

/** Normalises a name for comparison: case, punctuation and a plural do not count. */
const plain = (name: string): string =>
  name
    .toLowerCase()
    .replace(/[^a-z0-9]/g, '')
    .replace(/s$/, '');

/** The chapters in reading order, each with the names by which it can be asked for. */
const namedChapters = (): (Chapter & { readonly names: readonly string[] })[] =>
  inReadingOrder(readChapters(packageFolder)).map((chapter) => ({
    ...chapter,
    names: [chapter.slug, chapter.title, ...chapter.otherNames],
  }));

const glossary = (): GlossaryRow[] => glossaryRows(read('docs/glossary.md'));

/** All names of chapters and terms of the glossary. */
export const knownWords = (): string[] => [
  ...namedChapters().flatMap(({ names }) => names),
  ...glossary().flatMap(({ terms }) => terms),
];

/**
 * Explains a term of the glossary or a chapter; no lines for an unknown word. A synonym in the glossary also
 * finds the chapter, as `HW` does.
 */
export function wordLines(word: string, suite: readonly CaseOutline[]): string[] {
  const has = (names: readonly string[], wanted: string): boolean => names.map(plain).includes(plain(wanted));
  const rows = glossary().filter(({ terms }) => has(terms, word));
  const all = namedChapters();
  const chapters = [word, ...rows.flatMap(({ terms }) => terms)]
    .map((wanted) => all.filter(({ names }) => has(names, wanted)))
    .find(({ length }) => length > 0);
  return [
    ...rows.flatMap(({ terms, meaning }) => [wrap(`${terms.join(', ')}: ${meaning}`), '']),
    ...(chapters ?? []).flatMap((chapter) => chapterLines(chapter, suite)),
  ];
}

/** Explains a chapter: its purpose, its code, and the next commands. */
function chapterLines({ path, slug, title, splices }: Chapter, suite: readonly CaseOutline[]): string[] {
  // The splices of a chapter are the requirements that it includes.
  const ids = splices.map(({ id }) => id);
  const purpose = read(path)
    .replace(/^#.*$/gm, '')
    .split(/\n\s*\n/)
    .find((block) => /^\s*\w/.test(block));
  const tour = toursIn(read(toursPath)).find(({ chapters }) => chapters.includes(path));
  const caseId = tour?.caseId ?? [ids.slice(0, 1), ids].flatMap((some) => simplestCases(suite, some))[0]?.id;
  return [
    `${title}: ${shownPath(path)}, with ${ids.length} requirements`,
    '',
    wrap(plainText(purpose ?? '')),
    '',
    ...(tour ? tourLines(tour) : section('The files that implement most of them', fileLines(ids))),
    ...section('Operations that test it without a broker', operationsOfChapter(slug)),
    ...section('Next', [
      ...(caseId ? [asTyped(`ktck repro ${caseId}`)] : []),
      ...ids.slice(0, 1).map((id) => asTyped(`ktck explain ${id}`)),
    ]),
  ];
}

/**
 * Lists the files of a tour, which is a guide to the code of one mechanism, in reading order, each with its
 * explanation.
 */
const tourLines = ({ anchor, steps }: Tour): string[] =>
  section(
    `Read in this order (${shownPath(toursPath)}#${anchor})`,
    steps.flatMap(({ path, text }) => [
      shownPath(path),
      ...wrap(text, 94)
        .split('\n')
        .map((line) => `    ${line}`),
    ]),
  );

/** Lists the files that implement most of these requirements. */
const fileLines = (ids: readonly string[]): string[] =>
  [...Map.groupBy(ids.flatMap(marksOfRequirement), ({ path }) => path)]
    .map(([path, marks]) => ({ path, marked: [...new Set(marks.map(({ id }) => id))] }))
    .sort((a, b) => b.marked.length - a.marked.length)
    .slice(0, shownFiles)
    .map(({ path, marked }) => `${shownPath(path)}  ${marked.join(' ')}`);
