/**
 * Goal    a baseline excuses what its rows list, by the table of docs/guides/run-in-ci.md, and nothing else.
 * Method  results made here. `KTCK_SEED` draws those of the properties.
 */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { emptyBaseline } from '../../judging/baseline.ts';
import { assess } from '../../judging/verdict/assessment.ts';
import { asUnread } from '../../judging/verdict/data-checks.ts';
import { openProblemsOf, withProblems } from '../../judging/verdict/problems/problems.ts';
import { testedAfter } from '../../judging/verdict/problems/tested-cases.ts';
import { resultOf } from '../../judging/verdict/result-of.ts';
import { checked, ended, withBaseline } from '../../runner/testing/made-results.ts';
import { changed, linesOf } from './changed-baseline.ts';
import { baselineChanges, comparisonText } from './comparison-text.ts';
import { isListed, repetitionsOf } from './repetitions.ts';

const claims = { release: '4.3.1', profiles: ['protocol'] };

/** `holds` says of each requirement whether it holds, or that it loses records. */
const result = (id, holds, more = {}) => ({
  ...checked(
    (check) =>
      Object.entries(holds).map(([req, how]) =>
        check(req, how === true, 'x', how === 'lost' ? { consequence: 'lost' } : undefined).equals(true),
      ),
    { id },
  ),
  ...more,
});
const generated = (id, holds, axes = {}) => result(id, holds, { isDrawn: true, axes });
const crash = (id, more = {}) => ({
  ...ended({ kind: 'gone', how: 'crash', message: 'x' }, { id }),
  ...more,
});
const inconclusive = (id) => ended({ kind: 'inconclusive', cause: 'no-topic', reason: 'no topic' }, { id });
const openAnswer = { gaps: [{ cause: 'undecided', text: 'a wrong answer', requirements: ['PRD-009'] }] };
const unread = { whyUnread: 'no leader' };
const times = (count, one) =>
  resultOf(Array.from({ length: count }, (_, at) => ({ own: { ...one, attempt: at + 1 } })));

const listing = (...rows) => ({ ...emptyBaseline, failures: rows.map((row) => ({ reason: 'r', ...row })) });
const row = (requirement, ...cases) => ({ requirement, ...(cases[0] && { cases }) });
const rowOfLoss = (...names) => ({ ...row(...names), harm: 'lost' });
const outcome = (outcome, ...cases) => ({ outcome, ...(cases[0] && { cases }) });
const ofVersion1 = (listed) => ({ ...listed, harm: 'any' });
const headerOf = (content) => ({
  subject: { claims },
  ...(content && { baseline: { path: 'b.yaml', content } }),
});
const reportOf = (baseline, results) => ({
  header: headerOf(baseline),
  cases: results.map((each) => withProblems(each, headerOf(baseline))),
});
const exitCodeOf = (baseline, ...results) => assess(reportOf(baseline, results)).exitCode;

const [fails, passes, loses] = [false, true, 'lost'].map((how) => ({ 'FET-004': how }));
const lost = { 'ACK-002': 'lost' };

/** Returns a result with a wrong offset in this partition, and with a loss in the partition `lost`. */
function wrongOffsetIn(partition, isAfterFault) {
  const own = result('a/b', { 'LOF-003': false, ...lost });
  const asOffset = (check) => ({ ...check, consequence: 'offset', isAfterFault });
  return {
    ...own,
    checks: own.checks.map((check) => (check.req === 'LOF-003' ? asOffset(check) : check)),
    evidence: [
      { account: { reqs: ['LOF-003'], about: partition, lines: [] } },
      { account: { reqs: ['ACK-002'], about: 'lost', lines: [] } },
    ],
  };
}

function lostAfter(lastFault, more = {}) {
  const own = result('a/b', lost);
  return {
    ...own,
    checks: own.checks.map((check) => ({ ...check, isAfterFault: true, lastFault, ...more })),
  };
}

