/** Tests what an entry shows of many failures on a young broker, and which failures it joins. */

import { expect, test } from 'vitest';
import { requirements } from '../../spec/requirements/index.ts';
import { asDataChecks } from '../judging/verdict/data-checks.ts';
import { joinedRestart } from '../judging/verdict/restart-result.ts';
import { checked, ended, withBaseline } from '../runner/testing/made-results.ts';
import { entriesOf } from './entries.ts';
import { linesOf } from './entry-text.ts';

const differs = (req, actual, expected, meaning?, more?) =>
  checked((check) => check(req, actual, 'x', meaning).equals(expected), more);
const accepts = (req) => differs(req, 0, 2, 'error');
const entriesFor = (...cases) => entriesOf({ cases });
const namesOf = (...cases) => entriesFor(...cases).map(({ name }) => name);
const lines = (...cases) =>
  Object.fromEntries(
    Object.values(linesOf(entriesFor(...cases)[0]))
      .flat()
      .map(({ label, text }) => [label, text]),
  );
const ordinary = differs('LOF-003', -1n, 2n, {}, { id: 'a/plain' });

test('what also fails without a fault is shown without it, unless the fault makes it worse', () => {
  const afterFault = (consequence) => differs('LOF-003', 1, 2, { consequence, trigger: 'node-loss' });
  const shown = ['offset', 'records', 'lost'].map(
    (each) => entriesFor(afterFault(each), ordinary)[0].cases[0].id,
  );
  expect(shown).toEqual(['a/plain', 'a/b', 'a/b']);
});

test('similar requirements have an entry each, because one fix may not mend the other', () =>
  expect(namesOf(accepts('FET-010'), accepts('LOF-011'))).toEqual(['FET-010', 'LOF-011']));

test('a damaged batch that is accepted comes before an epoch that is not checked', () =>
  expect(namesOf(accepts('FET-010'), accepts('PRD-010'))).toEqual(['PRD-010', 'FET-010']));

test('an equal error code joins no failures, and is not their title', () => {
  const exchange = { api: 'Heartbeat', version: 4, error: 'UNKNOWN_MEMBER_ID' };
  const refused = (req, name) => checked((check) => check(req, 25, 'x').isError(name), { exchange });
  const entries = entriesFor(refused('GRP-017', 'NONE'), refused('GRP-012', 'FENCED_INSTANCE_ID'));
  expect(entries.map(({ title }) => title)).toEqual(
    ['GRP-017', 'GRP-012'].map((id) => requirements[id].title),
  );
});

test('a request that fails only after a fault has another entry than one that needs none', () => {
  const closed = (isAfterFault) =>
    ended(
      { kind: 'unexpected', diagnosis: 'closed', message: 'x' },
      { isAfterFault, checks: ['PIPE-011'], exchange: { api: 'Fetch', version: 4 } },
    );
  expect(entriesFor(closed(true), closed(false)).map(({ title }) => title.endsWith('after a fault'))).toEqual(
    expect.arrayContaining([true, false]),
  );
});

test('a later failure of a test has its own entry, which names the earlier one', () => {
  const both = checked((check) => {
    for (const req of ['LOF-003', 'LOF-005']) check(req, -1n, 'x').equals(2n);
  });
  expect(both.checks.map(({ followUpOf }) => followUpOf)).toEqual([undefined, 'LOF-003']);
  expect(entriesFor(both)).toMatchObject([{ name: 'LOF-003' }, { name: 'LOF-005', comesAfter: 'LOF-003' }]);
});

