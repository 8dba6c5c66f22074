/**
 * Baselines, histories and scenarios that released versions have written have the same effect in today's
 * `ktck`.
 */

import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { readBaseline, writeBaseline } from '../../cli/io/baseline-file.ts';
import { readReport } from '../../cli/io/read-report.ts';
import { emptyBaseline } from '../../conformance/judging/baseline.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { scenarioSchema } from '../../conformance/properties/scenarios/models.ts';
import { changed } from '../../conformance/reports/baseline/changed-baseline.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { storedResult } from '../../conformance/reports/result-fields.ts';
import { outcomeOf } from '../../conformance/reports/verdict-words.ts';
import { ended, withBaseline } from '../../conformance/runner/testing/made-results.ts';
import { start } from '../support/children.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const here = import.meta.dirname;
const folder = folderOfFile('ktck-stored-');

test.each(globSync('baseline-*.yaml', { cwd: here }))(
  '%s excuses the failures that it lists',
  async (file) => {
    const run = [
      'run',
      'builtin:mutant/PRD-002-a',
      '--select',
      'produce/invalid-acks',
      '--out',
      join(folder, 'report'),
    ];
    expect(await start([...run, '--baseline', join(here, file)]).ended).toMatchObject({ status: 0 });
    const { cases } = JSON.parse(readFileSync(join(folder, 'report/report.json'), 'utf8'));
    const listed = cases.filter(({ caseId }) => caseId === 'produce/invalid-acks');
    expect(new Set(listed.map(({ verdict }) => verdict))).toEqual(new Set(['fail']));
  },
);

test.each(globSync('*baseline-*.yaml', { cwd: here }))(
  '%s keeps each test with its reason, also when it is written again',
  (file) => {
    const stored = parse(readFileSync(join(here, file), 'utf8'));
    const baseline = readBaseline(join(here, file));
    const pairsOf = ({ failures }) =>
      new Set(
        failures.flatMap(({ cases = ['all'], reason, issue }) =>
          cases.map((name) => `${name} ${reason} ${issue}`),
        ),
      );
    expect(pairsOf(baseline)).toEqual(pairsOf(stored));
    expect([baseline.tested, baseline.apiVersions]).toEqual([stored.tested, stored.apiVersions]);

    writeBaseline(join(folder, file), baseline);
    expect(readFileSync(join(folder, file), 'utf8')).not.toContain('diagnosis');
    expect(readBaseline(join(folder, file))).toEqual(baseline);
  },
);

test('the rows of a baseline with diagnoses become one for each requirement or outcome', () => {
  const row = (requirement, diagnosis, name, more) => ({
    requirement,
    diagnosis,
    reason: 'r',
    cases: [name],
    ...more,
  });
  const failures = [
    row('PRD-002', 'got 0 NONE', 'a/b'),
    row('PRD-002', 'wrong value', 'a/c', { intermittent: true }),
    row('PRD-002', 'wrong value', 'a/d', { reason: 'other' }),
    row('FET-004', 'crash', 'a/e'),
    row('FET-005', 'timeout', 'a/f'),
    row('FET-004', 'inconclusive no-topic', 'a/g'),
    row('FET-004', 'inconclusive not-read', 'a/h'),
    row('FSN-001', 'untestable', 'a/i', { intermittent: true }),
  ];
  const path = join(folder, 'diagnoses.yaml');
  writeFileSync(path, JSON.stringify({ schemaVersion: 1, seeds: [1], failures, tested: ['a/b', 'a/i'] }));
  expect(readBaseline(path)).toEqual({
    schemaVersion: 2,
    failures: [
      { requirement: 'PRD-002', reason: 'r', intermittent: true, cases: ['a/b', 'a/c'] },
      { requirement: 'PRD-002', reason: 'other', cases: ['a/d'] },
      { outcome: 'crash', reason: 'r', cases: ['a/e', 'a/f'] },
      { outcome: 'undecided', reason: 'r', cases: ['a/g'] },
      { outcome: 'unread', reason: 'r', cases: ['a/h'] },
    ].map((each) => ({ ...each, harm: 'any' })),
    tested: ['a/b'],
  });
});

