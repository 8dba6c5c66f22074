/**
 * Goal    `ktck run --format` writes each file, refuses values that it cannot use before the run, and leaves
 *         no result of an earlier run.
 * Method  real processes and a broker that fails one case.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';

const folder = folderOfFile('ktck-formats-');

function run(subject: string, formats: readonly string[], env: object = {}) {
  const flags = formats.flatMap((format) => ['--format', format]);
  const selected = ['--select', 'protocol/answers-in-order', '--out', join(folder, 'report')];
  const args = [join(import.meta.dirname, '../ktck.ts'), 'run', subject, ...selected, ...flags];
  return spawnSync(process.execPath, args, {
    encoding: 'utf8',
    cwd: folder,
    env: { ...process.env, ...env },
  });
}

test('writes files, adds to the summary of a GitHub step, and prints to standard output', () => {
  const summary = join(folder, 'step.md');
  writeFileSync(summary, 'before\n');
  const formats = ['junit=new/ktck.xml', `markdown=${summary}`, 'tap=-'];
  const ran = run('builtin:self/out-of-order', formats, { GITHUB_STEP_SUMMARY: summary });
  expect([ran.status, ran.stdout]).toEqual([1, expect.stringMatching(/^TAP version 13\n/)]);
  expect(readFileSync(join(folder, 'new/ktck.xml'), 'utf8')).toContain('<failure type="fail"');
  expect(readFileSync(summary, 'utf8')).toMatch(/^before\n## kafka-tck/);
});

test('removes the file of an earlier run if the broker cannot be tested', () => {
  const file = join(folder, 'old.xml');
  writeFileSync(file, 'old');
  expect(run('builtin:self/mute', [`junit=${file}`]).status).toBe(69);
  expect(existsSync(file)).toBe(false);
});

test.each([
  [['xml=a'], 'Formats: junit, ctrf, tap, markdown, statement, badge, clients.'],
  [['junit'], 'write it like junit=FILE'],
  [['junit=a', 'tap=./a'], 'already used'],
  [['junit=/dev/null/a'], 'The results cannot be written to /dev/null/a'],
])('refuses %j', (formats, sentence) => {
  const ran = run('builtin:self/mute', formats);
  expect([ran.status, ran.stderr]).toEqual([64, expect.stringContaining(sentence)]);
});
