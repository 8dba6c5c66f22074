import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { requirements } from '../../../spec/requirements/index.ts';
import { checkedState } from '../../judging/verdict/case-outcomes.ts';
import { matrixPage } from './matrix.ts';
import { productPages } from './product-page.ts';
import { setupOf } from './product-setups.ts';
import { staleResults } from './stale-results.ts';

const ids = ['PRD-001', 'PRD-002', 'PRD-007'];
const product = (name, states, more = {}) => ({
  file: name,
  verdicts: {
    subject: { name, version: '1', address: name },
    claims: { profiles: ['protocol'], release: '4.3.1' },
    cases: { 'a/one': '- 2026-12-20 0123abcd pass=1;' },
    requirements: states,
    failures: [],
    ...more,
  },
});
const ledger = {
  requirements: new Map(ids.map((id) => [id, requirements[id]])),
  chapters: [{ slug: 'produce', title: 'Produce', path: 'p.md', splices: ids.map((id) => ({ id })) }],
  cases: [{ checks: ['PRD-001', 'PRD-002'] }],
  products: [
    product('old', { 'PRD-001': 'covered-pass' }),
    product('skipped', { 'PRD-001': 'not-selected' }),
    product(
      'new',
      { 'PRD-001': 'covered-pass', 'PRD-002': 'covered-fail' },
      {
        cases: {
          'a/one': '- 2026-12-26 bbbbbbbb fail=1;',
          'a/two': '- 2026-12-24 aaaaaaaa pass=1;',
          'a/three': '- 2026-12-24 aaaaaaaa pass=1;',
        },
        failures: [{ requirement: 'PRD-002', verdict: 'fail', cases: [] }],
        clients: [{ client: 'kcat', feature: 'connect', state: 'breaks', cause: 'no <broker>' }],
      },
    ),
  ],
};
const { text } = matrixPage(ledger);

test('a requirement that a run left out is shown as not run, and does not count as checked', () => {
  expect(text).toContain(
    '| [✓ 1/1 <small>1 not run</small>](#records) | [not run](#records) | [✗ 1/2](#records) |',
  );
});

test.each([
  ['is unchanged', { 'a/one': 'd1', 'a/two': 'd2' }, '✓', '✓ 2/2'],
  ['has changed', { 'a/one': 'd1', 'a/two': 'other' }, '✓†', '✓ 2/2 <small>1†</small>'],
  ['was removed', { 'a/one': 'd1' }, '✓†', '✓ 2/2 <small>1†</small>'],
  ['has a new sibling', { 'a/one': 'd1', 'a/two': 'd2', 'a/new': 'd3' }, '✓†', '✓ 2/2 <small>1†</small>'],
])('the digests decide the mark of a result whose case %s', (_, digests, mark, summary) => {
  const measured = product(
    'tansu',
    { 'PRD-001': 'covered-pass', 'PRD-002': 'covered-pass' },
    {
      cases: {
        'a/one': 'd1 2026-12-20 0123abcd pass=1; PRD-001',
        'a/two': 'd2 2026-12-20 0123abcd pass=1; PRD-002',
      },
      clients: [{ client: 'kcat', feature: 'groups', state: 'works', case: 'a/two[client=kcat]' }],
    },
  );
  const cases = Object.keys(digests).map((id) => ({ id, checks: [id === 'a/one' ? 'PRD-001' : 'PRD-002'] }));
  const stale = staleResults(measured, cases, new Map(Object.entries(digests)));

  const page = matrixPage({ ...ledger, cases, products: [{ ...measured, stale }] }).text;
  expect(page).toMatch(/PRD-001.* \| ✓ \|$/m);
  expect(page).toMatch(new RegExp(`PRD-002.* \\| ${mark} \\|$`, 'm'));
  expect(page).toContain(`| [${summary}](#records) |`);
  expect(page.includes('| ✓ 1/1† |')).toBe(digests['a/two'] !== 'd2');
});

test('a run of one case does not make the other verdicts look newer', () => {
  expect(text).not.toContain('aaaaaaaa');
  expect(productPages(ledger)[2].text).toContain(
    'at commit aaaaaaaa (2026-12-24, 2 cases), bbbbbbbb (2026-12-26, 1 case)',
  );
});

test('a violation links to its evidence, and a requirement without a case is not called not run', () => {
  expect(text).toContain('| not run | not run | [✗](products/new.md#PRD-002) |');
  expect(productPages(ledger)[2].text).toContain('<a id="PRD-002"></a>');
  expect(text).toMatch(/PRD-007.* \| · \| · \| · \|/);
});

test('each column has the first and the last day of its results', () => {
  const [head] = text.match(/^\| .*/gm);
  expect(head.match(/(?<=<small>).+?(?=<\/small>)/g)).toEqual([
    '2026-12-20',
    '2026-12-20',
    '2026-12-24<br>to 2026-12-26',
  ]);
});

