/**
 * Pages that the search finds by name, before any text: requirements by id, chapters by their mechanism, APIs and errors.
 *
 * Shape   pure functions; the page runs them too.
 */

export interface NamedPage {
  readonly url: string;
  readonly title: string;
  readonly names: readonly string[];
}

const plain = (name: string): string =>
  name
    .toLowerCase()
    .replace(/[^a-z0-9]/g, '')
    .replace(/s$/, '');

/** The pages of this name, in the order of the list. Case, punctuation and a plural do not count. */
export const pagesNamed = (query: string, pages: readonly NamedPage[]): NamedPage[] =>
  pages.filter(({ names }) => names.some((name) => plain(name) === plain(query)));
