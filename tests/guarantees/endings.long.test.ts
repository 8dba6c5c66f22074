/**
 * Goal    no ending of a run loses what it has found, and one signal ends a run whatever its subject does.
 * Method  real commands in process groups of their own, which get signals as from a terminal.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { ownCommand } from '../../adapters/common/own-command.ts';
import { livingStates } from '../../adapters/common/process-states.ts';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { readReport, readReportSoFar } from '../../cli/io/read-report.ts';
import { soakPasses } from '../../cli/run/soak-passes.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { allProfiles } from '../support/sim-run.ts';
import { folderOfTest } from '../support/temporary-folder.ts';

const patiently = { timeout: 300_000 };

let cwd: string;
beforeEach(() => {
  cwd = folderOfTest('ktck-endings-');
});

/** Starts ktck. `signal` reaches its whole process group. */
function started(...words: string[]) {
  const child = spawn(process.execPath, [ownCommand, ...words], { cwd, detached: true });
  onTestFinished(() => void child.kill('SIGKILL'));
  let printed = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => {
      printed += chunk;
    });
  return {
    ended: once(child, 'close').then(([code, signal]) => ({ status: code ?? signal, printed })),
    signal: (name: NodeJS.Signals) => process.kill(-child.pid!, name),
    until: (holds: (printed: string) => boolean) =>
      expect.poll(() => child.exitCode !== null || holds(printed), patiently).toBe(true),
  };
}

const write = (name: string, text: string): void => writeFileSync(join(cwd, name), text);
const subjectFile = (launch: object): void =>
  write(
    'ktck.subject.yaml',
    JSON.stringify({ schemaVersion: 1, name: 'x', version: '1', kind: 'broker', launch }),
  );

const hang = "trap '' TERM; echo $$ > draft; mv draft pid; exec sleep 3000";
const hangs = (): boolean => existsSync(join(cwd, 'pid'));
const hangingStates = () => livingStates('pid', Number(readFileSync(join(cwd, 'pid'), 'utf8')));
const broker = `"$KTCK_NODEJS" "$KTCK_CLI" reference --data "$KTCK_DATA_DIR" --port $KTCK_PORT_CLIENT`;

test.each<[string, NodeJS.Signals, string[]]>([
  ['a build', 'SIGINT', ['run']],
  ['the start of a node', 'SIGHUP', ['fuzz', `exec:${hang}`]],
  ['the start of a library', 'SIGTERM', ['run', `stdio:${hang}`]],
  ['the start of a client', 'SIGINT', ['run', `client:${hang}`]],
])('one signal ends %s (%s)', async (_, signal, words) => {
  subjectFile({ build: hang, argv: ['false'] });
  const run = started(...words, '--timeout-scale', '100');
  await run.until(hangs);
  run.signal(signal);
  expect(await run.ended).toEqual({ status: 130, printed: expect.stringContaining('Interrupted before') });
  await expect.poll(hangingStates, patiently).toEqual([]);
});

test('a failure that awaits its repetition survives SIGKILL, and one signal ends a later start', async () => {
  // Each start after the one that has served the failing test hangs.
  const hasFailed = `grep -qs '"event":"failing"' out/events.ndjson`;
  const address = `exec:if ${hasFailed}; then ${hang}; fi; exec ${broker} --mutant PRD-002-a`;
  const select = ['produce/invalid-acks[version=9]', 'log/restarted'].flatMap((each) => ['--select', each]);
  const run = started('run', address, ...select, '--jobs=1', '--timeout-scale=100', '--out=out');
  await run.until(hangs);

  // A kill would leave just these files.
  const failure = expect.objectContaining({ caseId: 'produce/invalid-acks', verdict: 'fail' });
  expect(readReportSoFar(join(cwd, 'out')).cases).toContainEqual(failure);

  run.signal('SIGINT');
  expect(await run.ended).toMatchObject({ status: 130 });
  expect(readReport(join(cwd, 'out')).cases).toContainEqual(failure);
  await expect.poll(hangingStates, patiently).toEqual([]);
});

