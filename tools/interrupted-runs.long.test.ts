/**
 * `npm run test:external` and `npm run flakiness` end at once when they are interrupted, so that what they
 * have started is killed.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOfTest } from '../tests/support/temporary-folder.ts';

test.each([
  ['test-external.ts', '--only'],
  ['flakiness.ts', '--subject'],
])('an interrupted run of %s ends with 130', { timeout: 60_000 }, async (program, flag) => {
  const cwd = folderOfTest('ktck-interrupted-');
  const words = [join(import.meta.dirname, program), flag, 'builtin:reference'];
  const run = spawn(process.execPath, words, { cwd, stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(run, 'exit');
  await once(run.stderr, 'data');
  run.kill('SIGTERM');
  expect(await ended).toEqual([130, null]);
});