const timedOut = { api: 'CreateTopics', error: 'REQUEST_TIMED_OUT' };
const stoppedBy = (exchange, id = 'a/b') => ({ ...inconclusive(id), exchange });

test.each([
  ['in the test that it names', row('FET-004', 'a/b'), result('a/b', fails), 0],
  ['for all parameters of a case', row('FET-004', 'a/b'), result('a/b', fails, { axes: { v: 1 } }), 0],
  ['for no other parameter', row('FET-004', 'a/b[v=2]'), result('a/b', fails, { axes: { v: 1 } }), 1],
  ['in no other test', row('FET-004', 'a/c'), result('a/b', fails), 1],
  ['no other requirement', row('FET-004', 'a/b'), result('a/b', { ...fails, 'FET-005': false }), 1],
  ['everywhere without tests', row('FET-004'), result('a/b', fails), 0],
  ['no loss without its harm', row('FET-004'), generated('p/a', loses), 1],
  ['a loss without tests', rowOfLoss('FET-004'), generated('p/a', loses), 0],
  ['no other harm', rowOfLoss('FET-004', 'a/b'), result('a/b', fails), 1],
  ['every harm in version 1', ofVersion1(row('FET-004', 'a/b')), result('a/b', loses), 0],
  ['a loss after its fault', { ...rowOfLoss('ACK-002'), fault: 'kill' }, lostAfter('kill'), 0],
  ['no loss after another fault', { ...rowOfLoss('ACK-002'), fault: 'kill' }, lostAfter('restart'), 1],
  ['its clause', { ...rowOfLoss('ACK-002'), clause: 2 }, lostAfter('kill', { clause: 2 }), 0],
  ['no other clause', { ...rowOfLoss('ACK-002'), clause: 2 }, lostAfter('kill', { clause: 1 }), 1],
  ['the error of its request', { ...outcome('undecided'), ...timedOut }, stoppedBy(timedOut), 0],
  [
    'no other error',
    { ...outcome('undecided'), ...timedOut },
    stoppedBy({ ...timedOut, error: 'NOT_CONTROLLER' }),
    2,
  ],
  ['no error that it does not name', outcome('undecided', 'a/b'), stoppedBy(timedOut), 2],
  ['in a generated test', row('FET-004', 'a/c'), generated('p/a', fails), 0],
  ['no other requirement of a generated test', row('FET-005'), generated('p/a', fails), 1],
  ['no loss of another generated case', rowOfLoss('FET-004', 'p/b'), generated('p/a', loses), 1],
  ['a loss of its generated case', rowOfLoss('FET-004', 'p/a[h=1]'), generated('p/a', loses, { h: 2 }), 0],
  ['a loss that the test also sees itself', rowOfLoss('ACK-002'), result('a/b', { ...loses, ...lost }), 0],
  ['no loss that only the test itself sees', rowOfLoss('ACK-002'), result('a/b', loses), 1],
  [
    'no loss under the requirement of the test',
    rowOfLoss('FET-004'),
    result('a/b', { ...loses, ...lost }),
    1,
  ],
  ['no wrong answer before a loss', rowOfLoss('ACK-002'), result('a/b', { ...fails, ...lost }), 1],
  [
    'no lost records beside a lost commit',
    rowOfLoss('ACK-004'),
    result('a/b', { ...loses, 'ACK-004': 'lost' }),
    1,
  ],
  ['a wrong offset in the partition of a loss', rowOfLoss('ACK-002'), wrongOffsetIn('lost', true), 0],
  ['no wrong offset in another partition', rowOfLoss('ACK-002'), wrongOffsetIn('kept', true), 1],
  ['no wrong offset before the fault', rowOfLoss('ACK-002'), wrongOffsetIn('lost', false), 1],
  ['no crash by a requirement', row('META-002'), crash('a/b'), 1],
  ['a crash of its test', outcome('crash', 'a/b'), crash('a/b'), 0],
  ['no crash of another generated case', outcome('crash', 'a/b'), crash('p/a', { isDrawn: true }), 1],
  ['no inconclusive test by a requirement', row('META-002'), inconclusive('a/b'), 2],
  ['an inconclusive test', outcome('undecided', 'a/b'), inconclusive('a/b'), 0],
  ['no undecided answer beside it', row('FET-004', 'a/b'), result('a/b', fails, openAnswer), 2],
  ['a wrong answer in any test', row('PRD-009', 'a/c'), result('a/b', passes, openAnswer), 0],
  ['no wrong answer as undecided', outcome('undecided'), result('a/b', passes, openAnswer), 2],
  [
    'a wrong answer as undecided in version 1',
    ofVersion1(outcome('undecided', 'a/b')),
    times(3, result('a/b', passes, openAnswer)),
    0,
  ],
  ['no unread data beside it', row('FET-004', 'a/b'), result('a/b', fails, unread), 2],
  ['no unread data as undecided', outcome('undecided'), { ...inconclusive('a/b'), ...unread }, 2],
  [
    'unread data',
    outcome('unread', 'a/b'),
    asUnread({ ...result('a/b', passes), ...unread }, 'no leader'),
    0,
  ],
  ['two passes', row('FET-004', 'a/b'), times(2, result('a/b', passes)), 0],
  ['no three passes', row('FET-004', 'a/b'), times(3, result('a/b', passes)), 3],
  [
    'three passes if it is intermittent',
    { ...row('FET-004', 'a/b'), intermittent: true },
    times(3, result('a/b', passes)),
    0,
  ],
])('a row covers %s', (_, listed, now, exitCode) => expect(exitCodeOf(listing(listed), now)).toBe(exitCode));

