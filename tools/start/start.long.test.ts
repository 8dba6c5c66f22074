import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { readReport } from '../../cli/io/read-report.ts';
import type { CaseDefinition } from '../../conformance/case.ts';
import type { NpmStart } from '../../conformance/judging/report.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { storedReport } from '../../conformance/reports/result-fields.ts';
import { statementOf } from '../../conformance/reports/statement.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { batchesOf } from './batches.ts';
import { chooseTests, type Sources } from './choose-tests.ts';
import listed from './generated/tests.json' with { type: 'json' };
import type { News } from './jobs.ts';
import { runBatch } from './run-batch.ts';
import { StartReport } from './start-report.ts';

const suite = await outlineSuite();

describe('the choice of tests', () => {
  const small: CaseDefinition = {
    id: 'a/small',
    why: '',
    checks: ['PRD-001'],
    axes: { acks: [1, -1] },
    run: async () => undefined,
  };
  const mutantOf = (killedBy: string): Mutant => ({
    id: killedBy,
    requirement: 'PRD-001',
    file: '',
    from: '',
    to: '',
    killedBy,
  });
  const choose = (sources: Partial<Sources>): readonly string[] | undefined =>
    chooseTests({
      cases: [{ ...small, id: 'a/large', nodes: 3 }, small],
      mutants: ['a/large', 'a/small'].map(mutantOf),
      recorded: {},
      deciding: {},
      ...sources,
    })['PRD-001'];

  test('takes the recorded test of the cheapest case', () => {
    expect(choose({ recorded: { 'a/small': 'a/small[acks=-1]' } })).toEqual(['a/small[acks=-1]']);
  });

  test.each(['a/small[acks=0]', 'a/small[acks=1,codec=gzip]', 'a/small[]', 'a/former[acks=1]'])(
    'takes the whole case in place of the outdated record %s',
    (name) => expect(choose({ recorded: { 'a/small': name } })).toEqual(['a/small']),
  );

  test('takes the deciding cases of a requirement without a mutant, and fails if there is none', () => {
    expect(choose({ mutants: [], deciding: { 'PRD-001': [['a/large']] } })).toEqual(['a/large']);
    expect(() => choose({ mutants: [] })).toThrow('no test for PRD-001');
  });
});

test('the batches have each listed test once, and with --all every case', () => {
  const batches = (hasAllCases: boolean) => batchesOf({ tests: listed, hasAllCases }, suite);
  expect(
    batches(false)
      .flatMap(({ tests }) => tests)
      .sort(),
  ).toEqual([...new Set(Object.values(listed).flat())].sort());
  expect(new Set(batches(true).flatMap(({ caseIds }) => caseIds)).size).toBe(suite.length);
});

describe('a run', () => {
  const out = mkdtempSync(join(tmpdir(), 'ktck-start-'));
  afterAll(() => rmSync(out, { recursive: true }));
  const tests = {
    'CMP-001': listed['CMP-001'],
    'VAL-024': ['validation/max-timestamp[claimed=none,codec=gzip]'],
  };
  const cases = suite.filter(({ id }) =>
    Object.values(tests)
      .flat()
      .some((name) => name.split('[')[0] === id),
  );

  async function start(
    npmStart: Partial<NpmStart> = {},
    changed = (news: News): News => news,
    mostJobs?: number,
  ) {
    let text = '';
    const silent = { write: () => undefined, isTTY: false, colour: false, columns: 200 };
    const run = new StartReport({
      npmStart: { tests, hasAllCases: false, ...npmStart },
      suite: cases,
      out,
      screen: {
        ...silent,
        write: (more) => {
          text += more;
        },
      },
      progress: new Progress(silent),
    });
    const afterJobs: string[] = [];
    for (const job of run.jobs.slice(0, mostJobs)) {
      if (typeof job === 'string') run.take(changed({ passedForm: job }));
      else await runBatch(job, (news) => run.take(changed(news)));
      run.done(job);
      afterJobs.push(text);
    }
    return { exitCode: run.finish(), text, afterJobs, report: readReport(out) };
  }

  test('prints a core row before other jobs begin, and its statement names the rule', async () => {
    const { exitCode, text, afterJobs, report } = await start();
    expect(exitCode).toBe(0);
    expect(afterJobs[0]).toMatch(/^ {2}✓ Compaction +1 requirement met, \d+ not tested\n$/);
    expect(text).toMatch(/✓ Records +1 requirement met/);
    expect(statementOf(report)).toMatchObject({
      command: 'npm start',
      summary: expect.stringMatching(/one test decides each requirement.*Requirements met: 2\./),
    });
  });

  test('meets a requirement with one parameter only because of its header', async () => {
    const { header, cases: results } = (await start()).report;
    const { npmStart: _, ...invocation } = header.invocation;
    const whole = { tests: { 'VAL-024': ['validation/max-timestamp'] }, hasAllCases: false };
    for (const other of [invocation, { ...invocation, npmStart: whole }]) {
      const { requirements } = assess({ header: { ...header, invocation: other }, cases: results });
      expect(requirements.find(({ id }) => id === 'VAL-024')!.state).not.toBe('covered-pass');
    }
  });

  test('reads the report of an earlier release, which has another name for the rule', async () => {
    const { report } = await start();
    const earlier = join(out, 'earlier.json');
    writeFileSync(earlier, JSON.stringify(storedReport(report)).replace('"npmStart":', '"quickRun":'));
    expect(readReport(earlier)).toEqual(report);
  });

  test('gives no tick if a listed test does not check its requirement', async () => {
    const { text } = await start({ tests: { ...tests, 'VAL-016': tests['VAL-024'] } });
    expect(text).toMatch(/~ Records .*VAL-016 remained undecided/);
  });

  test('adds the other parameters with --all, and repeats no test', async () => {
    const { report } = await start({ hasAllCases: true });
    const names = report.cases.map(({ caseId, axes }) => caseName(caseId, axes));
    expect(names).toContain('validation/max-timestamp[claimed=none,codec=none]');
    expect(names).toEqual([...new Set(names)]);
  });

  test('marks a failed feature at once, prints the failure at the end, and exits with 1', async () => {
    const { exitCode, afterJobs, text } = await start({}, (news) => {
      if (!('judged' in news)) return news;
      const checks = news.judged.checks.map((check) => ({ ...check, verdict: 'fail' as const }));
      return { judged: { ...news.judged, verdict: 'fail', checks } };
    });
    expect(afterJobs[0]).toContain('✗ Compaction');
    expect(text).toMatch(/^ 1\) [A-Z]+-\d+/m);
    expect(exitCode).toBe(1);
  });

  test('saves a failed short form as the reason of its exit code', async () => {
    const { text, report } = await start({}, (news) =>
      'passedForm' in news && news.passedForm === 'exchange' ? { failedForm: 'exchange: a loss' } : news,
    );
    expect(report.summary).toMatchObject({ exitCode: 1, exitReason: 'exchange: a loss' });
    expect(text).not.toContain('✓ Data directories');
  });

  test('ticks only the complete rows after an interruption', async () => {
    const { exitCode, text } = await start({}, undefined, 1);
    expect(text.match(/✓ \w+/g)).toEqual(['✓ Compaction']);
    expect(exitCode).toBe(130);
  });
});
