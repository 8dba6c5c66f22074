/** Tests clusters that the runner starts, by `launch` and by `commands`. */
import { execSync } from 'node:child_process';
import fs, { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { connect } from 'node:net';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { perform } from '../../conformance/driver/subject/perform.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { CaseSubject } from '../../conformance/runner/execution/case-subject.ts';
import { temporaryDirectory } from '../../reference/hosts/node/launch/temporary-directory.ts';
import { smallNode, watchedCommands } from '../../tests/support/small-node.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { freePorts } from '../common/processes.ts';
import { isListening } from '../tcp/discover.ts';
import { tcpAdapter } from '../tcp/tcp-adapter.ts';
import { launchAdapter } from './launch-adapter.ts';
import type { LaunchOptions } from './launch-options.ts';

const cwd = folderOfFile('ktck-cluster-');
writeFileSync(join(cwd, 'node.cjs'), smallNode);
afterEach(() => vi.unstubAllEnvs());

const argv = [process.execPath, 'node.cjs'];
const notes: string[] = [];
const adapterOptions = {
  seed: 1,
  allowRemote: [],
  workDirectory: cwd,
  progress: (line: string) => void notes.push(line),
};
const read = (path: string): string => readFileSync(path.startsWith('/') ? path : join(cwd, path), 'utf8');
const envOf = (nodeId: number) => JSON.parse(read(`node-${nodeId}`));
const startsOf = (nodeId: number): number => read(`${envOf(nodeId).KTCK_DATA_DIR}/starts`).length;
const listens = async (nodeId: number): Promise<boolean> =>
  await isListening({ host: '127.0.0.1', port: Number(envOf(nodeId).KTCK_PORT_CLIENT) });

async function open(options: LaunchOptions): Promise<Subject> {
  const subject = await launchAdapter(options).open('file:ktck.subject.yaml', adapterOptions);
  onTestFinished(async () => await subject.stop());
  return subject;
}

test('starts one process for each node, disturbs one, and keeps a cluster that can be healed', async () => {
  const control = ['kill', 'pause', 'wipe', 'partition'] as const;
  const subject = await open({ launch: { argv, cwd, ports: ['own'] }, control, sizes: [3], reuse: true });
  expect([...subject.capabilities]).toEqual(expect.arrayContaining(['kill', 'pause', 'wipe', 'partition']));
  const { nodes } = await perform(subject, 'cluster.start', { config: {} });
  expect(nodes.map(({ id }) => id)).toEqual([0, 1, 2]);
  expect(JSON.parse(envOf(2).KTCK_PEERS)).toMatchObject([{ nodeId: 1 }, { nodeId: 3 }]);
  expect(new Set([1, 2, 3].map((nodeId) => envOf(nodeId).KTCK_CLUSTER_ID)).size).toBe(1);
  expect(await subject.call('link.set', { from: 0, to: 1 })).toMatchObject({
    unsupported: { feature: 'partition' },
  });

  // Node 1 sends bytes that are no Kafka frames to node 2.
  const socket = connect(JSON.parse(envOf(1).KTCK_PEERS)[0].ports.own, '127.0.0.1').on(
    'error',
    () => undefined,
  );
  socket.write(Buffer.from('ffffffff', 'hex'));
  await expect.poll(() => existsSync(join(cwd, 'heard')), { timeout: 30_000 }).toBe(true);
  await perform(subject, 'link.set', { from: 0, to: 1, isCut: true });
  socket.write('held');
  await perform(subject, 'node.pause', { node: 2 });
  await perform(subject, 'node.stop', { node: 0, how: 'kill' });
  expect([await listens(1), await listens(2), read('heard').includes('held')]).toEqual([false, true, false]);
  await perform(subject, 'node.wipe', { node: 0 });
  expect(notes.at(-1)).not.toContain('could not check');
  await perform(subject, 'node.wipe', { node: 0 });
  expect(notes.at(-1)).toContain('KTCK_DATA_DIR was empty');

  const { pid } = envOf(3);
  expect(await perform(subject, 'cluster.start', { config: {}, nodes: 2 })).toEqual({ nodes });
  expect([envOf(3).pid, startsOf(1)]).toEqual([pid, 1]);
  await expect.poll(() => read('heard'), { timeout: 30_000 }).toContain('held');

  const list = `tcp:127.0.0.1:${envOf(1).KTCK_PORT_CLIENT},127.0.0.1:${envOf(2).KTCK_PORT_CLIENT}`;
  const attached = await tcpAdapter.open(list, adapterOptions);
  expect(await perform(attached, 'cluster.start', { config: {} })).toEqual({ nodes });
  await subject.stop();
  expect([await listens(1), await listens(2), await listens(3)]).toEqual([false, false, false]);
});

test('commands start, pause, cut off, kill and wipe one node', async () => {
  const signal = (name: string): string => `kill -${name} $(cat pid-$KTCK_NODE_ID)`;
  const note = (word: string): string => `echo ${word} $KTCK_NODE_ID >> done`;
  const commands = {
    cwd,
    start: `"${argv[0]}" node.cjs & echo $! > pid-$KTCK_NODE_ID`,
    kill: signal('KILL'),
    pause: signal('STOP'),
    resume: signal('CONT'),
    wipe: note('wipe'),
    isolate: note('isolate'),
    rejoin: 'echo no such network; exit 3',
  };
  const subject = await open({ commands, control: ['kill', 'pause', 'wipe'], sizes: [2] });
  await perform(subject, 'cluster.start', { config: {} });
  await perform(subject, 'node.pause', { node: 0 });
  await perform(subject, 'node.resume', { node: 0 });
  expect(await subject.call('node.stop', { node: 1, how: 'clean' })).toHaveProperty('unsupported');
  expect(await perform(subject, 'node.stop', { node: 1, how: 'kill' })).toEqual({ bySignal: true });
  expect(await perform(subject, 'node.alive', { node: 1 })).toMatchObject({ alive: false });
  await perform(subject, 'node.wipe', { node: 1 });
  await perform(subject, 'node.start', { node: 1 });
  await perform(subject, 'node.isolate', { node: 0, isCut: true });
  expect(read('done')).toBe('wipe 2\nisolate 1\n');
  await expect(perform(subject, 'node.isolate', { node: 0, isCut: false })).rejects.toThrow(
    /rejoin command .* for node 1 ended with code 3\. Its last output:.*no such network/s,
  );
  await subject.stop();
  await expect
    .poll(async () => [await listens(1), await listens(2)], { timeout: 30_000 })
    .toEqual([false, false]);
});

test('controllers follow the brokers, can be killed, and get requests only if they are those of KRaft', async () => {
  const subject = await open({
    launch: { argv, cwd },
    control: ['kill'],
    sizes: [1, 2],
    controllers: [0, 1, 3],
  });
  expect(await perform(subject, 'cluster.start', { config: {} })).not.toHaveProperty('controllers');
  expect(envOf(1).KTCK_ROLES).toBe('broker,controller');
  expect(await perform(subject, 'cluster.start', { config: {}, nodes: 2 })).toMatchObject({
    controllers: [3],
  });
  expect([1, 3].map((nodeId) => envOf(nodeId).KTCK_ROLES)).toEqual(['broker', 'controller']);
  expect(envOf(1).KTCK_CONTROLLERS_CLIENT).toBe(`3@${envOf(3).KTCK_LISTEN}`);
  expect(await subject.call('wire.open', { node: 3 })).toHaveProperty('unsupported');
  await perform(subject, 'node.stop', { node: 3, how: 'kill' });
  expect([await listens(3), envOf(3).KTCK_IS_NEW]).toEqual([false, 'true']);
  await perform(subject, 'node.start', { node: 3 });
  expect([await listens(3), envOf(3).KTCK_IS_NEW]).toEqual([true, 'false']);
  expect(await subject.call('cluster.start', { config: {}, controllers: 2 })).toHaveProperty('unsupported');
  await subject.stop();
  expect(await listens(3)).toBe(false);
});

test('services start before each cluster and stop after it, also after a failed start', async () => {
  const store = { launch: { argv, cwd } };
  const bucket = { commands: { cwd, start: 'mkdir $KTCK_CLUSTER_NAME', stop: 'rmdir $KTCK_CLUSTER_NAME' } };
  const buckets = (): string[] => fs.readdirSync(cwd).filter((name) => /^ktck-[0-9a-f]{32}$/.test(name));
  const launch = { argv: ['sh', '-c', `test -d $KTCK_CLUSTER_NAME && exec "${argv[0]}" node.cjs`], cwd };
  const subject = await open({ launch, control: [], services: { store, bucket } });
  await perform(subject, 'cluster.start', { config: {} });
  await perform(subject, 'cluster.start', { config: {} });
  expect([buckets(), envOf(1).KTCK_SERVICE_STORE]).toEqual([
    [envOf(1).KTCK_CLUSTER_NAME],
    envOf(0).KTCK_LISTEN,
  ]);
  await subject.stop();
  expect([buckets(), await listens(0)]).toEqual([[], false]);

  const broken = { commands: { cwd, start: 'echo no such server; exit 3', stop: 'exit 4' } };
  await expect(open({ launch, control: [], services: { store, bucket, broken } })).rejects.toThrow(
    /no such server/,
  );
  expect([buckets(), await listens(0)]).toEqual([[], false]);
});

const byName = {
  cwd,
  start: `"${argv[0]}" node.cjs & echo $! > pid-$KTCK_NODE_NAME`,
  kill: 'kill -KILL $(cat pid-$KTCK_NODE_NAME)',
};

test('nodes and services get the ids, names and addresses that the file states', async () => {
  const [first, second, third] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
  const subject = await open({
    commands: { ...byName, env: { FIRST_ID: '4', FIRST_NODE_ID: '4' } },
    control: ['kill'],
    sizes: [2],
    controllers: [1],
    kraft: true,
    members: {
      brokers: [{ id: 4, name: 'kafka-1', address: first! }, { id: 5 }],
      controllers: [{ address: second! }],
    },
    services: { store: { commands: { ...byName, addresses: [third!] } } },
  });
  expect(await perform(subject, 'cluster.start', { config: {} })).toMatchObject({
    nodes: [{ id: 4 }, { id: 5 }],
    controllers: [1],
  });
  expect(envOf(4)).toMatchObject({
    KTCK_NODE_NAME: 'kafka-1',
    KTCK_LISTEN: first,
    KTCK_CONTROLLERS_CLIENT: `1@${second}`,
    KTCK_SERVICE_STORE: third,
  });
  expect(envOf(5).KTCK_NODE_NAME).toBe('node-5');
});

test('a node that returns with another broker id is known by its address', async () => {
  writeFileSync(join(cwd, 'first-id'), '0');
  const withFirstId = ['sh', '-c', 'FIRST_ID=$(cat first-id) exec "$@"', 'sh', ...argv];
  const subject = await open({
    launch: { argv: withFirstId, cwd, env: {} },
    control: ['restart', 'kill'],
    sizes: [2],
  });
  await perform(subject, 'cluster.start', { config: {}, nodes: 2 });
  await perform(subject, 'node.stop', { node: 0, how: 'kill' });
  writeFileSync(join(cwd, 'first-id'), '7');
  expect(await subject.call('node.start', { node: 0 })).toMatchObject({ error: { code: 'OTHER_BROKER_ID' } });
});

test('of nodes that start together, only the one that ends has a refused start', async () => {
  const script = 'if [ -e "$KTCK_DATA_DIR/broken" ]; then read line < release; exit 1; fi; exec "$@"';
  execSync('mkfifo release', { cwd });
  const subject = await open({
    launch: { argv: ['sh', '-c', script, 'sh', ...argv], cwd, env: {} },
    control: ['restart', 'kill'],
    sizes: [2],
  });
  await perform(subject, 'cluster.start', { config: {}, nodes: 2 });
  for (const node of [0, 1]) await perform(subject, 'node.stop', { node, how: 'kill' });
  writeFileSync(`${envOf(2).KTCK_DATA_DIR}/broken`, '');
  const [sound, broken] = [0, 1].map((node) => subject.call('node.start', { node }));
  expect(await sound).toHaveProperty('ok');
  writeFileSync(join(cwd, 'release'), '\n');
  expect(await broken).toMatchObject({ error: { code: 'START_REFUSED' } });
});

test('a broker may have the id that the runner gave to a controller, unless that is one of KRaft', async () => {
  const options = {
    launch: { argv, cwd, env: { FIRST_ID: '2' } },
    control: ['kill'],
    controllers: [1],
  } as const;
  const subject = await open(options);
  expect(await perform(subject, 'cluster.start', { config: {} })).toMatchObject({
    nodes: [{ id: 2 }],
    controllers: [1],
  });
  await perform(subject, 'node.stop', { node: 1, how: 'kill' });
  expect([await listens(1), await listens(2)]).toEqual([true, false]);
  await expect(open({ ...options, kraft: true })).rejects.toThrow('topology.members');
});

test.each([
  [{ wipe: 'rm -f volume', hasData: 'test -e volume' }, /^\[{"ok":{}}\]$/],
  [{ wipe: 'true', hasData: 'test -e volume' }, /STILL_HAS_DATA/],
  [{ wipe: 'true', hasData: 'test -e other' }, /noEffect.*could not check.*failed before the wipe/],
  [{ wipe: 'true' }, /could not check.*add commands.hasData/],
])('a wipe by %o is checked, or gets a note', async (commands, outcome) => {
  writeFileSync(join(cwd, 'volume'), '');
  const subject = await open({ commands: { ...byName, ...commands }, control: ['kill', 'wipe'] });
  await perform(subject, 'node.stop', { node: 0, how: 'kill' });
  notes.length = 0;
  expect(JSON.stringify([await subject.call('node.wipe', { node: 0 }), ...notes])).toMatch(outcome);
});

test('a stopped node that something else starts is noticed, and ends with the cluster', async () => {
  const subject = await open({ commands: byName, control: ['kill'] });
  const inCase = new CaseSubject(subject);
  await perform(inCase.subject, 'node.stop', { node: 0, how: 'kill' });
  expect(await inCase.undoneStop()).toBeUndefined();
  execSync(byName.start, { cwd, env: envOf(1), stdio: 'ignore' });
  await expect
    .poll(async () => await inCase.undoneStop(), { timeout: 30_000 })
    .toMatchObject({ kind: 'inconclusive' });
  expect(await subject.call('node.start', { node: 0 })).toMatchObject({
    error: { code: 'ANSWERS_AGAIN', message: expect.stringMatching(/StatefulSet.*tcp: address/) },
  });
  await subject.stop();
  await expect.poll(async () => await listens(1), { timeout: 30_000 }).toBe(false);
});

test('commands for nodes that already run are refused, and the message names their address', async () => {
  await open({ launch: { argv, cwd }, control: [] });
  const { KTCK_LISTEN: address } = envOf(1);
  const commands = { cwd, addresses: [address], start: 'touch scaled', kill: 'touch scaled' };
  await expect(open({ commands, control: ['kill'] })).rejects.toThrow(
    `test it as it is with tcp:${address}.`,
  );
  expect([existsSync(join(cwd, 'scaled')), await listens(1)]).toEqual([false, true]);
});

test.each([
  ['darwin', ['kill'], true],
  ['darwin', ['pause'], false],
  ['linux', ['kill'], false],
])('on %s with %j, whether the summary says that file events are late: %s', async (name, control, isSaid) => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue(name);
  const subject = await open({ launch: { argv, cwd }, control }).finally(() => platform.mockRestore());
  expect(/kill at a file.*macOS/.test(subject.faultLimits.join())).toBe(isSaid);
});