test('a fix shows beside a failure of the same test that is still listed', () => {
  const baseline = listing(row('FET-004', 'a/b'), row('FET-005', 'a/b'));
  const half = result('a/b', { ...passes, 'FET-005': false });
  expect([repetitionsOf(half, headerOf(baseline)), exitCodeOf(baseline, half)]).toEqual([2, 0]);
  expect(exitCodeOf(baseline, times(3, half))).toBe(3);
  expect(exitCodeOf(baseline, times(3, half), result('a/c', fails))).toBe(1);
});

test('only a row that seems fixed has its test repeated, and a listed failure needs no retry', () => {
  const baseline = listing(row('FET-004', 'a/b', 'p/a'));
  const results = [
    result('a/b', passes),
    result('a/b', fails),
    result('a/c', fails),
    generated('p/a', passes),
  ];
  expect(results.map((each) => repetitionsOf(each, headerOf(baseline)))).toEqual([2, 0, 0, 0]);
  expect(results.map((each) => isListed(each, headerOf(baseline)))).toEqual([false, true, false, false]);
});

test('a test that no longer runs leaves the run undecided, unless one of the recorded runs has skipped it', () => {
  const skipped = ended({ kind: 'untestable', cause: 'declined', reason: 'no session' }, { id: 'a/b' });
  const [ran, other] = [result('a/b', passes), result('a/c', passes)];
  const afterRuns = (...runs) =>
    exitCodeOf({ ...emptyBaseline, tested: testedAfter([], runs) }, skipped, other);
  expect([afterRuns(ran, ran), afterRuns(ran, skipped), afterRuns(skipped), afterRuns(other)]).toEqual([
    2, 0, 0, 0,
  ]);
});

test('the comparison counts requirements, and has one line for each change', () => {
  const baseline = listing(row('FET-004', 'a/b', 'p/a'), row('FET-005', 'a/c'), row('FET-006', 'a/d'), {
    ...row('PRD-002', 'a/e'),
    intermittent: true,
  });
  const results = [
    times(3, result('a/b', passes)),
    generated('p/a', passes),
    result('a/c', { 'FET-005': false, 'PRD-009': false }),
    result('a/e', { 'PRD-002': true }),
    inconclusive('a/f'),
  ];
  expect(comparisonText(reportOf(baseline, results)).split('\n')).toEqual([
    'Compared with b.yaml: 1 fixed, 1 still failing, 1 newly failing, 3 not tested',
    expect.stringMatching(/^ {2}fixed +FET-004 \w.* \(a\/b\)$/),
    expect.stringMatching(/^ {2}newly failing +PRD-009 \w.* \(a\/c\)$/),
    '  not tested     FET-006 (a/d): the test did not run',
    '  not tested     PRD-002 (a/e): the test passed, but that may be chance',
    '  not tested     a/f: no topic',
    '',
  ]);
});

