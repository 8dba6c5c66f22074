/**
 * Goal    output that fails costs no file and no verdict, and is never reported as a violation.
 * Method  real commands. A limit on the size of files stands for a full disk.
 */
import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { takeLock } from '../../reference/hosts/node/ports/node-disk-lock.ts';
import { start } from '../../tests/support/children.ts';

const cwd = fs.mkdtempSync(join(tmpdir(), 'ktck-output-'));
afterAll(() => fs.rmSync(cwd, { recursive: true, force: true }));
const read = (name: string): string => fs.readFileSync(join(cwd, name), 'utf8');
const files = (): string[] => fs.readdirSync(cwd, { recursive: true, encoding: 'utf8' }).sort();

function sh(line: string): SpawnSyncReturns<string> {
  const ktck = `ktck() { "${process.execPath}" "${join(import.meta.dirname, '../ktck.ts')}" "$@"; }`;
  return spawnSync('sh', ['-c', `${ktck}; ${line}`], { cwd, encoding: 'utf8' });
}

const oneCase = 'produce/invalid-acks[version=9]';
const run = `ktck run builtin:reference --select '${oneCase}'`;
const mutant = 'builtin:mutant/PRD-002-a';

beforeAll(() => expect(sh(`${run} --evidence all --out report && cp -r report earlier`).status).toBe(0));

test.each([
  ['known.yaml', 0, 'baseline update report --baseline known.yaml'],
  ['findings.txt', 0, 'check t-0 --out findings.txt'],
  ['earlier/report.json', 16, 'recheck report --out earlier'],
])('a full disk leaves %s as it was', (file, blocks, command) => {
  sh('echo "# mine" | tee known.yaml >findings.txt; mkdir -p t-0; echo x >t-0/00000000000000000000.log');
  const before = [read(file), files()];
  const { status, stderr } = sh(`ulimit -f ${blocks}; ktck ${command}`);
  expect([status, stderr]).toEqual([64, expect.stringContaining('EFBIG')]);
  expect([read(file), files()]).toEqual(before);
});

test('a replaced file keeps its permissions and the link to it', () => {
  sh('touch real.yaml; chmod 660 real.yaml; ln -s real.yaml link.yaml');
  expect(sh('ktck baseline update report --baseline link.yaml').status).toBe(0);
  expect(read('real.yaml')).toContain('schemaVersion');
  expect(fs.statSync(join(cwd, 'real.yaml')).mode & 0o777).toBe(0o660);
});

test.for([`${run} --format junit=- >/dev/full`, 'ulimit -f 1; ktck decode --help >cut.txt'])(
  'standard output that cannot be written gives a sentence and 64: %s',
  (line, { skip }) => {
    skip(!fs.existsSync('/dev/full'), 'this system has no /dev/full');
    const { status, stderr } = sh(line);
    expect([status, stderr]).toEqual([64, expect.stringContaining('Standard output cannot be written: E')]);
  },
);

test.each([
  ['builtin:reference', 0],
  [mutant, 1],
])('with closed pipes a run on %s writes its report and exits with %i', async (subject, exitCode) => {
  const flags = ['--select', oneCase, '--format', 'tap=-', '--out', join(cwd, 'piped')];
  const { child, ended } = start(['run', subject, ...flags]);
  child.stdout!.destroy();
  child.stderr!.destroy();
  expect((await ended).status).toBe(exitCode);
  expect(JSON.parse(read('piped/report.json')).summary.exitCode).toBe(exitCode);
});

test('a command that only prints ends silently with its reader', () => {
  const { stderr } = sh('yes {} 2>/dev/null | (ktck decode --ndjson; echo $? >&2) | head -1');
  expect(stderr).toBe('0\n');
});

test('an uncaught error gives 70, and names its file', () => {
  fs.writeFileSync(join(cwd, 'late.mjs'), "await new Promise(() => setTimeout(() => JSON.parse('')));");
  const { status, stderr } = sh('ktck doctor --adapter ./late.mjs');
  expect([status, stderr]).toEqual([70, expect.stringMatching(/^An uncaught error .*late\.mjs/s)]);
});

test.each([
  ['.ktck/builtin-reference', '', 0, '.ktck/builtin-reference-2/report.html'],
  ['busy', '--out busy', 64, 'another run of ktck is writing there'],
])('a second run does not write to %s', (folder, flags, exitCode, words) => {
  sh(`mkdir -p ${folder}; echo first >${folder}/events.ndjson`);
  const lock = takeLock(join(cwd, folder, '.ktck-lock'))!;
  const { status, stderr } = sh(`${run} ${flags}`);
  lock.release();
  expect([status, stderr]).toEqual([exitCode, expect.stringContaining(words)]);
  expect(read(`${folder}/events.ndjson`)).toBe('first\n');
});
