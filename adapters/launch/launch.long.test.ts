/**
 * Tests brokers that the runner starts by a command: restarts after a crash, the end of all processes, and
 * errors of the command. The broker is a small script behind a shell that answers ApiVersions and Metadata
 * and ends at an unknown API key.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { perform } from '../../conformance/driver/subject/perform.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { livingStates } from '../common/process-states.ts';
import { freePorts } from '../common/processes.ts';
import { CommandedNode } from './commanded-node.ts';
import { launchAdapter } from './launch-adapter.ts';
import type { Control } from './launch-options.ts';
import { ProcessGroup } from './process-group.ts';

const program = `
const { createServer } = require('node:net');
const { appendFileSync } = require('node:fs');
const [host, port] = process.env.KTCK_LISTEN.split(':');
appendFileSync('pids', process.pid + '\\n');
const answers = {
  18: Buffer.from('00000001' + '0000' + '00000001' + '000300000001', 'hex'),
  3: Buffer.concat([Buffer.from('00000001' + '00000001' + '00000007' + '0009', 'hex'), Buffer.from(host),
    Buffer.from([0, 0, port >> 8, port & 255]), Buffer.from('ffff' + '00000007' + '00000000', 'hex')]),
};
createServer((socket) => socket.on('error', () => {}).on('data', (request) => {
  const answer = answers[request.readInt16BE(4)];
  if (!answer) { console.error('panic: unknown key'); console.error('at line 1'); process.exit(2); }
  const length = Buffer.alloc(4);
  length.writeInt32BE(answer.length);
  socket.write(Buffer.concat([length, answer]));
})).listen(port, host);
`;

const folder = folderOfFile('ktck-launch-');
writeFileSync(join(folder, 'broker.cjs'), program);
beforeEach(() => rmSync(join(folder, 'pids'), { force: true }));

const shell = (script: string): string[] => ['sh', '-c', script];
/** The shell waits for the broker, as many start scripts do. */
const behindShell = shell(`"${process.execPath}" broker.cjs; exit $?`);
const notes: string[] = [];

async function open(
  argv: readonly string[],
  control: readonly Control[] = ['kill', 'restart'],
  port?: number,
): Promise<Subject> {
  const [free] = await freePorts(1);
  return await launchAdapter({ launch: { argv, cwd: folder, readyTimeoutMs: 10_000 }, control }).open(
    `tcp:127.0.0.1:${port ?? free}`,
    { seed: 1, allowRemote: [], workDirectory: folder, progress: (line) => void notes.push(line) },
  );
}

const pids = (): number[] => readFileSync(join(folder, 'pids'), 'utf8').trim().split('\n').map(Number);
const lives = async (pid: number): Promise<boolean> => (await livingStates('pid', pid))!.length > 0;

/** Sends an API key that the broker does not know, and waits for its end. */
async function crash(subject: Subject): Promise<void> {
  const { connection } = await perform(subject, 'wire.open', { node: 7 });
  const bytes = Buffer.from('0000000800630000' + '00000001', 'hex').toString('base64');
  await perform(subject, 'wire.send', { connection, bytes });
  expect(await perform(subject, 'wire.receive', { connection, timeoutMs: 10_000 })).toEqual({ closed: true });
}

test('simultaneous starts of one command start it once', async () => {
  const subject = await open(behindShell);
  onTestFinished(() => subject.stop());
  await perform(subject, 'cluster.start', { config: {} });
  await perform(subject, 'node.stop', { node: 7, how: 'kill' });
  const before = pids().length;
  await Promise.all([1, 2, 3].map(() => perform(subject, 'node.start', { node: 7 })));
  expect(pids()).toHaveLength(before + 1);
});

