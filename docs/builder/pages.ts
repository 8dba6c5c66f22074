/**
 * The pages of the site: their Markdown files, navigation headings and addresses.
 *
 * Shape   a page keeps its path in the clone, so that its relative links remain valid; `slug` is its address
 *         on the site.
 * Errors  a page without its file throws, because the site would be incomplete.
 */
import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isApacheKafka, isReference } from '../../conformance/reports/traceability/matrix.ts';
import type { Ledger } from '../../conformance/reports/traceability/model.ts';
import { productPages } from '../../conformance/reports/traceability/product-page.ts';
import { type Setup, setupOf } from '../../conformance/reports/traceability/product-setups.ts';
import { ledgerPages, type Page } from '../../conformance/reports/traceability/render.ts';
import { toursPath } from '../../conformance/reports/traceability/tours.ts';
import { derivedPages } from '../../tools/derived-pages.ts';
import { currentFaults, faultsPage, olderFaults } from '../../tools/products/faults-page.ts';
import { chapterPages, withCounterexamples } from './chapters.ts';
import { inColour, matrixPages } from './matrix-pages.ts';
import { protocolPages } from './protocol-pages.ts';
import { withReadmeSections } from './readme-sections.ts';
import { settingPages } from './setting-pages.ts';
import { type Entry, requirementPath, type SitePage } from './site-page.ts';

/** The start page of the site. */
export const landingPath = 'docs/index.md';

const titleOf = (text: string, path: string): string => /^# (.+)$/m.exec(text)?.[1] ?? basename(path, '.md');

function slugOf(path: string): string {
  if (path.startsWith('docs/')) return path.replace(/^docs\/(generated\/)?|\.md$/g, '');
  if (dirname(path) === '.') return basename(path, '.md').toLowerCase();
  return `folders/${dirname(path).replaceAll('/', '-')}`;
}

function pageOf({ path, text }: Page, entry: Entry, folder?: string): SitePage {
  return { path, slug: slugOf(path), entry, folder, title: titleOf(text, path), text, children: [] };
}

