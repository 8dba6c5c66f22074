import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { sampleSeed, seedOfCommit, seedVariables } from './sample-seed.ts';
import { everyNth, isThorough, partOf } from './sim-run.ts';
import { folderOfFile } from './temporary-folder.ts';

const folder = folderOfFile('ktck-sample-');

function setVariables(variables) {
  for (const name of ['KTCK_SAMPLE', 'KTCK_SEED', 'KTCK_ALL_CASES']) vi.stubEnv(name, variables[name]);
}

test('a clone has the seed of the day of its commit, and an archive or a machine without git has 1', () => {
  const git = (...args) => execFileSync('git', args, { cwd: folder, encoding: 'utf8' });
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.org', '-c', 'commit.gpgsign=false'];
  git('init', '--quiet');
  const seedAfterCommitAt = (time) => {
    vi.stubEnv('GIT_COMMITTER_DATE', time);
    git(...author, 'commit', '--quiet', '--allow-empty', '--message=empty');
    return seedOfCommit(folder);
  };
  mkdirSync(join(folder, 'archive'));

  const times = ['2024-10-04T00:00:00Z', '2024-10-04T23:59:59Z', '2024-10-05T00:00:00Z'];
  expect(times.map(seedAfterCommitAt)).toEqual([20_000, 20_000, 20_001]);
  expect(seedOfCommit(join(folder, 'archive'))).toBe(1);
  vi.stubEnv('PATH', '');
  expect(seedOfCommit(folder)).toBe(1);
});

test.each([
  [{ KTCK_SAMPLE: '5' }, 'KTCK_SAMPLE=5'],
  [{ KTCK_SEED: '2' }, 'KTCK_SEED=2 KTCK_SAMPLE=2'],
  [{ KTCK_SEED: '2', KTCK_SAMPLE: '5' }, 'KTCK_SEED=2 KTCK_SAMPLE=5'],
  [{ KTCK_ALL_CASES: '1' }, 'KTCK_ALL_CASES=1'],
])('a run with %j is repeated with %s', (variables, text) => {
  setVariables(variables);
  expect(seedVariables()).toBe(text);
});

test('a seed that is no number is refused, because it would choose no row', () => {
  setVariables({ KTCK_SAMPLE: 'abc' });
  expect(sampleSeed).toThrow('KTCK_SAMPLE must be a whole number');
});

test('the seeds choose among a few fixed samples, which have every row between them', () => {
  const rows = Array.from({ length: 30 }, (_, at) => ({ id: `case/${at}` }));
  const samplesOf = (choose) => {
    const samples = Array.from({ length: 40 }, (_, seed) => {
      setVariables({ KTCK_SAMPLE: String(seed) });
      return choose();
    });
    return [new Set(samples.map((each) => JSON.stringify(each))).size, new Set(samples.flat()).size];
  };

  expect(samplesOf(() => rows.filter((row) => partOf(row, 'test', 3) === 0))).toEqual([3, rows.length]);
  expect(samplesOf(() => everyNth(3, rows))).toEqual([isThorough ? 1 : 3, rows.length]);
});
