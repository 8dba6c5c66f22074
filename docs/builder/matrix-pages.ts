/**
 * The matrix on the site: the overview, and a page for the requirements of each chapter, both in colour.
 *
 * Shape   a product has an anchor on the page of a chapter; the filter in the browser then shows only its column.
 */
import {
  anchorsOf,
  brokerChapters,
  legend,
  matrixOverview,
  requirementTable,
} from '../../conformance/ledger/matrix.ts';
import type { Chapter, Ledger } from '../../conformance/ledger/model.ts';
import { inReadingOrder } from '../../conformance/ledger/parts.ts';
import { productPath } from '../../conformance/ledger/product-page.ts';
import type { SitePage } from './site-page.ts';

/** By the beginning of a cell. */
const classes: Readonly<Record<string, string>> = {
  '✓': 'met',
  works: 'met',
  '✗': 'violated',
  breaks: 'violated',
  K: 'warned',
  '!': 'warned',
  '○': 'unchecked',
  '·': 'unchecked',
  'not ': 'unchecked',
};
const markedCell = /(?<=\| )\[?(✓|✗|K(?=[ \]])|!|○|·|works|breaks|not (?=run|offered|tested))[^|]*?(?= \|)/g;

/** Gives each verdict in the body of a table its class. */
export const inColour = (text: string): string =>
  text.replace(/^\|.*$(?!\n\|--)/gm, (line) =>
    line.replace(markedCell, (cell, mark) => `<span class="${classes[mark]}">${cell}</span>`),
  );

const slugOf = ({ slug }: Chapter): string => `matrix/${slug}`;

/** The overview comes first. `below` are the paths of its other children. */
export function matrixPages(inFileOrder: Ledger, below: readonly string[]): SitePage[] {
  const ledger = { ...inFileOrder, chapters: inReadingOrder(inFileOrder.chapters) };
  const chapters = brokerChapters(ledger);
  const pages = chapters.map((chapter) => chapterPage(ledger, chapter));
  let text = matrixOverview(
    ledger,
    (chapter, product) => `page:${slugOf(chapter)}${product ? `#${product.file}` : ''}`,
  );
  // The tables of the chapters were sections of this page.
  for (const chapter of chapters) {
    const anchors = anchorsOf(chapter).map((anchor) => `<a id="${anchor}"></a>`);
    text = text.replace(`](page:${slugOf(chapter)})`, `$&${anchors.join('')}`);
  }
  const overview = {
    path: 'docs/generated/matrix.md',
    slug: 'matrix',
    group: 'Results',
    title: 'Matrix',
    text: inColour(text).replace(/^\| chapter \|.*?\n\n/gms, '<div class="matrix">\n\n$&</div>\n\n'),
    names: ['matrix'],
    children: [...below, ...pages.map(({ path }) => path)],
  };
  return [overview, ...pages];
}

function chapterPage(ledger: Ledger, chapter: Chapter): SitePage {
  let table = inColour(requirementTable(ledger, chapter));
  for (const product of ledger.products)
    table = table.replace(`](${productPath(product)})`, `$&<a id="${product.file}"></a>`);
  const title = `Results: ${chapter.title}`;
  const lead = `The requirements of the chapter [${chapter.title}](../../${chapter.path}). Each violation links to its evidence.`;
  return {
    path: `docs/generated/matrix-${chapter.slug}.md`,
    slug: slugOf(chapter),
    group: 'Results',
    title,
    text: `# ${title}\n\n${lead}\n\n${legend}\n\n<div class="matrix" data-filter>\n\n${table}\n\n</div>\n`,
    children: [],
  };
}