test('the page opens with the features, and each table with the specified release of Apache Kafka', () => {
  const kafka = `apache-kafka-${newestRelease}`;
  const products = ['apache-kafka-1', kafka, 'kfake', 'reference', 'tansu'].map((name) => product(name, {}));
  const page = matrixPage({ ...ledger, products }).text;
  expect(page.match(/^\| \w+/m)[0]).toBe('| feature');

  const heads = page.match(/^\| (feature|requirement) .*/gm);
  expect(heads.slice(0, 4).map((head) => head.match(/(?<=\[)[^\]]+/g))).toEqual([
    [kafka, 'tansu', 'reference'],
    [kafka, 'kfake'],
    [kafka, 'apache-kafka-1'],
    [kafka, 'tansu', 'reference', 'kfake', 'apache-kafka-1'],
  ]);
});

test.each([
  [['works', 'works', 'not tested'], '✓ 2/2'],
  [['works', 'breaks', 'not offered'], '1/3'],
  [['not offered', 'not tested'], 'not offered'],
  [['not tested'], 'not tested'],
])('the summary shows clients with the states %j as "%s"', (states, shown) => {
  const clients = states.map((state, at) => ({ client: `c${at}`, feature: 'groups', state, cause: 'why' }));
  const page = matrixPage({ ...ledger, products: [product('tansu', {}, { clients })] });
  const [, summary] = page.text.split('## What clients can do');
  expect(summary.match(/^\| [^-].*/gm).slice(0, 2)).toEqual([
    '| product | storage | groups |',
    `| [tansu 1](products/tansu.md) | memory engine, debug build | ${shown} |`,
  ]);
});

test('the tables count clients that work in part, and name the API of each cause', () => {
  const broken = { feature: 'groups', state: 'breaks', diagnosis: 'undecodable' };
  const clients = [
    { ...broken, client: 'a', cause: 'JoinGroup is unreadable' },
    { ...broken, client: 'b', cause: 'SyncGroup is unreadable', worksInPart: true },
  ];
  const page = matrixPage({ ...ledger, products: [product('tansu', {}, { clients })] });
  expect(page.text).toContain('| 0/2<br><small>+1 in part</small> |');
  expect(page.text).toContain('1. JoinGroup is unreadable\n2. SyncGroup is unreadable');
});

test('product-setups.ts has the storage of each published product', () => {
  const files = globSync('*.json', { cwd: `${import.meta.dirname}/../../../docs/generated/verdicts` });
  expect(files).toContain('tansu.json');
  expect(files.filter((file) => setupOf({ file }).storage === 'not recorded')).toEqual([]);
});

test('a requirement counts under the mode and release in which its case ran', () => {
  const claims = { profiles: ['apache'], release: '4.3.1' };
  const result = { reqs: ['CTL-015'], verdict: 'pass', checks: [{ req: 'CTL-015', verdict: 'pass' }] };
  const testedAs = { release: '3.9.2', mode: 'zk' };
  expect(checkedState('CTL-015', [result], claims)).toBe('excluded');
  expect(checkedState('CTL-015', [{ ...result, testedAs }], claims)).toBe('covered-pass');
});

test('the chapters on ZooKeeper mode have no requirement that also applies without ZooKeeper', () => {
  const listed = globSync(`${import.meta.dirname}/../../../spec/text/{29,30,31,32,33}-*.md`).flatMap((path) =>
    readFileSync(path, 'utf8').match(/(?<=\{\{)[A-Z]+-\d+/g),
  );
  expect(listed).toContain('CTL-015');
  expect(listed.filter((id) => requirements[id].applies.modes.includes('kraft'))).toEqual([]);
});

test('a product has its table of clients if its run tested them', () => {
  expect(text.match(/<summary>.*?</g)).toEqual(['<summary>new 1<']);
  expect(text).toContain('| kcat | breaks (1) |\n\n1. no \\<broker>');
});

test.each([
  ['not-selected', false, 'not run'],
  ['untestable', false, 'skipped on these releases'],
  ['untestable', true, 'its cases run only with `--allow-crash`'],
  ['excluded', false, 'applies to none of these releases'],
])('a requirement that is %s on Apache Kafka is listed with the reason', (state, mayCrash, reason) => {
  const apache = product('apache-kafka-1', { 'PRD-001': 'known-fault', 'PRD-002': state });
  const cases = [{ checks: ['PRD-001', 'PRD-002'], mayCrash }];
  const page = matrixPage({ ...ledger, cases, products: [...ledger.products, apache] });
  expect(page.text).toContain('Of the 2 requirements with a case for brokers, 1 have a verdict');
  expect(page.text).toContain(`#PRD-002) has none: ${reason}.`);
});
