/**
 * Goal    the example in test-kit.md passes on the reference, and fails GUA-013 on a cluster without
 *         failover.
 * Method  it is written into a folder of its own, where `ktck` runs it.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { clone, exampleProject, runInProject } from '../tests/support/example-project.ts';

const folder = exampleProject(join(import.meta.dirname, 'test-kit.md'), []);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const run = (subject: string, ...more: string[]) =>
  runInProject(folder, [
    join(clone, 'cli/ktck.ts'),
    'run',
    subject,
    '--cases',
    'kit-cases.mjs',
    '--select',
    'own/*',
    ...more,
  ]);

test('the example passes on the reference', { timeout: 120_000 }, () => {
  const { status, output } = run('builtin:reference');
  expect(status, output).toBe(0);
  expect(output).toMatch(/1 pass/);
});

test('a failover that never happens fails GUA-013, also in cases about other requirements', {
  timeout: 120_000,
}, () => {
  const { status, output } = run(
    'builtin:mutant/GUA-013-a',
    '--verbose',
    '--select',
    'guarantees/leader-epochs',
  );
  expect(status, output).toBe(1);
  expect(output).toContain('timed out waiting for a new leader');
  expect(output).toMatch(/ 1\) GUA-013 .* and 1 more test\n/s);
  expect(output).not.toMatch(/^ 2\) |LOST/m);
  expect(output).toMatch(/Tests +2 failed/);
});
