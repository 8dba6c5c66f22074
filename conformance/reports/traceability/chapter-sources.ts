/**
 * Writes the line below the title of a chapter of the specification. It links to the chapter's main files or
 * else to the folders with most of its code, to the folders of its cases, and to its library operations. The
 * *splices* of a chapter are its requirements, and a *mark* is a comment in the code that names one.
 */
import { posix } from 'node:path';
import { operationsOfChapter } from '../../driver/library/mechanisms.ts';
import type { Chapter, Ledger } from './model.ts';
import { toursIn, toursPath } from './tours.ts';

const sourcesLine = /^\*\*Code:\*\* .*\n\n/m;

/** A folder is named if it has at least this share of what the largest one has. */
const leastShare = 0.3;
const mostFolders = 3;

export function withSources(text: string, chapter: Chapter, ledger: Ledger): string {
  const ids = new Set(chapter.splices.map(({ id }) => id));
  const marks = ledger.marks.filter(({ id }) => ids.has(id));
  const cases = ledger.cases.filter(({ checks }) => checks.some((id) => ids.has(id)));
  const suite = cases.filter(({ path }) => path.startsWith(`conformance/suites/${chapter.slug}/`));
  const vectors = ledger.vectors.filter(({ requirements }) => requirements.some((id) => ids.has(id)));
  const tests = [suite, cases, vectors].find(({ length }) => length > 0) ?? [];
  const code = mainFileLinks(chapter, ledger) ?? linksTo(marks, chapter, /^reference\//);
  const line = `**Code:** ${code} · **Cases:** ${linksTo(tests, chapter, /^conformance\/(suites\/|other-subjects\/)?/)}`;
  return text
    .replace(sourcesLine, '')
    .replace(/^# .*\n\n/m, (title) => `${title}${line}${operationLinks(chapter)}\n\n`);
}

/** Links to the main files of a core mechanism; `undefined` for any other chapter. */
function mainFileLinks(chapter: Chapter, ledger: Ledger): string | undefined {
  const tour = toursIn(ledger.source(toursPath) ?? '').find(({ chapters }) =>
    chapters.includes(chapter.path),
  );
  return tour?.steps.map(({ path }) => `[${path.split('/').slice(-2).join('/')}](../../${path})`).join(', ');
}

function operationLinks({ slug }: Chapter): string {
  const links = operationsOfChapter(slug).map(
    (name) =>
      `[\`${name}\`](../../docs/generated/adapter-operations.md#${name.replace('.', '').toLowerCase()})`,
  );
  return links.length > 0
    ? ` · **[Test yours](../../docs/guides/write-an-adapter.md):** ${links.join(', ')}`
    : '';
}

/** The folder with the name of the chapter comes first. A link is shown without `prefix`. */
function linksTo(places: readonly { readonly path: string }[], { slug }: Chapter, prefix: RegExp): string {
  const counts = new Map<string, number>();
  for (const { path } of places) {
    const folder = posix.dirname(path).split('/').slice(0, 3).join('/');
    counts.set(folder, (counts.get(folder) ?? 0) + 1);
  }
  const isNamed = (folder: string): boolean => posix.basename(folder) === slug;
  const least = leastShare * Math.max(...counts.values());
  const links = [...counts]
    .filter(([folder, count]) => isNamed(folder) || count >= least)
    .sort(([a, ofA], [b, ofB]) => Number(isNamed(b)) - Number(isNamed(a)) || ofB - ofA || (a < b ? -1 : 1))
    .slice(0, mostFolders)
    .map(([folder]) => `[${folder.replace(prefix, '')}](../../${folder})`);
  return links.join(', ') || 'none';
}
