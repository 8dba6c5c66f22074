/**
 * Tests what a maker is told after a change: whether an entry or a requirement is fixed, and whether records
 * survived.
 */

import { expect, test } from 'vitest';
import { emptyBaseline } from '../judging/baseline.ts';
import { afterSharedEnd } from '../judging/verdict/crashes.ts';
import { verifyCommandOf } from '../runner/command-line.ts';
import { checked, ended, withBaseline } from '../runner/testing/made-results.ts';
import { changed } from './baseline/changed-baseline.ts';
import { durabilityOf } from './durability.ts';
import { entriesOf } from './entries.ts';
import { defaultBudgetMs, entriesWithin, firstTestsOf, verificationOf } from './verification.ts';

const result = (holds: Record<string, boolean>, more = {}, meaning = undefined) =>
  checked(
    (check) => Object.entries(holds).map(([id, held]) => check(id, held, 'x', meaning).equals(true)),
    more,
  );
const before = result({ 'FET-004': false, 'GRP-007': false });
const baselineOf = (...results) => changed(emptyBaseline, { results, exists: () => true, reason: 'r' });
const crash = { kind: 'gone', how: 'crash', message: 'x' };

test.each([
  ['fails again', 'still failing', [before]],
  ['passes', 'fixed', [result({ 'FET-004': true, 'GRP-007': true })]],
  ['fails only for another requirement', 'fixed', [result({ 'FET-004': true, 'GRP-007': false })]],
  ['fails before the check', 'not tested', [result({ 'GRP-007': false }, { checks: before.reqs })]],
  ['crashes after a first check', 'not tested', [result({ 'FET-004': true }, { ending: crash })]],
  ['no longer applies', 'not tested', [ended({ kind: 'inapplicable', reason: 'x' })]],
  ['did not run', 'not tested', []],
])('a requirement whose test %s is %s', (_, state, cases) => {
  const entry = entriesOf({ cases: [before] }).find(({ name }) => name === 'FET-004');
  expect(verificationOf(entry, { cases }).parts).toContainEqual(
    expect.objectContaining({ requirement: 'FET-004', state }),
  );
});

test('a fix counts if another test of it now gets as far as a setting that the broker refuses', () => {
  const failed = ['a/b', 'a/c'].map((id) => result({ 'LOF-003': false }, { id }));
  const skipped = ended(
    { kind: 'untestable', cause: 'setting', reason: 'x' },
    { id: 'a/c', checks: ['LOF-003'] },
  );
  const [entry] = entriesOf({ cases: failed });
  expect(verificationOf(entry, { cases: [result({ 'LOF-003': true }), skipped] }).parts).toMatchObject([
    { state: 'fixed', detail: expect.stringContaining('a/c is left out') },
  ]);
});

test.each([
  ['still failing', {}],
  ['fixed', { state: 'works' }],
  ['not tested', { lacks: ['Produce v3'] }],
  ['not tested', { state: 'not tested' }],
])('an entry of a client is %s after %j', (state, change) => {
  const cell = { client: 'c', feature: 'produce', state: 'breaks', lacks: ['InitProducerId'] };
  const [entry] = entriesOf({ cases: [], summary: { clients: [cell] } });
  expect(verificationOf(entry, { cases: [], summary: { clients: [{ ...cell, ...change }] } }).state).toBe(
    state,
  );
});

test.each([
  ['GUA-064', 'fixed'],
  ['ACK-002', 'not tested'],
])('%s, which a passing case does not declare, is %s', (id, state) => {
  const [entry] = entriesOf({ cases: [result({ [id]: false })] });
  expect(verificationOf(entry, { cases: [result({ 'FET-004': true })] }).state).toBe(state);
});

const verifiedAfter = (earlier, ...cases) => verificationOf(entriesOf({ cases: earlier })[0], { cases });

test('an entry is fixed only when each of its tests has run again', () => {
  const inTest = (id, holds, more = {}) => ({ ...result({ 'FET-004': holds }, { id }), ...more });
  const [quick, slow, drawn] = [['a/b'], ['a/c', { durationMs: 9 }], ['p/a', { isDrawn: true }]].map(
    ([id, more]) =>
      (holds) =>
        inTest(id, holds, more),
  );
  const earlier = [drawn(false), slow(false), quick(false)];
  expect(firstTestsOf(entriesOf({ cases: earlier })[0])).toEqual(['a/b']);
  expect(verifiedAfter(earlier, quick(true)).parts).toMatchObject([{ state: 'not tested', next: ['a/c'] }]);
  expect(verifiedAfter(earlier, quick(true), slow(true)).parts).toMatchObject([{ next: ['p/a'] }]);
  expect(verifiedAfter(earlier, quick(true), slow(false)).state).toBe('still failing');
  expect(verifiedAfter(earlier, quick(true), slow(true), drawn(true)).state).toBe('fixed');
});

test('an entry names the requirements that remain', () => {
  const [one, other] = ['FET-004', 'GRP-007'].map(
    (id) => (holds) => result({ [id]: holds }, { id: `a/${id}` }),
  );
  const [first, second] = entriesOf({ cases: [one(false), other(false)] });
  const entry = { ...first, members: [...first.members, ...second.members] };
  expect(firstTestsOf(entry)).toEqual(['a/FET-004', 'a/GRP-007']);
  expect(verificationOf(entry, { cases: [one(true), other(false)] })).toMatchObject({
    state: 'still failing',
    parts: [
      { requirement: 'FET-004', state: 'fixed' },
      { requirement: 'GRP-007', state: 'still failing' },
    ],
  });
});

