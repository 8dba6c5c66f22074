/** Tests that every npm script works as the first command in a clone. */
import { spawnSync } from 'node:child_process';
import { cpSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { folderOfTest } from '../support/temporary-folder.ts';

const root = join(import.meta.dirname, '../..');

test('every script goes through the launcher, except the one that npm runs after installing', () => {
  const { prepare: _, ...scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).scripts;
  expect(Object.values(scripts).filter((line) => !line.startsWith('node scripts/launch.cjs '))).toEqual([]);
});

test('the lock has the dependencies of package.json, so that the launcher installs only locked versions', () => {
  const read = (name) => JSON.parse(readFileSync(join(root, name), 'utf8'));
  for (const kind of ['dependencies', 'devDependencies', 'optionalDependencies'])
    expect(read('package-lock.json').packages[''][kind]).toEqual(read('package.json')[kind]);
});

test('npm start and ktck import no development package', async () => {
  const cases = globSync('conformance/suites/*/*.case.ts', { cwd: root });
  const { metafile } = await build({
    entryPoints: ['tools/start.ts', 'tools/start/thread.ts', 'cli/ktck.ts', ...cases],
    absWorkingDir: root,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    outdir: 'out',
    write: false,
    metafile: true,
  });
  const imported = Object.values(metafile.inputs).flatMap(({ imports }) =>
    imports.map(({ path }) => `${path}/`),
  );
  const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  expect(imported).toContain('commander/');
  expect(Object.keys(metafile.inputs)).toContain('conformance/suites/isr/slow-follower.case.ts');
  expect(
    Object.keys(devDependencies).filter((name) => imported.some((path) => path.startsWith(`${name}/`))),
  ).toEqual([]);
});

test('a project that installs a fresh clone is told to pack it', () => {
  const cwd = folderOfTest('ktck-prepare-');
  cpSync(join(root, 'scripts/build-for-install.cjs'), join(cwd, 'scripts/build-for-install.cjs'));
  const { prepare } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).scripts;
  const env = { PATH: process.env.PATH, INIT_CWD: root };
  const { status, stderr } = spawnSync('sh', ['-c', prepare], { cwd, env, encoding: 'utf8' });
  expect([status, stderr]).toEqual([69, expect.stringContaining('Run npm pack')]);
});
