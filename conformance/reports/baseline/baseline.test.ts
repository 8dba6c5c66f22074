/**
 * Goal    a new failure, a changed cause and a failure that went away are told apart, in the exit code too,
 *         and an update records exactly the failures that were seen.
 * Method  results made here, compared with baselines that were made from earlier ones.
 */

import { describe, expect, test } from 'vitest';
import type { CaseResult, Verdict } from '../../judging/result.ts';
import { assess } from '../../judging/verdict/assessment.ts';
import { undecided } from '../../judging/verdict/changed-verdict.ts';
import { withRequiredGap } from '../../judging/verdict/result-gaps.ts';
import { resultOf } from '../../judging/verdict/result-of.ts';
import { checked, ended } from '../../runner/testing/made-results.ts';
import type { Baseline } from './baseline.ts';
import { changed, linesOf } from './changed-baseline.ts';
import { comparisonText } from './comparison-text.ts';
import { upgradedBaseline } from './earlier-baselines.ts';
import { marked } from './marked-result.ts';
import { Repetitions } from './repetitions.ts';
import { compare } from './result-comparison.ts';

const check = (req: string, diag: string, actual?: string) => ({
  checkId: 'a/b#1',
  req,
  diag,
  actual,
  verdict: 'fail',
});
const result = (verdict: Verdict, checks: object[] = [], more: object = {}): CaseResult =>
  ({
    caseId: 'a/b',
    axes: {},
    reqs: ['PRD-002'],
    level: 'MUST',
    verdict,
    checks,
    expectation: 'unexpected',
    ...more,
  }) as never;

const none: Baseline = { schemaVersion: 1, failures: [] };
const exists = (): boolean => true;
const record = (...results: CaseResult[]): Baseline => changed(none, { results, exists, reason: 'a bug' });

const failing = result('fail', [check('PRD-002', 'is-error', '0 NONE')]);
const otherCode = result('fail', [check('PRD-002', 'is-error', '3 UNKNOWN_TOPIC_OR_PARTITION')]);
const oneMore = result('fail', [...failing.checks, check('PRD-003', 'equals')]);
const elsewhere = { ...failing, axes: { version: 9 } };
const missed = (cause) =>
  withRequiredGap(result('untestable', [], { ending: { cause } }), 'not-occurred', cause);
const gone = missed('subject-gone');
const vacuous = missed('too-little-evidence');
const tooSlow = result('inconclusive', [], { ending: { cause: 'time-limit' } });
const unconfirmed = undecided(failing, 'not-repeated', 'x');
const unread = result('inconclusive', [], { ending: { cause: 'not-read' } });

test.each<[string, CaseResult, CaseResult, CaseResult['expectation'], number]>([
  ['the same failure', failing, failing, 'expected', 0],
  [
    'the same failure without time to repeat it',
    failing,
    undecided(failing, 'not-repeated', 'x'),
    'expected',
    0,
  ],
  ['another error code', failing, otherCode, 'unexpected', 1],
  ['a crash in place of the failure', failing, result('crash'), 'unexpected', 1],
  ['one more requirement', failing, oneMore, 'new', 1],
  ['another value of an axis', failing, elsewhere, 'new', 1],
  ['a pass', failing, result('pass'), 'stale', 3],
  ['a subject that is gone', failing, gone, 'unexpected', 2],
  ['the same crash', result('crash'), result('crash'), 'expected', 0],
  ['the same undecided case', result('inconclusive'), result('inconclusive'), 'expected', 0],
  ['an undecided case with an unconfirmed failure', tooSlow, unconfirmed, 'expected', 0],
  ['a failed case that becomes undecided', failing, tooSlow, 'unexpected', 2],
  ['an undecided case with unread records', tooSlow, unread, 'unexpected', 2],
  ['too little evidence again', vacuous, vacuous, 'expected', 0],
  ['a bug in ktck', result('kit-fault'), result('kit-fault'), 'unexpected', 70],
  ['a broken adapter', result('harness-fault'), result('harness-fault'), 'unexpected', 2],
])('%s', (_, before, now, expectation, exitCode) => {
  const found = marked(record(before), now);
  expect([found.expectation, assess({ cases: [found] }).exitCode]).toEqual([expectation, exitCode]);
});

test('recognises a failure of a report, which has sorted axes, in a run', () => {
  const baseline = record({ ...failing, axes: { type: 'x', version: 9 } });
  expect(marked(baseline, { ...failing, axes: { version: 9, type: 'x' } }).expectation).toBe('expected');
});

