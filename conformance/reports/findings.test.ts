/**
 * Goal    the list of what is wrong shows one entry for each cause, ranked by trigger and consequence, and each failure comes with a command
 *         that repeats it where ktck runs.
 * Method  results made here, with the checks that young brokers have failed.
 */
import { expect, test } from 'vitest';
import { requirements } from '../../spec/requirements/index.ts';
import { repeatCommand, runCommand } from '../runner/command-line.ts';
import type { CaseResult, CheckResult, Header, Summary, Verdict } from '../runner/result.ts';
import { clientTable } from './client-table.ts';
import { effectText, linesOf } from './finding-text.ts';
import { findingsOf } from './findings.ts';
import { notRunNotice } from './not-run.ts';
import { findingsText, summaryLine } from './terminal.ts';
import { labelledTriggers } from './triggers.ts';

const check = (req: string, verdict: Verdict, message = 'x'): CheckResult => ({
  checkId: 'c',
  req,
  verdict,
  diag: 'value',
  message,
  specUrl: '',
});

function result(caseId: string, verdict: Verdict, checks: CheckResult[] = [], reason?: string): CaseResult {
  return { caseId, verdict, checks, ...(reason ? { reason } : {}) } as unknown as CaseResult;
}

const screen = { write: () => undefined, isTTY: false, colour: false, columns: 80 };

/** A result with one failed check. */
function failed(req, path, actual, expected, more = {}) {
  const diag = /^[A-Z_]+$/.test(expected) ? 'is-error' : 'equals';
  const seen = {
    ...check(req, 'fail', `${path} is ${actual}, expected ${expected}`),
    diag,
    path,
    actual,
    expected,
  };
  return result('a/b', 'fail', [{ ...seen, ...more }]);
}

const findings = (...cases) => findingsOf({ cases });
const order = (...cases) => findings(...cases).map(({ requirement, title }) => requirement ?? title);
const exchange = (api, version, more = {}) => ({ exchange: { api, version, ...more } });
const ended = (req, message, more = {}) =>
  result(`a/${req}`, 'fail', [{ ...check(req, 'fail', message), checkId: 'a/b#unexpected', ...more }]);

const silentMember = failed(
  'GRP-007',
  'Heartbeat after a member was silent',
  '0 NONE',
  'REBALANCE_IN_PROGRESS',
);
const duplicate = failed('IDM-001', 'records after a retry', '["a", "a"]', '["a"]');
const unchecked = failed('VAL-019', 'offsets and values', '[2, 2]', '[2, 3]');
const otherCode = failed('TXN-003', 'error code', '90 PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH');
const sideField = failed('LOF-002', 'error code, offset and timestamp', '[0, 0, -2]', '[0, 0, -1]');

test('ranks ordinary traffic above faults, invalid input and harmless differences, however often they fail', () => {
  const all = [...Array(9).fill(otherCode), sideField, ...Array(5).fill(unchecked), duplicate, silentMember];
  expect(order(...all)).toEqual(['GRP-007', 'IDM-001', 'VAL-019', 'LOF-002', 'TXN-003']);
});

test('each labelled trigger belongs to a requirement', () => {
  expect([...labelledTriggers.keys()].filter((id) => !(id in requirements))).toEqual([]);
});

test('takes the consequence from the check, and shows the worst check of a requirement', () => {
  const records = (offset) => `[{offset: ${offset}, value: "a"}]`;
  const moved = failed('GUA-012', 'records', records(0), records(3));
  const lost = failed('GUA-012', 'records', '[]', records(3));
  expect([moved, lost, otherCode, sideField].map((each) => findings(each)[0].consequence)).toEqual([
    'offset',
    'records',
    'code',
    'detail',
  ]);
  const checks = [
    failed('TXN-004', 'last stable offset', '0', '2'),
    failed('TXN-004', 'committed records', '["x"]', '[]'),
  ];
  const [both] = findings(
    result(
      'a/b',
      'fail',
      checks.flatMap((each) => each.checks),
    ),
  );
  expect(both.found).toBe('committed records: got ["x"], expected []');
});

