/** Tests which caches of bytecode are used, and where they may be. */
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { cacheFolder } from './cache-folder.ts';
import { cachedScript } from './code-cache.ts';

const home = folderOfFile('ktck-code-cache-');
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(home, 'test-'));
});

const hasUsers = process.getuid !== undefined;
const source = { path: 'script.js', text: '(() => 42)()', digest: 'a' };
const beOtherUser = () => vi.spyOn(process, 'getuid').mockReturnValue(process.getuid() + 1);

/** Writes the cache of the source, and returns its file. */
function saved() {
  cachedScript(source, folder).save();
  return join(folder, readdirSync(folder)[0]);
}

test('a script starts with the bytecode of an earlier one, and does not write the same again', () => {
  const file = saved();
  const { ino } = statSync(file);
  const { script, isWarm, save } = cachedScript(source, folder);
  save();
  expect([isWarm, script.runInThisContext(), statSync(file).ino]).toEqual([true, 42, ino]);
});

test('another text of the same length does not get that bytecode', () => {
  saved();
  const { script, isWarm } = cachedScript({ ...source, text: '(() => 43)()', digest: 'b' }, folder);
  expect([isWarm, script.runInThisContext()]).toEqual([false, 43]);
});

test.each([
  ['empty', (bytes) => bytes.subarray(0, 0)],
  ['cut off', (bytes) => bytes.subarray(0, -8)],
  ['changed in one byte', (bytes) => bytes.with(-9, bytes.at(-9) ^ 1)],
])('a cache that is %s is replaced', (_, damage) => {
  const file = saved();
  writeFileSync(file, damage(readFileSync(file)));
  const { isWarm, save } = cachedScript(source, folder);
  save();
  expect([isWarm, cachedScript(source, folder).isWarm]).toEqual([false, true]);
});

test('a script runs if its cache cannot be written', () => {
  const { script, save } = cachedScript(source, join(folder, 'missing'));
  save();
  expect(script.runInThisContext()).toBe(42);
});

test('a node that has limited its young generation writes a cache that a new process takes', () => {
  const program = `
    import { cachedScript } from '${new URL('code-cache.ts', import.meta.url)}';
    import * as young from '${new URL('../../reference/hosts/node/launch/small-young-generation.ts', import.meta.url)}';
    const { isWarm, save } = cachedScript(${JSON.stringify(source)}, ${JSON.stringify(folder)});
    young.keepYoungGenerationSmall();
    young.withDefaultGrowth(save);
    console.log(JSON.stringify(isWarm));`;
  const run = () => spawnSync(process.execPath, ['--input-type=module', '-e', program]).stdout.toString();
  expect([run(), run()]).toEqual(['false\n', 'true\n']);
});

describe.runIf(hasUsers)('on a system with several users', () => {
  beforeEach(() => {
    vi.stubEnv('TMPDIR', folder);
    vi.stubEnv('NODE_DISABLE_COMPILE_CACHE', undefined);
  });
  const ownName = () => join(folder, `kafka-tck-code-${process.getuid()}`);

  test.each([
    ['others can write', (file) => chmodSync(file, 0o620)],
    ['belongs to another user', beOtherUser],
  ])('a cache that %s is not used', (_, change) => {
    change(saved());
    expect(cachedScript(source, folder).isWarm).toBe(false);
  });

  test('the folder is created for this user alone, and found again', () => {
    expect([cacheFolder(), cacheFolder()]).toEqual([ownName(), ownName()]);
    expect(statSync(ownName()).mode & 0o777).toBe(0o700);
  });

  test.each([
    ['others can write it', () => chmodSync(cacheFolder(), 0o777)],
    ['it belongs to another user', () => beOtherUser() && mkdirSync(ownName(), { mode: 0o700 })],
    ['it is a link', () => symlinkSync(folder, ownName())],
    ['it cannot be created', () => vi.stubEnv('TMPDIR', join(folder, 'missing'))],
    ['caches are switched off', () => vi.stubEnv('NODE_DISABLE_COMPILE_CACHE', '1')],
  ])('there is no folder if %s', (_, prepare) => {
    prepare();
    expect(cacheFolder()).toBeUndefined();
  });
});