test('restarts the broker after a crash, and stops the shell with its children', async () => {
  const subject = await open(behindShell);
  const { nodes } = await perform(subject, 'cluster.start', { config: {} });
  expect(nodes).toMatchObject([{ id: 7, host: '127.0.0.1' }]);
  await crash(subject);
  await expect
    .poll(() => perform(subject, 'node.alive', { node: 7 }), { timeout: 10_000 })
    .toEqual({ alive: false, exit: 'ended with code 2 (panic: unknown key)' });
  await perform(subject, 'cluster.start', { config: {} });
  expect(await perform(subject, 'node.alive', { node: 7 })).toEqual({ alive: true });
  expect(await perform(subject, 'node.stop', { node: 7, how: 'kill' })).toEqual({ bySignal: true });
  await perform(subject, 'node.start', { node: 7 });
  expect(await Promise.all(pids().map(lives))).toEqual([false, false, true]);
  await subject.stop();
  expect(await Promise.all(pids().map(lives))).toEqual([false, false, false]);
});

test('refuses what the subject file does not list under "control"', async () => {
  const subject = await open(behindShell, ['restart']);
  const killed = await subject.call('node.stop', { node: 7, how: 'kill' });
  expect(killed).toMatchObject({ unsupported: { feature: 'kill' } });
  expect(subject.capabilities.has('dataDir')).toBe(false);
  await subject.stop();
});

test.each<[string, string[], string]>([
  ['is not there', ['./no-such-broker'], 'cannot be started (ENOENT)'],
  ['ends', shell('echo cannot bind >&2; exit 3'), 'ended with code 3'],
  ['ends', shell('echo cannot bind >&2; exit 3'), 'Its last output:\n  cannot bind'],
  ['throws', shell('echo IOException: no disk; seq -f "  at frame %g" 30; exit 1'), 'IOException: no disk'],
  ['panics', shell('echo panic: no disk; seq -f "main.f%g()" 30; exit 2'), 'panic: no disk'],
])('a command that %s is refused with the reason', async (_, argv, reason) => {
  await expect(open(argv)).rejects.toThrow(reason);
});

const openWith = async (starter, more = {}) =>
  await launchAdapter({ ...starter, control: [] }).open('file:a', {
    seed: 1,
    allowRemote: [],
    workDirectory: folder,
    progress: () => undefined,
    ...more,
  });

test('in a hurry, a broker that is still starting is stopped too', async () => {
  const hangs = `require('node:fs').appendFileSync('pids', process.pid + '\\n'); setInterval(() => {}, 1_000);`;
  const argv = [
    process.execPath,
    '-e',
    `if (require('node:fs').existsSync('pids')) { ${hangs} } else { ${program} }`,
  ];
  const hurry = new AbortController();
  const subject = await openWith(
    { launch: { argv, cwd: folder, readyTimeoutMs: 600_000 } },
    { hurry: hurry.signal },
  );
  await perform(subject, 'cluster.stop', {});
  const starting = subject.call('cluster.start', { config: {} }).catch(() => undefined);
  await expect.poll(pids, { timeout: 20_000 }).toHaveLength(2);

  hurry.abort();
  await subject.stop();
  expect(await Promise.all(pids().map(lives))).toEqual([false, false]);
  await starting;
});

test('in a hurry, no broker starts after the end of the subject', async () => {
  const hurry = new AbortController();
  const subject = await openWith({ launch: { argv: behindShell, cwd: folder } }, { hurry: hurry.signal });
  const starting = subject
    .call('cluster.start', { config: {}, nodes: 1 })
    .then(() => subject.call('cluster.start', { config: {} }));

  hurry.abort();
  await Promise.allSettled([subject.stop(), starting]);
  expect(await Promise.all(pids().map(lives))).toEqual([false]);
});

test('in a hurry, a broker that ignores SIGTERM does not get its time to stop', async () => {
  const argv = [process.execPath, '-e', `process.on('SIGTERM', () => {}); ${program}`];
  const hurry = new AbortController();
  const launch = { argv, cwd: folder, stopTimeoutMs: 600_000 };
  const subject = await openWith({ launch }, { hurry: hurry.signal });
  hurry.abort();
  await subject.stop();
  expect(await Promise.all(pids().map(lives))).toEqual([false]);
});