describe('an update', () => {
  const updated = (baseline, results, more = {}) =>
    linesOf(changed(baseline, { results, exists: (id) => id !== 'a/gone', reason: 'new', ...more }));
  const recorded = (...names) => ({ ...row(...names), harm: 'wrong-state' });
  const [b, c] = ['a/b', 'a/c'].map((id) => (holds) => result(id, holds));

  test.each([
    ['a steady failure', [b(fails), b(fails), c(passes)], ['FET-004 (wrong-state)  a/b']],
    [
      'one that comes and goes in one test',
      [b(fails), b(passes), c(fails), c(fails)],
      ['FET-004 (wrong-state)  a/b (intermittent)', 'FET-004 (wrong-state)  a/c (intermittent)'],
    ],
    [
      'one that does so in two',
      [b(loses), b(passes), c(passes), c(loses)],
      ['FET-004 (lost)  all tests (intermittent)'],
    ],
    [
      'one that generated tests meet by chance',
      ['p/a', 'p/b'].flatMap((id) => [generated(id, fails), generated(id, passes)]),
      ['FET-004 (wrong-state)  p/a', 'FET-004 (wrong-state)  p/b'],
    ],
    [
      'a loss in two tests of one generated case',
      [1, 2].flatMap((h) => [generated('p/a', loses, { h }), generated('p/a', passes, { h })]),
      [
        'FET-004 (lost after random faults)  p/a[h=1] (intermittent)',
        'FET-004 (lost after random faults)  p/a[h=2] (intermittent)',
      ],
    ],
    [
      'a test that was once inconclusive',
      [b(passes), inconclusive('a/b')],
      ['undecided  a/b (intermittent)'],
    ],
    [
      'no row for all tests that names no cause',
      [b(passes), inconclusive('a/b'), c(passes), inconclusive('a/c')],
      ['undecided  a/b (intermittent)', 'undecided  a/c (intermittent)'],
    ],
    [
      'an error in the setup of one test, which may hit any other one next',
      [b(passes), stoppedBy(timedOut)],
      ['undecided (CreateTopics REQUEST_TIMED_OUT)  all tests (intermittent)'],
    ],
    [
      'each harm and each fault',
      [c({ ...fails, 'FET-005': 'lost' }), lostAfter('kill')],
      ['ACK-002 (lost after kill)  a/b', 'FET-004 (wrong-state)  a/c', 'FET-005 (lost)  a/c'],
    ],
    [
      'a wrong answer once, however many tests see it',
      ['a/b', 'a/c'].map((id) => result(id, passes, openAnswer)),
      ['PRD-009 (undecided)  a/b'],
    ],
    [
      'no test that only sees the violation of another one',
      [result('a/b', passes, openAnswer), c({ 'PRD-009': false })],
      ['PRD-009 (wrong-state)  a/c'],
    ],
    [
      'no warning',
      [
        result('a/b', passes, { gaps: [{ ...openAnswer.gaps[0], requirements: ['FET-020'] }] }),
        c({ 'FET-020': false }),
      ],
      [],
    ],
    [
      'a crash with its suspects',
      [crash('a/b', { ending: { cause: 'node-gone', suspects: ['a/b', 'a/c'] } })],
      ['crash  a/b (intermittent)', 'crash  a/c (intermittent)'],
    ],
  ])('records %s, and then accepts each of its runs', (_, results, lines) => {
    const baseline = changed(emptyBaseline, { results, exists: () => true, reason: 'new' });
    expect(linesOf(baseline)).toEqual(lines);
    expect(results.map((each) => exitCodeOf(baseline, each))).toEqual(results.map(() => 0));
    expect(updated(baseline, results)).toEqual(lines);
  });

  test('keeps reasons, rows without tests and tests that did not run, and removes the rest', () => {
    const before = listing({ api: 'DeleteRecords' }, recorded('FET-004', 'a/b', 'a/d', 'a/gone'));
    const results = [b(passes), c(fails), result('a/e', { 'DRC-001': false })];
    expect(changed(before, { results, exists: (id) => id !== 'a/gone', reason: 'new' })).toEqual(
      listing({ api: 'DeleteRecords' }, recorded('FET-004', 'a/c', 'a/d')),
    );
    expect(updated(before, results, { reason: undefined })).toEqual([
      'DeleteRecords  all tests',
      'FET-004 (wrong-state)  a/d',
    ]);
  });

  test('gives a row of version 1 the problems that its tests show, with its reason', () => {
    const before = listing(ofVersion1(row('FET-004', 'a/b', 'a/d')), ofVersion1(outcome('undecided', 'a/c')));
    const results = [b({ ...fails, 'PRD-009': false }), result('a/c', passes, openAnswer)];
    expect(changed(before, { results, exists: () => true, reason: 'new' })).toEqual(
      listing(ofVersion1(row('FET-004', 'a/d')), recorded('FET-004', 'a/b'), {
        ...recorded('PRD-009', 'a/b'),
        reason: 'new',
      }),
    );
  });

  test('does not take a test for tested that has ended in its setup', () => {
    const refused = ended({
      kind: 'unexpected',
      diagnosis: 'error-answer',
      requirement: 'PIPE-011',
      message: 'x',
    });
    expect([refused, inconclusive('a/b'), b(fails)].map((each) => testedAfter([], [each]))).toEqual([
      [],
      [],
      ['a/b'],
    ]);
  });

  test('notes the parts that a listed test leaves out, so that only a further one hides a fix', () => {
    const leaving = (count, holds) =>
      result('a/b', holds, {
        gaps: Array.from({ length: count }, (_, at) => ({
          cause: 'not-offered',
          text: `${at}`,
          requirements: [],
        })),
      });
    const baseline = changed(emptyBaseline, {
      results: [leaving(1, fails)],
      exists: () => true,
      reason: 'r',
    });
    expect([1, 2].map((count) => exitCodeOf(baseline, times(3, leaving(count, passes))))).toEqual([3, 0]);
  });

  test('removes a generated test after three passes, or when prune finds its requirement nowhere', () => {
    const [before, pass] = [listing(recorded('FET-004', 'p/a')), generated('p/a', passes)];
    expect(updated(before, [pass])).toEqual(['FET-004 (wrong-state)  p/a']);
    expect(updated(before, [pass, c(fails)], { reason: undefined })).toEqual(['FET-004 (wrong-state)  p/a']);
    expect([updated(before, [pass, pass, pass]), updated(before, [pass], { reason: undefined })]).toEqual([
      [],
      [],
    ]);
  });

  test('notes whose records the restart loses, unless they differ between runs or are many', () => {
    const restart = (...writers) => result('restart/after-tests', { 'ACK-002': 'lost' }, { writers });
    const record = (baseline, ...results) => changed(baseline, { results, exists: () => true, reason: 'r' });
    const exitCodesOf = (baseline) =>
      [restart('a/b[v=2]'), restart('a/b', 'a/z')].map((each) => exitCodeOf(baseline, each, c(passes)));

    const narrow = record(emptyBaseline, restart('a/b[v=1]'), restart('a/b[v=1]'));
    expect(linesOf(narrow)).toEqual(['ACK-002 (lost)  restart/after-tests (the records of a/b)']);
    expect(exitCodesOf(narrow)).toEqual([0, 1]);
    expect(exitCodesOf(record(narrow, restart('a/z')))).toEqual([0, 0]);

    const wide = record(emptyBaseline, restart('a/b'), restart('a/c'));
    const many = record(emptyBaseline, restart(...Array.from({ length: 11 }, (_, at) => `a/${at}`)));
    for (const baseline of [wide, many, record(wide, restart('a/b'))]) {
      expect(linesOf(baseline)).toEqual(['ACK-002 (lost)  restart/after-tests (the records of all tests)']);
      expect(exitCodesOf(baseline)).toEqual([0, 0]);
    }
  });

  test('with --intermittent takes the baseline for a further run', () => {
    const before = { ...listing(recorded('FET-004', 'a/b')), tested: ['a/b', 'a/c'] };
    const afterRuns = (...results) => updated(before, results, { intermittent: true });
    expect(afterRuns(b(fails), c(passes))).toEqual(['FET-004 (wrong-state)  a/b']);
    expect(afterRuns(b(passes))).toEqual(['FET-004 (wrong-state)  a/b (intermittent)']);
    expect(afterRuns(b(passes), c(fails))).toEqual(['FET-004 (wrong-state)  all tests (intermittent)']);
  });
});

