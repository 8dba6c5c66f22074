/**
 * Goal    a retry clears only what `ResponseClass` in retry-rule.ts says, and no attempt is dropped.
 * Method  each kind of answer under each observation, followed by a pass; then sequences of attempts.
 */
import { describe, expect, test } from 'vitest';
import { RunResults } from '../../runner/execution/results/run-results.ts';
import { checked, ended } from '../../runner/testing/made-results.ts';
import { attemptsOf } from '../attempts.ts';
import { needsRetry, resultAcrossRuns, resultOf } from './result-of.ts';

const pass = checked((check) => check('LOG-012', 1).equals(1));
const cut = (diagnosis) => ({ kind: 'unexpected', diagnosis, message: 'x' });
const gone = (how) => ({ kind: 'gone', how, message: 'x' });
const open = (cause) => ({ kind: 'inconclusive', cause, reason: 'x' });
const tooRare = ended({ kind: 'untestable', cause: 'too-little-evidence', reason: 'x' });
const from = (api, more) => ({ exchange: { api, version: 4, ...more } });
const value = (...exchange) => checked((check) => check('META-014', 'a').equals('b'), from(...exchange));
const leader = checked((check) => check('META-014', 1, 'x', 'cluster-state').equals(2));
const error = (code, wanted, api = 'Produce') =>
  checked((check) => check('LOG-012', code).isError(wanted), from(api));
const codes = (actual, more) =>
  checked((check) => check('TOP-048', actual, 'x', 'error').equals([44]), from('CreateTopics', more));
const log = (actual) =>
  checked((check) => check('LOG-012', actual, 'x', 'log').equals(['a', 'b']), from('Fetch'));
const offset = (actual, api) => checked((check) => check('FET-009', actual).equals(2n), from(api));

const data = (more) => ({ isLogChecked: true, checks: [], evidence: [], gaps: [], ...more });
const observations = {
  nothing: { data: data() },
  'a shared fault': { data: data(), hasSharedFault: true },
  'an election, without a read': { disturbance: 'x' },
  'an election': { disturbance: 'x', data: data() },
};
const numbered = (attempts) =>
  attempts.map((each, at) => ({ mayDiffer: true, ...each, own: { ...each.own, attempt: at + 1 } }));

const [always, never] = [Object.keys(observations), []];
const [ofCluster, ofLog] = [always.slice(1), always.slice(3)];

describe.each([
  ['silence', ended(cut('no-answer')), always],
  ['a closed connection', ended(cut('closed')), always],
  ['a silent broker', ended(gone('timeout')), always],
  ['a slow response', checked((check) => check('FET-008', 9, 'x', 'duration').atMost(5)), always],
  ['a retriable error', error(6, 'NONE'), always],
  ['an expired member', error(25, 'NONE', 'Heartbeat'), always],
  ['the empty value of a failed response', value('SyncGroup', { error: 'REBALANCE_IN_PROGRESS' }), always],
  ['no error codes for want of a response', codes([], { isUnanswered: true }), always],
  ['no error codes in a response', codes([]), never],
  ['other error codes before a missing response', codes([87], { isUnanswered: true }), never],
  ['another leader', leader, ofCluster],
  ['other members', checked((check) => check('GRP-022', { members: 1 }).equals({ members: 2 })), ofCluster],
  ['a value that only looks like a leader', value('Metadata', { fieldName: 'leaderId' }), never],
  ['another value of JoinGroup', value('JoinGroup'), never],
  ['a follower that has become the leader', error(0, 'NOT_LEADER_OR_FOLLOWER'), ofCluster],
  ['fewer records', log(['a']), ofLog],
  ['a lower offset', offset(1n, 'ListOffsets'), ofLog],
  ['an unknown topic', error(3, 'NONE'), ofLog],
  ['a higher offset', offset(3n, 'Produce'), never],
  ['a lower committed offset', offset(-1n, 'OffsetFetch'), never],
  ['an offset out of range', error(1, 'NONE', 'Fetch'), never],
  ['another record', log(['a', 'c']), never],
  ['a repeated record', log(['a', 'b', 'b']), never],
  ['another value in a Fetch', value('Fetch'), never],
  ['another assignment', value('SyncGroup'), never],
  ['another field of Metadata', value('Metadata', { fieldName: 'topicId' }), never],
  ['an error that is not retriable', error(87, 'NONE'), never],
  ['a fenced write that is accepted', error(0, 'INVALID_PRODUCER_EPOCH'), never],
  ['unreadable bytes', ended(cut('undecodable')), never],
  ['a crash', ended(gone('crash')), never],
])('%s', (_, own, clearedAfter) => {
  test.each(always)('beside %s, and then a pass', (name) => {
    const result = resultOf(numbered([{ own, ...observations[name] }, { own: pass }]));
    expect(result.verdict).toBe(clearedAfter.includes(name) ? 'pass' : own.verdict);
    expect(attemptsOf(result).map(({ attempt }) => attempt)).toEqual([1, 2]);
  });

  test.each(always)('beside %s, --continue decides only an open attempt', (name) => {
    const attempts = numbered([{ own, ...observations[name] }, { own: pass }]);
    const earlier = resultOf(attempts.slice(0, 1));
    const wanted = earlier.verdict === 'inconclusive' ? resultOf(attempts) : earlier;
    expect(resultAcrossRuns(earlier, pass).verdict).toBe(wanted.verdict);
  });

  test('fails if the retry shows it too, and --continue does not clear that', () => {
    const attempt = { own, ...observations['an election'] };
    const result = resultOf(numbered([attempt, attempt]));
    expect([result.verdict, resultAcrossRuns(result, pass).verdict]).toEqual([own.verdict, own.verdict]);
  });
});