test.each([
  ['#!/bin/sh\r\n', 0o755, 'has CRLF line ends'],
  ['#!/usr/bin/env sh\r\n', 0o755, 'has CRLF line ends'],
  ['#!/no/bash\n', 0o755, 'names the interpreter /no/bash'],
  ['#!/bin/sh\n', 0o644, 'is not executable'],
])('the script %j with mode %i is refused because it %s', async (text, mode, reason) => {
  rmSync(join(folder, 'script'), { force: true });
  writeFileSync(join(folder, 'script'), text, { mode });
  await expect(open(['./script'])).rejects.toThrow(reason);
  await expect(open(shell('./script --flag'))).rejects.toThrow(reason);
  await expect(openWith({ commands: { start: './script', stop: ':', cwd: folder } })).rejects.toThrow(reason);
});

test('the secrets of the environment are hidden, and Python does not buffer', async () => {
  vi.stubEnv('MY_TOKEN', 'made-up-1');
  vi.stubEnv('PYTHONUNBUFFERED', undefined);
  const env = { AWS_SECRET_ACCESS_KEY: 'made-up-2', STORE: 'pg://me:made-up-3@db', USES_TOKEN: 'true' };
  const start = 'echo $MY_TOKEN $AWS_SECRET_ACCESS_KEY $STORE $USES_TOKEN $PYTHONUNBUFFERED; exit 3';
  const printed = '********* ********* pg://me:*********@db true 1';
  await expect(openWith({ commands: { start, stop: ':', cwd: folder, env } })).rejects.toThrow(printed);
  await expect(openWith({ launch: { argv: shell(start), cwd: folder, env } })).rejects.toThrow(printed);
});

test('the build runs once before the first start, and nothing starts if it fails', async () => {
  const built = async (build) =>
    await openWith({ launch: { argv: shell('echo start >>pids'), cwd: folder, build } });
  await expect(built('echo syntax error; false')).rejects.toThrow(/build command .*\n {2}syntax error/);
  for (const _ of [1, 2]) await expect(built('echo build >>pids')).rejects.toThrow('launch command');
  expect(readFileSync(join(folder, 'pids'), 'utf8')).toBe('build\nstart\nstart\n');
});

test('a command that never answers is stopped and refused with its output', async () => {
  const [port] = await freePorts(1);
  const launch = { argv: shell('echo $$ > pids; echo starting; sleep 60'), cwd: folder, readyTimeoutMs: 300 };
  const opening = launchAdapter({ launch, control: [] }).open(`tcp:127.0.0.1:${port}`, {
    seed: 1,
    allowRemote: [],
    workDirectory: folder,
    progress: () => undefined,
  });
  await expect(opening).rejects.toThrow(/did not answer .* within 0\.3 s .*\n {2}starting$/);
  expect(await Promise.all(pids().map(lives))).toEqual([false]);
});

test('a ready line counts although much output follows it', async () => {
  const [port] = await freePorts(1);
  const ready = JSON.stringify({ ready: true, bootstrap: [`127.0.0.1:${port}`] });
  writeFileSync(join(folder, 'log'), `${ready}\n${'a line of the log\n'.repeat(10_000)}`);
  const subject = await open(shell(`cat log; KTCK_LISTEN=127.0.0.1:${port} ${behindShell[2]}`));
  onTestFinished(async () => await subject.stop());
  expect((await perform(subject, 'cluster.start', { config: {} })).nodes).toMatchObject([{ port }]);
});

test('a stop ends the command itself where a group cannot be signalled', async () => {
  const subject = await open([process.execPath, 'broker.cjs']);
  vi.spyOn(process, 'kill').mockImplementation(() => {
    throw new Error('kill EINVAL');
  });
  await subject.stop();
  expect(await Promise.all(pids().map(lives))).toEqual([false]);
});

