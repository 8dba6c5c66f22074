/**
 * Tests that each mutant of the reference broker fails its own case on its own requirement. Only mutants that changed since the committed
 * results run here, with a sample of the others; `npm run mutants -- --own` runs all.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { caseCodes } from '../../tools/case-sources.ts';
import { digestsOf, selectChanged } from '../../tools/mutants/mutant-selection.ts';

const command = join(import.meta.dirname, '../../tools/mutants.ts');

test('mutants that changed, and a sample of the others, fail their own case', {
  timeout: 540_000,
}, async () => {
  const child = spawn(process.execPath, [command, '--own', '--changed'], {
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

test('selects a mutant when its code, its case or a helper of its case changes', async () => {
  const mutants = await loadMutants();
  const record = digestsOf(mutants);
  const [first, ...others] = mutants;
  const sample = selectChanged(mutants, record, 'a commit');
  expect(sample).toMatchObject({ changed: 0, leftOut: mutants.length - 15 });
  expect(selectChanged(mutants, record, 'a commit')).toEqual(sample);
  expect(selectChanged(mutants, record, 'another')).not.toEqual(sample);
  const changed = { ...first, to: `${first.to} ` };
  expect(selectChanged([changed, ...others], record, 'a commit')).toMatchObject({ changed: 1 });
});

test('the code of a case has the helpers that it uses, and no others and no comments', () => {
  const [code, model] = caseCodes(['guarantees/lost-controllers', 'properties/mixed']);
  expect(code).toContain('function deleteTopic(');
  expect(code).not.toMatch(/function metadataFetch\(|must not decide without it/);
  expect(model).toContain('function auditLog(');
});
