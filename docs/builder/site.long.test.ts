/**
 * Tests the conversion of links from the clone to the site, and that the crawler finds dead links.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { collectLedger } from '../../conformance/reports/traceability/collect.ts';
import { namesCommit } from '../../conformance/reports/traceability/measured-commit.ts';
import { apis } from '../../spec/protocol/api-keys.ts';
import usage from '../../spec/protocol/client-usage.json' with { type: 'json' };
import { crawlSite, unlinkedNames } from './crawl.ts';
import { libraryRequirements, libraryStates } from './library-states.ts';
import { type Clone, resolvePlaceholders, rewriteLinks, withChapterTitles } from './links.ts';
import { listingPage } from './listing.ts';
import { fieldRows, purposeOf } from './message-fields.ts';
import { sidebar } from './navigation.ts';
import { sitePages } from './pages.ts';
import { requirementPageForSite } from './requirement-page.ts';
import { moduleComment } from './typedoc.ts';

const root = join(import.meta.dirname, '../..');
const clone: Clone = {
  root,
  pages: new Set(['docs/glossary.md', 'spec/text/07-produce.md']),
  ids: new Set(['PRD-002']),
  named: new Map([
    ['docs/build.ts', 'docs/build.ts'],
    ['a/test', 'docs/build.ts#L3'],
  ]),
};

describe('Markdown', () => {
  it.each([
    ['a page stays', '[g](../glossary.md#requests)', '[g](../glossary.md#requests)'],
    [
      'a requirement in a chapter keeps its anchor',
      '[p](../../spec/text/07-produce.md#PRD-002)',
      '[p](page:chapters/07-produce#PRD-002)',
    ],
    ['the start page is named', '[s](../index.md#guides)', '[s](page:index#guides)'],
    ['a scenario is named', '[s](../simulator.md#scenario=a)', '[s](page:simulator#scenario=a)'],
    ['a source becomes a listing', '[b](../build.ts#L3)', '[b](source:docs/build.ts#L3)'],
    ['a folder becomes a listing', '[d](../decisions/)', '[d](source:docs/decisions/)'],
    ['a picture stays', '![c](../generated/bench-lookup.svg)', '![c](../generated/bench-lookup.svg)'],
    ['what is not there stays, to be reported', '[n](../nowhere.ts)', '[n](../nowhere.ts)'],
    ['an id in running text becomes a link', 'see PRD-002.', 'see [PRD-002](page:requirements/PRD-002).'],
    ['a KIP does not', 'see KIP-392.', 'see KIP-392.'],
    ['a heading does not', '## PRD-002', '## PRD-002'],
    ['a named file becomes a link', '`docs/build.ts`', '[`docs/build.ts`](source:docs/build.ts)'],
    ['a named test does', '`a/test[v=1]`', '[`a/test[v=1]`](source:docs/build.ts#L3)'],
    ['a name in a link does not', '[`a/test`](../glossary.md)', '[`a/test`](../glossary.md)'],
    ['code does not', '`PRD-002`', '`PRD-002`'],
  ])('%s', (_, from, to) => {
    expect(rewriteLinks(from, 'docs/guides/x.md', clone)).toBe(to);
  });
});

describe('a link to a chapter', () => {
  it('names it by its title', () => {
    const text =
      '[Chapter 10](10-fetch.md#rules), see [chapter 10](../text/10-fetch.md) and [10](10-fetch.md).';
    expect(withChapterTitles(text, new Map([['10-fetch.md', 'Fetch']]))).toBe(
      'The chapter [Fetch](10-fetch.md#rules), see the chapter [Fetch](../text/10-fetch.md) and [Fetch](10-fetch.md).',
    );
  });
});

describe('the API pages', () => {
  it('give every API a purpose', () => {
    expect(apis.map(({ name }) => name).filter((name) => !purposeOf(name))).toEqual([]);
  });

  it('explain every field of the APIs that clients use, except those of share and streams groups', () => {
    const used = new Set(Object.values(usage.clients).flatMap(Object.keys));
    const unexplained = apis.flatMap(({ name }) => {
      const rows = [...fieldRows(name, 'Request'), ...fieldRows(name, 'Response')];
      const needsAll = (used.has(name) && !/Share|Streams/.test(name)) || rows.some(({ meaning }) => meaning);
      return needsAll
        ? rows
            .filter(({ meaning }) => typeof meaning !== 'string')
            .map(({ path }) => `${name} ${path.join('.')}`)
        : [];
    });
    expect(unexplained).toEqual([]);
  });
});

describe('HTML', () => {
  const listed = new Set<string>();

  it('resolves a listing, relative to the page', () => {
    const html = '<a href="source:reference/a.ts#L7" class="external" target="_blank">a</a>';
    expect(resolvePlaceholders(html, 'chapters/x.html', listed)).toBe(
      '<a class="source" href="../source/reference/a.ts.html#L7">a</a>',
    );
    expect([...listed]).toEqual(['reference/a.ts']);
  });

  it('resolves a page, keeping an anchor that looks like a line', () => {
    expect(resolvePlaceholders('<a href="page:chapters/12-log#LOG-001">t</a>', 'index.html', listed)).toBe(
      '<a href="chapters/12-log.html#LOG-001">t</a>',
    );
  });
});

describe('the navigation', async () => {
  const ledger = await collectLedger(root);
  const pages = await sitePages(root, ledger);

  it('has every guide below a task of the start page', () => {
    const guides = pages.filter(({ entry }) => entry === 'Guides');
    expect(guides.filter(({ folder }) => !folder).map(({ path }) => path)).toEqual([]);
    expect(guides[0].slug).toBe('guides/build-a-broker');
  });

  it('begins with one start page, which has the limits of the README, and then the tutorial', () => {
    expect(pages.slice(0, 2).map(({ slug }) => slug)).toEqual(['index', 'tutorial']);
    expect(pages.map(({ path }) => path)).not.toContain('README.md');
    expect(pages[0].text).toMatch(
      /^## Limits\n.*\]\(\.\.\/SECURITY\.md.*\]\(guides\/run-the-reference\.md#/ms,
    );
  });

  it('has no guide that links into a README for maintainers', () => {
    const manual = pages.filter(({ path }) =>
      /^docs\/(guides\/.*|tutorial|commands|subject-file|verdicts)\.md$/.test(path),
    );
    const linking = manual.filter(({ text }) =>
      /\]\([./]*(adapters|bench|conformance|reference)\/[^)]*README\.md/.test(text),
    );
    expect(manual.length).toBeGreaterThan(10);
    expect(linking.map(({ path }) => path)).toEqual([]);
  });

  it('has eight entries, with the code of the reference below its own', () => {
    const path = 'code/reference/core/ids.html';
    const top = sidebar(pages, {
      exports: [{ text: 'Overview', path: 'api.html' }],
      modules: [{ text: 'reference/core/ids', path }],
    });
    expect(top.map(({ text }) => text).join(', ')).toBe(
      'Start, Guides, Specification, Reference broker, Fixtures, API, Results, Contributing',
    );
    expect(top[3].children.at(-1).children).toEqual([{ text: 'core', children: [{ text: 'ids', path }] }]);
  });

  it('has the derived pages of measurements, each with the commit that it measured', () => {
    const measured = pages.filter(({ slug }) =>
      /^(products\/|(clients|recordings|response-fields)$)/.test(slug),
    );
    expect(measured).toHaveLength(ledger.products.length + 3);
    expect(measured.filter(({ text }) => !namesCommit(text)).map(({ slug }) => slug)).toEqual([]);
  });

  it("gives a requirement that only cases for libraries check the reference's result", () => {
    expect(libraryRequirements(ledger)).toContain('IDX-006');
    expect(libraryRequirements(ledger)).not.toContain('PRD-002');
    const { path, text } = pages.find(({ slug }) => slug === 'requirements/IDX-006');
    const withStates = { ...ledger, libraryStates: libraryStates(['IDX-006']) };
    expect(requirementPageForSite(withStates, path, text)).toContain('- The reference: **met**');
  });

  it('gives a requirement the verdict of each product, with a link to the evidence of a violation', () => {
    const { path, text } = pages.find(({ slug }) => slug === 'requirements/META-002');
    expect(requirementPageForSite(ledger, path, text)).toMatch(
      /\]\(\.\.\/products\/tansu\.md#META-002\): \*\*violated/,
    );
  });

  it('says of each product how many requirements were checked', () => {
    const { verdicts } = ledger.products.find(({ file }) => file === 'tansu');
    const checked = Object.values(verdicts.requirements).filter((state) => state.startsWith('covered'));
    expect(pages.find(({ slug }) => slug === 'products/tansu').text).toContain(
      `**${checked.length}** of the`,
    );
  });

  it('lists every requirement below its chapter, and one that was withdrawn below the ledger, with the reason', () => {
    const below = new Set(pages.flatMap(({ children }) => children));
    const requirements = pages.map(({ path }) => path).filter((path) => path.includes('/requirements/'));
    expect(requirements.length).toBeGreaterThan(0);
    expect(requirements.filter((path) => !below.has(path))).toEqual([]);

    const [id, { status }] = [...ledger.requirements].find(([, requirement]) => requirement.status);
    expect(pages.find(({ path }) => path.endsWith(`/${id}.md`)).text).toContain(status.withdrawn);
  });
});

describe('a listing', () => {
  it('gives each line an anchor and each requirement a link', () => {
    const html = listingPage('a/b.ts', "const x = '<';\n// PRD-002, KIP-392", clone.ids);
    expect(html).toContain('id="L2"');
    expect(html).toContain('<a href="../../requirements/PRD-002.html">PRD-002</a>, KIP-392');
    expect(html).toContain('&lt;');
  });
});

describe('the opening comment of a file', () => {
  it('keeps code, and makes a list of the labelled lines', () => {
    const text =
      '/**\n * What it is.\n *\n *     f(1);\n *\n * Shape   one\n *         thing.\n * Errors  none.\n */\n';
    expect(moduleComment(text)).toBe(
      'What it is.\n\n    f(1);\n\n- **Shape** one\n  thing.\n- **Errors** none.',
    );
  });
});

describe('the crawler of the site', () => {
  const folder = mkdtempSync(join(tmpdir(), 'ktck-site-'));
  const put = (path: string, text: string): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  };
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  it('finds a test that a page names without a link', () => {
    put('index.html', '<a href="#"><code>a/one</code></a> <code>a/two</code> <code>acks</code>');
    const found = unlinkedNames(folder, ['index.html'], (code) => code.startsWith('a/'));
    expect(found).toEqual([{ page: 'index.html', link: 'a/two', why: 'not a link' }]);
  });

  it.each([
    ['<a href="b/c.html#here">', undefined],
    ['<a href="https://kafka.apache.org/">', undefined],
    ['<a href="b/nowhere.html">', 'no such file'],
    ['<a href="b/c.html#nowhere">', 'no such anchor'],
    ['<a href="#nowhere">', 'no such anchor'],
    ['<img src="nowhere.png">', 'no such file'],
    ['<a href="source:a.ts">', 'placeholder'],
  ])('%s: %s', (link, why) => {
    put('index.html', link);
    put('b/c.html', '<p id="here"><a href="../index.html">up</a>');
    expect(crawlSite(folder).map((dead) => dead.why)).toEqual(why === undefined ? [] : [why]);
  });
});
