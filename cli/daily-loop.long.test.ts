/**
 * Tests the way from `ktck init` over a lost record to its fix, on a broker whose script deletes its
 * segments.
 */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ownCommand } from '../adapters/common/own-command.ts';
import { leftOutOf } from '../conformance/judging/attempts.ts';
import { isThorough } from '../tests/support/sim-run.ts';
import { folderOfFile } from '../tests/support/temporary-folder.ts';

const cwd = folderOfFile('ktck-loop-');
const limits = { timeout: 600_000 };

function ktck(words: string, status: number): string {
  const ran = spawnSync(process.execPath, [ownCommand, ...words.split(' ')], { cwd, encoding: 'utf8' });
  expect(ran.status, ran.stdout + ran.stderr).toBe(status);
  return ran.stdout + ran.stderr;
}

const bug = 'rm -f "$KTCK_DATA_DIR"/ktck-*/0*\n';
const editScript = (from: string | RegExp, to: string): void =>
  writeFileSync(join(cwd, 'start-node'), readFileSync(join(cwd, 'start-node'), 'utf8').replace(from, to));

test('a run ends with the loss and its command, and keeps the data', limits, () => {
  ktck('init broker', 0);
  editScript(/^(?=exec)/m, bug);
  expect(ktck('init cluster', 64)).toBe('ktck.subject.yaml exists already.\n');
  const lastScreen = ktck('run --select log/restarted --keep-data kept', 1).split('\n').slice(-20).join('\n');
  expect(lastScreen).toMatch(/verify LOG-012\n.*records were LOST: LOG-012/s);
  expect(globSync('kept/log-restarted-*/*/ktck-*-0/*.log', { cwd })).not.toEqual([]);
  expect(ktck('verify LOG-012', 1)).toContain('still failing  LOG-012');
});

test('--hold leaves the process and the topic as they are until Enter', limits, async () => {
  // In a replacement, two dollar signs stand for one.
  editScript(/^(?=exec)/m, 'echo "started as process $$$$"\n');
  const words = ['repro', 'LOG-012', '--subject', 'ktck.subject.yaml', '--hold'];
  const child = spawn(process.execPath, [ownCommand, ...words], { cwd, stdio: ['pipe', 'ignore', 'pipe'] });
  onTestFinished(() => void child.kill());
  const closed = once(child, 'close');
  let printed = '';
  child.stderr.on('data', (chunk) => {
    printed += chunk;
  });
  await expect.poll(() => child.exitCode !== null || printed.includes('Press Enter'), limits).toBe(true);
  expect(printed).toMatch(/quickest failure of LOG-012.*held at the failure of log\/restarted/s);
  const [, pid, data] = /127\.0\.0\.1:\d+ +(\d+) +running +(.*)/.exec(printed);
  expect(process.kill(Number(pid), 0)).toBe(true);
  expect(globSync('ktck-*-0', { cwd: data })).not.toEqual([]);
  const outputs = globSync(join(cwd, '.ktck/repeat/output/*.log')).map((path) => readFileSync(path, 'utf8'));
  expect(outputs.join()).toContain(`started as process ${pid}`);
  child.stdin.write('\n');
  expect(await closed).toEqual([1, null]);
  expect(() => process.kill(Number(pid), 0)).toThrow('ESRCH');
});

test('verify and diff report the fix', limits, () => {
  editScript(bug, '');
  expect(ktck('verify --subject ./ktck.subject.yaml', 0)).toMatch(
    /^fixed +LOG-012.*\n.*holds in log\/restarted, in 3 runs/m,
  );
  expect(globSync('.ktck/verify/output/cluster-*.log', { cwd }).length).toBeGreaterThan(2);
  expect(ktck('diff .ktck/file-ktck.subject.yaml .ktck/verify', 0)).toMatch(/^ {2}fixed +ACK-002/m);
});

test('a soak has only rounds unless a flag asks for the load', limits, () => {
  const casesOf = (flags) => {
    ktck(`soak --rounds 1 --seed 1 --out soaked ${flags}`.trim(), 0);
    const { cases } = JSON.parse(readFileSync(join(cwd, 'soaked/report.json'), 'utf8'));
    return cases.filter(({ caseId }) => caseId.startsWith('soak/kills')).length;
  };
  expect(['', '--records 100 --kills 1'].map(casesOf)).toEqual([0, 1]);
});

test('a soak that is interrupted says what it has done', limits, async () => {
  const words = [ownCommand, 'soak', '--records', '300', '--kills', '100', '--seed', '1'];
  const child = spawn(process.execPath, words, { cwd, stdio: ['ignore', 'pipe', 'pipe'] });
  onTestFinished(() => void child.kill());
  const closed = once(child, 'close');
  let printed = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => {
      printed += chunk;
    });
  await expect.poll(() => child.exitCode !== null || printed.includes('1. kill of node'), limits).toBe(true);
  child.kill('SIGINT');
  expect(await closed).toEqual([130, null]);
  expect(printed).toMatch(/Repeat the soak: .* --seed 1\n/);
});

test('--continue refuses a changed subject file, and a soak one without faults', limits, () => {
  const file = join(cwd, 'ktck.subject.yaml');
  writeFileSync(file, `${readFileSync(file, 'utf8').replace(/^control:.*$/m, '')}\ncontrol: []\n`);
  expect(ktck('run --continue .ktck/file-ktck.subject.yaml', 65)).toContain('ktck.subject.yaml has changed');
  expect(ktck('soak', 64)).toContain('offers no fault');
});

test('the files for a cluster start three nodes', limits, () => {
  // doctor would also name the stage that the last report has failed.
  for (const name of ['ktck.subject.yaml', 'start-node', '.ktck'])
    rmSync(join(cwd, name), { recursive: true });
  ktck('init cluster', 0);
  const [examined, explained] = [
    ktck('doctor --subject ktck.subject.yaml', 0),
    ktck('explain ktck.subject.yaml', 0),
  ];
  expect(examined).toMatch(/node \d at .*, \d at .*, \d at /);
  expect(explained).toMatch(/brokers +3\n.*wipe/);
  const adviceIn = (printed) => /^ {2}cases .*?(?=\s*(At least \d+ of|Next:))/ms.exec(printed)[0];
  expect(adviceIn(examined)).toBe(adviceIn(explained));
});

// It takes about a minute, so it runs only with KTCK_ALL_CASES=1.
test.runIf(isThorough)('these nodes replace a leader whose links are cut', limits, () => {
  ktck(
    'run --subject ktck.subject.yaml --select situations/links[situation=isolated,state=plain] --out cut',
    0,
  );
  const [result] = JSON.parse(readFileSync(join(cwd, 'cut/report.json'), 'utf8')).cases;
  expect(result.verdict).toBe('pass');
  expect(leftOutOf(result)).not.toContainEqual(expect.stringContaining('waited for the former ones'));
});

// It takes over a minute, so it runs only with KTCK_ALL_CASES=1.
test('explain and repro take an API', limits, () => {
  expect(ktck('explain initproducerid', 0)).toMatch(
    /v0 to v5.*ProducerEpoch: int16.*TOP-024.*controller\/producer-ids/s,
  );
  expect(ktck('repro InitProducerId', 0)).toContain('InitProducerIdResponse');
});

test('--hold is refused where it could have no effect', limits, () =>
  expect(ktck('run builtin:reference --select log/restarted --hold', 64)).toContain('--hold needs'),
);