test('a new failure outweighs one that went away', () => {
  const baseline = record(failing);
  const results = [marked(baseline, result('pass')), marked(baseline, elsewhere)];
  expect(assess({ cases: results }).exitCode).toBe(1);
});

test('the terminal lists the differences', () => {
  const baseline = record(failing, { ...failing, caseId: 'a/c' }, { ...failing, caseId: 'a/d' });
  const results = [otherCode, { ...result('pass'), caseId: 'a/c' }, { ...failing, caseId: 'a/d' }, elsewhere];
  expect(comparisonText(baseline, results, 'f.yaml').trimEnd().split('\n')).toEqual([
    expect.stringMatching(/^New: +PRD-002 \w/),
    'Failures compared with f.yaml: 1 known, 1 new, 1 with a changed cause, 1 gone',
    '  changed a/b: now PRD-002 got 3 UNKNOWN_TOPIC_OR_PARTITION, before PRD-002 got 0 NONE',
    '  gone    a/c: PRD-002 got 0 NONE',
    '  new     a/b[version=9]: PRD-002 got 0 NONE',
  ]);
});

describe('changing a baseline', () => {
  const baseline = record(failing, elsewhere);

  test('an update keeps the reason of old failures, and rows of cases that did not run', () => {
    const after = changed(baseline, { results: [oneMore], exists, reason: 'later' });
    expect(after.failures).toEqual([
      {
        requirement: 'PRD-002',
        diagnosis: 'got 0 NONE',
        reason: 'a bug',
        cases: ['a/b', 'a/b[version=9]'],
      },
      { requirement: 'PRD-003', diagnosis: 'equals', reason: 'later', cases: ['a/b'] },
    ]);
    expect(changed(after, { results: [gone], exists, reason: 'later' })).toEqual(after);
  });

  test('a prune only removes', () => {
    const after = changed(baseline, { results: [result('pass'), { ...otherCode, caseId: 'a/c' }], exists });
    expect(linesOf(after)).toEqual(['PRD-002 got 0 NONE  a/b[version=9]']);
    expect(changed(baseline, { results: [], exists: () => false })).toEqual(none);
  });
});

describe('a baseline from before a requirement moved', () => {
  const of = (req: string, verdict: Verdict, more: object = {}) => ({
    ...check(req, 'equals'),
    verdict,
    ...more,
  });
  const held = (req: string) => of(req, 'pass', { diag: 'held' });
  const run = (verdict: Verdict, ...checks: { req: string }[]) =>
    result(verdict, checks, { reqs: checks.map(({ req }) => req) });
  const end = { checkId: 'a/b#unexpected' };

  test.each([
    ['to a SHOULD', of('FET-023', 'fail'), run('warn', of('FET-023', 'warn'))],
    [
      'to another profile',
      of('WIRE-002', 'fail'),
      run('pass', of('WIRE-002', 'inapplicable'), held('WIRE-013')),
    ],
    ['in part', of('FET-009', 'fail'), run('warn', held('FET-009'), of('WIRE-021', 'warn'))],
    ['to another case', of('FET-009', 'fail'), run('pass', held('FET-001'))],
    ['before an early end', of('WIRE-002', 'fail', end), run('fail', of('WIRE-013', 'fail', end))],
  ])('%s does not fail the run', (_, before, now) => {
    expect(assess({ cases: [marked(record(run('fail', before)), now)] }).exitCode).toBe(0);
  });

  test('still shows the fix of a requirement that the case has never declared', () => {
    const change = { results: [run('fail', of('FET-009', 'fail'))], exists, reason: 'a bug' };
    const baseline = changed(none, { ...change, declared: () => ['FET-001'] });
    expect(marked(baseline, run('pass', held('FET-001'))).expectation).toBe('stale');
  });

  test('still shows a failure that went away', () => {
    const baseline = record(run('fail', of('FET-009', 'fail')));
    expect(
      assess({ cases: [marked(baseline, run('pass', held('FET-009'), held('WIRE-021')))] }).exitCode,
    ).toBe(3);
  });
});

