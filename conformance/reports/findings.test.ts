/**
 * Goal    the list of what is wrong shows one entry for each cause, the worst and most frequent first, and each failure comes with a command
 *         that repeats it where ktck runs.
 * Method  results made here: many failures of one requirement, one of another, a crash, a warning.
 */
import { expect, test } from 'vitest';
import { repeatCommand, runCommand } from '../runner/command-line.ts';
import type { CaseResult, CheckResult, Header, Summary, Verdict } from '../runner/result.ts';
import { effectText, findingsOf } from './findings.ts';
import { notRunNotice } from './not-run.ts';
import { findingsText, summaryLine } from './terminal.ts';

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

const results = [
  result('fetch/one', 'fail', [check('FET-001', 'fail')]),
  ...Array.from({ length: 70 }, () => result('produce/a', 'fail', [check('PRD-002', 'fail', 'often')])),
  ...Array.from({ length: 3 }, () => result('produce/b', 'fail', [check('PRD-002', 'fail', 'rarely')])),
  result('produce/c', 'warn', [check('PRD-003', 'warn'), check('PRD-002', 'pass')]),
  result('log/a', 'inconclusive', [], 'the cluster did not start'),
  result('log/b', 'inconclusive', [], 'the cluster did not start'),
  result('protocol/keys', 'crash', [], 'gone'),
  result('protocol/other', 'pass', [check('WIRE-001', 'pass')]),
];

const screen = { write: () => undefined, isTTY: false, colour: false, columns: 80 };

test('groups failures by requirement and ranks them', () => {
  expect(findingsOf(results)).toMatchObject([
    { requirement: 'FET-001', failures: 1, harm: 'data' },
    {
      verdict: 'crash',
      cases: [{ id: 'protocol/keys', failures: 1 }],
      action: 'Find out why the broker ended during protocol/keys: gone',
      affects: 'every client',
    },
    {
      verdict: 'fail',
      requirement: 'PRD-002',
      failures: 73,
      cases: [
        { id: 'produce/a', failures: 70 },
        { id: 'produce/b', failures: 3 },
      ],
      message: 'often',
      clients: 15,
    },
    { verdict: 'inconclusive', failures: 2, message: 'the cluster did not start' },
    { verdict: 'warn', requirement: 'PRD-003' },
  ]);
});

test('the terminal shows the same list within its width, and omits it for a single failure', () => {
  const text = findingsText(results, screen);
  expect(text).toMatch(
    /^What is wrong\n {2}fail {5}1 × FET-001 .*\n {2}crash {4}1 × protocol\/keys\n.*73 × PRD-002 .* in 2 cases\n/s,
  );
  expect(text.split('\n').filter((line) => line.startsWith('     ') && line.length > 80)).toEqual([]);
  expect(findingsText(results.slice(0, 1), screen)).toBe('');
});

test('ranks wrong data above a stalled client, a crash and the rest, however often they fail', () => {
  const failing = (req: string, times: number) =>
    Array.from({ length: times }, () => result('a/b', 'fail', [check(req, 'fail')]));
  const all = [
    ...failing('PRD-002', 9),
    result('a/c', 'crash'),
    ...failing('GRP-006', 3),
    ...failing('IDM-007', 1),
  ];
  expect(findingsOf(all).map(({ harm }) => harm)).toEqual(['data', 'client', 'crash', 'other']);
});

test('an accepted commit of a former member concerns clients', () => {
  const accepted = { ...check('CGP-010', 'fail'), expected: 'anything but 0', actual: '0' };
  const evidence = [{ label: 'OffsetCommitResponse v9 on connection 1' }];
  const [finding] = findingsOf([{ ...result('consumer-groups/a', 'fail', [accepted]), evidence } as never]);
  expect(effectText(finding!)).toMatch(/^Data can be lost, repeated or wrong\. Affects (?!no)/);
});

test('a cause that blocks many cases comes first, once', () => {
  const reason = (at: number) => `the topic that the case needs could not be created: error ${at % 2}`;
  const blocked = Array.from({ length: 12 }, (_, at) => result(`a/${at}`, 'inconclusive', [], reason(at)));
  const [, first, second, third] = findingsText([...results, ...blocked], screen).split('\n');
  expect(first).toMatch(/12 × No topic can be created \(error 0\)\. .* --topic/);
  expect(second).toContain('It keeps 12 cases from a verdict.');
  expect(third).toContain('FET-001');
});

test('crashes with the same last words are one cause', () => {
  const reason = (id: string) => `after ${id} node 0 is gone: ended with code 2 (panic: no such key)`;
  const crash = (id: string) => result(id, 'crash', [], reason(id));
  expect(findingsOf([crash('fetch/a'), crash('produce/b')])).toEqual([
    expect.objectContaining({
      failures: 2,
      action: 'Correct the error that ended the broker: panic: no such key',
    }),
  ]);
});

test('counts clients that send the request in the version that fails', () => {
  const of = (version: number, more: object = {}): unknown => {
    const label = `FetchResponse v${version} on connection 1`;
    const failed = { ...check('FET-032', 'fail'), ...more };
    return findingsOf([{ ...result('fetch/a', 'fail', [failed]), evidence: [{ label }] } as never])[0];
  };
  expect(of(4)).toMatchObject({ clients: 1, affects: 'rskafka 0.6.0' });
  expect(of(4, { expected: 'anything but 0', actual: '0' })).toMatchObject({
    clients: 0,
    action: expect.stringMatching(/^Return an error, not 0\. /),
  });
});

test('requests that are not answered are one cause for all requirements and versions', () => {
  const closed = (req: string, version: number) =>
    result('fetch/a', 'fail', [
      {
        ...check(req, 'fail', `the connection was closed instead of answering Fetch v${version}`),
        checkId: 'fetch/a#unexpected',
        diag: 'closed',
      },
    ]);
  const [finding, ...others] = findingsOf([closed('FET-001', 4), closed('FET-002', 5)]);
  expect(others).toEqual([]);
  expect([finding!.failures, finding!.requirement, finding!.action]).toEqual([
    2,
    undefined,
    'Answer Fetch instead of closing the connection, or do not advertise this version',
  ]);
});

test('advice names the place and the rule, and no value of this one run', () => {
  const adviceFor = (req: string, seen: object) =>
    findingsOf([result('produce/a', 'fail', [{ ...check(req, 'fail'), ...seen }])])[0]!.action;
  expect(
    adviceFor('PRD-002', { expected: 'INVALID_REQUIRED_ACKS', actual: '0 NONE', path: 'error code' }),
  ).toMatch(/^Return INVALID_REQUIRED_ACKS as error code, not 0 NONE\. With any other value of acks/);
  const advice = adviceFor('VAL-008', { expected: '1798166791640', actual: '5', path: 'max timestamp' });
  expect(advice).toMatch(
    /^Correct the max timestamp\. On a topic with message.timestamp.type=LogAppendTime .*leader$/,
  );
  expect(advice).not.toContain('1798166791640');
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
