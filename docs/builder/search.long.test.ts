/**
 * Goal: a question finds the section that answers it. `tests/site/searches.ts` asks the real index in a
 * browser.
 */
import { expect, test } from 'vitest';
import { mistakesOfApiPage, mistakesOfNames } from './api-checks.ts';
import { keywordsOf } from './keywords.ts';
import { namedHits, pagesAskedFor } from './page-names.ts';
import { sectionSearch } from './section-search.ts';
import { sectionsOf } from './sections.ts';

test.each([
  ["Why doesn't a Fetch wait?", ['fetch', 'wait']],
  ['What does min.insync.replicas do with acks=-1?', ['min.insync.replicas', 'acks=-1']],
  ['Can I log in when a broker goes down?', ['login', 'broker', 'fails']],
  ['the log in memory', ['log', 'memory']],
  ['why', ['why']],
  ['"?', []],
])('the keywords of %j are %j', (query, keywords) => {
  expect(keywordsOf(query)).toEqual(keywords);
});

test('a question about one name finds the page of this name', () => {
  const pages = [{ url: 'a.html', title: 'Compaction', names: ['tombstone'] }];
  expect(pagesAskedFor('What is a tombstone?', pages)).toEqual(pages);
  expect(pagesAskedFor('When is a tombstone removed?', pages)).toEqual([]);
});

test.each([
  ['how to fix GUA-014?', 'GUA-014'],
  ['why does guarantees/killed-leader[nodes=3] fail', 'guarantees/killed-leader'],
])('%j finds the page of its id', (query, id) => {
  const pages = ['GUA-014', 'guarantees/killed-leader'].map((name) => ({
    url: name,
    title: name,
    names: [name],
  }));
  expect(pagesAskedFor(query, pages)).toMatchObject([{ url: id }]);
});

const withIdentifiers = [
  { url: 'errors', title: 'Error codes', names: ['Error codes'] },
  { url: 'export', title: 'errorCodes', names: [], identifier: 'errorCodes' },
  { url: 'test', title: 'isr/slow-follower', names: ['isr/slow-follower'], identifier: 'slow-follower' },
];

test.each([
  ['errorCodes', ['export', 'errors']],
  ['errorcodes', ['errors', 'export']],
  ['error codes', ['errors']],
  ['slow-follower', ['test']],
  ['what is a slow follower', []],
])('%j finds %j by name', (query, urls) =>
  expect(namedHits(query, withIdentifiers).map(({ url }) => url)).toEqual(urls),
);

test('the build fails for an export or a test that the search does not find', () => {
  expect(mistakesOfNames(withIdentifiers, ['errorCodes'], ['isr/slow-follower'])).toEqual([]);
  expect(mistakesOfNames(withIdentifiers, ['defineCase'], ['log/slow-follower'])).toHaveLength(2);
});

test.each([
  ['an example', '<code>&quot;PRD-002&quot;</code>', 0],
  ['a union of ids', '<span>&quot;PRD-002&quot;</span> | '.repeat(11), 1],
  ['a long text', 'word '.repeat(10_000), 1],
])('the build checks the page of an export with %s', (_, html, count) =>
  expect(mistakesOfApiPage('api/a.html', html)).toHaveLength(count),
);

test('a chapter is divided at its headings, without empty sections and without the sidebar', () => {
  const html = `<div class="tsd-panel tsd-typography"><h1 id="fetch">Fetch</h1>
    <h2 id="purpose">Purpose<a href="#purpose"></a></h2><p>It reads.</p><h2 id="rules">Rules</h2>
    <h3 id="sizes">Sizes</h3><div class="requirement"><p>FET-001</p></div>
    <div class="col-sidebar"><h3 id="menu">Menu</h3>Links`;
  expect(sectionsOf({ slug: 'chapters/10-fetch' }, html)).toMatchObject([
    { url: 'chapters/10-fetch.html#purpose', kind: 'overview', page: 'Fetch', heading: 'Purpose' },
    { url: 'chapters/10-fetch.html#sizes', kind: 'rules' },
  ]);
});

test.each([
  ['<p>It reads\n<code>log.dirs</code>. It writes.</p>', 'It reads log.dirs.'],
  ['<table><td>a</td></table><pre>b</pre><p><img src="c"></p><ul><li>An item.</li></ul>', 'An item.'],
  ['<div class="requirement"><p>FET-001 A title</p><p>It MUST wait.</p></div>'.repeat(4), 'It MUST wait.'],
  ['<table><td>a</td></table>', ''],
])('the summary of a section is its first sentence (%#)', (body, summary) => {
  const html = `<div class="tsd-panel tsd-typography"><h1 id="a">A</h1>${body}<div class="col-sidebar">`;
  expect(sectionsOf({ slug: 'chapters/10-fetch' }, html)).toMatchObject([{ summary }]);
});

test('a section that cannot be loaded does not hide the others', async () => {
  const loaders = [
    async () => null,
    () => Promise.reject(new Error('no connection')),
    async () => ({ raw_url: '/loaded', meta: { title: '' } }),
  ];
  const results = loaders.map((data, id) => ({ id, score: 1, words: [], data }));
  const search = await sectionSearch({ options: async () => undefined, search: async () => ({ results }) });
  expect(await search('leader', 10)).toMatchObject([{ url: 'loaded' }]);
});

test('a section comes before a requirement with the same words, and need not have all words', async () => {
  const texts = [
    { id: 'one-word', kind: 'explanation', text: 'controller' },
    { id: 'requirement', kind: 'requirement', text: 'zombie controller' },
    { id: 'section', kind: 'explanation', text: 'zombie controller' },
    { id: 'synonym', kind: 'explanation', text: 'zombie controller resume' },
    { id: 'question-words', kind: 'explanation', text: 'what happens when' },
  ];
  const matchOf = ({ id }) => ({
    id,
    score: 1,
    words: [],
    data: async () => ({ raw_url: `/${id}`, meta: { title: '' } }),
  });
  const search = await sectionSearch({
    options: async () => undefined,
    search: async (word, options) => ({
      results: texts
        .filter(({ kind, text }) => (options ? kind === options.filters.kind : text.includes(word)))
        .map(matchOf),
    }),
  });
  const found = await search('what happens when a zombie controller wakes up', 10);
  expect(found.map(({ url }) => url)).toEqual(['synonym', 'section', 'requirement', 'one-word']);
});