describe('is stable', () => {
  const exitCode = (baseline, now) => assess({ cases: [marked(baseline, now)] }).exitCode;
  const drawn = { id: 'properties/x', isDrawn: true };
  const passes = (more) => checked((it) => it('PRD-009', 1).equals(1), more);
  const offset = (more, req = 'PRD-009') => checked((it) => it(req, 1n).equals(2n), more);
  const loss = (more) => checked((it) => it('PRD-009', [], 'x', 'log').equals(['a']), more);
  const code = (actual, more) => checked((it) => it('PRD-009', [actual], 'x', 'error').equals([0]), more);
  const named = checked((it) => it('PRD-009', 3).isError('NONE'));
  const noTopic = (id) => ended({ kind: 'inconclusive', cause: 'no-topic', reason: 'x' }, { id });
  const update = (baseline, ...results) =>
    changed(baseline, { results, exists, reason: 'a race', intermittent: true });

  test.each([
    ['a known requirement fails in another way in its history', code(6, drawn), code(3, drawn), 0],
    ['a history has a further finding in a mechanism with a known failure', code(6), code(3, drawn), 0],
    ['a history loses records in such a mechanism', code(6), loss(drawn), 1],
    ['a history does not meet the fault', offset(drawn), passes(drawn), 0],
    ['a history violates a requirement of another mechanism', offset(drawn), offset(drawn, 'GOF-004'), 1],
    ['a history loses records for the first time', offset(drawn), loss(drawn), 1],
    ['a case loses records for the first time', offset(), loss(), 1],
    ['a list has another error code', code(3), code(6), 1],
    ['a check has changed its matcher', code(3), named, 0],
    ['the topic of another case is refused', noTopic('a/b'), noTopic('a/c'), 2],
    [
      'a case that failed in one attempt passes',
      resultOf([{ own: loss() }, { own: { ...passes(), attempt: 2 } }]),
      passes(),
      0,
    ],
  ])('%s', (_, before, now, wanted) => {
    expect(exitCode(record(before), now)).toBe(wanted);
  });

  test.each([
    ['equals', [0, 0, 0]],
    ['is-error', [1, 1, 1]],
    ['equals value', [0, 1, 1]],
  ])('a row with the diagnosis "%s" covers what it did in its release', (diagnosis, wanted) => {
    const failures = [{ requirement: 'PRD-009', diagnosis, reason: 'a bug', cases: ['a/b'] }];
    const baseline = upgradedBaseline({ ...none, failures });
    expect([offset(), loss(), named].map((each) => exitCode(baseline, each))).toEqual(wanted);
  });

  test('a new row says in words what differed, and covers nothing worse', () => {
    const baselines = [record(offset()), record(loss())];
    expect(baselines.map(({ failures }) => failures[0].diagnosis)).toEqual(['wrong value', 'records lost']);
    expect(baselines.map((each) => exitCode(upgradedBaseline(each), loss()))).toEqual([1, 0]);
  });

  test('versions that fail the same requirement may swap their errors', () => {
    const at = (version, actual) => ({ ...code(actual), axes: { version } });
    const baseline = record(at(1, 3), at(2, 6));
    expect([at(1, 6), at(1, 7), at(3, 6)].map((each) => exitCode(baseline, each))).toEqual([0, 1, 1]);
  });

  test('an intermittent row covers a pass and its own failure, also after pruning, and nothing else', () => {
    const baseline = changed(update(record(offset()), passes(), noTopic('a/c')), {
      results: [passes()],
      exists,
    });
    const results = [passes(), offset(), noTopic('a/d'), loss(), offset({ id: 'a/d' })];
    expect(results.map((each) => exitCode(baseline, each))).toEqual([0, 0, 0, 1, 1]);
  });
});

describe('a loss', () => {
  const lossIn = (id, situation) => ({
    ...checked((check) => check('GUA-014', [], 'x', 'log').equals(['a']), { id }),
    axes: { situation },
    isDrawn: true,
  });
  const known = lossIn('situations/kill', 'restarted');
  const withFinding = (loss, req, key) => ({
    ...loss,
    checks: [...loss.checks, { ...loss.checks[0], checkId: `a/b#acknowledged-${req}-1`, req, key }],
  });

  test.each([
    ['in the listed situation', known, 0],
    ['that the final read finds there too', withFinding(known, 'ACK-002', 'missing'), 0],
    ['with a further one of a commit', withFinding(known, 'ACK-004', 'commit'), 1],
    ['in another situation', lossIn('situations/kill', 'all-killed'), 1],
    ['in another case', lossIn('situations/stop', 'restarted'), 1],
  ])('%s', (_, found, exitCode) => {
    expect(assess({ cases: [marked(record(known), found)] }).exitCode).toBe(exitCode);
  });
});

