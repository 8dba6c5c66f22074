/**
 * What the search finds by name, before any text: requirements by id, chapters by their mechanism, APIs,
 * errors, settings, terms, exports and tests.
 *
 * Shape   pure functions; the page runs them too.
 */
import { similarName } from '../../spec/protocol/similar-name.ts';
import { keywordsOf } from './keywords.ts';

export interface NamedPage {
  readonly url: string;
  readonly title: string;
  readonly names: readonly string[];
  /**
   * The name of an export, or the last part of a test's id. Unlike `names`, it must be typed with its
   * punctuation, so that it answers no question about the same words.
   */
  readonly identifier?: string;
  /** Plain text below the title. */
  readonly summary?: string | undefined;
}

const plain = (name: string): string =>
  name
    .toLowerCase()
    .replace(/([= ])[-−](?=\d)/, '$1minus')
    .replace(/[^a-z0-9/]/g, '')
    .replace(/(?<=\D)0+(?=\d)|s$/g, '');

const indexes = new WeakMap<readonly NamedPage[], Map<string, NamedPage[]>>();

/** Groups the pages by each of their names, once for each list. */
function byPlainName(pages: readonly NamedPage[]): Map<string, NamedPage[]> {
  const known = indexes.get(pages);
  if (known) return known;

  const index = new Map<string, NamedPage[]>();
  for (const page of pages)
    for (const name of page.names.map(plain)) index.set(name, [...(index.get(name) ?? []), page]);
  indexes.set(pages, index);
  return index;
}

/**
 * The pages of this name, in the order of the list. Case, punctuation other than the slash in the id of a
 * test, a plural, leading zeros and the value of a setting do not count.
 */
export function pagesNamed(query: string, pages: readonly NamedPage[]): NamedPage[] {
  const found = [query, query.split('=')[0]!].flatMap((name) => byPlainName(pages).get(plain(name)) ?? []);
  return [...new Set(found)];
}

/**
 * Like `pagesNamed`. A longer query gets the pages of the requirements, bugs and tests whose ids it contains.
 * A question about one name, such as "what is a tombstone", gets the first page of this name.
 */
export function pagesAskedFor(query: string, pages: readonly NamedPage[]): NamedPage[] {
  const named = pagesNamed(query, pages);
  if (named.length > 0) return named;

  const ids = query.match(/\b[a-z]{3,5}-\d+\b|[\w-]+\/[\w-]+/gi) ?? [];
  const byId = ids.flatMap((id) => pagesNamed(id, pages));
  return byId.length > 0 ? byId : pagesNamed(keywordsOf(query).join(' '), pages).slice(0, 1);
}

const MOST_NAMED = 5;

/**
 * The hits that come before those in the text: the first pages that the query asks for, and each page with
 * this identifier. Only an export is spelt like `startCluster`, so it comes first for such a query.
 */
export function namedHits(query: string, pages: readonly NamedPage[]): NamedPage[] {
  const wanted = query.toLowerCase();
  const identified = pages.filter(({ identifier }) => identifier?.toLowerCase() === wanted);
  const first = /[a-z][A-Z]/.test(query) ? identified.filter(({ identifier }) => identifier === query) : [];
  return [...new Set([...first, ...pagesAskedFor(query, pages).slice(0, MOST_NAMED), ...identified])];
}

/**
 * The name that a misspelt query was meant to be. A similar id or number is another one, so they are not
 * corrected.
 */
export const correctedName = (query: string, pages: readonly NamedPage[]): string | undefined =>
  /\d/.test(query)
    ? undefined
    : similarName(
        query,
        pages.flatMap(({ names, identifier }) => (names.length > 0 ? names : (identifier ?? []))),
      );