test.each(globSync('library-baseline-*.yaml', { cwd: here }))(
  '%s excuses each requirement that it lists for a test, and an update adds the others',
  async (file) => {
    const [baseline, out] = [readBaseline(join(here, file)), join(folder, 'library')];
    const names = [...new Set(baseline.failures.flatMap(({ cases }) => cases))];
    const selection = names.flatMap((name) => ['--select', name]);
    const run = ['run', '--adapter', join(here, 'faulty-library.ts'), ...selection, '--out', out];
    await start([...run, '--baseline', join(here, file)]).ended;
    const { cases: results } = readReport(out);
    expect(results.map(({ verdict }) => verdict)).toEqual(names.map(() => 'fail'));
    // These cases now count some of the wrong answers against other requirements.
    const added = results.filter((each) => outcomeOf(each) === 'failed').map(({ caseId }) => caseId);
    expect(new Set(added)).toEqual(
      new Set(['compaction/compressed-batches', 'compaction/one-round', 'offsets/where-an-epoch-ended']),
    );

    const updated = changed(baseline, { results, exists: () => true, reason: 'another reason' });
    expect(assess({ cases: results.map((each) => withBaseline(updated, each)) }).exitCode).toBe(0);
  },
);

test.each(globSync('report-*.json.gz', { cwd: here }))(
  '%s is read and ranked, and its baseline covers it',
  (file) => {
    const path = join(folder, file.replace('.gz', ''));
    writeFileSync(path, gunzipSync(readFileSync(join(here, file))));
    const report = readReport(path);
    expect(report.header.subject.claims.capabilities).toContain('restart');
    const { cases: results } = report;
    const baseline = changed(emptyBaseline, { results, exists: () => true, reason: 'known' });
    expect(entriesOf(report).length > 0).toBe(report.summary.exitCode === 1);
    expect(assess({ cases: results.map((each) => withBaseline(baseline, each)) }).exitCode).toBe(0);
  },
);

test('a missing response that an earlier release charged to the next requirement is read as PIPE-011', () => {
  const stored = JSON.parse(gunzipSync(readFileSync(join(here, 'report-4.json.gz'))).toString());
  const result = ended({ kind: 'unexpected', diagnosis: 'closed', message: 'the connection was closed' });
  const checks = result.checks.map((check) => ({ ...check, req: 'META-002' }));
  const path = join(folder, 'charged.json');
  writeFileSync(
    path,
    JSON.stringify({ ...stored, cases: [{ ...storedResult(result), checks, reqs: ['META-002'] }] }),
  );

  const { cases, summary } = readReport(path);
  expect(cases).toMatchObject([{ verdict: 'fail', checks: [{ req: 'PIPE-011', verdict: 'fail' }] }]);
  const states = Object.fromEntries(summary.requirements.map(({ id, state }) => [id, state]));
  expect(states).toMatchObject({ 'PIPE-011': 'covered-fail', 'META-002': 'not-selected' });
});

test.each(globSync('history-*.ndjson.gz', { cwd: here }))(
  '%s gets the verdict of its release',
  async (file) => {
    const history = join(folder, 'history.ndjson');
    writeFileSync(history, gunzipSync(readFileSync(join(here, file))));
    const { status, stdout } = await start(['history', 'check', '--json', history]).ended;
    expect(status).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject(
      JSON.parse(readFileSync(join(here, file.replace('ndjson.gz', 'txt')), 'utf8')),
    );
  },
);

test.each(globSync('scenario-*.json', { cwd: here }))(
  '%s fails on its mutant, and on no other broker',
  async (file) => {
    const run = (subject) =>
      start([
        'run',
        subject,
        '--cases',
        join(here, file),
        '--select',
        'own/*',
        '--out',
        join(folder, 'scenario'),
      ]).ended;
    expect(await run('builtin:mutant/GOF-004-a')).toMatchObject({
      status: 1,
      stdout: expect.stringContaining('GOF-004'),
    });
    expect(await run('builtin:reference')).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('2 passed'),
    });
  },
);

test.each(globSync('scenarios-*.json.gz', { cwd: here }))(
  '%s, with every kind of step of every model, has scenarios',
  (file) => {
    const isScenario = new Ajv2020().compile(scenarioSchema());
    const scenarios = JSON.parse(gunzipSync(readFileSync(join(here, file))).toString());
    expect(scenarios.length).toBeGreaterThan(5);
    expect(scenarios.filter((one) => !isScenario(one)).map(({ model }) => model)).toEqual([]);
  },
);
