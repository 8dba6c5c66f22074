/** Goal: an unsupported platform gets a sentence with the next step. Method: a preloaded script fakes it. */
import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { selectCases } from '../../conformance/runner/selection.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const root = join(import.meta.dirname, '../..');
const ktck = join(root, 'cli/ktck.ts');
const cwd = folderOfFile('ktck-platform-');

function node(platform: string, ...args: string[]): SpawnSyncReturns<string> {
  const preload = join(cwd, 'platform.cjs');
  writeFileSync(preload, platform);
  return spawnSync(process.execPath, ['-r', preload, ...args], { cwd, encoding: 'utf8' });
}

const release = (major: number): string =>
  `Object.defineProperty(process.versions, 'node', { value: '${major}.0.0' })`;

test.each([join(root, 'scripts/launch.cjs'), ktck])('%s refuses Node.js 24', (program) => {
  const { status, stderr } = node(release(24), program, '--version');
  expect([status, stderr]).toEqual([69, expect.stringContaining('needs Node.js 26')]);
});

test('names the platform where the addon for lz4 is missing', () => {
  const batch = '[{"codec":"lz4","records":[{"value":"aGk="}]}]';
  const noAddons = "process.dlopen = () => { throw new Error('no addon'); }";
  const { status, stderr } = node(noAddons, ktck, 'encode', 'batch', batch);
  expect([status, stderr]).toEqual([69, expect.stringContaining('lz4-napi cannot be loaded')]);
});

test('a clone has LF on every platform, and unchanged binary files', () => {
  const git = (...args: string[]): string => spawnSync('git', args, { cwd, encoding: 'utf8' }).stdout;
  cpSync(join(root, '.gitattributes'), join(cwd, '.gitattributes'));
  git('init');
  expect(git('check-attr', 'eol', 'examples/cluster/start-node')).toContain('eol: lf');
  expect(git('check-attr', 'text', 'store.p12')).toContain('text: unset');
});

test('a workflow runs on macOS and with Compose, and names only cases and tests that exist', async () => {
  const text = readFileSync(join(root, '.github/workflows/platforms.yml'), 'utf8');
  expect(parse(text).jobs).toMatchObject({
    macos: { 'runs-on': 'macos-latest' },
    compose: { steps: expect.arrayContaining([{ run: expect.stringContaining('init compose') }]) },
  });

  const suite = await outlineSuite();
  for (const [, pattern] of text.matchAll(/--select '?([^\s']+)/g))
    expect(selectCases(suite, { select: [pattern], skip: [], reqs: [], levels: [] })).not.toEqual([]);
  expect(text.match(/\S+\.test\.ts/g).filter((path) => !existsSync(join(root, path)))).toEqual([]);
});
