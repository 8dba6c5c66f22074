/**
 * Goal    two reports show what became worse, what became better and what cannot be compared, and the exit
 *         code follows from it.
 * Method  results made here.
 */
import { expect, test } from 'vitest';
import type { Report } from '../../judging/report.ts';
import type { CaseResult, Verdict } from '../../judging/result.ts';
import { differencesOf, exitCodeOfDifferences } from './differences.ts';
import { differencesText } from './differences-text.ts';

const check = (req: string, actual: string) => ({
  checkId: 'a/b#1',
  req,
  diag: 'is-error',
  actual,
  verdict: 'fail',
});
const result = (verdict: Verdict, checks: object[] = [], more: object = {}): CaseResult =>
  ({ caseId: 'a/b', axes: {}, reqs: ['PRD-001'], caseDigest: 'x', verdict, checks, ...more }) as never;
const report = (cases: CaseResult[], subject: object = {}, suite: object = {}): Report => {
  const claims = { release: '4.3.1', profiles: ['protocol'] };
  return {
    header: { subject: { name: 'mine', version: '1', claims, ...subject }, suite },
    cases,
  } as never;
};
const none = result('fail', [check('PRD-002', '0 NONE')]);
const other = result('fail', [check('PRD-002', '3 UNKNOWN_TOPIC_OR_PARTITION')]);
const gone = result('untestable');

test.each<[string, CaseResult[], CaseResult[], string[], number]>([
  ['the same failure', [none], [none], [], 0],
  ['a new failure', [result('pass')], [none], ['new PRD-002'], 1],
  ['another error code', [none], [other], ['changed PRD-002'], 1],
  ['a crash in place of a failure', [none], [result('crash')], ['changed PRD-002'], 1],
  ['a failure in place of a crash', [result('crash')], [none], ['changed PRD-002'], 1],
  ['a crash', [result('pass')], [result('crash')], ['new PRD-001'], 1],
  ['a broken adapter', [result('pass')], [result('harness-fault')], [], 2],
  ['a failure that went away', [none], [result('pass')], ['gone PRD-002'], 0],
  ['a failed case that could not run', [none], [gone], ['undecided PRD-002'], 2],
  ['a failed case that is missing', [none], [], ['undecided PRD-002'], 2],
  ['a passed case that could not run', [result('pass')], [gone], [], 2],
  ['a failure in a case that did not run before', [], [none], ['undecided PRD-002'], 2],
  [
    'one of two requirements is met now',
    [result('fail', [...none.checks, check('PRD-003', '0 NONE')])],
    [none],
    ['gone PRD-003'],
    0,
  ],
])('%s', (_, before, now, expected, exitCode) => {
  const found = differencesOf(report(before), report(now));
  expect(found.failures.map(({ kind, requirement }) => `${kind} ${requirement}`)).toEqual(expected);
  expect(exitCodeOfDifferences(found)).toBe(exitCode);
});

test('names another subject, release or suite, and groups cases that differ alike', () => {
  const versions = [1, 2, 3, 4, 5].map((version) => ({ ...none, caseDigest: 'y', axes: { version } }));
  const passed = versions.map((each) => ({ ...each, caseDigest: 'x', verdict: 'pass', checks: [] }) as never);
  const claims = { release: '3.9', profiles: ['protocol'] };
  const found = differencesOf(
    report([...passed, result('pass')], { version: '2', claims }, { casesDigest: 'a' }),
    report(versions),
  );
  expect(differencesText(found, ['old', 'new']).split('\n')).toEqual([
    expect.stringMatching(/^New: +PRD-002 \w/),
    'The subjects differ: mine 2, then mine 1.',
    'They were tested differently: as Kafka 3.9 (protocol), then as Kafka 4.3.1 (protocol).',
    'The suites differ: 1 of the cases in both reports has changed.',
    'Failures: 5 new, 0 with a changed cause, 0 gone',
    expect.stringMatching(/^PRD-002 \w/),
    '  new       is-error 0 NONE: a/b[version=1], a/b[version=2], a/b[version=3] and 2 more',
    '1 case has a result only in old: a/b',
    '',
  ]);
});

test('a late wait that the budget has cut off is undecided', () => {
  const openWaits = [{ test: 'a/b', requirements: ['ACK-002'], text: 'has waited 48 s' }];
  const cut = { ...report([]), summary: { leftOut: { openWaits } } };
  expect(exitCodeOfDifferences(differencesOf(report([]), cut))).toBe(2);
});

test('a crash is named as fixed once it ends no case', () => {
  const crash = (caseId) => result('crash', [], { caseId, reason: 'node 1 ended' });
  const textOf = (...now) =>
    differencesText(differencesOf(report([crash('a/b'), crash('a/c')]), report(now)), ['old', 'new']);
  expect(textOf(result('pass'), result('pass', [], { caseId: 'a/c' }))).toMatch(/^Fixed: node 1 ended\n/);
  expect(textOf(result('pass'), crash('a/c'))).not.toContain('Fixed');
});
