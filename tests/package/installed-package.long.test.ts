/**
 * Tests the packed package outside the clone: types, `startCluster()` and every command. It uses the oldest
 * supported Node.js, or the one that runs this test where npm has none for this machine;
 * `npm run test:external -- --only package` covers other versions and the installation from a git address.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { packClone, tryPackage } from './installed-package.ts';
import { nodeOf, oldestNode } from './node-releases.ts';

const folder = mkdtempSync(join(tmpdir(), 'ktck-tarball-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('the tarball installs, starts a cluster and runs every command', { timeout: 1_800_000 }, () => {
  const node = nodeOf(oldestNode) ?? process.execPath;
  expect(tryPackage(packClone(folder), node, ['--engine-strict'])).toBeGreaterThan(0);
});
