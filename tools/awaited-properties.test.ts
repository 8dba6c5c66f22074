/** Tests the lint rule that rejects a fast-check property whose result is dropped. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, cpSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '..');
const rule = 'tools/awaited-properties.grit';

test.each([
  ['await fc.assert(property);', 0],
  ['fc.assert(property);', 1],
  ['void fc.assert(property, { numRuns: 5 });', 1],
  ['await withBroker(() => { fc.assert(property); });', 1],
])('with %s the linter exits with %i', (statement, status) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'ktck-lint-'));
  copyFileSync(join(root, 'biome.json'), join(folder.path, 'biome.json'));
  cpSync(join(root, rule), join(folder.path, rule));
  writeFileSync(join(folder.path, 'a.test.ts'), `test('a property', async () => { ${statement} });`);

  const args = [join(root, 'node_modules/@biomejs/biome/bin/biome'), 'lint', '--vcs-enabled=false'];
  const linted = spawnSync(process.execPath, args, { cwd: folder.path, encoding: 'utf8' });
  expect([linted.status, linted.stderr.includes('Await fc.assert')]).toEqual([status, status === 1]);
});