test('says what was sent, what came back, what an application sees and what to change', () => {
  const seen = {
    request: '{groupId: "g"}',
    response: '{errorCode: MEMBER_ID_REQUIRED}',
    error: 'MEMBER_ID_REQUIRED',
    errorMessage: 'no id',
  };
  const refused = failed(
    'GRP-004',
    'error code, generation, protocol and leader',
    '[79, -1, "", ""]',
    '[0, -1, "", ""]',
    exchange('JoinGroup', 5, seen),
  );
  expect(linesOf(findings(refused)[0]).map(({ label, text }) => `${label}: ${text}`)).toEqual([
    'Sent: JoinGroup v5 {groupId: "g"}',
    'Received: {errorCode: MEMBER_ID_REQUIRED}',
    'Message: no id',
    'Found: error code: got MEMBER_ID_REQUIRED, expected NONE',
    expect.stringMatching(
      /^Effect: In ordinary traffic, an application gets an error for a valid request\. Affects 14 of 15/,
    ),
    expect.stringMatching(/^Change: Serve this request instead of returning MEMBER_ID_REQUIRED\. .*MUST/),
  ]);
});

test('lists failures under the basic failure that explains them, and only if that one occurred', () => {
  const followers = [
    failed('IDM-017', 'base offset of the second batch', '0', '1'),
    failed('GUA-012', 'records', '[]', '["a"]'),
  ];
  expect(order(...followers)).toEqual(['IDM-017', 'GUA-012']);
  expect(findings(...followers, failed('PRD-007', 'base offset', '0', '3'))).toMatchObject([
    { requirement: 'PRD-007', followers: ['GUA-012', 'IDM-017'], failures: 3 },
  ]);
});

test('counts a client with the version that it would negotiate with this broker', () => {
  const at = (version, each) => ({ ...each, axes: { version } });
  const wrong = at(1, failed('LOF-001', 'latest offset', '2', '3', exchange('ListOffsets', 1)));
  const cases = [wrong, at(0, result('a/b', 'pass'))];
  const affects = (ListOffsets) =>
    findingsOf({ cases, header: { subject: { identity: { apiVersions: { ListOffsets } } } } })[0].affects;
  expect([affects('0-1'), affects('0-9')]).toEqual(['every client', 'segmentio/kafka-go 0.4.51']);
  expect(effectText(findings(unchecked)[0])).not.toContain('Affects');
});

test('requests that are not answered are one cause for all requirements and versions', () => {
  const closed = (req, version) =>
    ended(req, `the connection was closed instead of answering Fetch v${version}`);
  expect(findings(closed('FET-001', 4), closed('FET-002', 5))).toMatchObject([
    {
      title: 'the connection was closed instead of answering Fetch',
      failures: 2,
      action: 'Answer Fetch instead of closing the connection, or do not advertise this version',
    },
  ]);
});

test('all wordings of a request without a response are one cause', () => {
  const messages = [
    'Fetch v4 was not answered',
    'Fetch v5 got no response',
    'a member got no response to Fetch v6',
  ];
  expect(findings(...messages.map((message, at) => ended(`FET-00${at + 1}`, message)))).toHaveLength(1);
});

test.each(['reply to', 'answer to', 'response to'])(
  '"%s" a version affects only the clients that send it',
  (words) => {
    const [{ affects }] = findings(
      failed('WIRE-004', `correlation id in the ${words} ListOffsets v1`, '2', '3'),
    );
    expect(affects).toBe('segmentio/kafka-go 0.4.51');
  },
);