test('a kill that reaches only the wrapper of a daemon does not count', async () => {
  const wrapper = `require('node:child_process').spawn('sh', ['-c', '"$0" node.cjs &', process.execPath], { detached: true, stdio: 'ignore' });
setInterval(() => undefined, 1_000);`;
  const options = { launch: { argv: [process.execPath, '-e', wrapper], cwd }, control: ['kill'] } as const;
  const subject = await launchAdapter(options).open('file:x', { ...adapterOptions, timeoutScale: 0.05 });
  onTestFinished(async () => {
    process.kill(envOf(1).pid, 'SIGKILL');
    await subject.stop();
  });
  await perform(subject, 'cluster.start', { config: {} });
  expect(await subject.call('node.stop', { node: 0, how: 'kill' })).toMatchObject({
    error: { code: 'STILL_ANSWERS' },
  });
});

test('a command that starts all brokers of the topology itself runs once', async () => {
  const launch = { argv, cwd, ports: ['own'], env: { ALL: 'yes' } };
  const subject = await open({ launch, control: ['kill', 'pause'], sizes: [2] });
  expect((await perform(subject, 'cluster.start', { config: {}, nodes: 2 })).nodes).toHaveLength(2);
  expect([subject.stopsAllNodes, subject.capabilities.has('pause')]).toEqual([true, false]);
  await perform(subject, 'node.stop', { node: 1, how: 'kill' });
  expect(await listens(1)).toBe(false);
  expect(await perform(subject, 'node.start', { node: 1 })).toMatchObject({ node: { id: 1 } });
  expect(notes.at(-1)).toContain('starts all 2 brokers itself');
});

