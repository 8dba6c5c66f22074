/**
 * Goal    the list of what is wrong shows one entry for each cause, ranked by trigger and consequence, and
 *         each failure comes with a command that repeats it where ktck runs.
 * Method  results made here, with the checks that young brokers have failed.
 */

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clausesOf } from '../../spec/requirements/clauses.ts';
import { requirements } from '../../spec/requirements/index.ts';
import type { Header, Summary } from '../judging/report.ts';
import { afterSharedEnd } from '../judging/verdict/crashes.ts';
import { repeatCommand, runCommand } from '../runner/command-line.ts';
import { checked, ended } from '../runner/testing/made-results.ts';
import { entriesOf } from './entries.ts';
import { linesOf } from './entry-text.ts';
import { notRunNotice } from './not-run.ts';
import { entriesText } from './terminal-failures.ts';

const screen = { write: () => undefined, isTTY: false, colour: false, columns: 80 };

const differs = (req, actual, expected, meaning, more) =>
  checked((check) => check(req, actual, 'x', meaning).equals(expected), more);
const refuses = (req, code, name, more) => checked((check) => check(req, code, 'x').isError(name), more);
const exchange = (api, version, more = {}) => ({ exchange: { api, version, ...more } });
const cutShort = (req, diagnosis, more) =>
  ended({ kind: 'unexpected', diagnosis, message: 'x' }, { id: `a/${req}`, checks: [req], ...more });
const crash = (id, more, exit) => ended({ kind: 'gone', how: 'crash', message: id, exit }, { id, ...more });
const many = (each) => Array.from({ length: 12 }, (_, at) => ({ ...each, caseId: `a/${at}` }));

const entriesFor = (...cases) => entriesOf({ cases });
const order = (...cases) => entriesFor(...cases).map(({ requirement, title }) => requirement ?? title);
const lines = (result) =>
  Object.values(linesOf(entriesFor(result)[0]))
    .flat()
    .map(({ label, text }) => `${label}: ${text}`);

const record = (offset, value = 'a', key = null) => ({ offset: BigInt(offset), key, value });
const silentMember = refuses('GRP-007.1', 0, 'REBALANCE_IN_PROGRESS');
const duplicate = differs('IDM-001', ['a', 'a'], ['a'], 'log');
const unchecked = differs('VAL-019', [2n, 2n], [2n, 3n], 'records');
const otherCode = refuses('TXN-003', 90, 'INVALID_PRODUCER_EPOCH');
const sideField = differs('LOF-002', [0, 0n, -2n], [0, 0n, -1n], ['error', 'offset', 'detail']);
const inLog = (req, log) => checked((check) => check(req, new Map(log), 'x').containsRecords([record(3)]));

test('a crash after the loss of a node is not blamed on an invalid request of the same case', () => {
  const triggers = [false, true].map(
    (isAfterFault) =>
      ended({ kind: 'gone', how: 'crash', message: 'x' }, { checks: ['TOP-006', 'GUA-080'], isAfterFault })
        .ending?.trigger,
  );
  expect(triggers).toEqual(['invalid', 'node-loss']);
});

test('ranks wrong data first, and ordinary traffic above faults, invalid input and harmless differences, however often they fail', () => {
  const all = [...Array(9).fill(otherCode), sideField, ...Array(5).fill(unchecked), duplicate, silentMember];
  expect(order(...all)).toEqual(['IDM-001', 'GRP-007', 'VAL-019', 'LOF-002', 'TXN-003']);
});

test('lost and wrong records come before broken clients', () => {
  const clients = [
    { client: 'kafka-python 3.0', feature: 'groups', state: 'breaks', requirement: 'WIRE-022' },
  ];
  const cases = [silentMember, differs('GUA-019', ['x'], [], 'records'), inLog('GUA-014', [])];
  const all = entriesOf({ cases, summary: { clients } });
  expect(all.map(({ requirement }) => requirement)).toEqual(['GUA-014', 'GUA-019', 'WIRE-022', 'GRP-007']);
});