test('a cause that blocks many cases comes first, once, with the message of the broker', () => {
  const reason = 'the topic that the case needs could not be created: INVALID_TOPIC_EXCEPTION (17)';
  const seen = exchange('CreateTopics', 7, {
    error: 'INVALID_TOPIC_EXCEPTION',
    errorMessage: 'partitions must be positive',
  });
  const blocked = Array.from({ length: 12 }, (_, at) => ({
    ...result(`a/${at}`, 'inconclusive', [], reason),
    ...seen,
  }));
  const text = findingsText({ cases: [silentMember, ...blocked] }, screen);
  expect(text).toMatch(
    /^What is wrong\n 1\. inconclusive: CreateTopics is answered with INVALID_TOPIC_EXCEPTION .*partitions must be positive.*It leaves 12 cases.*--topic.* 2\. fail GRP-007/s,
  );
  expect(text.split('\n').filter((line) => line.startsWith('    ') && line.length > 80)).toEqual([]);
  expect(findingsText({ cases: [silentMember] }, screen)).toBe('');
});

test('a harmless cause or a time limit does not come first for the cases that it keeps from a verdict', () => {
  const lacking = ended('FET-009', 'the Fetch response lacks the requested partition', {
    diag: 'missing-partition',
  });
  const late = result('a/b', 'inconclusive', [], 'the case did not end within 180 s');
  const many = (each) => Array.from({ length: 12 }, (_, at) => ({ ...each, caseId: `a/${at}` }));
  expect(order(...many(lacking), ...many(late), silentMember)[0]).toBe('GRP-007');
});

test('what needs a rare or an invalid request comes after a duplicate that a retry causes', () => {
  const rare = { ...failed('FET-004', 'bytes of the first partition', '0', '61'), axes: { limit: 0 } };
  const crash = { ...result('produce/b', 'crash', [], 'gone'), reqs: ['PRD-007', 'PRD-013'] };
  const negative = failed('FET-001', 'error code at offset -1', '0 NONE', 'OFFSET_OUT_OF_RANGE');
  const appended = failed('IDM-001', 'log end offset after a retry', '4', '2');
  expect(order(negative, crash, rare, appended)).toEqual(['IDM-001', 'FET-004', 'produce/b', 'FET-001']);
});

test('missing versions are one cause, and so are missing markers and the aborted records that follow', () => {
  const versions = ['META-028', 'META-034'].map((req) => failed(req, 'lowest version of Produce', '10', '3'));
  const marker = ended('MARK-001', 'timed out waiting for the marker after EndTxn after 90 s', {
    diag: 'timed-out',
  });
  const aborted = failed('MARK-007', 'aborted transactions', '[]', '["1@0"]');
  expect([order(...versions), order(marker, aborted)]).toEqual([['META-028'], ['MARK-007']]);
});

test('a crash that no case causes alone needs a race', () => {
  const triggerOf = (reason) =>
    findings({ ...result('a/b', 'crash', [], reason), reqs: ['META-002'] })[0].trigger;
  expect(['gone', 'gone; these cases were running and did not end it alone: a/b'].map(triggerOf)).toEqual([
    'ordinary',
    'fault',
  ]);
});

test('crashes with the same last words are one cause', () => {
  const reason = (id: string) => `after ${id} node 0 is gone: ended with code 2 (panic: no such key)`;
  const crash = (id: string) => result(id, 'crash', [], reason(id));
  expect(findings(crash('fetch/a'), crash('produce/b'))).toMatchObject([
    {
      failures: 2,
      affects: 'every client',
      action: 'Correct the error that ended the broker: panic: no such key',
    },
  ]);
});

test('what breaks a played client comes first, and the table names what would unlock the most', () => {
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
  const [first] = findingsOf({ cases: [silentMember], summary: { clients } });
  expect([first.action, effectText(first)]).toEqual([
    'Advertise and serve InitProducerId',
    expect.stringContaining('It breaks produce for kafka-python 3.0.'),
  ]);
  expect(clientTable(clients).next).toBe(
    'InitProducerId would unlock the most next: produce and idempotence for kafka-python 3.0.',
  );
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
  const summary = { counts: { pass: 2 }, exitCode: 1, notRun: { cases: 324, reason } } as unknown as Summary;
  const subject = (kind: string) => ({ kind, address: 'tcp:127.0.0.1:9092' }) as Header['subject'];
  expect(summaryLine(summary, 'r.html')).toBe('2 pass, 324 cases not run; exit 1; report: r.html');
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
