/**
 * Goal    parts of a run do what they say: all shards merged are the whole, failed cases run again, and a run
 *         without time is no success.
 * Method  the commands of ktck, with a broker that fails some cases of one suite.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { caseName, restartTest } from '../conformance/judging/result.ts';
import { storedReport } from '../conformance/reports/result-fields.ts';
import { runInProcess } from '../tests/support/in-process.ts';
import { folderOfFile } from '../tests/support/temporary-folder.ts';
import { readReport } from './io/read-report.ts';

const folder = folderOfFile('ktck-shards-');

const ktck = (...args: string[]) =>
  // A budget counts from the start of the process.
  args.includes('--budget')
    ? spawnSync(process.execPath, [join(import.meta.dirname, 'ktck.ts'), ...args], {
        encoding: 'utf8',
        cwd: folder,
      })
    : runInProcess(folder, args);

/** These start clusters of their own, or send many requests. */
const slow = [
  'fields-*',
  'controller-apis',
  'c*-the-frame',
  'cut-bodies',
  'split-anywhere',
  'unknown-*',
  'null-*',
];
const selected = ['--select', 'protocol/*', ...slow.flatMap((name) => ['--skip', `protocol/${name}`])];
const run = (out: string, ...args: string[]) =>
  ktck('run', 'builtin:self/out-of-order', ...selected, '--out', out, ...args);
const verdicts = (path: string): string[] =>
  readReport(join(folder, path))
    .cases.map(({ caseId, axes, verdict }) => `${caseName(caseId, axes)} ${verdict}`)
    .sort();

const withoutRestart = (cases) => cases.filter(({ caseId }) => caseId !== restartTest);

const writeReport = (file, report) => writeFileSync(file, JSON.stringify(storedReport(report)));

test('three shards are the whole', async () => {
  const whole = await run('whole');
  for (const index of [1, 2, 3]) await run(`part-${index}`, '--shard', `${index}/3`);
  const merged = await ktck('merge', 'part-1', 'part-2', 'part-3', '--out', 'all', '--format', 'tap=all.tap');
  expect(merged.status, merged.stderr).toBe(whole.status);
  expect(verdicts('all')).toEqual(verdicts('whole'));
  expect((await ktck('diff', 'whole', 'all')).stdout).toMatch(
    /^Compared with whole: 0 fixed, \d+ still failing, 0 newly failing, 0 not tested\n/,
  );
  expect(readFileSync(join(folder, 'all.tap'), 'utf8')).toMatch(/^not ok/m);
  expect(readFileSync(join(folder, 'all/report.html'), 'utf8')).toContain('class="hex"');

  const partial = await ktck('merge', 'part-1', 'part-3');
  expect([partial.status, partial.stderr]).toEqual([
    65,
    'The report of shard 2/3 is missing beside part-1, part-3.\n',
  ]);
});

test('runs failed cases again, and none if none failed', async () => {
  const again = await run('again', '--rerun-failed', 'whole');
  expect([again.status, again.stderr]).toEqual([
    64,
    expect.stringContaining("cannot be used with option '--select"),
  ]);
  const only = await ktck('run', 'builtin:self/out-of-order', '--out', 'again', '--rerun-failed', 'whole');
  expect(only.status).toBe(1);
  expect(verdicts('again')).toEqual(verdicts('whole').filter((line) => / (fail|inconclusive)$/.test(line)));

  await ktck('run', 'builtin:reference', '--select', 'protocol/answers-in-order', '--out', 'good');
  const none = await ktck('run', 'builtin:reference', '--rerun-failed', 'good');
  expect([none.status, none.stdout]).toEqual([0, 'No case failed in good: nothing has to run again.\n']);
});

test('completes a report with the cases that it lacks', async () => {
  await ktck('run', 'builtin:reference', ...selected, '--out', 'complete');
  const file = join(folder, 'complete/report.json');
  const report = JSON.parse(readFileSync(file, 'utf8'));
  const lacking = 'protocol/answers-in-order';
  const cases = report.cases.filter(({ caseId }) => caseId !== lacking);
  cases[0].caseDigest = 'that of an earlier version';
  const prevented = cases.find(({ caseId }) => caseId !== cases[0].caseId);
  cases[cases.indexOf(prevented)] = {
    ...prevented,
    verdict: 'untestable',
    ending: { cause: 'subject-gone' },
  };
  const partly = [withoutRestart(cases).at(-1).caseId];
  const leftOut = { reason: '--budget 1s', cases: [], partly, requirements: [] };
  writeReport(file, { ...report, cases, summary: { ...report.summary, leftOut } });

  const continued = await ktck('run', 'builtin:reference', '--continue', 'complete', '--out', 'complete');
  expect(continued.status, continued.stderr).toBe(0);
  expect(continued.stderr).toMatch(/\d+ cases have their results in complete; 4 run now\./);
  expect(verdicts('complete')).toEqual(
    report.cases.map(({ caseId, axes, verdict }) => `${caseName(caseId, axes)} ${verdict}`).sort(),
  );
  expect(readReport(join(folder, 'complete')).header.invocation.select).toEqual(['protocol/*']);

  const other = await ktck('run', 'builtin:self/out-of-order', '--continue', 'complete', '--out', 'other');
  expect([other.status, other.stderr]).toEqual([
    65,
    expect.stringContaining('complete and this run differ in the subject, so they were not joined'),
  ]);
});