/** Reads Markdown files of the clone; a page is titled by its first heading. */
class PageReader {
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  /** The paths that a pattern finds, sorted. */
  paths(pattern: string): string[] {
    return globSync(pattern, { cwd: this.#root }).sort();
  }

  /** One page from the clone. */
  page(path: string, entry: Entry, folder?: string): SitePage {
    return pageOf({ path, text: readFileSync(join(this.#root, path), 'utf8') }, entry, folder);
  }

  /** The pages that the patterns find, in the order of the patterns. */
  pages(entry: Entry, patterns: readonly string[], folder?: string): SitePage[] {
    return patterns.flatMap((pattern) => {
      const paths = this.paths(pattern);
      if (paths.length === 0) throw new Error(`The site needs the page ${pattern}.`);
      return paths.map((path) => this.page(path, entry, folder));
    });
  }
}

/** The generated pages, rendered again from the clone, so that they are up to date. */
async function generatedPages(root: string, ledger: Ledger): Promise<SitePage[]> {
  const derived = await derivedPages(root, ledger);
  const products = productPages(ledger);
  const faults = { path: 'docs/generated/faults.md', text: faultsPage(ledger) };
  // Requirements that are no longer in force stand in no chapter.
  const former = [...ledger.requirements]
    .filter(([, { status }]) => status)
    .map(([id]) => requirementPath(id));
  const pages = [...ledgerPages(ledger), faults, ...products, ...derived].map((page) => {
    const slug = slugOf(page.path);
    const isSpecification = /^(requirements\/|ledger$|ambiguities$|adapter-operations$)/.test(slug);
    return {
      ...pageOf(page, isSpecification ? 'Specification' : 'Results'),
      text: products.includes(page) ? inColour(page.text) : page.text,
      names: [basename(slug), titleOf(page.text, page.path)],
      children: slug === 'ledger' ? former : [],
    };
  });
  return [
    ...matrixPages(
      ledger,
      products.map(({ path }) => path),
    ),
    ...pages,
  ];
}

/** A list of the decision records, which stand below it. */
function decisionList(records: readonly SitePage[]): SitePage {
  const lines = records.map((record) => `- [${record.title}](${basename(record.path)})`);
  return {
    path: 'docs/decisions/index.md',
    slug: 'decisions/index',
    entry: 'Contributing',
    title: 'Decision records',
    text: `# Decision records\n\nDecisions about the structure of the project, with their reasons and costs.\n\n${lines.join('\n')}\n`,
    children: records.map((record) => record.path),
  };
}

const kindNames = {
  broker: ['other broker', 'other brokers'],
  proxy: ['proxy', 'proxies'],
  'test double': ['test double', 'test doubles'],
} as const;

/** Counts the products of a kind, other than Apache Kafka and the reference. Releases of one count once. */
function countText(products: Ledger['products'], kind: Setup['kind']): string {
  const others = products.filter((product) => !isApacheKafka(product) && !isReference(product));
  const { size } = new Set(others.map(setupOf).filter((setup) => setup.kind === kind));
  const [one, several] = kindNames[kind];
  return `**${size}** ${size === 1 ? one : several}`;
}

function withFigures(page: SitePage, { requirements, cases, mutants, products }: Ledger): SitePage {
  const current = [...requirements.values()].filter(({ status }) => !status);
  const compared = (['broker', 'proxy', 'test double'] as const).map((kind) => countText(products, kind));
  const figures = [
    `[**${current.length.toLocaleString('en')}** requirements](generated/ledger.md)`,
    `**${cases.length.toLocaleString('en')}** test cases`,
    `[**${mutants.length.toLocaleString('en')}** deliberate bugs that the cases must find](../CONTRIBUTING.md#5-the-mutant)`,
    `[results of Apache Kafka, the reference, ${compared.slice(0, -1).join(', ')} and ${compared.at(-1)}](generated/matrix.md)`,
    `[**${currentFaults.length}** bugs in current releases of Apache Kafka, and ${olderFaults.length} only in older ones](generated/faults.md)`,
  ];
  return { ...page, text: page.text.replace('<!-- figures -->', figures.join(' · ')) };
}

/** The pages in the table of guides on the start page, in a folder for each task. */
function guidesByTask(reader: PageReader, landing: string): SitePage[] {
  const table = landing.split(/^## /m).find((section) => section.startsWith('Guides')) ?? '';
  return [...table.matchAll(/^\| (.)(.+?) \| (\[.+) \|$/gm)].flatMap(([, initial, rest, links]) =>
    [...links!.matchAll(/\]\(([^)]+\.md)\)/g)].map(([, link]) =>
      reader.page(join('docs', link!), 'Guides', `${initial!.toUpperCase()}${rest}`),
    ),
  );
}

/**
 * Every page, in the order of its entry in the sidebar. A page that is named twice stays in its first place.
 */
export async function sitePages(root: string, ledger: Ledger): Promise<SitePage[]> {
  const reader = new PageReader(root);
  const landing = withFigures(reader.page(landingPath, 'Start'), ledger);
  const readme = readFileSync(join(root, 'README.md'), 'utf8');
  const decisions = reader.pages('Contributing', ['docs/decisions/*.md']);
  const pages = [
    { ...landing, title: 'Overview', text: withReadmeSections(landing.text, readme) },
    { ...reader.page('docs/tutorial.md', 'Start'), names: ['tutorial', 'install', 'getting started'] },
    reader.page('docs/kafka-in-ten-minutes.md', 'Start'),
    { ...reader.page('docs/simulator.md', 'Start'), names: ['simulator', 'example'] },
    reader.page('docs/glossary.md', 'Start'),

    reader.page('spec/text/README.md', 'Specification'),
    reader.page('docs/why-no-record-is-lost.md', 'Specification'),
    ...chapterPages(ledger),
    ...protocolPages(root, ledger),
    ...settingPages(ledger),

    ...reader.pages('Reference broker', [
      'reference/README.md',
      toursPath,
      'docs/guides/run-the-reference.md',
      'reference/**/README.md',
    ]),
    ...reader.pages('Fixtures', ['docs/guides/use-the-fixtures.md', 'spec/**/README.md']),

    ...(await generatedPages(root, ledger)),
    // Tables of tests and measurements that need brokers or hours are taken as they were committed.
    ...reader.pages('Results', ['docs/detection.md', 'docs/generated/!(README).md']),

    ...guidesByTask(reader, landing.text),
    ...reader.pages('Guides', ['docs/guides/*.md']),
    ...reader.pages('Guides', ['SECURITY.md', 'CHANGELOG.md'], 'Security and upgrades'),

    ...reader.pages('Contributing', ['CONTRIBUTING.md', 'docs/architecture.md']),
    decisionList(decisions),
    ...decisions,
    ...reader.pages(
      'Contributing',
      ['conformance/**/README.md', 'adapters/**/README.md', 'bench/README.md'],
      'Folders',
    ),
    // This page keeps the address of the folder in which it was released.
    {
      ...reader.page('tests/real-clients/README.md', 'Contributing', 'Folders'),
      slug: 'folders/conformance-clients',
    },
  ];
  return pages
    .filter((page) => page === pages.find(({ path }) => path === page.path))
    .map((page) => ({ ...page, text: withCounterexamples(page.text) }));
}
