/** Tests `ktck run --quick` with the other flags of a run, on the simulated reference. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { sequencesWithIsr } from '../conformance/faults/rounds/short-sequences.ts';
import { caseName } from '../conformance/judging/result.ts';
import { caseIndex } from '../conformance/runner/case-index.ts';
import { faultRounds } from '../conformance/runner/scheduling/quick-tests.ts';
import { runInProcess } from '../tests/support/in-process.ts';
import { folderOfFile } from '../tests/support/temporary-folder.ts';
import { readReport } from './io/read-report.ts';
import { chosenCases } from './run/chosen-cases.ts';

const folder = folderOfFile('ktck-quick-');

const ktck = (...args: string[]) => runInProcess(folder, args);
const run = (out: string, ...args: string[]) => ktck('run', 'builtin:reference', '--out', out, ...args);
const selected = [
  '--select',
  'produce/invalid-acks',
  '--select',
  'fetch/long-poll',
  '--select',
  'offsets/by-time',
];
const reportIn = (path: string) => readReport(join(folder, path));
const testsIn = (path: string): string[] =>
  reportIn(path)
    .cases.filter(({ caseId }) => selected.includes(caseId))
    .map(({ caseId, axes }) => caseName(caseId, axes))
    .sort();

test('runs only the best values of the selected cases, to their end', async () => {
  const { status, stderr } = await run('quick', '--quick', ...selected);
  expect(status, stderr).toBe(0);
  const { header, summary, footer, cases } = reportIn('quick');
  expect([header.invocation.quick, summary.leftOut, footer.complete]).toEqual([true, undefined, true]);
  expect(cases.filter(({ caseId }) => caseId === 'produce/invalid-acks')).toHaveLength(1);
});

test('its shards have the same tests together', async () => {
  for (const index of [1, 2]) await run(`shard-${index}`, '--quick', '--shard', `${index}/2`, ...selected);
  const { status, stderr } = await ktck('merge', 'shard-1', 'shard-2', '--out', 'merged');
  expect(status, stderr).toBe(0);
  expect([testsIn('merged'), reportIn('merged').header.invocation.quick]).toEqual([testsIn('quick'), true]);
});

test('--continue keeps the flag, and does not add it to another run', async () => {
  expect((await run('continued', '--continue', 'quick')).status).toBe(0);
  expect([testsIn('continued'), reportIn('continued').header.invocation.quick]).toEqual([
    testsIn('quick'),
    true,
  ]);

  await run('full', '--select', 'produce/invalid-acks[version=9]');
  const { status, stderr } = await run('refused', '--quick', '--continue', 'full');
  expect([status, stderr]).toEqual([64, expect.stringContaining('is not the report of a run with --quick')]);
});

test('--continue after a kill repeats only the case that lacks a test', async () => {
  await run('killed', '--quick', ...selected, '--select', 'markers/restarts');
  const names = (path) => reportIn(path).cases.map(({ caseId, axes }) => caseName(caseId, axes));
  const whole = names('killed');
  rmSync(join(folder, 'killed/report.json'));
  const events = join(folder, 'killed/events.ndjson');
  const lines = readFileSync(events, 'utf8').trim().split('\n');
  const lost = lines.findLastIndex((line) => JSON.parse(line).case?.caseId === 'markers/restarts');
  writeFileSync(events, lines.toSpliced(lost, 1).join('\n'));

  const { status, stderr } = await run('completed', '--continue', 'killed');
  expect([status, stderr]).toEqual([0, expect.stringContaining('have their results in killed; 1 run now')]);
  expect(names('completed').sort()).toEqual(whole.sort());
});

test('runs the rounds as short sequences, each of which a selection repeats', async () => {
  await run('rounds', '--quick', '--select', 'properties/fault-rounds');
  const results = reportIn('rounds').cases.filter(({ caseId }) => caseId === faultRounds);
  const counts = results.map(({ vacuity }) => vacuity.got.rounds!);
  expect(results.map(({ axes, verdict }) => [axes.sequence, verdict])).toEqual(
    sequencesWithIsr.map((sequence) => [sequence, 'pass']),
  );

  const { seed } = reportIn('rounds').header.invocation;
  await run('second', '--select', 'properties/fault-rounds[sequence=5]', '--seed', `${seed}`);
  const [again] = reportIn('second').cases.filter(({ caseId }) => caseId === faultRounds);
  expect([again!.vacuity.got.rounds, again!.readBack?.faults]).toEqual([
    counts[1],
    results[1]!.readBack?.faults,
  ]);
});

test('takes a pattern that also matches the id of a replaced case', () => {
  const selection = { select: ['replication/*'], skip: [], reqs: [], levels: [] };
  const { cases } = chosenCases(caseIndex.brokers, { selection, quick: true });
  expect(cases.map(({ id }) => id)).toContain('replication/alternating-leaders');
});

test.each([
  [['builtin:reference', '--select', 'quotas/*'], 'matches no test of --quick'],
  [['builtin:reference', '--select', 'produce/invalid-acks[version=9]'], 'chooses the parameters itself'],
  [['builtin:reference', '--req', 'QTA-001'], 'has no test of --quick'],
  [['builtin:reference', '--rerun-failed', 'quick'], 'cannot be used with'],
  [['dir:.'], 'only for brokers and proxies'],
])('refuses %j', async (args, reason) => {
  const { status, stderr } = await ktck('run', '--quick', ...args);
  expect([status, stderr]).toEqual([64, expect.stringContaining(reason)]);
});
