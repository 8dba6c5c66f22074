/**
 * Goal    the machine's trouble excuses the crashes and missed deadlines that it explains, and nothing else.
 * Method  examples, and real commands whose `statfs` reports a full disk once the file `full` exists.
 */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { resultOfAttempt } from '../../conformance/judging/verdict/result-of.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { MachineWatch, watchingMachine } from './machine-watch.ts';

const late = { diag: 'no-answer' };
const lost = { diag: 'timed-out', consequence: 'lost' };
const got = (kind: string, actual: string): object => ({ difference: { kind, actual, isAbove: true } });

test.each([
  ['disk', 'crash', [], 'inconclusive'],
  ['disk', 'fail', [got('error', 'KAFKA_STORAGE_ERROR')], 'inconclusive'],
  ['disk', 'fail', [{ ...late, exchange: { error: 'OFFSET_OUT_OF_RANGE' } }], 'fail'],
  ['disk', 'fail', [got('error', 'INVALID_RECORD')], 'fail'],
  ['disk', 'crash', [lost], 'crash'],
  ['disk', 'pass', [], 'pass'],
  ['blocked', 'timeout', [], 'inconclusive'],
  ['blocked', 'fail', [late, got('duration', '9000'), got('reply', 'timeout')], 'inconclusive'],
  ['blocked', 'fail', [late, lost], 'fail'],
  ['blocked', 'crash', [], 'crash'],
])('trouble %s: %s with %j is %s', (kind, verdict, failed, wanted) => {
  const checks = failed.map((check) => ({ consequence: 'stall', ...check, verdict: 'fail' }));
  const facts = { own: { verdict, checks, evidence: [] }, trouble: { kind, cause: 'x' } };
  expect(resultOfAttempt(facts).verdict).toBe(wanted);
});

test('a trouble counts only for the cases that it has met', () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(100_000);
  const space = vi.spyOn(fs, 'statfsSync').mockReturnValue({ blocks: 0, files: 0 });
  const machine = new MachineWatch({ time: true, disk: true }, () => undefined);
  now.mockReturnValue(110_000);
  expect(machine.troubleBetween(99_000, 110_000)?.cause).toContain('blocked for 10 s');
  expect(machine.troubleBetween(20_000, 110_000)).toBeUndefined();
  space.mockReturnValue({ blocks: 0, files: 1_000, ffree: 0 });
  expect(machine.troubleBetween(110_000, 110_000)?.cause).toContain('0 inodes');
  expect(machine.troubleBetween(90_000, 100_000)).toBeUndefined();
});

test('a full disk explains nothing about a broker that ktck has not started', async () => {
  vi.spyOn(fs, 'statfsSync').mockReturnValue({ blocks: 1, bavail: 0, bsize: 1 });
  const running = { clock: 'real', capabilities: new Set() };
  expect(
    await watchingMachine(running, vi.fn(), async ({ excuseFor }) => excuseFor('crash')),
  ).toBeUndefined();
});

const cwd = folderOfFile('ktck-machine-');

/** The first partition of a case fills the disk, and that ends the broker. Waits for its return are short. */
const smallDisk = `
const fs = require('node:fs');
const timers = require('node:timers/promises');
const [{ mkdirSync }, sleep] = [fs, timers.setTimeout];
timers.setTimeout = (ms, ...rest) => sleep(fs.existsSync('full') ? 1 : ms, ...rest);
fs.statfsSync = () => ({ blocks: 1e6, bsize: 1024, bavail: fs.existsSync('full') ? 100 : 1e6 });
fs.mkdirSync = (path, options) => {
  if (!/ktck[^/]*-0$/.test(path)) return mkdirSync(path, options);
  fs.writeFileSync('full', '');
  process.exit(1);
};`;
const broker = `exec:"${process.execPath}" "${join(import.meta.dirname, '../../tests/support/exec-broker.ts')}"`;
const run = ['run', broker, '--select', 'produce/*[version=9]', '--jobs', '1'];

test.each([
  ['is missing', run, 64, /mkdtemp.*Set TMPDIR/],
  ['is full', run, 64, /Nothing was tested, .* is full \(100 KiB left\).*TMPDIR/],
  ['becomes full', run, 2, /inconclusive: .*\n.* is full[\s\S]*not run: a full temporary directory/],
  ['becomes full', ['soak', broker, '--seed', '1'], 2, /inconclusive: .*\n.* is full/],
])('the broker is not blamed if TMPDIR %s: %#', { timeout: 180_000 }, (state, args, exitCode, words) => {
  fs.writeFileSync(join(cwd, 'disk.cjs'), smallDisk);
  if (state === 'is full') fs.writeFileSync(join(cwd, 'full'), '');
  else fs.rmSync(join(cwd, 'full'), { force: true });
  const env = { ...process.env, NODE_OPTIONS: '-r ./disk.cjs' };
  // Otherwise Node.js makes the directory for its compile cache.
  const missing = state === 'is missing' && { TMPDIR: join(cwd, 'none'), NODE_DISABLE_COMPILE_CACHE: '1' };
  const ktck = [join(import.meta.dirname, '../ktck.ts'), ...args];
  const ran = spawnSync(process.execPath, ktck, { cwd, env: { ...env, ...missing }, encoding: 'utf8' });
  expect([ran.status, ran.stdout + ran.stderr]).toEqual([exitCode, expect.stringMatching(words)]);
});
