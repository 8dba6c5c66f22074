/**
 * Tests what `ktck run` prints, and to which stream. The simulator makes the output the same in every run.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { summarise } from '../../conformance/runner/summary.ts';
import { checked } from '../../conformance/runner/testing/made-results.ts';
import { requirementIds, requirements } from '../../spec/requirements/index.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { readReport } from '../io/read-report.ts';
import { endingText } from './run-ending.ts';

const cwd = folderOfFile('ktck-test-');

function ktck(line) {
  const words = [join(import.meta.dirname, '../ktck.ts'), ...line.split(' ')];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });
  // A slow machine adds lines of progress.
  return { status, stdout, stderr: stderr.replace(/^\d+ tests? done.*\n/gm, '') };
}

const run = (line) => ktck(`run ${line}`);

test('explain says how to get a report if there is none', () =>
  expect(ktck('explain 1')).toMatchObject({ status: 65, stderr: expect.stringContaining('ktck -- run') }));

test.each([
  ['passing', 'builtin:reference --select leader-and-isr/stale-epochs --select guarantees/killed-leader', ''],
  [
    'lost-record',
    'builtin:mutant/GUA-014-a --select guarantees/killed-leader',
    'Lost data in guarantees/killed-leader: GUA-014\n',
  ],
  ['wrong-response', 'builtin:mutant/PRD-002-a --select produce/invalid-acks', ''],
])('prints the snapshot %s to standard output', async (name, line, progress) => {
  const { stdout, stderr } = run(line);
  // The total of the score grows with every new case.
  await expect(stdout.replace(/(?<=Score +\d+ of )\S+/, 'N')).toMatchFileSnapshot(`snapshots/${name}.txt`);
  expect(stderr).toBe(progress);
});

test('repro runs an entry on the subject of its report, and the entry keeps its number', () => {
  const again = ktck('repro 1 --no-frames');
  expect([again.status, again.stderr]).toEqual([1, expect.stringContaining('on builtin:mutant/PRD-002-a.')]);
  expect(again.stdout).toMatch(/produce\/invalid-acks.*INVALID_REQUIRED_ACKS/s);
  expect(ktck('repro 1 builtin:reference').status).toBe(0);

  expect(ktck('list failures')).toEqual({
    status: 0,
    stdout: '1  accepted  PRD-002  Produce accepts acks −1, 0 and 1 only (11 tests)\n',
    stderr: '.ktck/builtin-mutant-PRD-002-a has 1 entry.\n',
  });
  const { entries } = readReport(join(cwd, '.ktck/builtin-mutant-PRD-002-a')).summary;
  expect(JSON.parse(ktck('list failures --json').stdout)).toEqual(entries);
});

test('explain shows an entry of the last report, or of a named one that has been moved', () => {
  const [entry] = readFileSync(join(import.meta.dirname, 'snapshots/wrong-response.txt'), 'utf8').split(
    '\n\n',
  );
  expect(ktck('explain 1').stdout).toContain(entry.trimStart());
  expect(ktck('explain 2')).toMatchObject({ status: 64, stderr: expect.stringContaining('it has 1.') });

  renameSync(join(cwd, '.ktck/builtin-mutant-GUA-014-a'), join(cwd, 'moved'));
  expect(ktck('explain 1 --report moved').stdout).toMatch(
    /^ 1\) GUA-014 .*verify GUA-014 .*--report moved\n/s,
  );
});

test('the failure in the README is an excerpt of the real output', () => {
  const read = (path) => readFileSync(join(import.meta.dirname, path), 'utf8');
  const [, excerpt] = /```text\n( 1\) .*?)```/s.exec(read('../../README.md'));
  for (const part of excerpt.split(/^ +…\n/m)) expect(read('snapshots/lost-record.txt')).toContain(part);
});

test('a format has standard output to itself', () => {
  const { stdout, stderr } = run('builtin:reference --select produce/invalid-acks --format ctrf=- --verbose');
  expect(JSON.parse(stdout).reportFormat).toBe('CTRF');
  expect(stderr).toMatch(/^passed produce\/invalid-acks.*Tests +\d+ passed\n/s);
});

test('of hundreds of failures, five are printed in full, and the others counted', () => {
  const musts = requirementIds.filter((id) => requirements[id].level === 'MUST').slice(0, 300);
  const cases = musts.map((id) => checked((check) => check(id, 1, 'x').equals(2), { id: `a/${id}` }));
  const report = { ...readReport(join(cwd, 'moved')), cases };
  const run = { report, summary: summarise(cases, [], false), folder: 'out' };

  const text = endingText(run, { columns: 120 });
  expect([text.match(/^ +Found /gm).length, text.match(/^ ?\d+\) /gm).length]).toEqual([5, 5]);
  expect(text).toMatch(
    /more\. To list all: .* list failures --report out\n.* explain 6 --report out\n\nFailed .*: \d+ tests failed/,
  );
});