test.each([
  ['a wrong lookup in another partition', 'LOF-003', 'offset', ['u', 1], 2],
  ['a milder failure at the same response', 'MARK-019', 'offset', ['t', 1], 2],
  ['wrong records at another response', 'TXN-004', 'records', ['t', 2], 2],
  ['wrong records at the same response', 'TXN-004', 'records', ['t', 1], 1],
  ['a loss in the same partition', 'LOG-012', 'lost', ['t', 2], 1],
  ['a loss in another partition', 'LOG-012', 'lost', ['u', 1], 2],
])('an aborted record that is served beside %s', (_, req, consequence, place, entries) => {
  const evidenceOf = (id, [about, atMs]) => ({
    account: { reqs: [id], about, lines: [{ atMs, who: 'node 1', text: 'x', mark: 'contradiction' }] },
  });
  const own = differs(req, 1, 2, { consequence });
  const aborted = differs('ACK-005', 1, 2, { key: 'outcome', consequence: 'records' });
  const result = {
    ...own,
    checks: [...own.checks, ...asDataChecks(aborted.checks)],
    evidence: [evidenceOf(req, place), evidenceOf('ACK-005', ['t', 1])],
  };
  expect(entriesFor(result)).toHaveLength(entries);
});

test('only wrong data comes before an entry that ends cases before their faults', () => {
  const wait = { kind: 'unexpected', diagnosis: 'timed-out', message: 'x', requirement: 'GUA-064' };
  const blocked = ['a', 'b', 'c'].map((name) => ended(wait, { id: `a/${name}`, checks: ['GUA-016'] }));
  const others = [differs('TXN-004', ['x'], [], 'records'), differs('GUA-014', 0, 1, 'lost-records')];
  expect(entriesFor(...others, ...blocked).map(({ name }) => name)).toEqual([
    'GUA-014',
    'TXN-004',
    'GUA-064',
  ]);
});

test('a follow-up is named only if its requirement has no entry of its own', () => {
  const both = checked((check) => {
    for (const req of ['CMP-003', 'CMP-006']) check(req, [1], 'x', 'lost-records').equals([]);
  });
  const alone = differs('CMP-006', [1], [], 'lost-records');

  expect(entriesFor(both).map(({ followers }) => followers)).toEqual([['CMP-006']]);
  expect(entriesFor(both, alone).map(({ followers }) => followers)).toEqual([[], []]);
});

test('unreadable records keep their entry beside replaced ones, in one test or in two', () => {
  const ofChecker = (...keys) => {
    const exchange = { api: 'Fetch', version: 4 };
    const reads = keys.map((key) =>
      differs('ACK-002', key, 'kept', { key, consequence: 'lost' }, { exchange }),
    );
    const read = { ...reads[0], checks: reads.flatMap(({ checks }) => checks) };
    return { ...read, checks: asDataChecks(read.checks) };
  };

  for (const cases of [
    [ofChecker('replaced', 'unreadable')],
    [ofChecker('replaced'), ofChecker('unreadable')],
  ])
    expect(entriesFor(...cases)).toMatchObject([
      { requirement: 'ACK-002', found: expect.stringContaining('replaced') },
      { requirement: 'ACK-002', found: expect.stringContaining('unreadable') },
    ]);
});

test.each([
  ['records without a leader', 'unreadable', undefined, ['GUA-013']],
  ['records that the leader refuses', 'unreadable', { api: 'Fetch', version: 4 }, ['ACK-002', 'GUA-013']],
  ['missing records', 'missing', undefined, ['ACK-002', 'GUA-013']],
])('a missing failover and %s have one entry for each cause', (_, key, exchange, names) => {
  const noFailover = ended({
    kind: 'unexpected',
    diagnosis: 'timed-out',
    message: 'x',
    requirement: 'GUA-013',
  });
  const read = differs('ACK-002', 0, 1, { key, consequence: 'lost' }, { exchange });
  const ofChecker = { ...read, checks: asDataChecks(read.checks) };

  expect(entriesFor(noFailover, ofChecker).map(({ name }) => name)).toEqual(names);
  expect(entriesFor(ordinary, noFailover, ofChecker)[0].harmsAcknowledged).toBe(true);
});

