/**
 * `npm run docs`: builds the site in `docs/site`: chapters, a page for each requirement, guides, decisions,
 * results and the code, linked with each other. Then it looks for dead links.
 *
 * Shape   clone → pages (staged as Markdown) → TypeDoc → placeholders resolved, listings written → scripts
 *         and search index → crawl.
 * Errors  a dead link or anchor, a test or file that is named without a link, a long page of an export, an
 *         export or test that the search does not find, or any warning of TypeDoc ends the build with exit
 *         code 1.
 */

import { cpSync, existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { stringify } from 'yaml';
import type { Ledger } from '../conformance/reports/traceability/model.ts';
import { flagsOf, refuse } from '../tools/flags.ts';
import { publishedLedger } from '../tools/products/published-ledger.ts';
import { mistakesOfApiPage, mistakesOfNames } from './builder/api-checks.ts';
import { writeScripts, writeSearchIndex } from './builder/assets.ts';
import { crawlSite, unlinkedNames } from './builder/crawl.ts';
import { completed } from './builder/head.ts';
import { libraryRequirements, libraryStates } from './builder/library-states.ts';
import {
  listingUrl,
  picturesIn,
  resolvePlaceholders,
  rewriteLinks,
  sourceNamed,
  withChapterTitles,
} from './builder/links.ts';
import { folderPage, listingPage } from './builder/listing.ts';
import { apiSlug } from './builder/package-api.ts';
import { landingPath, sitePages } from './builder/pages.ts';
import { isText, namedSources, projectFiles, sourcesOfTests } from './builder/places.ts';
import { requirementPageForSite } from './builder/requirement-page.ts';
import { searchNames } from './builder/search-names.ts';
import { serveSite } from './builder/serve.ts';
import type { SitePage } from './builder/site-page.ts';
import { spliced } from './builder/splice.ts';
import { documentCode } from './builder/typedoc.ts';

const help = `Builds the site in docs/site, and looks for dead links in it.

  npm run docs
  npm run docs -- --serve               then serves it at http://127.0.0.1:4000; --port takes another port
  npm run docs -- --without-code        leaves out the documentation of the code, which takes most of the time
  npm run test:external -- --only site  tests it in Chromium

The site includes listings of the linked source files, and the pages of the products, which are not committed.

  To change                              edit
  the order of the chapters              conformance/reports/traceability/parts.ts
  the order of the guides                the table in docs/index.md
  the place of a page in the sidebar     docs/builder/pages.ts
  the groups of the package's exports    docs/builder/package-api.ts
  what an API, field or setting means    docs/builder/meanings
  the ranking of the search              docs/builder/section-search.ts; its synonyms are in keywords.ts
  a scenario                             docs/simulator/scenarios
  a counterexample                       docs/simulator/scenarios/counterexamples; then renew its picture with
                                         npm test -- docs/simulator/counterexamples.long.test.ts --update
`;
const { values: asked } = flagsOf(help, {
  options: {
    serve: { type: 'boolean', default: false },
    port: { type: 'string' },
    'without-code': { type: 'boolean', default: false },
  },
});
const port = Number(asked.port ?? 4000);
if (!Number.isInteger(port) || port < 0 || port > 65_535)
  refuse(help, '--port must be a number from 0 to 65535.');
if (asked.port !== undefined && !asked.serve) refuse(help, '--port needs --serve.');

const hasCode = !asked['without-code'];
const root = join(import.meta.dirname, '..');
const out = join(root, 'docs/site');
const stage = join(root, 'node_modules/.cache/kafka-tck-docs');
const say = (text: string): boolean => process.stdout.write(`${text}\n`);

const stepCount = 6;
let step = 0;

/** Shows the progress on standard error. */
function begin(work: string): void {
  step += 1;
  process.stderr.write(`[${step}/${stepCount}] ${work} (${Math.round(process.uptime())} s elapsed)\n`);
}

function put(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/**
 * Writes every page for TypeDoc to read, in a tree like the clone's, and answers the paths that stand at the
 * top of the navigation.
 */
function stagePages(
  ledger: Ledger,
  pages: readonly SitePage[],
  named: ReadonlyMap<string, string>,
): string[] {
  const clone = {
    root,
    pages: new Set(pages.map((page) => page.path)),
    ids: new Set(ledger.requirements.keys()),
    named,
  };
  const below = new Set(pages.flatMap((page) => page.children));
  const titles = new Map(ledger.chapters.map(({ path, title }) => [basename(path), title]));
  rmSync(stage, { recursive: true, force: true });
  for (const page of pages) {
    const told = requirementPageForSite(ledger, page.path, spliced(ledger, page.path, page.text));
    const linked = rewriteLinks(withChapterTitles(told, titles), page.path, clone);
    const text = hasCode ? linked.replaceAll('(source:index.ts)', `(page:${apiSlug})`) : linked;
    const children = page.children.map((path) => relative(dirname(page.path), path));
    const front = {
      title: page.title,
      group: page.entry,
      slug: page.slug,
      ...(children.length > 0 ? { children } : {}),
    };
    const head = page.path === landingPath ? '' : `---\n${stringify(front)}---\n\n`;
    put(join(stage, page.path), `${head}${text}`);
    for (const picture of picturesIn(page.text, page.path).filter((path) => existsSync(join(root, path))))
      cpSync(join(root, picture), join(stage, picture));
  }
  const top = pages.filter((page) => page.path !== landingPath && !below.has(page.path));
  return top.map((page) => join(stage, page.path));
}

/** Resolves the placeholders of every page, and returns the files and folders that they link to. */
function finishPages(pages: readonly SitePage[]): Set<string> {
  const listed = new Set<string>();
  const byUrl = new Map(pages.map((page) => [`${page.slug}.html`, page]));
  for (const url of globSync('**/*.html', { cwd: out })) {
    const at = join(out, url);
    const html = readFileSync(at, 'utf8');
    writeFileSync(at, completed(resolvePlaceholders(html, url, listed), url, byUrl.get(url)));
  }
  return listed;
}

/** Writes a listing for each of these files and folders, and adds to them what the folders contain. */
function writeListings(ledger: Ledger, files: readonly string[], listed: Set<string>): void {
  const ids = new Set(ledger.requirements.keys());
  const tests = Map.groupBy([...ledger.cases, ...ledger.libraryCases], ({ path }) => path);
  for (const path of listed) {
    if (!path.endsWith('/')) {
      const checked = tests.get(path)?.flatMap(({ checks }) => checks);
      put(join(out, listingUrl(path)), listingPage(path, ledger.source(path)!, ids, checked));
      continue;
    }

    const below = files.filter((file) => file.startsWith(path));
    const entries = [...new Set(below.map((file) => path + /^[^/]*\/?/.exec(file.slice(path.length))![0]))];
    for (const entry of entries.filter(isText)) listed.add(entry);
    put(join(out, listingUrl(path)), folderPage(path, entries.sort(), isText));
  }
}

begin('Collecting the requirements, guides and results');
const published = await publishedLedger(root);
const ledger = { ...published, libraryStates: libraryStates(libraryRequirements(published)) };
const pages = await sitePages(root, ledger);
const files = projectFiles(root);
const named = namedSources(ledger, files);
const documents = stagePages(ledger, pages, named);
begin(`Reading ${pages.length} pages${hasCode ? ' and the code' : ''}`);
rmSync(out, { recursive: true, force: true });
const exported = await documentCode({
  root,
  documents,
  readme: join(stage, landingPath),
  pages,
  out,
  hasCode,
  onRender: () => begin('Rendering the pages'),
});
begin('Linking the pages to their sources');
const listed = finishPages(pages);
writeListings(ledger, files, listed);
const tests = [...sourcesOfTests(ledger)].map(([id, source]) => ({
  url: source.replace(/^[^#]+/, listingUrl),
  title: id,
  names: [id],
  identifier: id.split('/').at(-1)!,
  summary: 'A test case',
}));
const exports = exported.pages.map(({ name, url }) => ({
  url,
  title: name,
  names: [],
  identifier: name,
  summary: 'An export of kafka-tck',
}));
const names = [...searchNames(pages), ...exports, ...tests];
begin('Building the scenarios and the search index');
await writeScripts(out, ledger, names);
await writeSearchIndex(out, pages);
begin('Checking all links');
const urls = pages.map(({ slug }) => `${slug}.html`);
const isName = (code: string): boolean => sourceNamed(code, named) !== undefined;
const dead = [...crawlSite(out), ...unlinkedNames(out, urls, isName)];
for (const { page, link, why } of dead) say(`${page}: ${link}: ${why}`);
const mistakes = [
  ...globSync(`${apiSlug}/**/*.html`, { cwd: out }).flatMap((url) =>
    mistakesOfApiPage(url, readFileSync(join(out, url), 'utf8')),
  ),
  ...mistakesOfNames(names, exported.names, [...sourcesOfTests(ledger).keys()]),
];
for (const mistake of mistakes) say(mistake);
say(`docs/site/index.html: ${pages.length} pages, ${listed.size} listings, ${dead.length} dead links.`);
process.exitCode = dead.length + mistakes.length === 0 ? 0 : 1;
if (asked.serve) {
  const { url } = await serveSite(out, port).catch((error: Error) =>
    refuse(help, `${error.message}: choose another --port.`),
  );
  say(`The site is at ${url} until you press Ctrl-C.`);
}
