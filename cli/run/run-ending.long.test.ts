/**
 * Tests what `ktck run` prints, and to which stream. The simulator makes the output the same in every run.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { findingsOf } from '../../conformance/reports/findings.ts';
import { findingList, findingsText } from '../../conformance/reports/terminal-failures.ts';
import { checked } from '../../conformance/runner/testing/made-results.ts';
import { requirementIds, requirements } from '../../spec/requirements/index.ts';

const cwd = mkdtempSync(join(tmpdir(), 'ktck-test-'));
afterAll(() => rmSync(cwd, { recursive: true }));

function run(line) {
  const words = [join(import.meta.dirname, '../ktck.ts'), 'run', ...line.split(' ')];
  const { stdout, stderr } = spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });
  // A slow machine adds lines of progress.
  return { stdout, stderr: stderr.replace(/^\d+ tests? done.*\n/gm, '') };
}

test.each([
  ['passing', 'builtin:reference --select leader-and-isr/stale-epochs --select guarantees/killed-leader'],
  ['lost-record', 'builtin:mutant/GUA-014-a --select guarantees/killed-leader'],
  ['wrong-response', 'builtin:mutant/PRD-002-a --select produce/invalid-acks'],
])('prints the snapshot %s to standard output', async (name, line) => {
  const { stdout, stderr } = run(line);
  // A new requirement must not change a snapshot.
  await expect(stdout.replace(/ of the [\d,]+ requirements/, ' of the N requirements')).toMatchFileSnapshot(
    `snapshots/${name}.txt`,
  );
  expect(stderr).toBe('');
});

test('the failure in the README is an excerpt of the real output', () => {
  const read = (path) => readFileSync(join(import.meta.dirname, path), 'utf8');
  const [, excerpt] = /```text\n( +✗.*?)```/s.exec(read('../../README.md'));
  for (const part of excerpt.split(/^ +…\n/m)) expect(read('snapshots/lost-record.txt')).toContain(part);
});

test('a format has standard output to itself', () => {
  const { stdout, stderr } = run('builtin:reference --select produce/invalid-acks --format ctrf=- --verbose');
  expect(JSON.parse(stdout).reportFormat).toBe('CTRF');
  expect(stderr).toMatch(/^passed produce\/invalid-acks.*Tests +\d+ passed\n/s);
});

test.each([80, 200])('on %i columns, 300 failures get five blocks and ten lines', (columns) => {
  const musts = requirementIds.filter((id) => requirements[id].level === 'MUST').slice(0, 300);
  const cases = musts.map((id) => checked((check) => check(id, 1, 'a long label '.repeat(99)).equals(2)));
  const findings = findingsOf({ cases });
  const text = findingsText(findings, { columns }) + findingList(findings, { columns });
  expect([text.match(/^ +Found /gm).length, text.match(/^ ?\d+\) /gm).length]).toEqual([5, 15]);
  expect(text.split('\n').length).toBeLessThan(85);
});