test('a panic of a background task comes first, under its own words', () => {
  const panic = "thread 'retention' panicked at log.rs:7";
  const account = {
    reqs: [],
    about: 'the cluster',
    lines: [{ atMs: 1, who: 'node 1', text: `prints: ${panic}` }],
  };
  const crash = ended({ kind: 'gone', how: 'crash', message: 'DescribeGroups was not answered' });
  const raced = { ...crash, ending: { ...crash.ending, isRace: true }, evidence: [{ account }] };
  expect(entriesFor(ordinary, raced)[0].title).toBe(panic);
});

test('a crash is headed by the first exit, and not by one that follows from it', () => {
  const exitOf = (atMs, who, panic) => [
    { atMs, who, text: `prints: ${panic}`, isFault: true },
    { atMs, who, text: 'ended with code 1', isFault: true, isExit: true },
  ];
  const first = exitOf(1, 'controller 4', 'FATAL no such partition');
  const crashes = [first, [...first, ...exitOf(2, 'node 1', 'FATAL cannot register')]].map((lines) => ({
    ...ended({ kind: 'gone', how: 'crash', message: 'x' }),
    evidence: [{ account: { reqs: [], about: 'the cluster', lines } }],
  }));
  expect(entriesFor(...crashes).map(({ title }) => title)).toEqual(['FATAL no such partition']);
});

test('an entry shows the timeline of its own check, if another partition has a milder failure', () => {
  const parts = ['offset', 'lost'].map((consequence) => {
    const part = differs('ACK-002', consequence, 'kept', { key: 'replaced', consequence });
    const lines = [{ atMs: 1, who: 'node 1', text: 'x', mark: 'contradiction' }];
    const account = { reqs: ['ACK-002'], harms: [`ACK-002 ${consequence}`], about: consequence, lines };
    return { ...part, checks: asDataChecks(part.checks), evidence: [{ path: consequence, account }] };
  });
  expect(entriesFor(joinedRestart(parts))).toMatchObject([
    { found: expect.stringContaining('lost'), timeline: { about: 'lost' } },
  ]);
});

test('each entry names the result that shows it', () => {
  const at = (situation, req) => ({ ...differs(req, 1, 2), axes: { situation } });
  const entries = entriesFor(at('killed', 'LOF-003'), at('paused', 'GRP-007'));
  expect(Object.fromEntries(entries.map(({ name, cases }) => [name, cases[0].axes.situation]))).toEqual({
    'LOF-003': 'killed',
    'GRP-007': 'paused',
  });
});

const rows = (metadata) => ({ ['topic'.repeat(9)]: [[0, -1n, -1, metadata]] });
test.each([
  [rows(null), rows(''), 'topics[0].partitions[0].metadata: null', 'x: metadata is null, expected ""'],
  [rows(null), rows(''), undefined, 'x: got null, expected ""'],
  ['undefined', undefined, undefined, 'x: got "undefined", expected none'],
])('an entry has no position in a tuple and no undefined (%#)', (actual, expected, field, text) => {
  const exchange = { api: 'OffsetFetch', version: 7, field };
  expect(lines(differs('GOF-002', actual, expected, {}, { exchange })).Found).toBe(text);
});

test('a failure that the baseline lists comes last, and absorbs no new one', () => {
  const listed = withBaseline(
    { failures: [{ requirement: 'FET-010', reason: 'known' }] },
    { ...accepts('FET-010'), whyUnread: 'no leader' },
  );
  expect(entriesFor(listed, accepts('LOF-011')).map(({ name }) => name)).toEqual(['LOF-011', 'FET-010']);
});

test('an API that is absent on purpose comes after new failures', () => {
  const clients = [{ client: 'Java 4.3.1', feature: 'transactions', state: 'breaks', lacks: ['EndTxn'] }];
  const firstWith = (api) => {
    const header = {
      subject: { identity: {} },
      baseline: { content: { failures: [{ api, onPurpose: true }] } },
    };
    return entriesOf({ cases: [ordinary], summary: { clients }, header })[0].verdict;
  };
  expect([firstWith('EndTxn'), firstWith('DeleteAcls')]).toEqual(['fail', 'breaks']);
});
