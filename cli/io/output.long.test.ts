/**
 * Goal    output that fails costs no file and no verdict, and is never reported as a violation. No command
 *         removes or replaces a file of the user.
 * Method  real commands. A limit on the size of files stands for a full disk.
 */

import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { basename, join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { h } from '../../conformance/reports/html/element.ts';
import { documentOf } from '../../conformance/reports/html/html.ts';
import { isOwnPage, saveFile } from '../../conformance/reports/own-files.ts';
import { takeLock } from '../../reference/hosts/node/ports/node-disk-lock.ts';
import { start } from '../../tests/support/children.ts';
import { runInProcess } from '../../tests/support/in-process.ts';
import { everyNth } from '../../tests/support/sim-run.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';

const cwd = folderOfFile('ktck-output-');
const read = (name: string): string => fs.readFileSync(join(cwd, name), 'utf8');
const files = (): string[] => fs.readdirSync(cwd, { recursive: true, encoding: 'utf8' }).sort();

function sh(line: string): SpawnSyncReturns<string> {
  const ktck = `ktck() { "${process.execPath}" "${join(import.meta.dirname, '../ktck.ts')}" "$@"; }`;
  return spawnSync('sh', ['-c', `${ktck}; ${line}`], { cwd, encoding: 'utf8' });
}

/** Runs commands that need no shell in this process, until one of them fails. */
async function ktck(commands: string, folder = cwd) {
  const [first, ...others] = commands.split(' && ');
  const ended = await runInProcess(folder, first.replaceAll("'", '').split(' ').slice(1));
  return ended.status === 0 && others.length > 0 ? await ktck(others.join(' && '), folder) : ended;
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
  const { status, stdout } = sh(`${run} ${flags} 2>&1`);
  lock.release();
  expect([status, stdout]).toEqual([exitCode, expect.stringContaining(words)]);
  expect(read(`${folder}/events.ndjson`)).toBe('first\n');
  fs.rmSync(join(cwd, folder), { recursive: true });
});

const usersFiles = [
  'scenarios/mine.json',
  'scenarios/one-partition-0123abcd.json',
  'evidence/notes.txt',
  'evidence/0123456789abcdef.bin',
  'timeline.html',
].map((name) => `own/${name}`);

// Each command finds the report of the one before it.
test.each([
  `${run} --evidence all --out own`,
  'ktck recheck report --out own',
  'ktck run builtin:reference --continue own --out own',
  `${run} --shard 1/1 --out shard && ktck merge shard --out own`,
  `ktck fuzz builtin:reference --select '${oneCase}' --time 1s --out own`,
])("the user's files in the folder of a report stay: %s", async (line) => {
  sh(`for file in ${usersFiles.join(' ')}; do mkdir -p $(dirname $file); echo mine >$file; done`);
  // fuzz ends its process when its time is up.
  const { status, stderr } = line.includes('fuzz') ? sh(line) : await ktck(line);
  expect(status, stderr).toBe(0);
  expect(usersFiles.map(read)).toEqual(usersFiles.map(() => 'mine\n'));
});

test('--continue changes nothing outside its folder', () => {
  sh('mkdir beside; cp -r report beside/nightly; cp -r report beside/nightly-rest');
  const others = () => sh('find beside -path beside/nightly -prune -o -printf "%p %T@\\n"').stdout;
  const before = others();
  const { status, stderr } = sh('cd beside; ktck run builtin:reference --continue nightly --out nightly');
  expect([status, others()], stderr).toEqual([0, before]);
  expect(fs.existsSync(join(cwd, 'beside/nightly/.ktck-rest'))).toBe(false);
});

test('the evidence of the former report is removed', () => {
  expect(sh(`cp -r report former; test -d former/evidence && ${run} --out former`).status).toBe(0);
  expect(fs.readdirSync(join(cwd, 'former')).sort()).toEqual(['events.ndjson', 'report.html', 'report.json']);
});

test.each([
  ['report.json', `${run} --out .`],
  ['report.html', 'ktck recheck ../report --out .'],
  ['events.ndjson', 'ktck merge ../shard --out .'],
  ['start-node', 'ktck init broker'],
  ['ktck.subject.yaml', 'ktck init cluster'],
  ['adapter.py', 'ktck init --lang python'],
])("the user's %s is not replaced by %s", async (name, line) => {
  sh(`mkdir with-${name}; echo mine >with-${name}/${name}`);
  const { status, stderr } = await ktck(line, join(cwd, `with-${name}`));
  expect([status, stderr]).toEqual([64, expect.stringContaining(name)]);
  expect([fs.readdirSync(join(cwd, `with-${name}`)), read(`with-${name}/${name}`)]).toEqual([
    [name],
    'mine\n',
  ]);
});

test('a saved scenario, simulation or timeline does not replace another file of its name', () => {
  sh('echo mine | tee steps.json >timeline.html');
  const page = (title) =>
    saveFile(join(cwd, 'timeline.html'), documentOf(title, h('main', { class: 'wrap' })), isOwnPage);
  const saved = [
    ...['a', 'a', 'b'].map((text) => saveFile(join(cwd, 'steps.json'), text)),
    page('a'),
    page('b'),
  ];
  expect(saved.map((path) => basename(path)).join(' ')).toBe(
    'steps-2.json steps-2.json steps-3.json timeline-2.html timeline-2.html',
  );
  expect(['steps.json', 'timeline.html'].map(read)).toEqual(['mine\n', 'mine\n']);
});

test('--rerun-failed without a failure writes its formats, also through a link', () => {
  const flags = '--format junit=link.xml --format ctrf=c --format tap=t --format markdown=m --format badge=b';
  expect(
    sh(`ln -s real.xml link.xml; ktck run builtin:reference --rerun-failed report ${flags}`).status,
  ).toBe(0);
  expect(read('real.xml')).toMatch(/<testsuites .*tests="0"/);
});

test.each([
  [`${run} --profile isr`, 2],
  [[2, 1].map((at) => `${run} --profile isr --shard ${at}/2 --out part-${at}`).join(' && '), 0],
  ['ktck merge part-1 part-2', 2],
])('the output says that no case applies: %s gives %i', async (line, exitCode) => {
  const { status, stdout } = await ktck(line);
  expect([status, stdout]).toEqual([
    exitCode,
    expect.stringMatching(/Nothing was tested.*\n +Tests +\d+ not applicable/s),
  ]);
});

test.each(everyNth(2, ['saved', 'saved/*.json']))(
  '--cases %s runs each scenario, and the restart',
  (files) => {
    const scenario = JSON.stringify({ schemaVersion: 1, model: 'one-partition', steps: [] });
    sh(`mkdir -p saved; echo '${scenario}' | tee saved/a.json >saved/b.json`);
    expect(sh(`ktck run --cases ${files} builtin:reference --select 'own/*'`).stdout).toContain('3 passed\n');
  },
);
