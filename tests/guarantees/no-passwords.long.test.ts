/**
 * Goal    no output has an argument or a variable of a user's command, or a password that a node prints.
 * Method  real commands on a faulty broker that prints its passwords. Each password has the same mark, which
 *         is searched in both streams, and in the name and the content of every file.
 */
import { spawnSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

const command = join(import.meta.dirname, '../../cli/ktck.ts');
const mark = 'Zq7x';
const formats = ['junit', 'ctrf', 'tap', 'markdown', 'statement'].map(
  (name) => `--format=${name}=out.${name}`,
);
const oneCase = ['--select', 'produce/invalid-acks[version=9]'];
const broker = `"$KTCK_NODEJS" "$KTCK_CLI" reference --mutant PRD-002-a --data "$KTCK_DATA_DIR" --port $KTCK_PORT_CLIENT`;

let cwd: string;
let state: string;
beforeEach(() => {
  state = mkdtempSync(join(tmpdir(), 'ktck-state-'));
  vi.stubEnv('XDG_STATE_HOME', state);
  cwd = mkdtempSync(join(tmpdir(), 'ktck-passwords-'));
});
afterEach(() => {
  for (const folder of [cwd, state]) rmSync(folder, { recursive: true, force: true });
});

const write = (name: string, text: string): void => writeFileSync(join(cwd, name), text, { mode: 0o755 });

/** Runs a command, checks all that it has printed and written, and returns its exit code and its streams. */
function ktck(...words: string[]): { status: number | null; printed: string } {
  const { status, stdout, stderr } = spawnSync(process.execPath, [command, ...words], {
    cwd,
    encoding: 'utf8',
  });
  const files = globSync(['**', '.ktck/**'], { cwd }).filter((name) => name !== 'ktck.subject.yaml');
  const texts = files.map((name) => {
    const path = join(cwd, name);
    return [name, statSync(path).isFile() ? name + readFileSync(path, 'latin1') : name];
  });
  const leaks = [['stdout', stdout], ['stderr', stderr], ...texts].flatMap(([name, text]) =>
    text.includes(mark) ? `${name}: ${text.substr(Math.max(0, text.indexOf(mark) - 60), 80)}` : [],
  );
  expect(leaks).toEqual([]);
  return { status, printed: stdout + stderr };
}

test('an exec: address', () => {
  write('broker', `#!/bin/sh\necho "opening $DB"; exec ${broker}`);
  const address = `exec:MYSQL_PWD=${mark}-env DB=postgres://app:${mark}-url@127.0.0.1/db ./broker --sasl-user admin:${mark} -p '${mark} a'`;
  const run = ktck('run', address, ...oneCase, ...formats);
  expect(run.status).toBe(1);
  const [folder] = globSync('.ktck/exec-.-broker-*', { cwd });
  const [, rerun] = /Rerun: .*? -- run (.*?)<\//.exec(readFileSync(join(cwd, 'out.junit'), 'utf8'));
  const [shown, ...flags] = rerun.replaceAll("'", '').split(' ');
  expect(shown).toMatch(/^exec:\.\/broker#\w{10}$/);

  expect(ktck('run', shown, ...flags).status).toBe(1);
  expect(ktck('run', shown, '--continue', folder).status).toBe(1);
  expect(ktck('verify', 'PRD-002', shown).printed).toContain('still failing');

  // Another machine knows only the program.
  vi.stubEnv('XDG_STATE_HOME', join(state, 'other'));
  expect(ktck('verify', 'PRD-002', shown)).toEqual({
    status: 69,
    printed: expect.stringContaining('Write the whole address'),
  });
  expect(ktck('verify', 'PRD-002', address).printed).toContain('still failing');
}, 240_000);

test("the address of a user's adapter", () => {
  write(
    'adapter.mjs',
    `import { defineAdapter } from '${new URL('../../conformance/driver/subject/plug-in.ts', import.meta.url)}';
    import { faultyBroker } from '${new URL('../support/faulty-broker.ts', import.meta.url)}';
    const fault = { api: 'Produce', response: (row) => row.errorCode === 21 && { errorCode: 0 } };
    export default defineAdapter({ scheme: 'mine', async open(address) {
      if (!address.includes('?login=')) throw new Error('no login');
      return { ...(await faultyBroker([fault])), name: 'at ' + address, address };
    } });`,
  );
  expect(ktck('run', `mine:a?login=${mark}`, '--adapter', 'adapter.mjs', ...oneCase, ...formats).status).toBe(
    1,
  );
}, 120_000);

test('a subject file', () => {
  writeFileSync(
    join(cwd, 'ktck.subject.yaml'),
    `schemaVersion: 1
name: leaky
version: '1'
kind: broker
launch:
  build: "echo built; : -p ${mark}-build"
  argv: [sh, -c, 'echo "$2 $JAAS $DB_PASS"; exec ${broker}', sh, --password, ${mark}-argv, -p, ${mark}-other]
  env:
    JAAS: 'PlainLoginModule required password="${mark}-jaas" user_ann="${mark}-ann";'
    DB_PASS: ${mark}-env
services:
  store: { start: 'echo ${mark}-stop', stop: ': --secret-key=${mark}-stop -p ${mark}-other; false' }
`,
  );
  expect(ktck('run', ...oneCase, ...formats).status).toBe(1);
  expect(ktck('doctor').printed).toContain('Building with echo …');
}, 120_000);

test.each([
  ['run', `exec:echo ${mark}-word; exit 3 # --password ${mark}-word`],
  ['soak', `exec:echo ${mark}-word; exit 3 # --password ${mark}-word`],
  ['run', `stdio:echo ${mark}-word >&2; exit 3 # --password ${mark}-word`],
  ['run', `client:echo ${mark}-word # --password ${mark}-word`],
  ['doctor', `exec:MYSQL_PWD=${mark} false`],
  ['smoke', `stdio:false -p${mark}`],
  ['fuzz', `client:A=$(echo ${mark} b) false`],
  ['compare', `exec:false 'ann:${mark}'`],
  ['run', 'builtin:reference', `exec:false ${mark}`],
  ['run', `tcp:ann:${mark}@127.0.0.1:9092`],
  ['run', `kafka://ann:${mark}@127.0.0.1:9092`],
  ['list', `--password=${mark}`],
])(
  'the error of ktck %s %s',
  (...words) => {
    expect(ktck(...words)).toMatchObject({ status: expect.toBeOneOf([1, 64, 69]) });
  },
  60_000,
);