test('each killed continuation keeps its results', async () => {
  const source = (path: string): string => new URL(path, import.meta.url).href;
  // Its broker answers Produce wrongly. It kills ktck when a journal has results of so many cases.
  write(
    'killing.mjs',
    `import { existsSync, readFileSync } from 'node:fs';
    import { defineAdapter } from '${source('../../conformance/driver/subject/plug-in.ts')}';
    import { faultyBroker } from '${source('../support/faulty-broker.ts')}';
    const fault = { api: 'Produce', response: (row) => row.errorCode === 21 && { errorCode: 0 } };
    const casesIn = (file) => new Set(existsSync(file) ? readFileSync(file, 'utf8').match(/"caseId":"[^"]*"/g) : []).size;
    const [journal, count] = JSON.parse(readFileSync('end.json', 'utf8'));
    export default defineAdapter({ scheme: 'mine', async open() {
      const subject = await faultyBroker([fault]);
      let isRunning = false;
      return { ...subject, call(...args) {
        isRunning ||= casesIn(journal) === 0;
        if (isRunning && casesIn(journal) >= count) process.kill(process.pid, 'SIGKILL');
        return subject.call(...args);
      } };
    } });`,
  );
  const killedRun = async (journal: string, count: number, ...flags: string[]): Promise<void> => {
    write('end.json', JSON.stringify([journal, count]));
    expect(await started('run', '--adapter=killing.mjs', ...flags).ended).toMatchObject({
      status: 'SIGKILL',
    });
  };
  const resultsIn = (folder: string): string[] =>
    readReportSoFar(join(cwd, folder)).cases.map(
      (each) => `${caseName(each.caseId, each.axes)} ${each.verdict}`,
    );

  const select = ['metadata/all-or-none', 'produce/invalid-acks', 'protocol/*'].map(
    (each) => `--select=${each}`,
  );
  await killedRun('a/events.ndjson', 1, ...select, '--out=a');
  const failure = 'produce/invalid-acks[version=9] fail';
  expect(resultsIn('a')).not.toContain(failure);

  await killedRun('b/.ktck-rest/events.ndjson', 4, '--continue=a', '--out=b');
  const known = resultsIn('b');
  expect(known).toEqual(expect.arrayContaining([...resultsIn('a'), failure]));

  await killedRun('b/.ktck-rest/events.ndjson', 1, '--continue=a', '--out=b');
  expect(resultsIn('b')).toEqual(expect.arrayContaining(known));

  // A new run in the folder leaves the failure open for `ktck verify`.
  await killedRun('b/events.ndjson', 1, '--select=metadata/*', '--out=b');
  expect(resultsIn('b')).not.toContain(failure);
  expect(readFileSync(join(cwd, 'b/.ktck-open.json'), 'utf8')).toContain('produce/invalid-acks');
});

const starts = (): number => (existsSync(join(cwd, 'starts')) ? readFileSync(join(cwd, 'starts')).length : 0);

test.each<[NodeJS.Signals, string[], string]>([
  ['SIGINT', ['reference-process', '--kills=1000', '--records=1000'], 'soak/kills-on-3'],
  // The load after the rounds does not begin.
  [
    'SIGTERM',
    [`exec:echo >> starts; exec ${broker}`, '--rounds=100', '--kills=5'],
    'properties/fault-rounds-on-one-broker',
  ],
])('a soak reads back what was acknowledged after %s', async (signal, words, caseId) => {
  const soak = started('soak', ...words, '--seed=1');
  await soak.until((printed) => printed.includes('1. kill of node') || starts() >= 5);
  soak.signal(signal);

  expect(await soak.ended).toEqual({
    status: 130,
    printed: expect.stringMatching(/[1-9][\d,]*\s+records\s+read\s+back/),
  });
  expect(readReport(join(cwd, '.ktck/soak')).cases).toMatchObject([{ caseId, verdict: 'pass' }]);
});

test('a pass of a soak keeps the reports of the passes before it', async () => {
  const interruption = new AbortController();
  const out = join(cwd, 'soak');
  const open = async (_: string, { seed }: { seed: number }) => {
    if (seed === 13) {
      interruption.abort();
      await new Promise(() => undefined);
    }
    // Without faults each pass skips its rounds at once.
    return { ...(await openSimulated(allProfiles)), capabilities: new Set<never>() };
  };
  const request = { address: 'mine:', adapter: { scheme: 'mine', open }, seed: 11, out };
  const plan = { brokers: 1, rounds: 1_000, kills: 0, records: 0, budgetMs: undefined, record: undefined };

  const passes = Array.fromAsync(soakPasses({ ...request, signal: interruption.signal }, plan));
  await expect(passes).rejects.toMatchObject({ exitCode: 130 });
  const seeds = ['passes/1', '.'].map((name) => readReport(join(out, name)).header.invocation.seed);
  expect(seeds).toEqual([11, 12]);
});