test.each([
  ['lost', inLog('GUA-012', [[3n, 'other']])],
  ['offset', inLog('GUA-012', [[0n, 'a']])],
  ['records', differs('PRD-009', [record(0, 'a', 'key')], [record(0)], 'log')],
  ['detail', differs('PRD-009', [record(0)], [record(0), record(1, 'b')])],
  ['kept', differs('CMP-001', [0n, 1n], [1n], 'cleaned-log')],
  ['lost', differs('CMP-001', [0n], [1n], 'cleaned-log')],
  ['lost', differs('RET-001', 3n, 2n, 'log-start')],
  ['timing', differs('FET-007', 'answer', 'timeout')],
  ['error', differs('LOF-001', { errorCode: 3, offset: -1n }, { errorCode: 0, offset: 2n })],
  ['offset', differs('FET-009', [1, 0n], [1, -1n], 'error')],
  ['offset', differs('LOF-002', [5n, 5n], [-1n, 0n], ['detail'])],
  ['offset', differs('GOF-001', undefined, { offset: 5n })],
  ['code', otherCode],
])('the consequence is %s (%#)', (consequence, result) => {
  expect(entriesFor(result)[0].consequence).toBe(consequence);
});

test('shows the worst check of a requirement, and where long lists differ', () => {
  const log = Array.from({ length: 80 }, (_, at) => record(at, `v${at}`));
  const both = checked((check) => {
    check('TXN-004', 0n, 'last stable offset').equals(2n);
    check('TXN-004', log.with(63, record(63, 'x')), 'committed records').equals(log);
  });
  expect(entriesFor(both)[0].found).toBe(
    'committed records: 1 missing, 1 unexpected; value of record 63 is "x", expected "v63"',
  );
});

test('says what differs, what was sent and came back, the rule and its reason', () => {
  const error = 'MEMBER_ID_REQUIRED';
  const seen = {
    request: '{groupId: "g"}',
    response: '{…}',
    field: `errorCode: ${error}`,
    error,
    errorMessage: 'no id',
  };
  expect(lines(differs('GRP-004', [79, -1], [0, -1], ['error'], exchange('JoinGroup', 5, seen)))).toEqual([
    'Found: x: errorCode is MEMBER_ID_REQUIRED, expected NONE',
    'Sent: JoinGroup v5 {groupId: "g"}',
    'Received: errorCode: MEMBER_ID_REQUIRED in {…}',
    'Message: no id',
    expect.stringMatching(/^Rule: .*MUST/),
    `Why: ${requirements['GRP-004'].why}`,
  ]);
});

test('quotes the clause that failed, and all clauses if the check names none', () => {
  const quoted = (req) => entriesFor(refuses(req, 25, 'NONE'))[0].rule.match(/MUST (be removed|stay)/g);
  expect(['GRP-007.2', 'GRP-007'].map(quoted)).toEqual([['MUST stay'], ['MUST be removed', 'MUST stay']]);
});

test('lists a failure under the requirement that defines its wrong value, unless it is worse', () => {
  const definedBy = (result) => ({
    ...result,
    checks: result.checks.map((check) => ({ ...check, followsFrom: 'PRD-007' })),
  });
  const [moved, lost] = [inLog('GUA-012', [[0n, 'a']]), inLog('GUA-012', [])];
  const baseOffset = differs('PRD-007', 0n, 3n);
  expect(order(moved, baseOffset).sort()).toEqual(['GUA-012', 'PRD-007']);
  expect(entriesFor(definedBy(moved), baseOffset)).toMatchObject([
    { requirement: 'PRD-007', followers: ['GUA-012'] },
  ]);
  expect(order(definedBy(lost), baseOffset)).toEqual(['GUA-012', 'PRD-007']);
});

