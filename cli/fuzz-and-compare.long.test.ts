/**
 * Goal    `ktck fuzz` and `ktck compare` find a bug, and save steps that `ktck run` replays.
 * Method  real processes with a mutant that forgets the leader epoch of a commit.
 */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { isThorough } from '../tests/support/sim-run.ts';
import { folderOfFile } from '../tests/support/temporary-folder.ts';

const folder = folderOfFile('ktck-fuzz-');
const limits = { timeout: 300_000 };
const mutant = 'builtin:mutant/GOF-004-a';

function ktck(line) {
  const words = [join(import.meta.dirname, 'ktck.ts'), ...line.split(' ')];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8', cwd: folder });
  return { status, output: `${stderr}${stdout}` };
}
const stepsIn = (path) => JSON.parse(readFileSync(join(folder, path), 'utf8')).steps;

test(
  'fuzz ends at the first failure with the seed of its shard, and run replays the saved steps',
  limits,
  () => {
    const found = ktck(
      `fuzz ${mutant} --select properties/committed-offsets --time 1h --seed 10 --shard 2/3`,
    );
    expect(found.status, found.output).toBe(1);
    expect(found.output).toContain('Run 1, seed 11');
    expect(found.output).toMatch(/baseline update .* --baseline ktck.baseline.yaml\n$/);
    const [, path] = /Saved (\S+\.json)/.exec(found.output);
    expect(stepsIn(path).length).toBeLessThan(3);
    const replayed = ktck(`run ${mutant} --cases ${path} --select own/*`);
    expect(replayed.status, replayed.output).toBe(1);
    expect(replayed.output).toMatch(/\d\) GOF-004.*Test +own\/committed-offsets-/s);
  },
);

// It takes over a minute, so it runs only with KTCK_ALL_CASES=1.
test.runIf(isThorough)('fuzz shrinks rounds of faults on new clusters, and run replays it', limits, () => {
  const losesRecords = 'builtin:mutant/GUA-016-a';
  const found = ktck(`fuzz ${losesRecords} --select properties/fault-rounds --seed 2`);
  expect(found.status, found.output).toBe(1);
  const paths = [...found.output.matchAll(/Saved (\S+\.json)/g)].map(([, path]) => path);
  expect(stepsIn(paths.at(-1)).length, found.output).toBeLessThan(stepsIn(paths[0]).length);
  const { output } = ktck(`run ${losesRecords} --cases ${paths.at(-1)} --select own/*`);
  expect(output).toMatch(/ACK-002.*Test +own\/fault-rounds-/s);
});

test('compare names the field that differs, unless it is accepted', limits, () => {
  const cause = 'OffsetFetch.groups.topics.partitions.committedLeaderEpoch';
  writeFileSync(
    join(folder, 'accepted.txt'),
    'OffsetFetch.topics.partitions.committedLeaderEpoch # up to version 7\n',
  );
  const { status, output } = ktck(
    `compare ${mutant} --model committed-offsets --sequences 1 --seed 1 --accepted accepted.txt`,
  );
  expect(status, output).toBe(1);
  expect(output).toContain(`${cause} differs`);
  expect(output).toContain('Fields that differ: 1, and 0 accepted.');
  expect(stepsIn(`.ktck/compare/${cause}.json`).length).toBeLessThan(4);
  const saved = `.ktck/compare/${cause}.json`;
  writeFileSync(join(folder, 'accepted.txt'), cause);
  const again = ktck(`compare ${mutant} --scenario ${saved} --accepted accepted.txt`);
  expect(again.output).toContain('Fields that differ: 0, and 1 accepted.');
  expect(again.status).toBe(0);
});

test('compare finishes its step after Ctrl-C, and prints the result so far', limits, async () => {
  const words = [join(import.meta.dirname, 'ktck.ts'), 'compare', 'builtin:reference', '--sequences', '1000'];
  const child = spawn(process.execPath, words, { cwd: folder });
  child.stderr.on('data', (chunk) => `${chunk}`.includes('The first sequence') && child.kill('SIGINT'));
  const [chunks, [status]] = await Promise.all([child.stdout.toArray(), once(child, 'close')]);
  expect(chunks.join('')).toMatch(/Requests compared: [1-9]/);
  expect(status).toBe(130);
});

test.each([
  ['doctor SUBJECT', 0, /advertises.*\n +wrong +CreateTopics/],
  ['compare SUBJECT builtin:reference --model one-partition --sequences 1 --seed 1', 0, /differ: 0/],
  // The second test is the restart after the history.
  ['fuzz SUBJECT --select properties/one-partition[history=1] --seed 1', 1, /seed 1: 2 passed/],
])('%s names an unanswered version, and uses another', limits, (line, exitCode, text) => {
  const { status, output } = ktck(line.replace('SUBJECT', 'builtin:limited/drops:CreateTopics:5'));
  expect(output).toContain('CreateTopics v5, v6, v7: advertised, but without a usable response');
  expect(output).toMatch(text);
  expect(status, output).toBe(exitCode);
});

test.each([
  [{ do: 'write', partition: 7 }, /wrong\.json is not a scenario: .*partition/],
  [{ do: 'writ' }, /wrong\.json is not a scenario: steps\.0\.do must be .*"write"/],
])('a scenario with the step %o is refused before anything starts', limits, (step, reason) => {
  const steps = [step];
  writeFileSync(
    join(folder, 'wrong.json'),
    JSON.stringify({ schemaVersion: 1, model: 'fetch-sessions', steps }),
  );
  const { status, output } = ktck('run builtin:reference --cases wrong.json');
  expect(status).toBe(65);
  expect(output).toMatch(reason);
});
