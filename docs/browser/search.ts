/**
 * The search in the toolbar. A page whose id or name is the query comes first; the sections that match it
 * follow.
 *
 * Errors  Pagefind needs a server. From the disk only names are found, and the list says so. If
 *         a part of the search cannot be loaded, the list says that, and the next query tries again.
 */
import type { VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { h } from '../../conformance/reports/html/element.ts';
import { correctedName, type NamedPage, namedHits } from '../builder/page-names.ts';
import { type SectionSearch, sectionSearch } from '../builder/section-search.ts';
import { loadAsset, siteUrl } from './addresses.ts';

interface Hit {
  readonly url: string;
  readonly title: string;
  readonly summary?: string | undefined;
  /** The whole text of a section. */
  readonly content?: string;
}

interface Found {
  readonly query: string;
  readonly hits: readonly Hit[];
  readonly note: string;
}

const MOST_HITS = 10;
/** So many sections follow, however many tests have the name. */
const FEWEST_SECTIONS = 5;

let search: Promise<SectionSearch> | undefined;

let failedLoads = 0;

async function hitsInText(query: string): Promise<Hit[]> {
  // A browser remembers a failed import, so each attempt needs another address.
  search ??= import(siteUrl(`pagefind/pagefind.js?attempt=${failedLoads}`)).then(sectionSearch);
  return await (await search)(query, MOST_HITS);
}

const find = (query: string): Promise<Found> =>
  foundFor(query).catch(() => {
    search = undefined;
    failedLoads++;
    return { query, hits: [], note: 'The search could not be loaded. Type or press Enter to try again.' };
  });

async function foundFor(query: string): Promise<Found> {
  const pages = await loadAsset<NamedPage[]>('', 'names');
  const isOnDisk = location.protocol === 'file:';
  const inText = isOnDisk ? [] : await hitsInText(query);
  const exact = namedHits(query, pages);
  const occurs = inText.some(({ content = '' }) => content.toLowerCase().includes(query.toLowerCase()));
  const corrected = exact.length > 0 || occurs ? undefined : correctedName(query, pages);
  const named = corrected ? namedHits(corrected, pages) : exact;
  const others = inText.filter(({ url }) => !named.some((hit) => hit.url === url));
  const hits = [...named, ...others.slice(0, Math.max(FEWEST_SECTIONS, MOST_HITS - named.length))];
  if (isOnDisk) return { query, hits, note: 'Full-text search needs a server: npm run docs -- --serve' };
  return {
    query,
    hits,
    note: corrected ? `Did you mean ${corrected}?` : hits.length === 0 ? 'No results.' : '',
  };
}

export function Search(): VNode {
  const [found, setFound] = useState<Found | undefined>(undefined);
  const latest = useRef('');
  const show = async (query: string): Promise<void> => {
    latest.current = query;
    const next = query === '' ? undefined : await find(query);
    if (latest.current === query) setFound(next);
  };
  // The field has the query again when the reader goes back from a hit.
  const keepQuery = (): void => {
    if (latest.current !== '') history.replaceState({ ...history.state, query: latest.current }, '');
  };
  const onSubmit = async (event: Event): Promise<void> => {
    event.preventDefault();
    const query = (event.currentTarget as HTMLElement).querySelector('input')!.value.trim();
    // The reader has not seen the hits of a query that was restored.
    if (query === '' || query !== latest.current) return await show(query);

    const next = await find(query);
    keepQuery();
    if (next.hits[0]) location.href = siteUrl(next.hits[0].url);
    else setFound(next);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const stops = [...(event.currentTarget as HTMLElement).querySelectorAll<HTMLElement>('input, a')];
    const by = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.key === 'Escape') setFound(undefined);
    if (by === undefined) return;
    event.preventDefault();
    stops[stops.indexOf(event.target as HTMLElement) + by]?.focus();
  };
  const onFocusOut = ({ currentTarget, relatedTarget }: FocusEvent): void => {
    if (!(currentTarget as HTMLElement).contains(relatedTarget as Node | null)) setFound(undefined);
  };
  return h('form', { role: 'search', onSubmit, onKeyDown, onFocusOut, onClick: keepQuery }, [
    h('input', {
      type: 'search',
      placeholder: 'Search',
      'aria-label': 'Search the documentation',
      defaultValue: (history.state as { query?: string } | null)?.query,
      onInput: ({ target }: Event) => show((target as HTMLInputElement).value.trim()),
    }),
    found && hitList(found),
  ]);
}

const hitList = ({ query, hits, note }: Found): VNode =>
  h('div', { class: 'hits', 'data-query': query, tabIndex: -1 }, [
    h('p', { role: 'status' }, note),
    hits.map(({ url, title, summary }) =>
      h('a', { href: siteUrl(url) }, [h('b', {}, title), summary && h('span', {}, summary)]),
    ),
  ]);
