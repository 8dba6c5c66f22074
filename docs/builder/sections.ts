/**
 * Divides a finished page into the sections that the search finds.
 *
 * Shape   pure functions of the HTML that TypeDoc has written. A section ends at the next heading.
 */
import type { SectionKind } from './section-search.ts';
import type { SitePage } from './site-page.ts';

export interface Section {
  /** With the anchor of its heading. */
  readonly url: string;
  readonly kind: SectionKind;
  /** All four are HTML. The first section of a page has the title of the page as its heading. */
  readonly heading: string;
  readonly page: string;
  readonly body: string;
  readonly summary: string;
}

/**
 * A longer list of rules would match almost every query, so only their titles count. Each rule is also found
 * by itself.
 */
const MOST_QUOTED_RULES = 3;
/** With fewer characters beside its rules, a section only lists them. */
const LEAST_PROSE_LENGTH = 120;

const explanations = new Set(['why-no-record-is-lost', 'kafka-in-ten-minutes']);
/**
 * They apply the terms of all other chapters to one situation. A query about that situation names it, and
 * still finds them.
 */
const specialChapters = /-(directories|legacy|migration|tiered)$/;
const overviews = new Set(['purpose', 'an-example', 'design']);
const rule = /<div class="requirement">.*?<\/div>/gs;
const asides = /<p>(<strong>Code:|Sources?: |Other terms are in).*?<\/p>|<img [^>]*>/gs;

function kindOf({ slug }: SitePage, anchor: string, body: string): SectionKind {
  if (!(slug.startsWith('chapters/') || explanations.has(slug)) || anchor === 'not-covered') return 'other';
  if (specialChapters.test(slug)) return 'special';
  if (overviews.has(anchor)) return 'overview';
  const prose = body.replace(rule, '');
  return prose !== body && withoutTags(prose).length < LEAST_PROSE_LENGTH ? 'rules' : 'explanation';
}

const withoutTags = (html: string): string => html.replace(/<[^>]+>/g, '').trim();

export function sectionsOf(page: SitePage, html: string): Section[] {
  const [, content = ''] =
    /class="tsd-panel tsd-typography">(.*?)<div class="col-sidebar">/s.exec(html) ?? [];
  const parts = [...content.matchAll(/<h[1-3] id="([^"]*)"[^>]*>(.*?)<\/h[1-3]>(.*?)(?=<h[1-3] id=|$)/gs)];
  const title = withoutTags(parts[0]?.[2] ?? '');
  const url = `${page.slug}.html`;
  const wholePage = (kind: SectionKind, body: string): Section[] => [
    { url, kind, heading: title, page: '', body, summary: firstSentenceOf(body) },
  ];

  // The rest of such a page lists the evidence.
  if (page.slug.startsWith('requirements/'))
    return wholePage('requirement', parts[0]![3]!.split('<table>')[0]!);
  if (page.folder === 'Protocol reference') return wholePage('other', content);
  return parts
    .map(([, anchor, heading, body], at) => ({
      url: at === 0 ? url : `${url}#${anchor}`,
      kind: kindOf(page, anchor!, body!),
      heading: withoutTags(heading!),
      page: at === 0 ? '' : title,
      body: searchedPartOf(body!),
      summary: firstSentenceOf(body!),
    }))
    .filter(({ heading, body }) => heading !== 'Try it' && withoutTags(body) !== '');
}

function searchedPartOf(body: string): string {
  const isLongList = (body.match(rule)?.length ?? 0) > MOST_QUOTED_RULES;
  return body
    .replace(asides, '')
    .replace(rule, (block) => (isLongList ? block.replace(/<\/p>.*/s, '</p></div>') : block));
}

/** The first sentence of a section's prose, or of its first rule. Tables and code have none. */
function firstSentenceOf(body: string): string {
  const prose = body
    .replace(asides, '')
    .replace(rule, (block) => block.replace(/<p>.*?<\/p>/s, ''))
    .replace(/<(table|pre|details|nav)\b.*?<\/\1>/gs, '');
  const paragraphs = [...prose.matchAll(/<(p|li)\b[^>]*>(.*?)<\/\1>/gs)].map(([, , html]) =>
    withoutTags(html!),
  );
  const first = paragraphs.find((text) => text !== '') ?? '';
  return first.replace(/\s+/g, ' ').split(/(?<=[.?!]) /)[0]!;
}

/** A page of its own, from which Pagefind takes the text, the titles, the summary and the kind. */
export const indexedHtml = ({ kind, heading, page, body, summary }: Section): string =>
  `<html><body data-pagefind-filter="kind:${kind}">
<p data-pagefind-ignore><b data-pagefind-meta="title">${heading}</b><b data-pagefind-meta="page">${page}</b>
<b data-pagefind-meta="summary">${summary}</b></p>
${body}</body></html>`;