test('each clause that a check names exists', () => {
  const cwd = join(import.meta.dirname, '..');
  const named = globSync('**/*.ts', { cwd }).flatMap((path) => [
    ...readFileSync(join(cwd, path), 'utf8').matchAll(/'([A-Z]+-\d{3})\.(\d)'/g),
  ]);
  expect(named.length).toBeGreaterThan(500);
  expect(
    named.filter(([, id, clause]) => !clausesOf(requirements[id])[clause - 1]).map(([text]) => text),
  ).toEqual([]);
});

test('requests that are not answered are one cause for all requirements and versions', () => {
  const closed = (req, version) => cutShort(req, 'closed', exchange('Fetch', version));
  expect(entriesFor(closed('FET-001', 4), closed('FET-003', 5))).toMatchObject([
    {
      title: 'the connection was closed instead of answering Fetch',
      failures: 2,
      hint: 'Answer Fetch instead of closing the connection, or do not advertise this version.',
    },
  ]);
});

test('closed connections of different APIs have their own entries', () => {
  const closed = ['Fetch', 'DescribeConfigs'].map((api) => cutShort('PIPE-011', 'closed', exchange(api, 4)));
  expect(entriesFor(...closed).map(({ failures }) => failures)).toEqual([1, 1]);
});

test('a cause that blocks many cases is shown once, with the message of the broker', () => {
  const seen = exchange('CreateTopics', 7, {
    error: 'INVALID_TOPIC_EXCEPTION',
    errorMessage: 'partitions must be positive',
  });
  const blocked = many(ended({ kind: 'inconclusive', cause: 'no-topic', reason: 'x' }, seen));
  const text = entriesText(entriesFor(silentMember, ...blocked), screen);
  expect(text).toMatch(
    /^ 1\) GRP-007.* 2\) inconclusive: CreateTopics is answered with INVALID_TOPIC_EXCEPTION.*partitions must be positive.*--topic.*and 11 more tests/s,
  );
  expect(text.split('\n').filter((line) => line.startsWith('    ') && line.length > 80)).toEqual([]);
});

test('a harmless cause or a time limit does not come first for the cases that it keeps from a verdict', () => {
  const lacking = ended({
    kind: 'unexpected',
    diagnosis: 'missing-partition',
    message: 'x',
    consequence: 'detail',
  });
  const late = ended({ kind: 'inconclusive', cause: 'time-limit', reason: 'x' });
  expect(order(...many(lacking), ...many(late), silentMember)[0]).toBe('GRP-007');
});

test('what needs a rare or an invalid request comes after a duplicate that a retry causes', () => {
  const rare = differs('FET-004', 0, 61, { trigger: 'fault' });
  const negative = refuses('FET-001', 0, 'OFFSET_OUT_OF_RANGE', { trigger: 'invalid' });
  const crashed = crash('produce/b', { checks: ['PRD-007', 'PRD-013'] });
  expect(order(negative, crashed, rare, duplicate)).toEqual(['IDM-001', 'produce/b', 'FET-004', 'FET-001']);
});

test('a crash that no case causes alone needs a race', () => {
  const raced = afterSharedEnd(crash('a/b'), { cases: ['a/b'], likeliest: 'a/b', repetition: 'survived' });
  expect([crash('a/b'), raced].map((each) => entriesFor(each)[0].trigger)).toEqual(['ordinary', 'fault']);
});

test('crashes with the same exit are one cause', () => {
  const exit = 'ended with code 2 (panic: no such key)';
  expect(entriesFor(crash('fetch/a', {}, exit), crash('produce/b', {}, exit))).toMatchObject([
    { failures: 2, title: expect.stringContaining(exit) },
  ]);
});

