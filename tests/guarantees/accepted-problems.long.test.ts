/**
 * Goal    a row of a baseline accepts its own problem and no other, in every command that judges a run.
 * Method  the simulated reference with a listed bug, and then with a second one. gate-laws.long.test.ts draws
 *         further combinations.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readBaseline } from '../../cli/io/baseline-file.ts';
import { readReport } from '../../cli/io/read-report.ts';
import { continuedRun } from '../../cli/run/continued-run.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { refusingTopics, shiftedLookups } from './gate-draws.ts';
import { ktck, newFolder, recordedGate, requestFor } from './gate-runs.ts';

const bug = (...limitations) => ({ limitations });
const named = (name) => bug(limitationNamed(name));
const emptyHost = named('wrong:Metadata.brokers.host:empty');

test('a test that only sees a warning or the violation of another test needs no row', async () => {
  const select = ['metadata/agrees-with-itself', 'produce/read-your-write', 'fetch/limits'];
  const bugs = [emptyHost, named('fault:zero-append-time')];
  const { run, path } = await recordedGate(bugs, { select, briefly: true });
  const { failures } = readBaseline(path);
  expect(failures.filter(({ outcome }) => outcome)).toEqual([]);
  expect(failures.filter(({ requirement }) => requirement === 'META-017')).toMatchObject([
    { cases: [expect.stringMatching(/^metadata\//)] },
  ]);

  const { exitCode, cases } = await run(bugs);
  expect(exitCode).toBe(0);
  expect(cases.find(({ caseId }) => caseId === 'fetch/limits')).toMatchObject({
    verdict: 'pass',
    problems: [{ kind: 'wrong-answer', requirement: 'META-017', excuse: { by: 'baseline' } }],
  });
});

test('a lookup that is listed as too early is newly failing when it skips records', async () => {
  const [early, skipping] = [-1n, 1n].map((by) => bug(shiftedLookups(by)));
  const { run } = await recordedGate([early], { select: ['offsets/by-time'], briefly: true });
  expect((await run([early])).exitCode).toBe(0);
  expect(await run([skipping])).toMatchObject({
    exitCode: 1,
    text: expect.stringMatching(/0 fixed.*newly failing +LOF-003/s),
  });
});

test.each([
  ['skips records', (offset) => offset + 1n],
  ['finds nothing', () => -1n],
])('of many lookups that are listed as too early, the last is newly failing when it %s', async (_, wrong) => {
  const inLookups = (change) =>
    bug({
      apis: ['ListOffsets'],
      response: (body) =>
        withRows(body, 'topics.partitions', (row) =>
          row.timestamp >= 0n && row.offset > 0n ? { ...row, offset: change(row.offset) } : row,
        ),
    });
  const lastOffsetFound = 11n;
  const early = inLookups((offset) => offset - 1n);
  const mixed = inLookups((offset) => (offset === lastOffsetFound ? wrong(offset) : offset - 1n));
  const { run } = await recordedGate([early], { select: ['offsets/by-time'], briefly: true });
  expect((await run([mixed])).exitCode).toBe(1);
});

test('a loss that is listed at a kill is newly failing at a clean restart', async () => {
  const [atKill, atStop] = ['kill', 'clean'].map((losesDiskAfter) => ({ losesDiskAfter }));
  const { run, text } = await recordedGate([atKill], { select: ['fetch/limits'], briefly: true });
  expect(text).toContain('(lost after kill)  restart/after-tests');
  expect([(await run([atKill])).exitCode, (await run([atKill, atStop])).exitCode]).toEqual([0, 1]);
});

describe('an error in the setup of some tests', () => {
  const select = ['fetch/limits', 'offsets/by-time', 'produce/read-your-write'];
  const settings = { select, briefly: true, isReal: true };
  const refusing = (requests, error = 'INVALID_PARTITIONS') => refusingTopics(error, requests).make();

  test('is one failure of its request, although a retry would pass', async () => {
    const { report, exitCode } = await runSubject(requestFor([refusing(2)], newFolder(), settings));
    expect(exitCode).toBe(1);
    expect(entriesOf(report)).toMatchObject([
      { requirement: 'PIPE-011', title: 'CreateTopics is answered with INVALID_PARTITIONS', failures: 2 },
    ]);
  });

  test('gets one intermittent row, which accepts that error in any test and no other', async () => {
    const { run, path } = await recordedGate([], { ...settings, select: select.slice(1) });
    const out = newFolder();
    await runSubject(requestFor([refusing(1)], out, { ...settings, select: select.slice(0, 1) }));
    await ktck('baseline', 'update', out, '--intermittent', '--baseline', path);

    const { failures, tested } = readBaseline(path);
    expect(failures).toEqual([
      {
        requirement: 'PIPE-011',
        harm: 'refused',
        api: 'CreateTopics',
        error: 'INVALID_PARTITIONS',
        reason: 'not examined yet',
        intermittent: true,
      },
    ]);
    expect(tested.filter((name) => name.startsWith('fetch/limits'))).toEqual([]);
    expect((await run([refusing(2)])).exitCode).toBe(0);
    expect((await run([refusing(1, 'UNKNOWN_SERVER_ERROR')])).exitCode).toBe(1);
    expect((await run([refusing(Infinity, 'REQUEST_TIMED_OUT')])).exitCode).toBe(2);
  });
});

test('a continuation that repeats a test keeps the wrong answer that it has seen', async () => {
  const [out, settings] = [newFolder(), { select: ['fetch/limits'], briefly: true }];
  expect((await runSubject(requestFor([emptyHost], out, settings))).exitCode).toBe(2);
  const { exitCode, report } = await continuedRun(requestFor([], out, settings), out);
  expect([exitCode, report.cases.find(({ caseId }) => caseId === 'fetch/limits').attempt]).toEqual([2, 2]);
});

test('with --strict a listed wrong answer does not excuse a skipped MUST', async () => {
  const bugs = [emptyHost, named('fault:no-lookup-by-time')];
  const select = ['offsets/nothing-that-late', 'metadata/agrees-with-itself'];
  const { run } = await recordedGate(bugs, { select, briefly: true });
  expect([(await run(bugs)).exitCode, (await run(bugs, { strict: true })).exitCode]).toEqual([0, 2]);
});

test('merge --baseline notices a version that is gone, as the run does, and keeps the derived fields', async () => {
  const settings = { select: ['retention/delete-records-refused'] };
  const older = named('max:DeleteRecords:1');
  const { run, path } = await recordedGate([], settings);
  expect(await run([older])).toMatchObject({
    exitCode: 2,
    text: expect.stringContaining('DeleteRecords v2'),
  });

  const [plain, merged] = [newFolder(), newFolder()];
  expect((await runSubject(requestFor([older], plain, settings))).exitCode).toBe(0);
  expect((await ktck('merge', plain, '--baseline', path, '--out', merged)).exitCode).toBe(2);

  const [stored] = JSON.parse(readFileSync(join(merged, 'report.json'), 'utf8')).cases;
  expect(stored).toMatchObject({ expectation: 'expected', attribution: 'subject', problems: [] });
  expect(Object.keys(readReport(merged).cases[0])).not.toContain('expectation');
});
