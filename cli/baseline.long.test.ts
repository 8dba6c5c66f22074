/**
 * Goal    a list of known failures makes a run succeed until something changes; a damaged list or one of
 *         another version is refused with a sentence that names the file.
 * Method  the commands of ktck, with a broker that fails one case; its baseline is edited as a user would.
 */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Parser } from 'tap-parser';
import { expect, test } from 'vitest';
import { runInProcess } from '../tests/support/in-process.ts';
import { folderOfFile, folderOfTest } from '../tests/support/temporary-folder.ts';
import { readBaseline } from './io/baseline-file.ts';

const folder = folderOfFile('ktck-baseline-');
const list = join(folder, 'ktck.baseline.yaml');

const ktck = (...args: string[]) => runInProcess(folder, args);

function firstPointIn(tap: string): unknown {
  const points: unknown[] = [];
  const parser = new Parser({ strict: true });
  parser.on('assert', (point) => points.push(point));
  parser.end(tap);
  return points[0];
}

const run = (...args: string[]) =>
  ktck(
    'run',
    'builtin:self/out-of-order',
    '--select',
    'protocol/answers-in-order',
    '--out',
    'report',
    ...args,
  );

test('records the failures of a run, accepts them, and notices another requirement', async () => {
  expect((await run()).status).toBe(1);
  const updated = await ktck('baseline', 'update', 'report', '--reason', 'answers are "reordered": #1');
  expect([updated.status, updated.stdout]).toEqual([0, expect.stringMatching(/^\+ WIRE-\d+.* protocol\//m)]);
  const known = await run('--baseline', list, '--format', 'tap=-');
  expect([known.status, known.stderr]).toEqual([
    0,
    expect.stringMatching(/ [1-9]\d* still failing, 0 newly failing, /),
  ]);
  expect(firstPointIn(known.stdout)).toMatchObject({
    ok: false,
    todo: expect.stringMatching(/^known failure/),
  });
  expect((await ktck('baseline', 'show')).stdout).toContain('answers are "reordered": #1');

  writeFileSync(list, readFileSync(list, 'utf8').replace(/requirement: WIRE-\d+/, 'requirement: FET-920'));
  const changed = await run('--baseline', list);
  expect([changed.status, changed.stdout]).toEqual([1, expect.stringMatching(/^ {2}newly failing +WIRE-/m)]);
  expect(changed.stderr).toMatch(/ktck.baseline.yaml:\d+: there is no requirement FET-920/);
  expect(JSON.parse(readFileSync(join(folder, 'report/report.json'), 'utf8')).cases[0].expectation).toBe(
    'new',
  );
});

test('an update refuses the same run twice, and reports of different brokers', async () => {
  await ktck('run', 'builtin:reference', '--select', 'protocol/answers-in-order', '--out', 'other');
  const update = (...reports) => ktck('baseline', 'update', ...reports, '--baseline', 'refused.yaml');
  expect(await update('report', './report')).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('the same run'),
  });
  expect(await update('report', 'other')).toMatchObject({
    status: 65,
    stderr: expect.stringContaining('differ in the subject'),
  });
});

test('open entries outlive a narrow run, and a case names its entries', { timeout: 180_000 }, async () => {
  const subject = 'builtin:mutant/PRD-002-a';
  expect((await ktck('run', subject, '--select', 'produce/invalid-acks[version=9]')).status).toBe(1);
  const narrow = await ktck('run', subject, '--select', 'protocol/correlation-ids');
  expect([narrow.status, narrow.stdout]).toEqual([0, expect.stringContaining('earlier runs: 1 failure.')]);
  for (const names of [[], ['produce/invalid-acks']]) {
    const { status, stdout } = await ktck('verify', subject, ...names);
    expect([status, stdout]).toEqual([1, expect.stringContaining('still failing  PRD-002')]);
  }
});

test('verify finds a report of --out, and writes into its folder if it cannot write to .ktck', async () => {
  const cwd = folderOfTest('ktck-read-only-');
  writeFileSync(join(cwd, '.ktck'), '');
  cpSync(join(folder, 'report'), join(cwd, 'own'), { recursive: true });
  const { status, stdout } = await runInProcess(cwd, ['verify', 'builtin:self/out-of-order']);
  expect([status, stdout]).toEqual([1, expect.stringMatching(/^still failing.*own\/verify\/report.html/ms)]);
});

test('the rows of libraries, clients and directories stay if their cases did not run', async () => {
  const cases = ['clients/mixed-faults', 'log/directory-log-001', 'log/flipped-bit', 'no/such-case'];
  const row = { requirement: 'RCV-001', reason: 'later', cases };
  writeFileSync(join(folder, 'others.yaml'), JSON.stringify({ schemaVersion: 1, failures: [row] }));
  await ktck('baseline', 'prune', 'report', '--baseline', 'others.yaml');
  expect(readBaseline(join(folder, 'others.yaml')).failures).toMatchObject([
    { ...row, cases: cases.slice(0, 3) },
  ]);
});

test('notices a version that is no longer advertised, until the list is updated', async () => {
  const recorded = ['--baseline', 'versions.yaml'];
  const upTo = (version: number, ...args: string[]): ReturnType<typeof ktck> =>
    ktck(
      'run',
      `builtin:limited/max:Produce:${version}`,
      '--select',
      'produce/invalid-acks',
      '--out',
      'versions',
      ...args,
    );
  await upTo(5);
  await ktck('baseline', 'update', 'versions', ...recorded);
  const { status, stdout } = await upTo(4, ...recorded);
  expect([status, stdout]).toEqual([2, expect.stringContaining('no longer offers Produce v5')]);
  await ktck('baseline', 'update', 'versions', ...recorded);
  expect((await upTo(4, ...recorded)).status).toBe(0);
});

test('refuses a folder and a missing file', () => {
  const expected = 'expected a file that npm run ktck -- baseline update has written';
  expect(() => readBaseline(folder)).toThrow(`${folder} is a folder: ${expected}`);
  expect(() => readBaseline('none.yaml')).toThrow(`none.yaml does not exist: ${expected}`);
});

test.each([
  ['schemaVersion: 3\nfailures: []\n', 'expected schemaVersion 1 or 2, found 3'],
  ['schemaVersion: "1"\nfailures: []\n', 'expected schemaVersion 1 or 2, found "1": remove the quotes'],

  ['schemaVersion: 1\n', "the file must have required property 'failures'"],
  ['7', 'the file must be object'],
])('refuses the baseline %j', (text, why) => {
  const file = join(folder, 'bad.yaml');
  writeFileSync(file, text);
  expect(() => readBaseline(file)).toThrow(
    expect.objectContaining({
      exitCode: 65,
      message: expect.stringContaining(`${file} is not a baseline of this version of ktck: ${why}`),
    }),
  );
});

test.each([
  ['```yaml\nschemaVersion: 1\nfailures: []\n```\n', ':1: this line is a Markdown fence: delete it.'],
  ['schemaVersion: 1\nfailures:\u00a0[]\n', ':2: the line has a no-break space: replace it with a space.'],
  ['schemaVersion: 1\r\nfailures: [\r\n', ':3: '],
])('names line and cause for the baseline %j', (text, why) => {
  const file = join(folder, 'pasted.yaml');
  writeFileSync(file, text);
  expect(() => readBaseline(file)).toThrow(`${file}${why}`);
});