test('a node gets a configuration under its own name, and no other', async () => {
  const configNames = { 'log.retention.ms': 'keep', 'log.roll.ms': { unsupported: 'it rolls by size' } };
  const subject = await open({ launch: { argv, cwd }, control: [], configNames });
  await perform(subject, 'cluster.start', { config: { 'log.retention.ms': '5' } });
  expect(envOf(1).KTCK_CONFIG).toBe('{"keep":"5"}');
  await perform(subject, 'cluster.start', { config: { 'log.retention.ms': 'a\\b\nc=é' } });
  expect(envOf(1).KTCK_PROPERTIES).toBe('keep=a\\u005cb\\u000ac=\\u00e9');
  expect(['log.retention.ms', 'log.roll.ms', 'num.partitions'].map(subject.configFault!)).toEqual([
    undefined,
    'the subject has no log.roll.ms: it rolls by size',
    'the subject file does not name num.partitions under "config"',
  ]);
});

test('a node behind a shell is paused, stopped and killed without /proc and without ps', async () => {
  for (const name of ['readdirSync', 'readFileSync', 'readlinkSync', 'statSync', 'openSync'] as const) {
    const real = fs[name] as (...args: unknown[]) => never;
    const spy = vi.spyOn(fs, name).mockImplementation((...args: unknown[]) => {
      if (String(args[0]).startsWith('/proc')) throw new Error('there is no /proc');
      return real(...args);
    });
    onTestFinished(() => {
      spy.mockRestore();
      syncBuiltinESMExports();
    });
  }
  syncBuiltinESMExports();
  vi.stubEnv('PATH', cwd);
  const launch = { argv: ['/bin/sh', '-c', `"${argv[0]}" node.cjs; exit $?`], cwd };
  const subject = await open({ launch, control: ['restart', 'kill', 'pause'] });
  await perform(subject, 'cluster.start', { config: {} });
  await perform(subject, 'node.pause', { node: 0 });
  expect(await perform(subject, 'node.stop', { node: 0, how: 'clean' })).toEqual({ bySignal: false });
  await perform(subject, 'node.start', { node: 0 });
  expect(await perform(subject, 'node.stop', { node: 0, how: 'kill' })).toEqual({ bySignal: true });
  expect([startsOf(1), await listens(1)]).toEqual([2, false]);
});

