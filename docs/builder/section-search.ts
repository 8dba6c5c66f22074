/**
 * Finds the sections that answer a query. The page runs this.
 *
 * Shape   Pagefind returns only texts with all words of a query, which a question seldom has. So each keyword
 *         is a search of its own, and the scores are added.
 */
import { keywordsOf, resemblance, synonymsOf } from './keywords.ts';

/**
 * A section that explains a mechanism comes before a list of rules or a guide, and those before a single
 * requirement.
 */
const weights = {
  overview: 1.15,
  explanation: 1,
  special: 0.8,
  rules: 0.75,
  other: 0.65,
  requirement: 0.5,
} as const;
export type SectionKind = keyof typeof weights;

const SYNONYM_WEIGHT = 0.85;
/** For each two successive keywords that are at most `NEAR_WORDS` apart in a section. */
const NEAR_BONUS = 0.12;
const NEAR_WORDS = 3;
/** For a heading that has exactly the keywords of the query. */
const HEADING_BONUS = 1;
/** If both the query and the heading begin with "why". */
const REASON_BONUS = 0.25;
/** The headings of so many sections are loaded, each with a request. */
const CANDIDATES = 30;

/** A word counts most in a heading. The summary only repeats a part of the text. */
const ranking = { pageLength: 0.5, metaWeights: { title: 3, page: 0.8, summary: 0 } };

interface Fragment {
  readonly raw_url: string;
  readonly content: string;
  readonly meta: { readonly title: string; readonly page?: string; readonly summary?: string };
}

interface Match {
  readonly id: string;
  readonly score: number;
  /** The positions of the matching words. */
  readonly words: readonly number[];
  /** Yields `null` if the section could not be loaded. */
  data(): Promise<Fragment | null>;
}

export interface Pagefind {
  options(options: { ranking: typeof ranking }): Promise<void>;
  search(query: string | null, options?: { filters: { kind: string } }): Promise<{ results: Match[] }>;
}

interface Candidate {
  readonly matches: readonly Match[];
  readonly score: number;
}

const byScore = (a: { score: number }, b: { score: number }): number => b.score - a.score;

interface FoundSection {
  readonly score: number;
  readonly url: string;
  readonly title: string;
  /** Its first sentence and its whole text, both without markup. */
  readonly summary: string | undefined;
  readonly content: string;
}

export type SectionSearch = (query: string, count: number) => Promise<FoundSection[]>;

export async function sectionSearch(pagefind: Pagefind): Promise<SectionSearch> {
  await pagefind.options({ ranking });
  const weightOf = new Map<string, number>();
  for (const [kind, weight] of Object.entries(weights)) {
    const { results } = await pagefind.search(null, { filters: { kind } });
    for (const { id } of results) weightOf.set(id, weight);
  }
  return async (query, count) => {
    const byKeyword = await Promise.all(
      keywordsOf(query).map((word) => matchesOf(pagefind, word, weightOf.size)),
    );
    const ids = new Set(byKeyword.flatMap((matches) => [...matches.keys()]));
    const scored = [...ids].map((id) => {
      const matches = byKeyword.flatMap((all) => all.get(id) ?? []);
      return { matches, score: scoreOf(matches) * weightOf.get(id)! };
    });
    const candidates = scored.sort(byScore).slice(0, CANDIDATES);
    const found = await Promise.all(candidates.map((candidate) => loaded(candidate, query)));
    return found.flat().sort(byScore).slice(0, count);
  };
}

/**
 * By section: the best match of the keyword or of a synonym. Pagefind favours rare words, but "dies" says no
 * more than "fails", so each word counts as if it were as frequent as the most frequent of them.
 */
async function matchesOf(pagefind: Pagefind, keyword: string, sections: number): Promise<Map<string, Match>> {
  const words = [...new Set([keyword, ...synonymsOf(keyword)])];
  const found = await Promise.all(words.map(async (word) => (await pagefind.search(word)).results));
  const rarities = found.map(({ length }) => Math.log(1 + sections / length));
  const best = new Map<string, Match>();
  for (const [at, matches] of found.entries()) {
    const weight = ((at === 0 ? 1 : SYNONYM_WEIGHT) * Math.min(...rarities)) / rarities[at]!;
    for (const match of matches) {
      const score = match.score * weight;
      if (score > (best.get(match.id)?.score ?? 0)) best.set(match.id, { ...match, score });
    }
  }
  return best;
}

/** Several keywords count more than one rare keyword with the same score. */
function scoreOf(matches: readonly Match[]): number {
  const sum = matches.reduce((total, { score }) => total + score, 0);
  const nearPairs = matches.filter((match, at) => at > 0 && areNear(matches[at - 1]!, match)).length;
  return sum * Math.sqrt(matches.length) * (1 + NEAR_BONUS * nearPairs);
}

const areNear = (one: Match, other: Match): boolean =>
  one.words.some((here) => other.words.some((there) => Math.abs(here - there) <= NEAR_WORDS));

/** Loads a section, or none if that fails. A heading that resembles the query raises the score. */
async function loaded({ matches, score }: Candidate, query: string): Promise<FoundSection[]> {
  const fragment = await matches[0]!.data().catch(() => null);
  if (fragment === null) return [];

  const { raw_url, meta, content } = fragment;
  const title = meta.page ? `${meta.page} › ${meta.title}` : meta.title;
  const givesReason = [query, meta.title].every((text) => /^why\b/i.test(text));
  const bonus = HEADING_BONUS * resemblance(query, meta.title) ** 2 + (givesReason ? REASON_BONUS : 0);
  const url = raw_url.replace(/^\//, '');
  return [{ url, title, summary: meta.summary, content, score: score * (1 + bonus) }];
}