describe('a loss that only the case has noticed', () => {
  const lossIn = (id, requirement, more = {}) => {
    const loss = checked((check) => check(requirement, [], 'x', 'log').equals(['a']), { id });
    const isAfterFault = more.faults !== undefined;
    return { ...loss, ...more, checks: loss.checks.map((check) => ({ ...check, isAfterFault })) };
  };
  const history = { isDrawn: true };
  const passedOnce = { otherAttempts: [{ attempt: 2, verdict: 'pass', checks: [] }] };

  test.each([
    ['under another requirement of its feature', lossIn('a/b', 'CMP-001'), 0],
    ['in a random history', lossIn('properties/a', 'CMP-001', history), 0],
    ['in another feature', lossIn('a/b', 'RET-001'), 1],
    ['after a fault', lossIn('a/b', 'CMP-001', { faults: ['kill'] }), 1],
    [
      'in a random history after a fault',
      lossIn('properties/a', 'CMP-001', { ...history, faults: ['kill'] }),
      1,
    ],
    ['in another fixed case', lossIn('a/c', 'CMP-006'), 1],
    ['in another fixed case that has also passed', lossIn('a/c', 'CMP-006', passedOnce), 0],
    ['in another feature, in a case that has also passed', lossIn('a/c', 'RET-001', passedOnce), 1],
  ])('%s', (_, found, exitCode) => {
    expect(assess({ cases: [marked(record(lossIn('a/b', 'CMP-006')), found)] }).exitCode).toBe(exitCode);
  });

  test('is repeated only if the baseline lists its kind', () => {
    const repetitions = new Repetitions(record(lossIn('a/b', 'CMP-006')), { profiles: ['protocol'] });
    const needed = ['CMP-006', 'RET-001'].map((id) => repetitions.neededFor(lossIn('a/c', id)));
    expect(needed).toEqual([2, 0]);
  });
});

describe('a loss that the checker of acknowledged data finds in a listed test', () => {
  const lossOf = (lossKind) => ({ ...check('ACK-002', 'equals'), consequence: 'lost', lossKind });
  const baseline = record(failing, result('fail', [lossOf('records dropped after kill')], { caseId: 'a/c' }));
  const repetitions = new Repetitions(baseline, { profiles: ['protocol'] });

  test.each([
    ['of a listed kind, in one attempt', 'records dropped after kill', false, 2, 0],
    ['of a listed kind, in each attempt', 'records dropped after kill', true, 2, 1],
    ['of a new kind', 'records dropped after restart', false, 0, 1],
  ])('%s', (_, kind, recurs, repeats, exitCode) => {
    const checks = [...failing.checks, lossOf(kind)];
    const second = { attempt: 2, verdict: 'fail', checks: recurs ? checks : failing.checks };
    const found = marked(baseline, result('fail', checks, { attempt: 1, otherAttempts: [second] }));
    expect(repetitions.neededFor(result('fail', checks))).toBe(repeats);
    expect(assess({ cases: [found] }).exitCode).toBe(exitCode);
  });
});

test('a failure is new only if its test had a result, or the baseline covers all tests', () => {
  const crash = ended({ kind: 'gone', how: 'crash', message: 'x' });
  const kindWith = (fields) => compare({ schemaVersion: 1, failures: [], ...fields }, crash).kind;

  expect(kindWith({ tested: [] })).toBe('unrecorded');
  for (const fields of [{}, { tested: [crash.caseId] }, { tested: [], coversAllTests: true }])
    expect(kindWith(fields)).toBe('new');
});

describe('a test that the end of the run has cut off after a failed check', () => {
  const firstCheck = (expect, code = 3) => expect('PRD-009', code, 'the first code').isError('NONE');
  const finished = checked(firstCheck);
  const cutOff = { ...finished, endedEarly: true, isCutOff: true };
  const otherCode = checked((expect) => firstCheck(expect, 6));
  const later = checked((expect) => {
    firstCheck(expect);
    expect('PRD-009', 1n, 'a later offset', 'offset').equals(2n);
  });

  test.each([
    ['a later check is undecided', [cutOff], later, 2],
    ['a later check is undecided after two such runs', [cutOff, cutOff], later, 2],
    ['another result of the recorded check fails the run', [cutOff], otherCode, 1],
    ['a later check is new once a run has finished the test', [cutOff, finished], later, 1],
    ['a later check is new if an earlier run has finished the test', [finished, cutOff], later, 1],
  ])('%s', (_, runs, now, exitCode) => {
    const update = (baseline, each) => changed(baseline, { results: [each], exists, reason: 'a bug' });
    expect(assess({ cases: [marked(runs.reduce(update, none), now)] }).exitCode).toBe(exitCode);
  });
});
