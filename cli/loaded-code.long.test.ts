/**
 * Tests that the commands of the daily loop load only the code that they need. The package runs the same
 * modules as a clone, from one script.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { ownCommand } from '../adapters/common/own-command.ts';
import { folderOfFile } from '../tests/support/temporary-folder.ts';
import { packageFolder } from './tool.ts';

const cwd = folderOfFile('ktck-loaded-');

const hook = `const urls = [];
  require('node:module').registerHooks({ load: (url, context, next) => (urls.push(url), next(url, context)) });
  process.on('exit', () => require('node:fs').writeFileSync('loaded.json', JSON.stringify(urls)));`;
writeFileSync(join(cwd, 'hook.cjs'), hook);

/** Runs a command, and expects that the files which it loads, other than packages, stay within the limits. */
function expectLoad(line, status, { mostBytes, without }) {
  const words = ['-r', './hook.cjs', ownCommand, ...line.split(' ')];
  const ran = spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });
  expect(ran.status, ran.stdout + ran.stderr).toBe(status);

  const files = JSON.parse(readFileSync(join(cwd, 'loaded.json'), 'utf8'))
    .filter((url) => url.startsWith('file:') && !url.includes('/node_modules/'))
    .map((url) => fileURLToPath(url));
  const names = files.map((file) => relative(packageFolder, file).replaceAll('\\', '/'));
  const bytes = files.reduce((sum, file) => sum + statSync(file).size, 0);
  const advice = `ktck ${line} loads too much: import the new code with import() where it is used`;
  expect(names).toContain('cli/commands/run.ts');
  expect(
    names.filter((name) => without.test(name)),
    advice,
  ).toEqual([]);
  expect(bytes, advice).toBeLessThan(mostBytes);
}

test('the help of run loads no runner', () =>
  expectLoad('run --help', 0, {
    mostBytes: 4_500_000,
    without: /^cli\/run\/run-subject|^adapters\/launch\/launched/,
  }));

test('one case on a running broker, and its verification, load nothing for other subjects', async () => {
  const words = [ownCommand, 'reference', '--mutant', 'PRD-002-a', '--data', 'data'];
  const broker = spawn(process.execPath, words, { cwd, stdio: ['pipe', 'pipe', 'ignore'] });
  onTestFinished(async () => void (broker.kill('SIGKILL') && (await once(broker, 'exit'))));
  const [ready] = await once(broker.stdout, 'data');
  const address = `tcp:${JSON.parse(ready).bootstrap[0]}`;

  const limits = {
    mostBytes: 6_000_000,
    without:
      /^adapters\/launch\/launched|\/(client|library)-cases\.ts$|^reference\/(node|storage|zookeeper)\//,
  };
  expectLoad(`run ${address} --select produce/invalid-acks[version=9]`, 1, limits);
  expectLoad(`verify PRD-002 ${address}`, 1, limits);

  // The report of a verification has a page for each requirement that it links to, and for few others.
  const html = readFileSync(join(cwd, '.ktck/verify/report.html'), 'utf8');
  const linked = new Set(html.match(/(?<=href="#)\/(requirements\/[\w-]+|compatibility)/g));
  expect(linked).toContain('/requirements/PRD-002');
  expect([...linked].filter((route) => !html.includes(`data-route="${route}"`))).toEqual([]);
  expect(linked.size).toBeLessThan(50);
}, 180_000);