test('decides an open attempt, and replaces a failure only if its case has changed', async () => {
  const flags = ['builtin:reference', '--out', 'replaced'];
  await ktck('run', ...flags, '--select', 'produce/invalid-acks[version=9]');
  const file = join(folder, 'replaced/report.json');
  const report = readReport(file);
  const continued = (verdict, more) => {
    writeReport(file, { ...report, cases: [{ ...report.cases[0], verdict, reason: 'gone', ...more }] });
    return ktck('run', ...flags, '--continue', 'replaced');
  };
  expect((await continued('inconclusive')).status).toBe(0);
  expect((await continued('timeout')).status).toBe(1);
  expect((await continued('inconclusive', { whyUnread: 'unavailable' })).status).toBe(2);
  expect((await continued('timeout', { caseDigest: '0'.repeat(64) })).stderr).toContain(
    'now has the result "passed". Before: timed out (gone).',
  );
  expect(withoutRestart(readReport(file).cases)).toMatchObject([
    { verdict: 'pass', replaces: { verdict: 'timeout' } },
  ]);
  expect((await continued('crash')).status).toBe(1);
  expect(withoutRestart(readReport(file).cases)).toMatchObject([
    { verdict: 'crash', otherAttempts: [{ attempt: 2, verdict: 'pass' }] },
  ]);
});

test('continues within a budget, first with the cases that have not run, and keeps what it had no time for', async () => {
  const [tried, fresh] = ['produce/invalid-acks[version=9]', 'protocol/correlation-ids'];
  const flags = ['builtin:reference', '--out', 'parts'];
  await ktck('run', ...flags, '--select', tried, '--select', fresh);
  const file = join(folder, 'parts/report.json');
  const report = readReport(file);
  const cases = [{ ...report.cases.find(({ caseId }) => caseId !== fresh), verdict: 'inconclusive' }];
  writeReport(file, { ...report, cases });
  expect((await ktck('run', ...flags, '--continue', 'parts', '--budget', '1s')).status).toBe(2);
  expect(verdicts('parts')).toEqual([`${tried} inconclusive`]);
  expect((await ktck('run', ...flags, '--continue', 'parts', '--budget', '1h')).status).toBe(0);
  const order = withoutRestart(readReport(file).cases).toSorted((a, b) => a.startedAt - b.startedAt);
  expect([order[0].caseId, order.at(-1).caseId]).toEqual([fresh, 'produce/invalid-acks']);
});

test('completes the report of a run that was killed', async () => {
  await ktck('run', 'builtin:reference', ...selected, '--out', 'killed');
  const whole = verdicts('killed');
  rmSync(join(folder, 'killed/report.json'));
  const events = join(folder, 'killed/events.ndjson');
  const bytes = readFileSync(events);
  writeFileSync(events, bytes.subarray(0, bytes.length / 2)); // In the middle of a line.

  const continued = await ktck('run', 'builtin:reference', '--continue', 'killed', '--out', 'killed');
  expect(continued.status, continued.stderr).toBe(0);
  expect(continued.stderr).toMatch(/[1-9]\d* cases have their results in killed; [1-9]\d* run now\./);
  expect(verdicts('killed')).toEqual(whole);

  rmSync(join(folder, 'killed/report.json'));
  writeFileSync(events, bytes.subarray(0, 9));
  const nothing = await ktck('run', 'builtin:reference', '--continue', 'killed');
  expect([nothing.status, nothing.stderr]).toEqual([
    65,
    expect.stringContaining('killed has no results: the run was killed before its subject had answered.'),
  ]);
});

test('a time limit that is too short for any case is undecided', async () => {
  const short = await run('short', '--budget', '1s', '--format', 'tap=-');
  expect([short.status, short.stdout]).toEqual([
    2,
    expect.stringMatching(/^not ok .* every selected case was decided$/m),
  ]);
  expect(short.stderr).toContain('not run: the --budget time ran out.');
});

test('a time limit beyond the range of timers does not end the run', async () => {
  const flags = ['--select', 'produce/invalid-acks[version=9]', '--budget', '999h', '--out', 'long'];
  const { status, stderr } = await ktck('run', 'builtin:reference', ...flags);
  expect([status, stderr]).toEqual([0, expect.not.stringContaining('TimeoutOverflowWarning')]);
});

test('failures are judged again without the broker', async () => {
  const again = await ktck('recheck', 'whole', '--out', 'rechecked');
  expect([again.status, again.stdout]).toEqual([
    1,
    expect.stringMatching(/^Re-evaluated: \d+, of which 0 have/),
  ]);
  expect(again.stdout).toContain('  the report has no record of them: ');
  const failures = (path: string): string[] => verdicts(path).filter((line) => line.endsWith(' fail'));
  expect(failures('rechecked')).toEqual(failures('whole'));
});
