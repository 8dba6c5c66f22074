/**
 * Goal    a known bug excuses its own failure on its own releases of Apache Kafka and nothing else, and every
 *         format shows it.
 * Method  each recorded fault, with results that are made from its record as the runner makes them.
 */

import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, test } from 'vitest';
import { ofAcknowledgedData } from '../../spec/requirements/ack.ts';
import challengeSchema from '../../spec/schemas/challenge.schema.json' with { type: 'json' };
import resultSchema from '../../spec/schemas/result.schema.json' with { type: 'json' };
import { mayViolate } from '../faults/workload/rules.ts';
import { emptyBaseline } from '../judging/baseline.ts';
import { judge } from '../judging/verdict/attempt.ts';
import {
  bugBehind,
  bugsShownBy,
  knownBugs,
  recognisedBugs,
  withKnownBugs,
} from '../judging/verdict/known-bugs.ts';
import { caseResult } from '../runner/case-result.ts';
import { headerOf } from '../runner/execution/header.ts';
import { loadCases } from '../runner/suite.ts';
import { summarise } from '../runner/summary.ts';
import { withBaseline } from '../runner/testing/made-results.ts';
import { changed } from './baseline/changed-baseline.ts';
import { entriesOf } from './entries.ts';
import { formats } from './formats/formats.ts';
import { renderHtml } from './html/html.ts';
import { knownBugsIn, violatedBy } from './known-bugs.ts';
import { failedCases } from './open-entries.ts';
import { storedResult } from './result-fields.ts';
import { committedVerdicts } from './traceability/verdict-file.ts';
import { totalsText } from './verdict-words.ts';

const claims = { profiles: ['protocol', 'disk', 'apache'], release: '4.3.1' };
const isResult = new Ajv2020({ strict: true, strictRequired: false })
  .addSchema([resultSchema, challengeSchema])
  .getSchema(`${resultSchema.$id}#/$defs/case`);

test('each known bug has an id of its own', () => {
  expect(new Set(knownBugs.map(({ id }) => id)).size).toBe(knownBugs.length);
});

test.each([
  ['situations/pairs', 'FAULT-13'],
  ['properties/mixed-with-faults', 'FAULT-13'],
  ['properties/mixed', undefined],
  ['situations/admin', undefined],
  ['guarantees/killed-leader', undefined],
])('in %s, the fault of a situation is recognized as %s', (caseId, id) => {
  const checks = [
    { req: 'GUA-019', key: 'read-at-returned-leader', verdict: 'fail', difference: { kind: 'lost-records' } },
  ];
  expect(recognisedBugs({ caseId, verdict: 'fail', checks }, 'apache-kafka@2.8.2').knownFault?.id).toBe(id);
});

test('missing records after a power loss are a known bug only together with a gap', () => {
  const missing = { req: 'ACK-002', key: 'missing', verdict: 'fail', difference: { kind: 'log' } };
  const loss = { req: 'CMP-001', verdict: 'fail', difference: { kind: 'lost-records' } };
  const gap = { ...loss, key: 'gap-after-power-loss' };
  const idFor = (checks) =>
    recognisedBugs({ caseId: 'situations/power', verdict: 'fail', checks }, 'apache-kafka@4.3.1').knownFault
      ?.id;
  expect(idFor([gap, missing])).toBe('FAULT-25');
  for (const checks of [[missing], [loss, missing], [gap, loss]]) expect(idFor(checks)).toBeUndefined();
});

describe('a test with several failures', () => {
  const checksOf = (id) =>
    knownBugs.find((fault) => fault.id === id).failures.map((failure) => ({ ...failure, verdict: 'fail' }));
  const [staleRead, replaced] = checksOf('FAULT-13');
  const [lateFetch] = checksOf('FAULT-17');
  const recognise = (checks, release = '2.8.2') =>
    recognisedBugs({ caseId: 'situations/pause', verdict: 'fail', checks }, `apache-kafka@${release}`);
  const idsOf = (faults) => faults.map(({ id }) => id);

  test('is known if two bugs explain them together', () => {
    const checks = [staleRead, lateFetch, replaced];
    const result = recognise(checks);
    expect(idsOf(knownBugsIn([result]))).toEqual(['FAULT-13', 'FAULT-17']);
    expect(idsOf(checks.map((check) => bugBehind(check, result)))).toEqual([
      'FAULT-13',
      'FAULT-17',
      'FAULT-13',
    ]);
  });

  test.each([
    ['one is not recorded', [lateFetch, { req: 'LOF-005', verdict: 'fail' }], '2.8.2', 'FAULT-17'],
    ['a loss lacks the signature of its bug', [lateFetch, replaced], '2.8.2', 'FAULT-17'],
    ['the release has only one of the bugs', [lateFetch, staleRead], '3.4.0', 'FAULT-13'],
  ])('counts if %s', (_, checks, release, shown) => {
    const result = recognise(checks, release);
    expect(result.knownFault).toBeUndefined();
    expect(knownBugsIn([result])).toEqual([]);
    expect(idsOf(bugsShownBy(result))).toEqual([shown]);
  });
});

test('a finished result gets a fault that was recorded later, only on a release that has it', () => {
  const checks = [
    { req: 'GUA-019', key: 'read-at-returned-leader', verdict: 'fail', difference: { kind: 'lost-records' } },
  ];
  const result = { caseId: 'situations/pause', verdict: 'fail', checks };
  expect(withKnownBugs(result, 'apache-kafka@2.8.2')).toMatchObject({
    verdict: 'fail',
    knownFault: { id: 'FAULT-13' },
  });
  expect(withKnownBugs(result, 'apache-kafka@3.9.2')).toBe(result);
});

