/**
 * Tests the packed package outside the clone: types, `startCluster()` and every command. Then tests the
 * archive that is made of it.
 * `npm run test:external -- --only package` covers the installation from a git address.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { ownRuntime } from '../../tools/archive/runtime.ts';
import { folderOfFile } from '../support/temporary-folder.ts';
import { installInto, packClone, tryPackage } from './installed-package.ts';
import { linkedCases, ownIdOf, runCopies } from './linked-cases.ts';
import { tryArchive } from './unpacked-archive.ts';

const folder = folderOfFile('ktck-tarball-');
let tarball: string;
beforeAll(() => {
  tarball = packClone(folder);
}, 1_800_000);

test('the tarball installs, starts a cluster and runs every command', { timeout: 1_800_000 }, () => {
  expect(tryPackage(tarball, ['--engine-strict'])).toBeGreaterThan(0);
});

test('each case that the manual links to passes as a copy with other imports and another id', {
  timeout: 600_000,
}, () => {
  const project = mkdtempSync(join(folder, 'linked-'));
  installInto(project, tarball);
  const ids = linkedCases();
  expect(ids.length).toBeGreaterThan(10);

  const passed = runCopies(project, ids);
  expect(ids.filter((id) => !passed.has(ownIdOf(id)))).toEqual([]);
});

const lacksGo = spawnSync('go', ['version']).status !== 0;

test.skipIf(lacksGo)('where Go is installed, the archive tests a Go project without Node.js', () => {
  tryArchive(tarball, folder);
});

test('no archive is made with the licence of another program, or without one', () => {
  writeFileSync(join(folder, 'other'), 'MIT License');
  for (const name of ['other', 'absent', '.'])
    expect(() => ownRuntime(join(folder, name))).toThrow('--node-license FILE');
});
