/** Tests that a temporary directory goes however its process ends, and that the process ends as it would without one. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';

const program = `
import { temporaryDirectory } from ${JSON.stringify(new URL('temporary-directory.ts', import.meta.url))};
const { path } = temporaryDirectory("ktck it's $HOME ");
fs.writeFileSync(path + '/data', '');
process.stdout.write(path);
process.stdin.once('data', (code) => eval(String(code)));`;

async function started() {
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], { detached: true });
  const path = String(await once(child.stdout, 'data'));
  expect(existsSync(path)).toBe(true);
  return { child, path, exit: once(child, 'exit') };
}

test.each([
  ['process.stdin.destroy()', 0],
  ['process.exit(3)', 3],
  ['throw new Error()', 1],
])('is gone at the exit after %s', async (code, status) => {
  const { child, path, exit } = await started();
  child.stdin.write(code);
  expect(await exit).toEqual([status, null]);
  expect(existsSync(path)).toBe(false);
});

test.each(['SIGINT', 'SIGTERM', 'SIGKILL'])('goes after %s to the whole process group', async (signal) => {
  const { child, path, exit } = await started();
  process.kill(-child.pid, signal);
  expect(await exit).toEqual([null, signal]);
  await expect.poll(() => existsSync(path), { timeout: 30_000 }).toBe(false);
});