const silent = { own: ended(cut('no-answer')) };
const moved = { own: leader, disturbance: 'x' };
const unread = { own: log(['a']), disturbance: 'x', data: data({ whyUnread: 'x' }) };
const besideCrash = (own) => ({ own, sharedEnd: { cases: [], likeliest: 'a/c', repetition: 'none' } });
const crashAfter = (act) => checked(act, { ending: gone('crash') });

test.each([
  ['one missing answer', [silent], 'inconclusive, again'],
  ['two different missing answers', [silent, { own: error(6, 'NONE') }], 'fail'],
  ['a missing answer where a retry cannot differ', [{ ...silent, mayDiffer: false }], 'fail'],
  ['a missing answer and no topic', [silent, { own: ended(open('no-topic')) }], 'inconclusive, again'],
  ['a missing answer before and after no topic', [silent, { own: ended(open('no-topic')) }, silent], 'fail'],
  ['an election and a missing answer', [moved, silent], 'inconclusive, again'],
  ['three unrelated failures', [moved, silent, { ...unread, data: data() }], 'inconclusive'],
  ['an election and the same failure without one', [moved, { own: moved.own }], 'fail'],
  ['fewer records in a log that cannot be read, and a pass', [unread, { own: pass }], 'inconclusive'],
  ['unread data and a pass', [{ ...unread, own: pass }, { own: pass }], 'inconclusive'],
  ['no topic', [{ own: ended(open('no-topic')) }], 'inconclusive, again'],
  ['no topic and a pass', [{ own: ended(open('no-topic')) }, { own: pass }], 'pass'],
  ['a condition that was too rare', [{ own: tooRare }], 'untestable, again'],
  ['a condition that was too rare twice', [{ own: tooRare }, { own: tooRare }], 'untestable'],
  ['a condition that was too rare, and a pass', [{ own: tooRare }, { own: pass }], 'pass'],
  [
    'a condition that was too rare, and a wrong value',
    [{ own: tooRare }, { own: value('Metadata') }],
    'fail',
  ],
  ['unusable answers and a pass', [{ own: ended(open('unusable-answers')) }, { own: pass }], 'inconclusive'],
  ['the crash of another case and a pass', [besideCrash(ended(gone('crash'))), { own: pass }], 'pass'],
  [
    'a wrong value before the crash of another case, and a pass',
    [besideCrash(crashAfter((check) => check('META-014', 'a').equals('b'))), { own: pass }],
    'fail',
  ],
])('the result after %s', (_, facts, wanted) => {
  const attempts = numbered(facts);
  expect(`${resultOf(attempts).verdict}${needsRetry(attempts) ? ', again' : ''}`).toBe(wanted);
});

test('a loss counts beside a crash in another attempt', () => {
  const { verdict, checks } = resultOf(numbered([{ own: log([]) }, { own: ended(gone('crash')) }]));
  expect([verdict, checks]).toMatchObject(['crash', [{ verdict: 'fail', consequence: 'lost' }]]);
});

test('a failed attempt is reported if the run ends before its retry', () => {
  const record = new RunResults({ cases: [], subject: {}, listener: { judged: () => undefined } });
  const named = (caseId, facts) => ({ ...facts, mayDiffer: true, own: { ...facts.own, caseId } });
  const dismissed = { own: ended(open('dismissed')) };
  for (const facts of [named('a/b', { own: log([]) }), named('a/c', moved), named('a/d', dismissed)])
    record.add(facts.own, facts);
  record.close();
  expect(record.judged.map(({ verdict }) => verdict)).toEqual(['fail', 'inconclusive']);
});

test('a loss is kept behind many other failures of its requirement', () => {
  const { checks } = checked((check) => {
    for (let count = 0; count < 30; count++) check('LOG-012', 6).isError('NONE');
    check('LOG-012', [], 'x', 'log').equals(['a']);
  });
  expect(checks.at(-1).consequence).toBe('lost');
});

test('unreadable records of one attempt stay beside the lost ones of another', () => {
  const lost = (key) => checked((check) => check('ACK-002', 1, 'x', { consequence: 'lost', key }).equals(0));
  const { checks } = resultOf(numbered([{ own: lost('unreadable') }, { own: lost('replaced') }]));
  expect(checks.map(({ key }) => key).sort()).toEqual(['replaced', 'unreadable']);
});
