/**
 * Checks that the pages of the package's exports are short, and that the search finds exports and tests.
 *
 * Shape   each function returns one sentence for each mistake, with which the build fails.
 */
import { type NamedPage, namedHits } from './page-names.ts';

/** An example may name a few requirements, but no signature lists them. */
const MOST_QUOTED_IDS = 10;
/** Without markup. The page of the largest class has about half as many. */
const MOST_CHARACTERS = 40_000;

export function mistakesOfApiPage(url: string, html: string): string[] {
  const text = html.replace(/<[^>]+>/g, '');
  const ids = text.match(/(?<="|&quot;)[A-Z]{3,5}-\d{3}(?="|&quot;)/g)?.length ?? 0;
  return [
    ids > MOST_QUOTED_IDS && `${url}: it prints ${ids} ids of requirements, and not the name of their type`,
    text.length > MOST_CHARACTERS &&
      `${url}: it has ${text.length} characters, and may have ${MOST_CHARACTERS}`,
  ].filter((mistake) => mistake !== false);
}

/** Asks the search for each export by its name, and for each test by the last part of its id. */
export function mistakesOfNames(
  names: readonly NamedPage[],
  exported: readonly string[],
  testIds: readonly string[],
): string[] {
  const queries = Map.groupBy([...exported, ...testIds], (title) => title.split('/').at(-1)!);
  return [...queries].flatMap(([query, titles]) => {
    const hits = namedHits(query, names).filter(({ identifier }) => identifier !== undefined);
    const missing = titles.filter((title) => !hits.some((hit) => hit.title === title));
    return missing.map((title) => `The search for "${query}" does not find ${title}.`);
  });
}
