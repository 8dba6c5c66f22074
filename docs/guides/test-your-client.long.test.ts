/** The case in test-your-client.md runs as it is printed. */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { clone, exampleProject } from '../../tests/support/example-project.ts';

const folder = exampleProject(join(import.meta.dirname, 'test-your-client.md'), []);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const example = `client:${process.execPath} ${join(clone, 'conformance/other-subjects/client-cases/example/adapter.ts')}`;
const run = (subject) =>
  spawnSync(
    process.execPath,
    [join(clone, 'cli/ktck.ts'), 'run', subject, '--cases', 'client-cases.mjs', '--select', 'own/*'],
    { cwd: folder, encoding: 'utf8' },
  );

test('the example client passes it', () => {
  const { status, stdout } = run(example);
  expect([status, stdout]).toEqual([0, expect.stringContaining('1 pass')]);
});

test('it is refused for a broker', () => {
  const { status, stderr } = run('builtin:reference');
  expect([status, stderr]).toEqual([64, expect.stringContaining('only cases for clients')]);
});