describe('with drawn results and rows', () => {
  const ids = ['FET-004', 'FET-005', 'PRD-009', 'ACK-002'];
  const names = ['a/b', 'a/c', 'p/a', 'p/b'];
  const resultIn = (name) =>
    fc
      .record({
        holds: fc.dictionary(fc.constantFrom(...ids), fc.constantFrom(true, true, false, 'lost'), {
          minKeys: 1,
        }),
        ending: fc.constantFrom(undefined, undefined, undefined, undefined, crash, inconclusive),
        more: fc.constantFrom({}, {}, {}, openAnswer, unread),
        attempts: fc.constantFrom(1, 3),
      })
      .map(({ holds, ending, more, attempts }) => ({
        ...times(attempts, ending ? ending(name) : result(name, holds)),
        ...more,
        ...(name.startsWith('p/') && { isDrawn: true }),
      }));
  const run = fc.subarray(names, { minLength: 1 }).chain((some) => fc.tuple(...some.map(resultIn)));
  const rowOf = (id) =>
    fc.tuple(fc.subarray(names), fc.boolean()).map(([cases, intermittent]) => ({
      ...(ids.includes(id) ? row(id, ...cases) : outcome(id, ...cases)),
      intermittent,
    }));
  const anyRow = fc.constantFrom(...ids, 'crash', 'undecided', 'unread').chain(rowOf);

  test('an empty baseline gives the same exit code as none', async () => {
    const seen = new Set();
    const property = fc.property(run, (results) => {
      seen.add(exitCodeOf(undefined, ...results));
      expect(exitCodeOf(emptyBaseline, ...results)).toBe(exitCodeOf(undefined, ...results));
    });
    await fc.assert(property, { numRuns: 150 });
    expect(seen).toEqual(new Set([0, 1, 2]));
  });

  test('a row for one requirement never changes the outcome for another', async () => {
    const property = fc.property(
      run,
      fc.array(anyRow, { maxLength: 4 }),
      rowOf('FET-004'),
      (results, rows, added) => {
        const [without, withRow] = [listing(...rows), listing(...rows, added)];
        const ofOthers = (baseline) =>
          baselineChanges(baseline, reportOf(baseline, results).cases).filter(({ id }) => id !== 'FET-004');
        expect(ofOthers(withRow)).toEqual(ofOthers(without));

        const exitCode = exitCodeOf(withRow, ...results);
        if (ofOthers(withRow).some(({ state }) => state === 'newly failing')) expect(exitCode).toBe(1);
        const isOpen = (each) =>
          openProblemsOf(withBaseline(without, each)).some(({ kind }) => kind === 'unread');
        if (results.some(isOpen)) expect([1, 2]).toContain(exitCode);
      },
    );
    await fc.assert(property, { numRuns: 200 });
  });
});