test('what breaks an emulated client comes first, unless the loss of a node does harm', () => {
  const cell = (client, feature, state, ...lacks) => ({
    client,
    feature,
    state,
    lacks,
    cause: `${lacks} is not advertised`,
  });
  const clients = [
    cell('kafka-python 3.0', 'produce', 'breaks', 'InitProducerId'),
    cell('kafka-python 3.0', 'idempotence', 'not offered', 'InitProducerId'),
    cell('kafka-python 3.0', 'transactions', 'not offered', 'InitProducerId', 'AddPartitionsToTxn', 'EndTxn'),
  ];
  const [first] = entriesOf({ cases: [silentMember], summary: { clients } });
  expect(linesOf(first).explanation.map(({ text }) => text)).toEqual([
    'Advertise and serve InitProducerId.',
    'produce for kafka-python 3.0',
  ]);

  const stall = refuses('GUA-008', 15, 'NONE');
  const afterLoss = entriesOf({ cases: [silentMember, stall], summary: { clients } });
  expect(afterLoss.map(({ requirement }) => requirement)).toEqual(['GUA-008', undefined, 'GRP-007']);
});

test('the printed command repeats the case in a clone with the options of the run', () => {
  const argv = ['run', 'tcp:[::1]:9092', '--subject', 'my file.yaml', '--allow-remote=b', '--strict'];
  expect(repeatCommand("ktck run tcp:[::1]:9092 --select 'a/b[version=1]'", argv)).toBe(
    "npm run ktck -- run tcp:[::1]:9092 --select 'a/b[version=1]' --subject 'my file.yaml' --allow-remote=b --out .ktck/repeat",
  );
  expect(runCommand(argv)).toContain("--subject 'my file.yaml'");
});

test('counts the cases that did not run, with reason and next step', () => {
  const reason = 'the subject ended during a/b and did not come back: ECONNREFUSED';
  const summary = {
    counts: { pass: 2 },
    exitCode: 1,
    notRun: { cases: 324, reason, cause: 'subject-gone' },
  } as unknown as Summary;
  const subject = (kind: string) => ({ kind, address: 'tcp:127.0.0.1:9092' }) as Header['subject'];
  expect(notRunNotice(summary, subject('attached'))).toEqual({
    text: expect.stringMatching(/^324 cases were not run: the subject ended during a\/b .*"launch"/),
    command: 'npm run ktck -- run tcp:127.0.0.1:9092 --subject FILE',
  });
  const interrupted = { ...summary, notRun: { cases: 1, reason: 'interrupted' } };
  expect(notRunNotice(interrupted, subject('attached'))).toEqual({
    text: '1 case was not run: interrupted.',
  });
  const { notRun: _, ...complete } = summary;
  expect(notRunNotice(complete, subject('attached'))).toBeUndefined();
});

test.each([
  [
    'the connection was closed instead of answering InitProducerId',
    cutShort('GUA-011', 'closed', exchange('InitProducerId', 0)),
  ],
  [
    'Produce returns a wrong value in baseOffset: 0',
    differs('ISR-022', 0n, -1n, 'detail', exchange('Produce', 7, { field: 'baseOffset: 0' })),
  ],
  [requirements['ISR-022'].title, refuses('ISR-022', 0, 'NOT_LEADER_OR_FOLLOWER', exchange('Produce', 7))],
])('the heading says what was seen: %s', (title, result) => expect(entriesFor(result)[0].title).toBe(title));

test.each([
  [
    (check) => check('FET-004', false, 'whether it lists t,').equals(true),
    'expected, but not seen: it lists t',
  ],
  [(check) => check('FET-004', true, 'whether it lists t').equals(false), 'unexpectedly, it lists t'],
  [(check) => check('FET-004', 0, 'code', 'error').notEquals(0), 'code: got success, expected an error'],
  [(check) => check('FET-004', null, 'list').oneOf([[]]), 'list: got null, expected []'],
  [
    (check) => check('FET-004', { kind: 'frame' }, 'x').isClosed(),
    'x: got a response, expected a closed connection',
  ],
])('a failed check says what was observed: %#', (run, found) =>
  expect(lines(checked(run))).toContain(`Found: ${found}`),
);
