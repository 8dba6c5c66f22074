/**
 * Tests the compatibility statement, and the rows of a baseline that stand for a whole requirement or API.
 */

import { marked as markdown } from 'marked';
import { expect, test } from 'vitest';
import { summarise } from '../runner/summary.ts';
import { checked, ended, withBaseline } from '../runner/testing/made-results.ts';
import { changed } from './baseline/changed-baseline.ts';
import { renderMarkdown } from './formats/markdown.ts';
import { statementOf } from './statement.ts';

const failing = (id, more = {}, consequence = undefined) =>
  checked((check) => check(id, 1, 'x', { consequence }).equals(2), { id: `a/${id}`, ...more });
const ofDeletion = { exchange: { api: 'DeleteRecords', version: 2 } };
const wholeRows = [
  { requirement: 'PRD-002', onPurpose: true, reason: 'any <b>acks</b> *is* | accepted' },
  { api: 'DeleteRecords', onPurpose: true, reason: 'nothing is deleted' },
  { api: 'InitProducerId', onPurpose: true, reason: 'no producer ids' },
  { requirement: 'FET-005', reason: 'limits are unfinished' },
];
const record = (results) =>
  changed({ schemaVersion: 2, failures: wholeRows }, { results, exists: () => true, reason: 'a bug' });

function reportOf(baseline, results, clients = undefined) {
  const cases = results.map((each) => withBaseline(baseline, each));
  const claims = { release: '4.3.1', profiles: ['protocol'] };
  return {
    header: {
      startedAt: '2026-01-02T03:04:05.678Z',
      tool: { version: '0.1.0' },
      subject: { name: 'mine', version: '1', claims, identity: { apiVersions: {} } },
      invocation: { argv: ['run', '--baseline', 'b.yaml'] },
      baseline: { content: baseline },
    },
    cases,
    summary: { ...summarise(cases, [], false), clients },
    footer: { complete: true },
  };
}

test.each([
  ['its requirement', failing('PRD-002'), true],
  ['a loss of its requirement', failing('PRD-002', {}, 'lost'), false],
  ['a response of its API', failing('FET-004', ofDeletion), true],
  ['a requirement that names its API', failing('DRC-001'), true],
  ['a loss at its API', failing('DRC-001', ofDeletion, 'lost'), false],
  [
    'a crash',
    ended({ kind: 'gone', how: 'crash', message: 'x' }, { checks: ['PRD-002'], ...ofDeletion }),
    false,
  ],
  ['another requirement', failing('FET-004'), false],
])('a whole row covers %s: %#', (_, result, isCovered) => {
  expect(reportOf(record([]), [result]).summary.exitCode).toBe(isCovered ? 0 : 1);
  expect(record([result]).failures.length - wholeRows.length).toBe(isCovered ? 0 : 1);
});

const known = ['PRD-002', 'DRC-001', 'FET-004', 'FET-005'].map((id) => failing(id));
const passing = checked((check) => check('PRD-009', 1).equals(1), { id: 'produce/read-your-write' });

test('each requirement and each feature of a client has one standing', () => {
  const cell = (feature, state, more) => ({ client: 'c', feature, state, ...more });
  const { features, clients } = statementOf(
    reportOf(
      record(known),
      [...known, passing, failing('GRP-007')],
      [
        cell('connect', 'works'),
        cell('consume', 'breaks', { requirement: 'FET-004' }),
        cell('groups', 'breaks', { requirement: 'GRP-007' }),
        cell('idempotence', 'breaks', { lacks: ['InitProducerId'] }),
        cell('admin', 'not offered', { lacks: ['CreateTopics'] }),
      ],
    ),
  );
  const standings = Object.fromEntries(
    features.flatMap(({ items }) => items.map((each) => [each.id, each.standing])),
  );
  expect(standings).toMatchObject({
    'PRD-009': 'conforms',
    'PRD-002': 'differs on purpose',
    'DRC-001': 'differs on purpose',
    'FET-004': 'known bug',
    'FET-005': 'known bug',
    'GRP-007': 'other violation',
    'FET-001': 'not tested',
  });
  expect(clients).toEqual([
    { client: 'c', columns: ['connect', 'idempotence', 'consume', 'groups', '', 'admin'] },
  ]);
});

test('a response that ends a case is a bug of its own, and leaves the requirement untested', () => {
  const exchange = { api: 'Fetch', version: 12 };
  const results = [
    ended(
      { kind: 'unexpected', diagnosis: 'closed', message: 'x', after: [[]] },
      { checks: ['LOF-005'], exchange },
    ),
  ];
  const { features, sections } = statementOf(reportOf(record(results), results));
  expect(features.flatMap(({ items }) => items).find(({ id }) => id === 'LOF-005').standing).toBe(
    'not tested',
  );
  expect(sections.at(-1).groups).toMatchObject([{ reason: 'a bug', items: [{ id: 'PIPE-011' }] }]);
});

test('a run that does not fail the build names its violations, their reasons, the version and the command', () => {
  const report = reportOf(record(known), [...known, passing]);
  const html = markdown(renderMarkdown(report));
  expect([report.summary.exitCode, html]).toEqual([
    0,
    expect.stringContaining('Passed: every failure is in the baseline.'),
  ]);
  expect(html).toMatch(/kafka-tck 0\.1\.0.*run --baseline b\.yaml/);
  expect(html).toMatch(
    /on purpose<\/h4>.*any &lt;b&gt;acks&lt;\/b&gt; \*is\* \| accepted.*PRD-002.*Known bugs.*a bug.*FET-004/s,
  );
});

test('the command of a continued run has its selection and seed in place of the earlier report', () => {
  const report = reportOf(record([]), [passing]);
  const argv = ['run', '--continue', 'r', '--budget=1m', '--strict'];
  report.header.invocation = { argv, select: ['log/*'], skip: ['log/a'], seed: 7 };
  expect(statementOf(report).command).toMatch(/ run --strict --select 'log.\*' --skip log.a --seed=7$/);
});

test.each([
  ['https://example.org/my_broker/issues/7#note', 'href="https://example.org/my_broker/issues/7#note"'],
  ['<b>7</b>', '&lt;b&gt;7'],
])('the issue %s of a row is a link or text', (issue, html) => {
  const baseline = { schemaVersion: 2, failures: [{ ...wholeRows[0], issue }] };
  const report = reportOf(baseline, [known[0]]);
  expect(markdown(renderMarkdown(report))).toContain(html);
});