test('a missing response is fixed when its test gets further, although another API then fails', () => {
  const closedAt = (api, holds) =>
    result(holds, {
      ending: { kind: 'unexpected', diagnosis: 'closed', message: 'x', after: [[]] },
      exchange: { api, version: 1 },
      checks: ['FET-004'],
    });
  const stateAfter = (now) => verifiedAfter([closedAt('Produce', {})], now).state;
  expect(stateAfter(closedAt('Produce', {}))).toBe('still failing');
  expect(stateAfter(closedAt('Metadata', {}))).toBe('not tested');
  expect(stateAfter(closedAt('Fetch', { 'FET-004': true }))).toBe('fixed');
});

const crashIn = (id) => ended({ ...crash, exit: 'exited with code 2' }, { id });
const passIn = (id) => result({ 'META-002': true }, { id });

test('a crash is fixed only if each of its cases passes', () => {
  const earlier = [crashIn('a/b'), crashIn('a/c')];
  expect(verifiedAfter(earlier, passIn('a/b')).parts).toMatchObject([{ state: 'not tested', next: ['a/c'] }]);
  expect(verifiedAfter(earlier, passIn('a/b'), crashIn('a/c')).state).toBe('still failing');
  expect(verifiedAfter(earlier, passIn('a/b'), passIn('a/c')).state).toBe('fixed');
});

test('a crash whose cause is unknown is never fixed', () => {
  const blamed = afterSharedEnd(crashIn('a/b'), {
    cases: ['a/b', 'a/c'],
    likeliest: 'a/b',
    repetition: 'none',
  });
  expect(verifiedAfter([blamed], passIn('a/b')).parts).toMatchObject([
    { state: 'not tested', next: ['a/c'] },
  ]);
  expect(verifiedAfter([blamed], passIn('a/b'), crashIn('a/c')).state).toBe('still failing');
  expect(verifiedAfter([blamed], passIn('a/b'), passIn('a/c')).state).toBe('not tested');
});

test('takes the quickest case that does not depend on chance, and leaves out entries that do not fit', () => {
  const taking = (durationMs, id, more = {}) => ({ ...result({ [id]: false }), durationMs, ...more });
  const cases = [
    taking(9_000, 'FET-004'),
    taking(5_000, 'FET-004'),
    taking(1, 'FET-004', { isDrawn: true }),
    taking(90_000, 'GRP-007'),
  ];
  const entries = entriesWithin(entriesOf({ cases }), 60_000);
  expect(entries.map(({ sample }) => sample.result.durationMs)).toEqual([5_000]);
});

test.each([
  { times: [75_000, 120_000], verified: [75_000] },
  { times: [75_000, 120_000, 50_000], verified: [75_000, 50_000] },
  { times: [40_000, 30_000, 5_000], verified: [40_000, 5_000] },
])('the default budget includes the first entry: $times', ({ times, verified }) => {
  const all = times.map((durationMs) => ({ sample: { result: { durationMs } } }));
  const entries = entriesWithin(all, defaultBudgetMs(all));
  expect(entries.map(({ sample }) => sample.result.durationMs)).toEqual(verified);
});

test.each([
  ['file:ktck.subject.yaml', '--subject ktck.subject.yaml --seed 7', '.ktck/file-ktck.subject.yaml', ''],
  ['file:a.yaml', '--subject=a.yaml --allow-crash', 'r', ' file:a.yaml --allow-crash --report r'],
  [
    'tcp:h:1',
    '--subject a.yaml --allow-remote h',
    '.ktck/tcp-h-1',
    ' tcp:h:1 --subject a.yaml --allow-remote h',
  ],
])('the command of an entry on %s has only the words that it needs', (address, flags, out, words) =>
  expect(verifyCommandOf('2', address, { argv: ['run', ...flags.split(' ')], out })).toBe(
    `npm run ktck -- verify 2${words}`,
  ),
);

const readBack = (found, unread) => ({
  ...result({ 'GUA-014': true }),
  readBack: { found, unread, lost: 0, faults: ['kill'] },
});
const loss = result({ 'GUA-014': false }, {}, 'lost-records');
test.each([
  ['lost', [loss, result({ 'GUA-012': true })]],
  ['lost', [withBaseline(baselineOf(loss), loss)]],
  ['unclear', [result({ 'GUA-019': false }), result({ 'GUA-012': true })]],
  ['survived', [readBack(3, 0)]],
  ['unclear', [readBack(3, 0), readBack(0, 1)]],
  ['not tested', [result({ 'GUA-014': true })]],
  ['not tested', [result({ 'GUA-014': true }, { ending: crash })]],
  [undefined, [before]],
])('acknowledged records: %s', (state, cases) => expect(durabilityOf({ cases })?.state).toBe(state));

test.each(['leftOut', 'notRun'])('a run with %s does not say that records survived', (part) => {
  expect(durabilityOf({ cases: [readBack(3, 0)], summary: { [part]: {} } })?.state).toBe('not tested');
});