test.each(['kill', 'clean'] as const)(
  'a stop (%s) also ends a worker that has left the process group',
  async (how) => {
    const worker = `require('node:child_process').spawn('sleep', ['600'], { detached: true, stdio: 'ignore' }).pid`;
    const { promise: started, resolve } = Promise.withResolvers<string>();
    const options = { cwd: folder, env: process.env, firstLine: '', onLine: resolve };
    const group = new ProcessGroup([process.execPath, '-e', `console.log(String(${worker}))`], options);
    const pid = Number(await started);
    await group.stop(how, 100);
    expect(await lives(pid)).toBe(false);
  },
);

test('a stop gives up with a note if signals have no effect', async () => {
  const subject = await open([process.execPath, 'broker.cjs']);
  let nowMs = performance.now();
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  vi.spyOn(process, 'kill').mockImplementation(() => {
    nowMs += 60_000; // Longer than the time that each signal gets.
    return true;
  });
  await subject.stop();
  vi.restoreAllMocks();
  process.kill(pids()[0]!, 'SIGKILL');
  expect(notes.at(-1)).toMatch(/may be left running.*still runs after SIGKILL/);
});

test('on Windows no node is started, and the message names WSL', async () => {
  vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  await expect(open(behindShell)).rejects.toThrow('Run it in WSL');
});

test('a broker that already listens is not started a second time', async () => {
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { port: number };
  await expect(open(behindShell, [], port)).rejects.toThrow('closed the connection');
  expect(notes.at(-1)).toContain('the launch command is not used');
  expect(existsSync(join(folder, 'pids'))).toBe(false);
  server.close();
});

const failingWith = (script) => [
  { launch: { argv: shell(script), cwd: folder } },
  { commands: { start: script, stop: ':', cwd: folder } },
];

test.each(failingWith('echo a >>/dev/stdout && echo b >/dev/stderr; exit 3'))(
  'a command can open /dev/stdout and /dev/stderr (%#)',
  async (starter) => await expect(openWith(starter)).rejects.toThrow(/output:\n {2}[ab]\n {2}[ab]$/),
);

test('a start command has no pipe as its input', async () => {
  const commands = { start: '[ -c /dev/stdin ] && exit 3', stop: ':', cwd: folder };
  await expect(openWith({ commands })).rejects.toThrow('ended with code 3');
});

test('a character that is split between two chunks stays whole', async () => {
  const script = String.raw`printf '\303'; head -n 2 /dev/stdin >/dev/null; printf '\244\n'`;
  const lines = [];
  const options = { cwd: folder, env: process.env, firstLine: '', onLine: (line) => lines.push(line) };
  const group = new ProcessGroup(shell(script), options);
  group.passOutputTo({ follow: (_child, _isNode, [stdout]) => stdout.once('data', () => group.write('')) });
  await group.ended;
  expect([group.lastLines(1), lines]).toEqual([['ä'], ['ä']]);
});

test.each(failingWith('echo "the cause: $MY_TOKEN"; seq 40000; exit 1'))(
  'the whole output of a failed start is in a file, without secrets (%#)',
  async (starter) => {
    vi.stubEnv('MY_TOKEN', 'made-up-1');
    const path = join(mkdtempSync(join(folder, 'output-')), 'node.log');
    const { message } = await openWith(starter, { outputFile: () => path }).catch((error) => error);
    expect(message).toContain(`  40000\nThe whole output is in ${path}`);
    expect(message).not.toContain('daemon');
    const numbers = Array.from({ length: 40_000 }, (_, at) => at + 1).join('\n');
    expect(readFileSync(path, 'utf8').replace(/^\[ktck.*\n/m, '')).toBe(`the cause: *********\n${numbers}\n`);
  },
);

test.each([
  [0, false],
  [137, true],
])('a stop command that exits with %i has killed the node: %s', async (code, bySignal) => {
  const node = new CommandedNode(
    { start: ':', stop: `exit ${code}`, cwd: folder },
    { variables: {} },
    60_000,
  );
  await node.start({ variables: {} });
  expect(await node.stop('clean')).toEqual({ bySignal });
});
