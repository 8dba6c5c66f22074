/**
 * Tests that every run ends with its documented exit code and a complete report, also with subjects that are
 * no brokers, crash, or when the run is interrupted, and that the same seed gives the same report.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, expect, test } from 'vitest';
import { tcpAdapter } from '../../adapters/tcp/tcp-adapter.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { type Ended, end, endAll, type Running, start, startReference } from '../support/children.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const folder = folderOfFile('ktck-subjects-');
const servers: Server[] = [];
const limits = { timeout: 150_000 };
afterEach(async () => {
  for (const server of servers.splice(0)) server.close();
  await endAll();
});

/** A server that is no broker. */
async function impostor(behave: (socket: Socket) => void): Promise<string> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    behave(socket);
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `tcp:127.0.0.1:${(server.address() as { port: number }).port}`;
}

/** The events of a run so far. */
function events(
  out: string,
): { event: string; footer?: Record<string, unknown>; case?: { verdict: string } }[] {
  const path = join(out, 'events.ndjson');
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
  return lines.map((line) => JSON.parse(line));
}

/** Waits until this many cases have finished; throws if the run ends before. */
async function finished(run: Running, out: string, cases: number): Promise<void> {
  let ended: Ended | undefined;
  void run.ended.then((how) => {
    ended = how;
  });
  while (events(out).filter(({ event }) => event === 'case').length < cases) {
    expect(ended, 'the run goes on').toBeUndefined();
    await pause(20);
  }
}

const verdicts = (out: string): Set<string> =>
  new Set(events(out).flatMap((each) => each.case?.verdict ?? []));

test.each<[string, (socket: Socket) => void]>([
  ['talks HTTP', (socket) => socket.end('HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n')],
  ['hangs up', (socket) => socket.destroy()],
  ['echoes', (socket) => socket.pipe(socket)],
  ['sends endless zeros', (socket) => socket.on('data', () => socket.write(Buffer.alloc(100_000)))],
])('a subject that %s is reported as unavailable, not as failed', limits, async (_, behave) => {
  const options = { seed: 1, allowRemote: [], workDirectory: folder, progress: () => undefined };
  const opened = tcpAdapter.open(await impostor(behave), options);
  await expect(opened).rejects.toThrow(SubjectUnavailable);
  await expect(opened).rejects.toThrow(/^127\.0\.0\.1:\d+[^\n]*\.$/);
});

test('a subject that crashes during the run is reported, and the run ends', limits, async () => {
  const out = join(folder, 'dies');
  const subject = await startReference(join(folder, 'data'));
  const args = ['run', `tcp:127.0.0.1:${subject.port}`, '--select', 'produce/*', '--jobs', '2', '--out', out];
  const run = start(args);
  await finished(run, out, 3);
  await end(subject.child);
  const { status, stdout } = await run.ended;
  expect([status, stdout]).toEqual([1, expect.stringContaining('Failed (exit code 1)')]);
  for (const fault of ['kit-fault', 'harness-fault', 'fail']) expect(verdicts(out)).not.toContain(fault);
  expect(events(out).at(-1)).toMatchObject({ event: 'footer', footer: { complete: true } });
});

test('an interrupted run ends with 130 and says so in the report', limits, async () => {
  const out = join(folder, 'interrupted');
  const run = start(['run', 'builtin:reference', '--out', out]);
  await finished(run, out, 5);
  run.child.kill('SIGINT');
  expect((await run.ended).status).toBe(130);
  const footer = { complete: false, stoppedEarly: 'interrupted' };
  expect(events(out).at(-1)).toMatchObject({ event: 'footer', footer });
  expect(JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))).toMatchObject({ footer });
});

const silent = new Progress({ ...standardScreen(), isTTY: false, write: () => undefined });
const judgedHere = (address: string, select: readonly string[], out: string) =>
  runSubject({
    address,
    selection: { select, skip: [], reqs: [], levels: [] },
    seed: 9,
    out,
    progress: silent,
    argv: [],
  });

test('the exit code is 0 for the reference and 1 for a faulty broker', limits, async () => {
  const cases = ['protocol/size-limit', 'protocol/impossible-lengths'];
  expect((await judgedHere('builtin:reference', cases, join(folder, 'right'))).exitCode).toBe(0);
  expect((await judgedHere('builtin:mutant/WIRE-002-a', cases, join(folder, 'wrong'))).exitCode).toBe(1);
});

/** The report without times and paths. */
const timeless = (out: string): unknown =>
  JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'), (key, value) =>
    /^(startedAt|finishedAt|durationMs|roundTripMs|digest|runId|slowest|out)$/.test(key) ? undefined : value,
  );

test('the same seed gives the same report', limits, async () => {
  const cases = ['produce/in*', 'requests/*'];
  const outs = [join(folder, 'one'), join(folder, 'two')];
  for (const out of outs) await judgedHere('builtin:reference', cases, out);
  expect(timeless(outs[0]!)).toEqual(timeless(outs[1]!));
  expect((timeless(outs[0]!) as { cases: unknown[] }).cases.length).toBeGreaterThan(10);
});
