/** Tests that the samples in "Use the fixtures" are rows of their files, and runs its test in Python. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { folderOfTest } from '../../tests/support/temporary-folder.ts';

const spec = join(import.meta.dirname, '../../spec');
const guide = readFileSync(join(import.meta.dirname, 'use-the-fixtures.md'), 'utf8');
const samples = [...guide.matchAll(/`((?:fixtures|vectors)\/[\w./-]+)`:\n\n```json\n(.*?)```/gs)];
const program = /```python\n(# test_batches\.py\n.*?)```/s.exec(guide)[1];

function readFixture(path) {
  const stored = readFileSync(join(spec, path));
  const text = (path.endsWith('.gz') ? gunzipSync(stored) : stored).toString('utf8').trim();
  if (path.includes('.ndjson')) return text.split('\n').map((line) => JSON.parse(line));
  const { rows, requests } = JSON.parse(text);
  return rows ?? requests;
}

test('each block of JSON names its file', () => {
  expect(samples).toHaveLength(guide.match(/^```json$/gm).length);
});

test.each(samples.map(([, path, sample]) => [path, sample]))(
  'the sample of %s is in that file',
  (path, sample) => {
    expect(readFixture(path).map((row) => JSON.stringify(row))).toContain(JSON.stringify(JSON.parse(sample)));
  },
);

/** Runs the command of the guide in a project whose installed package has the files of this clone. */
function runInPython(source) {
  const project = folderOfTest('ktck-fixtures-');
  const dist = join(project, 'node_modules/kafka-tck/dist');
  mkdirSync(dist, { recursive: true });
  symlinkSync(spec, join(dist, 'spec'));
  writeFileSync(join(project, 'test_batches.py'), source);
  const [command, ...args] = /^python3 .*$/m.exec(guide)[0].split(' ');
  return spawnSync(command, args, { cwd: project, encoding: 'utf8' });
}

test('the test in Python passes', () => {
  const { status, stderr } = runInPython(program);
  expect(stderr).toMatch(/Ran 1 test.*\n\nOK\n/);
  expect(status).toBe(0);
});

test.each([
  [
    'ignores the offset delta',
    'base_offset + varint(body)',
    'base_offset + 0 * varint(body)',
    'v2-none-offset-gaps',
  ],
  ['takes null for empty bytes', 'None if size < 0', 'b"" if size < 0', 'v2-gzip-nulls-and-headers'],
])('it names the fixture if the decoder %s', (_, correct, wrong, id) => {
  const { status, stderr } = runInPython(program.replace(correct, wrong));
  expect(stderr).toMatch(new RegExp(`^FAIL: .*${id}`, 'm'));
  expect(status).toBe(1);
});