test('keeps the output of the logs command, of background processes and of services', async () => {
  const logs = 'echo $$ > logs-pid; echo from $KTCK_NODE_NAME; exec sleep 600';
  const services = { store: { commands: { cwd, start: 'echo stored', stop: 'true' } } };
  const subject = await open({ commands: { ...byName, logs }, services, control: ['kill'] });
  const printed = (): string => JSON.stringify(subject.outputs!(0));
  for (const text of [/from \w+/, /ready/, /store".*stored/])
    await expect.poll(printed, { timeout: 30_000 }).toMatch(text);
  await perform(subject, 'node.stop', { node: 0, how: 'kill' });
  expect(() => process.kill(Number(read('logs-pid')), 0)).toThrow('ESRCH');
});

test('behind one address, a start after the exit of one node leaves the others running', async () => {
  const launch = { argv, cwd, env: { SHOWN: '1' } };
  const subject = await open({ launch, control: ['kill'], sizes: [2], oneAddress: true });
  const alive = async () => (await perform(subject, 'node.alive', { node: 0 })).alive;
  await perform(subject, 'cluster.start', { config: {} });
  process.kill(envOf(2).pid, 'SIGKILL');
  await expect.poll(alive, { timeout: 30_000 }).toBe(false);

  await perform(subject, 'node.start', { node: 0 });
  expect([startsOf(1), startsOf(2), await alive()]).toEqual([1, 2, true]);
});

test('behind one address, the exit of a node goes with a stop of the visible broker', async () => {
  const launch = { argv, cwd, env: { SHOWN: '1' } };
  const subject = await open({ launch, control: ['kill'], sizes: [2], oneAddress: true });
  await perform(subject, 'cluster.start', { config: {} });
  expect(subject.outputs(0).map(({ stoppedWith }) => stoppedWith)).toEqual([[0], [0]]);
});

test('reaches members at their own ports, whatever they advertise', async () => {
  const members = { brokers: [{ advertised: 'k.invalid:9092' }, { advertised: 'k.invalid:9093' }] };
  const launch = { argv, cwd, env: { NAMED: '1' } };
  const subject = await open({ launch, control: ['kill'], sizes: [2], members });
  await perform(subject, 'cluster.start', { config: {} });
  await perform(subject, 'node.stop', { node: 1, how: 'kill' });
  expect(await subject.call('wire.open', { node: 0 })).toHaveProperty('ok');
  expect(await subject.call('wire.open', { node: 1 })).toHaveProperty('error');
  expect((await perform(subject, 'node.start', { node: 1 })).node).toEqual({
    id: 1,
    host: 'k.invalid',
    port: 9093,
  });
});

test.each([
  ['FIRST_ID=7', true, { unsupported: { reason: expect.stringContaining('new broker id') } }],
  ['CLUSTER=b', true, { error: { code: 'OTHER_CLUSTER_ID' } }],
  ['CLUSTER=b SHOWN=1', false, { error: { code: 'OTHER_CLUSTER_ID' } }],
  ['CLUSTER=b', false, { ok: {} }],
  ['CLUSTER=a', true, { ok: {} }],
])('a node that returns with %s (wiped: %s) gets %j', async (change, isWiped, answer) => {
  writeFileSync(join(cwd, 'change'), '');
  const changing = ['sh', '-c', 'exec env CLUSTER=a $(cat change) "$@"', 'sh', ...argv];
  const subject = await open({ launch: { argv: changing, cwd }, control: ['kill', 'wipe'], sizes: [2] });
  await perform(subject, 'node.stop', { node: 0, how: 'kill' });
  if (isWiped) await perform(subject, 'node.wipe', { node: 0 });
  writeFileSync(join(cwd, 'change'), change);
  expect(await subject.call('node.start', { node: 0 })).toMatchObject(answer);
});

const watched = (program?: string) => watchedCommands(cwd, program);

test('with the wait command, a crash is reported with the last output, and a kill is no crash', async () => {
  const subject = await open({ commands: watched(), control: ['kill'] });
  const exit = async () => (await perform(subject, 'node.alive', { node: 0 })).exit;
  process.kill(envOf(1).pid, 'SIGUSR2');
  await expect.poll(() => listens(1), { timeout: 30_000 }).toBe(false);
  expect(await exit()).toBe('ended with code 2 (panic: planted)');
  expect(subject.outputs(0)[0].lines.slice(-2)).toMatchObject([{ text: 'panic: planted' }, { isExit: true }]);

  await perform(subject, 'node.start', { node: 0 });
  expect(await exit()).toBeUndefined();
  await perform(subject, 'node.stop', { node: 0, how: 'kill' });
  expect(await exit()).toMatch(/^was stopped/);
  expect(subject.faultLimits).toEqual([expect.stringContaining('no power loss')]);
});

test.each([
  [watched('sh -c "echo port in use; exit 3"'), /ended with code 3 before .*port in use/s],
  [{ ...watched('sleep 600'), wait: 'echo no engine >&2; exit 1' }, /The wait command .* code 1: no engine/],
  [{ ...watched('sleep 600'), wait: 'true' }, /without printing the exit code/],
])(
  'a start does not wait for its time limit after the wait command has returned (%#)',
  async (commands, why) =>
    await expect(open({ commands: { ...commands, readyTimeoutMs: 600_000 }, control: [] })).rejects.toThrow(
      why,
    ),
);

test('files of another user fail a wipe, and only cause a warning at the end', async () => {
  const subject = await open({ launch: { argv, cwd }, control: ['kill', 'wipe'] });
  const directory = temporaryDirectory('ktck-foreign-');
  await perform(subject, 'node.stop', { node: 0, how: 'kill' });
  onTestFinished(async () => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
    await directory.remove();
  });
  const owner = process.geteuid();
  const remove = fs.rmSync;
  vi.spyOn(process, 'geteuid').mockReturnValue(owner + 1);
  vi.spyOn(fs, 'rmSync').mockImplementation((path, options) => {
    if (path.startsWith(cwd) || path === directory.path) throw new Error('EACCES');
    remove(path, options);
  });
  const warnings = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  syncBuiltinESMExports();

  await expect(perform(subject, 'node.wipe', { node: 0 })).rejects.toThrow(`belongs to the user ${owner}`);
  await subject.stop();
  await directory.remove();
  expect(warnings).toHaveBeenCalledWith(expect.stringContaining(`belongs to the user ${owner}`));
});