/** A header takes long to build, because it has a digest of all requirements. */
const anyHeader = headerOf(
  { name: 'Apache Kafka', version: '4.3.1', kind: 'started', capabilities: [] },
  [],
  claims,
  { argv: ['run'], seed: 1, jobs: 1, select: [], skip: [], timeoutScale: 1 },
  { version: '0.0.0', commit: 'x' },
);

describe.each(knownBugs)('$id', async (fault) => {
  const [definition] = await loadCases([fault.case]);
  const observations = fault.failures.map(({ req, key, difference, actual }) => ({
    requirement: req,
    passed: false,
    diagnosis: 'equals',
    expected: 'another value',
    actual,
    at: 'any label',
    key,
    difference: { actual: 'a', expected: 'b', ...difference },
  }));

  const recorded = 'actual' in fault.failures[0].difference ? 'actual' : 'kind';
  const affected = fault.reproducedOn.at(-1);

  function reportOf(address = `apache-kafka@${affected}`, trace = {}, stated = {}) {
    const judgement = judge(definition, { observations, counters: {}, ...trace }, claims);
    const timing = { startedAt: 0, durationMs: 1, attempt: 1 };
    const run = { subject: { ...stated, address }, seed: 1, claims };
    const cases = [caseResult({ definition, axis: {}, judgement, evidence: [], timing, counters: {}, run })];
    const header = { ...anyHeader, subject: { ...anyHeader.subject, address } };
    const footer = { complete: true, finishedAt: header.startedAt, eventCount: 3, digest: '' };
    return { header, cases, summary: summarise(cases, [], false), footer };
  }

  test('names requirements that its cases check', async () => {
    // The cases of known-bugs/ belong to `ktck repro`, and not to the suite.
    const further = await loadCases((fault.alsoIn ?? []).filter((id) => !id.startsWith('known-bugs/')));
    const checks = [definition, ...further].flatMap((each) => each.checks);
    expect([...checks, ...ofAcknowledgedData, ...mayViolate]).toEqual(
      expect.arrayContaining(violatedBy(fault)),
    );
  });

  test.each([...fault.reproducedOn, `${affected}?controllers=3`])(
    'does not count on apache-kafka@%s',
    (release) => {
      const { cases, summary } = reportOf(`apache-kafka@${release}`);
      expect([cases[0].verdict, cases[0].knownFault, summary.exitCode]).toEqual(['fail', fault, 0]);
      expect(failedCases({ cases })).toEqual([]);
      expect(isResult(storedResult(cases[0]))).toBe(true);
    },
  );

  test('does not count on a subject that its file names as this release', () => {
    const { summary } = reportOf('file:ktck.subject.yaml', {}, { knownAs: `apache-kafka@${affected}` });
    expect(summary.exitCode).toBe(0);
  });

  test.each([
    'builtin:reference',
    'tcp:127.0.0.1:9092',
    `file:apache-kafka@${affected}`,
    `apache-kafka@${affected}?mode=mixed`,
    'apache-kafka@2.3.0',
    `apache-kafka@${fault.until}.0`,
  ])('counts on %s', (address) => {
    const { cases, summary } = reportOf(address);
    expect([cases[0].knownFault, summary.exitCode]).toEqual([undefined, 1]);
  });

  test.each([
    [
      'another value',
      {
        observations: [
          { ...observations[0], difference: { ...observations[0].difference, [recorded]: 'other' } },
        ],
      },
    ],
    ['a further failed check', { observations: [...observations, { ...observations[0], key: 'another' }] }],
    ['a closed connection', { ending: { kind: 'unexpected', diagnosis: 'closed', message: 'closed' } }],
    ['a crash', { ending: { kind: 'gone', how: 'crash', message: 'gone' } }],
  ])('does not excuse %s', (_, trace) => {
    const { cases, summary } = reportOf(undefined, trace);
    expect([cases[0].knownFault, summary.exitCode]).toEqual([undefined, 1]);
  });

  // The formats treat all bugs alike.
  if (knownBugs.indexOf(fault) < 2)
    test('is shown with its evidence in every format', () => {
      const report = reportOf();
      const { badge, statement: _, clients: _clients, ...others } = formats;
      // The pages of all other requirements would take a second.
      const requirements = report.summary.requirements.filter(({ state }) => state !== 'not-selected');
      const page = renderHtml({ ...report, summary: { ...report.summary, requirements } }, new Map());
      for (const text of [page, ...Object.values(others).map((format) => format(report))]) {
        expect(text).toMatch(/known bug/i);
        expect(text).toContain(fault.id);
        expect(text).toContain(fault.evidence[0].shows);
      }
      expect(JSON.parse(badge(report))).toMatchObject({ color: 'yellow' });
      expect(entriesOf(report)).toEqual([]);
      expect(totalsText(report.cases)).toBe('1 failed as expected');
    });

  test('is a state of its own in the committed verdicts, on Apache Kafka only', () => {
    const [requirement] = violatedBy(fault);
    const committed = (address?) => committedVerdicts(reportOf(address), () => new Uint8Array(0));
    expect(committed().requirements[requirement]).toBe('known-fault');
    expect(committed().failures).toMatchObject(violatedBy(fault).map(() => ({ knownFault: fault.id })));
    expect(committed('builtin:reference').requirements[requirement]).toBe('covered-fail');
  });

  test('needs no row in a baseline', () => {
    const { cases } = reportOf();
    const empty = emptyBaseline;
    const excuses = withBaseline(empty, cases[0]).problems.map(({ excuse }) => excuse?.by);
    expect(new Set(excuses)).toEqual(new Set(['known-bug']));
    expect(changed(empty, { results: cases, exists: () => true, reason: 'x' })).toEqual(empty);
  });
});
