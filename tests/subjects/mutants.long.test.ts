/**
 * Tests that each mutant of the reference broker fails its own case on its own requirement.
 * Only 15 run here, however many have changed; `npm run mutants -- --own` runs all.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { caseCode, sourceText } from '../../tools/case-sources.ts';
import { changesIn } from '../../tools/changed-files.ts';
import { isOfClient } from '../../tools/mutants/kill-client.ts';
import { selectChanged } from '../../tools/mutants/mutant-selection.ts';
import { sampleSeed } from '../support/sample-seed.ts';

const root = join(import.meta.dirname, '../..');
const command = join(root, 'tools/mutants.ts');
const changed = (...paths) => ({ paths: new Set(paths), textBefore: sourceText });

test('15 mutants, new and changed ones first, fail their own case', {
  timeout: 540_000,
}, async () => {
  // A mutant of the client runs in real time, and can take a minute.
  const ofBrokers = (await loadMutants()).filter((mutant) => !isOfClient(mutant));
  const { selected } = selectChanged(ofBrokers, changesIn(root) ?? changed(), String(sampleSeed()));
  const ids = selected.slice(0, 15).flatMap(({ id }) => ['--id', id]);
  const child = spawn(process.execPath, [command, '--own', ...ids], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  let output = '';
  child.stdout.on('data', (chunk) => {
    output += chunk;
  });
  const [status] = await once(child, 'close');
  expect(output.split('\n').filter((line) => line.startsWith('survived'))).toEqual([]);
  expect(status, output).toBe(0);
  process.stdout.write(output);
});

test('without a change, the seed selects a sample', async () => {
  const mutants = await loadMutants();
  const sample = selectChanged(mutants, changed('README.md'), 'a commit');
  expect(sample).toMatchObject({ changed: 0, leftOut: mutants.length - 15 });
  expect(selectChanged(mutants, changed(), 'a commit')).toEqual(sample);
  expect(selectChanged(mutants, changed(), 'another')).not.toEqual(sample);
});

test.each([
  'reference/partitions/produce/produce.ts',
  'conformance/suites/produce/invalid-acks.case.ts',
  'spec/requirements/prd.ts',
])('selects a new mutant, and then those of %s', async (path) => {
  const changes = {
    ...changed(path, 'conformance/mutants/source/chapters/isr.json'),
    textBefore: (list) => sourceText(list).replace('"ISR-005-a"', '"another"'),
  };
  const selection = selectChanged(await loadMutants(), changes, 'a commit');
  const [first, ...others] = selection.selected.slice(0, selection.changed).map(({ id }) => id);
  expect(first).toBe('ISR-005-a');
  expect(others).toContain('PRD-002-a');
  expect(others).not.toContain('ISR-021-a');
});

test('the code of a case has no helpers, imports or comments', () => {
  const code = caseCode('guarantees/lost-controllers');
  expect(code).toContain('guarantees/lost-controllers');
  expect(code).not.toMatch(/function deleteTopic\(|testkit|must not decide without it/);
  expect(caseCode('properties/mixed')).toContain('export');
});
