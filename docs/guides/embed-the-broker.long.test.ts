/**
 * Goal    the examples in embed-the-broker.md work as they are printed.
 * Method  each is written into a folder of its own, beside links to the clients, and run with its test
 *         runner.
 */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { clone, exampleProject, runInProject } from '../../tests/support/example-project.ts';

const packages = ['kafkajs', '@platformatic/kafka', 'vitest'];
const folder = exampleProject(join(import.meta.dirname, 'embed-the-broker.md'), packages);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test.each([
  [
    'orders.test.ts',
    [join(clone, 'node_modules/vitest/vitest.mjs'), 'run', '--root', folder, '--testTimeout=60000'],
    /Tests +1 passed/,
  ],
  ['orders.node.ts', ['--test', join(folder, 'orders.node.ts')], /pass 1\b/],
])('%s runs and passes', { timeout: 120_000 }, (name, args, passed) => {
  expect(existsSync(join(folder, name))).toBe(true);
  const { status, output } = runInProject(folder, args);
  expect(output).toMatch(passed);
  expect(status).toBe(0);
});
