/**
 * Baselines, histories and scenarios that released versions have written have the same effect in today's
 * `ktck`.
 */

import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { afterAll, expect, test } from 'vitest';
import { emptyBaseline, readBaseline } from '../../cli/io/baseline-file.ts';
import { readReport } from '../../cli/io/read-report.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { scenarioSchema } from '../../conformance/properties/scenarios/models.ts';
import { changed } from '../../conformance/reports/baseline/changed-baseline.ts';
import { marked } from '../../conformance/reports/baseline/marked-result.ts';
import { compare } from '../../conformance/reports/baseline/result-comparison.ts';
import { findingsOf } from '../../conformance/reports/findings.ts';
import { ended } from '../../conformance/runner/testing/made-results.ts';
import { start } from '../support/children.ts';

const here = import.meta.dirname;
const folder = mkdtempSync(join(tmpdir(), 'ktck-stored-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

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
    expect(new Set(cases.map(({ verdict }) => verdict))).toEqual(new Set(['fail']));
  },
);

/** This case has examples that are newer than the stored baselines. A listed bug fails them too. */
const extendedCase = 'decisions/truncation';

test.each(globSync('library-baseline-*.yaml', { cwd: here }))(
  '%s still excuses its checks of a case that has got further examples',
  async (file) => {
    const [path, out] = [join(here, file), join(folder, 'extended')];
    await start(['run', '--adapter', join(here, 'faulty-library.ts'), '--select', extendedCase, '--out', out])
      .ended;
    const [result] = readReport(out).cases;
    const [baseline, text] = [readBaseline(path), readFileSync(path, 'utf8')];
    const checks = result.checks.filter((check) => check.verdict === 'fail' && text.includes(check.path));

    expect(checks).toHaveLength(Object.keys(baseline.checks[extendedCase]).length);
    expect(compare(baseline, { ...result, checks }).kind).toBe('known');
    expect(compare(baseline, result).kind).not.toBe('known');
  },
);

test.each(globSync('library-baseline-*.yaml', { cwd: here }))(
  '%s excuses the failures that it lists, and no others',
  async (file) => {
    const [baseline, out] = [readBaseline(join(here, file)), join(folder, 'library')];
    const names = [...new Set(baseline.failures.flatMap(({ cases }) => cases))].filter(
      (name) => name !== extendedCase,
    );
    const selection = names.flatMap((name) => ['--select', name]);
    const run = ['run', '--adapter', join(here, 'faulty-library.ts'), ...selection, '--out', out];
    const { status, stdout } = await start([...run, '--baseline', join(here, file)]).ended;
    expect(status, stdout).toBe(0);
    const { cases: results } = readReport(out);
    expect(results.map(({ verdict }) => verdict)).toEqual(names.map(() => 'fail'));

    for (const reason of [undefined, 'another reason']) {
      const updated = changed(baseline, { results, exists: () => true, reason });
      expect(new Set(updated.failures.map((row) => row.reason))).toEqual(new Set(['known']));
      expect(results.map((each) => compare(updated, each).kind)).toEqual(names.map(() => 'known'));
    }

    const cleaned = results.find(({ caseId }) => caseId === 'compaction/one-round');
    const failed = cleaned.checks.find(({ verdict }) => verdict === 'fail');
    const further = { ...failed, req: 'CMP-001', path: 'the offsets after the example "another one"' };
    expect(compare(baseline, { ...cleaned, checks: [further] }).kind).not.toBe('known');
  },
);

test.each(globSync('report-*.json.gz', { cwd: here }))(
  '%s is read and ranked, and its baseline covers it',
  (file) => {
    const path = join(folder, file.replace('.gz', ''));
    writeFileSync(path, gunzipSync(readFileSync(join(here, file))));
    const report = readReport(path);
    const { cases: results } = report;
    const baseline = changed(emptyBaseline, { results, exists: () => true, reason: 'known' });
    expect(findingsOf(report).length > 0).toBe(report.summary.exitCode === 1);
    expect(assess({ cases: results.map((each) => marked(baseline, each)) }).exitCode).toBe(0);
  },
);

test('a missing response that an earlier release charged to the next requirement is read as PIPE-011', () => {
  const stored = JSON.parse(gunzipSync(readFileSync(join(here, 'report-4.json.gz'))).toString());
  const result = ended({ kind: 'unexpected', diagnosis: 'closed', message: 'the connection was closed' });
  const checks = result.checks.map((check) => ({ ...check, req: 'META-002' }));
  const path = join(folder, 'charged.json');
  writeFileSync(path, JSON.stringify({ ...stored, cases: [{ ...result, checks, reqs: ['META-002'] }] }));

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
      stdout: expect.stringContaining('1 pass'),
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
