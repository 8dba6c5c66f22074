/**
 * Goal    two reports show what is fixed, still failing, newly failing and not tested, and the exit code
 *         follows from it.
 * Method  results made here.
 */
import { expect, test } from 'vitest';
import { checked, ended } from '../../runner/testing/made-results.ts';
import { changesText } from './changes-text.ts';
import { differencesOf, exitCodeOfDifferences } from './differences.ts';

const result = (holds, consequence = undefined) =>
  checked((check) =>
    Object.entries(holds).map(([id, held]) => check(id, held, 'x', { consequence }).equals(true)),
  );
const report = (cases, subject = {}, suite = {}, summary = {}) => {
  const claims = { release: '4.3.1', profiles: ['protocol'] };
  return { header: { subject: { name: 'mine', version: '1', claims, ...subject }, suite }, cases, summary };
};

const [pass, fail] = [true, false].map((holds) => result({ 'PRD-002': holds }));
const loss = result({ 'PRD-002': false }, 'lost');
const crash = ended({ kind: 'gone', how: 'crash', message: 'x' }, { checks: ['PRD-002'] });
const skipped = ended({ kind: 'untestable', cause: 'capability', reason: 'x' }, { checks: ['PRD-002'] });
const broken = { ...skipped, verdict: 'harness-fault' };

test.each([
  ['the same failure', [fail], [fail], ['PRD-002 still failing'], 0],
  ['a new failure', [pass], [fail], ['PRD-002 newly failing'], 1],
  ['a worse failure of the same requirement', [fail], [loss], ['PRD-002 newly failing'], 1],
  [
    'a failure that an earlier one has hidden',
    [result({ 'FET-004': false })],
    [result({ 'FET-004': true, 'PRD-002': false })],
    ['PRD-002 not tested', 'FET-004 fixed'],
    2,
  ],
  ['a crash', [pass], [crash], ['crash newly failing'], 1],
  ['a crash in place of a failure', [fail], [crash], ['crash newly failing', 'PRD-002 not tested'], 1],
  ['a failure in place of a crash', [crash], [fail], ['PRD-002 not tested', 'crash fixed'], 2],
  ['a broken adapter', [pass], [broken], ['skipped not tested'], 2],
  ['a failure that went away', [fail], [pass], ['PRD-002 fixed'], 0],
  ['a loss that went away', [loss], [pass], ['PRD-002 fixed'], 0],
  ['a failed test that is skipped', [fail], [skipped], ['PRD-002 not tested'], 2],
  ['a failed test that is missing', [fail], [], ['PRD-002 not tested'], 2],
  ['a passed test that is missing', [pass], [], ['skipped not tested'], 2],
  ['a test that is skipped again', [skipped], [skipped], [], 0],
  ['a failure in a test that did not run before', [], [fail], ['PRD-002 not tested'], 2],
  [
    'a failure that a generated test had not checked',
    [{ ...result({ 'GRP-007': true }), isDrawn: true }],
    [{ ...fail, isDrawn: true }],
    ['PRD-002 not tested'],
    2,
  ],
  ['a loss in a test that did not run before', [], [loss], ['PRD-002 not tested'], 1],
  [
    'one of two requirements is met now',
    [result({ 'PRD-002': false, 'GRP-007': false })],
    [result({ 'PRD-002': false, 'GRP-007': true })],
    ['PRD-002 still failing', 'GRP-007 fixed'],
    0,
  ],
])('%s', (_, before, now, expected, exitCode) => {
  const found = differencesOf(report(before), report(now));
  expect(found.failures.map(({ id, state }) => `${id} ${state}`)).toEqual(expected);
  expect(exitCodeOfDifferences(found)).toBe(exitCode);
});

test('names another subject, release or suite, and has one line for the tests of a requirement', () => {
  const versions = (one) => [1, 2, 3, 4, 5].map((version) => ({ ...one, axes: { version } }));
  const claims = { release: '3.9', profiles: ['protocol'] };
  const { notes, failures } = differencesOf(
    report([...versions(pass), pass], { version: '2', claims }, { casesDigest: 'a' }),
    report(versions({ ...fail, caseDigest: 'y' })),
  );
  expect(notes).toEqual([
    'The subjects differ: mine 2, then mine 1',
    'They were tested differently: as Kafka 3.9 (protocol), then as Kafka 4.3.1 (protocol)',
    'The suites differ: 1 of the cases in both reports has changed',
  ]);
  expect(changesText(failures, 'old').split('\n')).toEqual([
    'Compared with old: 0 fixed, 0 still failing, 1 newly failing, 1 not tested',
    expect.stringMatching(
      /^ {2}newly failing +PRD-002 \w.* \(a\/b\[version=1\], a\/b\[version=2\] and 3 more\)$/,
    ),
    '  not tested     a/b: the test did not run',
    '',
  ]);
});

test('a late wait that the budget has cut off is not tested', () => {
  const openWaits = [{ test: 'a/b', requirements: ['ACK-002'], text: 'has waited 48 s' }];
  const cut = report([], {}, {}, { leftOut: { openWaits } });
  expect(exitCodeOfDifferences(differencesOf(report([]), cut))).toBe(2);
});

test('a requirement that is fixed in only some tests is still failing', () => {
  const other = { ...fail, caseId: 'a/c' };
  const { failures } = differencesOf(report([fail, other]), report([pass, other]));
  expect(changesText(failures, 'old')).toMatch(
    / 0 fixed, 1 still failing.*PRD-002, but it is fixed in a\/b/s,
  );
});
