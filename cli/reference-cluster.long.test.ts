/**
 * Goal:   `ktck reference --brokers 3` runs four processes; one that was killed starts again with its
 *         command; all end with the first.
 * Method: real processes. The sessions are short, since a killed broker can register only after its session.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, expect, test } from 'vitest';
import { freePort } from '../reference/hosts/node/launch/free-port.ts';
import { connectRequest, frame } from '../reference/zookeeper/wire/messages.ts';

interface StartedNode {
  readonly id: number;
  readonly pid: number;
  readonly dataDir: string;
  readonly start: string;
}
interface Ready {
  readonly bootstrap: readonly string[];
  readonly nodes: readonly StartedNode[];
  readonly controller: StartedNode;
  readonly zookeeper: string;
}

const ktck = join(import.meta.dirname, 'ktck.ts');
const directory = mkdtempSync(join(tmpdir(), 'cluster-'));
const children: ChildProcess[] = [];
afterEach(async () => {
  for (const child of children) if (child.exitCode === null && child.signalCode === null) await end(child);
  rmSync(directory, { recursive: true, force: true });
});

async function readyLine(child: ChildProcess): Promise<Ready> {
  children.push(child);
  const [line] = await once(createInterface({ input: child.stdout! }), 'line');
  return JSON.parse(String(line)) as Ready;
}

async function end(child: ChildProcess): Promise<number | null> {
  const exit = once(child, 'exit');
  child.kill('SIGTERM');
  const [code] = await exit;
  return code as number | null;
}

/** Returns a column of `ps` for the process, which is empty if there is no such process. */
const psColumn = (pid: number, column: string): string =>
  spawnSync('ps', ['-ww', '-o', `${column}=`, '-p', `${pid}`], { encoding: 'utf8' }).stdout.trim();

/** A process that has ended has the state Z until its parent collects it. */
const isAlive = ({ pid }: StartedNode): boolean => /^[^Z]/.test(psColumn(pid, 'stat'));

test('three brokers run in processes of their own', { timeout: 90_000 }, async () => {
  const sessions = ['broker.session.timeout.ms=1500', 'broker.heartbeat.interval.ms=300'];
  const config = sessions.flatMap((setting) => ['--config', setting]);
  const args = [ktck, 'reference', '--data', directory, '--brokers', '3', ...config];
  const cluster = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const { bootstrap, nodes, controller } = await readyLine(cluster);
  expect([bootstrap.length, nodes.map(({ id }) => id), controller.id]).toEqual([3, [1, 2, 3], 4]);

  const killed = nodes[1]!;
  process.kill(killed.pid, 'SIGKILL');
  const again = spawn(`exec ${killed.start}`, { shell: true, stdio: ['pipe', 'pipe', 'inherit'] });
  expect((await readyLine(again)).nodes).toMatchObject([{ id: 2, dataDir: killed.dataDir }]);
  expect(await end(again)).toBe(0);

  expect(await end(cluster)).toBe(0);
  expect([...nodes, controller].filter(isAlive)).toEqual([]);
});

test('nodes join a quorum that began with --standalone', { timeout: 90_000 }, async () => {
  const start = (data: string, ...more: readonly string[]): ChildProcess => {
    const args = [ktck, 'reference', '--data', join(directory, data), ...more];
    return spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  };
  const clusterId = 'aBcdEfghIjklMnopQrstUg';
  const [port, otherPort] = [await freePort('127.0.0.1'), await freePort('127.0.0.1')];
  const first = start('c1', '--controller', `1@127.0.0.1:${port}`, '--standalone', '--cluster-id', clusterId);
  expect((await readyLine(first)).controller.id).toBe(1);
  const joins = ['--config', `controller.quorum.bootstrap.servers=127.0.0.1:${port}`];
  const unknownController = start('c2', '--node-id', '2', ...joins);
  expect((await once(unknownController, 'exit'))[0]).toBe(64);
  const identity = ['--cluster-id', clusterId, ...joins];
  const second = start('c2', '--node-id', '2', '--controller', `2@127.0.0.1:${otherPort}`, ...identity);
  const broker = start('b3', '--node-id', '3', ...identity);
  expect((await readyLine(second)).controller.id).toBe(2);
  expect((await readyLine(broker)).nodes).toMatchObject([{ id: 3 }]);
  expect([await end(broker), await end(second), await end(first)]).toEqual([0, 0, 0]);
});

test('without --data the directory lasts as long as the broker', async () => {
  const broker = spawn(process.execPath, [ktck, 'reference'], { stdio: ['pipe', 'pipe', 'inherit'] });
  const [{ dataDir }] = (await readyLine(broker)).nodes as [StartedNode];
  expect(existsSync(dataDir)).toBe(true);
  expect(await end(broker)).toBe(0);
  expect(existsSync(dataDir)).toBe(false);
});

test('SIGKILL of a cluster leaves neither its data nor its settings', { timeout: 90_000 }, async () => {
  mkdirSync(directory, { recursive: true });
  const args = [ktck, 'reference', '--brokers', '2', '--port', '0', '--config', 'ssl.key.password=secret'];
  const env = { ...process.env, TMPDIR: directory };
  const cluster = spawn(process.execPath, args, { env, stdio: ['pipe', 'pipe', 'inherit'] });
  const { nodes, controller } = await readyLine(cluster);
  const left = (): string[] => readdirSync(directory).filter((name) => name.startsWith('ktck-'));
  expect(left()).toHaveLength(2);
  cluster.kill('SIGKILL');
  await expect.poll(() => [...nodes, controller].some(isAlive), { timeout: 60_000 }).toBe(false);
  await expect.poll(left, { timeout: 20_000 }).toEqual([]);
});

test('SIGTERM ends a broker that waits for its controller', { timeout: 90_000 }, async () => {
  const silent = createServer((socket) => socket.resume().on('error', () => undefined)).listen(
    0,
    '127.0.0.1',
  );
  await once(silent, 'listening');
  const controller = `9@127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const broker = spawn(process.execPath, [
    ktck,
    'reference',
    '--data',
    directory,
    '--controller',
    controller,
  ]);
  children.push(broker);
  await once(silent, 'connection');
  expect(await end(broker)).toBe(0);
  silent.close();
});

/** The session timeout that ZooKeeper grants. */
async function grantedMs(zookeeper: string, timeoutMs: number): Promise<number> {
  const request = {
    protocolVersion: 0,
    lastZxidSeen: 0,
    timeoutMs,
    sessionId: 0n,
    password: new Uint8Array(16),
  };
  const socket = connect(Number(zookeeper.split(':')[1]), '127.0.0.1');
  socket.write(frame((output) => connectRequest.write(output, request)));
  const [response] = await once(socket, 'data');
  socket.destroy();
  return response.readInt32BE(8);
}

test('in ZooKeeper mode brokers join by the address in the ready line', { timeout: 90_000 }, async () => {
  const start = (data: string, ...more: readonly string[]): ChildProcess => {
    const args = [ktck, 'reference', '--mode', 'zk', '--data', join(directory, data), ...more];
    return spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  };
  const cluster = start('cluster', '--brokers', '1');
  const { nodes, zookeeper } = await readyLine(cluster);
  expect([nodes.map(({ id }) => id), zookeeper]).toEqual([[1], expect.stringMatching(/^127\.0\.0\.1:\d+$/)]);
  expect(await grantedMs(zookeeper, 18_000)).toBe(18_000);
  const file = join(directory, 'server.properties');
  writeFileSync(file, `broker.id=7\nlisteners=PLAINTEXT://:0\nzookeeper.connect=${zookeeper}\n`);
  const joined = start('joined', file);
  expect((await readyLine(joined)).nodes).toMatchObject([{ id: 7 }]);
  expect([await end(joined), await end(cluster)]).toEqual([0, 0]);
  expect(nodes.filter(isAlive)).toEqual([]);
});

test('--port 0 takes a free port in place of that of the file', async () => {
  const file = join(directory, 'port.properties');
  mkdirSync(directory, { recursive: true });
  writeFileSync(file, 'num.partitions=2\n');
  const broker = spawn(process.execPath, [ktck, 'reference', file, '--port', '0']);
  expect((await readyLine(broker)).bootstrap).not.toEqual(['127.0.0.1:9092']);
  expect(await end(broker)).toBe(0);
});

test.each([
  [['--config', `broker.rack=\${env:RACK}`], 'config.providers does not list env'],
  [['--mode', 'zk', '--release', '4.3'], 'Release 4.3 has no ZooKeeper mode'],
  [['--zookeeper', '127.0.0.1:2181'], '--zookeeper needs --mode zk'],
  [['--config', 'zookeeper.metadata.migration.enable=true'], 'Only release 3.9 can migrate'],
  [
    ['--release', '3.9', '--config', 'zookeeper.metadata.migration.enable=true'],
    'is for a controller that is not a broker',
  ],
  [
    ['--mode', 'zk', '--config', 'zookeeper.metadata.migration.enable=true'],
    'needs the address of ZooKeeper and those of the KRaft controllers',
  ],
  [['--brokers', '0'], 'There can be 1 to 9 brokers, not 0.'],
  [['--brokers', '3', '--node-id', '7'], 'the node ids count from 1'],
  [['--brokers', '3', '--data', '/tmp/other'], 'name --data once'],
  [['--controller', 'nowhere'], 'Write it as id@host:port'],
  [['--standalone'], '--standalone needs --controller'],
  [['--standalone', '--controller', '2@127.0.0.1:9'], 'only have the id and the address of this node'],
  [['--standalone', '--brokers', '3'], 'the voters are known'],
])('rejects %j', (args, sentence) => {
  const ran = spawnSync(process.execPath, [ktck, 'reference', '--data', directory, ...args], {
    encoding: 'utf8',
  });
  expect([ran.status, ran.stderr]).toEqual([64, expect.stringContaining(sentence)]);
});

test.each([
  ['kraft', 'a file'],
  ['zk', '--config'],
])('%s: secrets from %s are in no argument list and no output', { timeout: 90_000 }, async (mode, source) => {
  const settings = [
    'listeners=PLAINTEXT://:0,SASL_PLAINTEXT://:0',
    'sasl.enabled.mechanisms=PLAIN',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="hidden";',
    'delegation.token.secret.key=hidden',
  ];
  mkdirSync(directory, { recursive: true });
  const file = join(directory, 'server.properties');
  writeFileSync(file, settings.join('\n'));
  const given = source === 'a file' ? [file] : settings.flatMap((setting) => ['--config', setting]);
  const args = [
    ktck,
    'reference',
    ...given,
    '--data',
    join(directory, 'data'),
    '--mode',
    mode,
    '--brokers',
    '2',
  ];
  const cluster = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const ready = await readyLine(cluster);
  const argumentLists = ready.nodes.map(({ pid }) => psColumn(pid, 'args'));
  expect(ready.nodes.every(isAlive)).toBe(true);
  expect(JSON.stringify([ready, argumentLists])).not.toContain('hidden');

  const [, stopped] = ready.nodes as [StartedNode, StartedNode];
  const [, path = ''] = /--settings (\S+)/.exec(stopped.start) ?? [];
  expect(statSync(path).mode & 0o777).toBe(0o600);
  process.kill(stopped.pid, 'SIGTERM');
  await expect.poll(() => isAlive(stopped), { timeout: 30_000 }).toBe(false);
  // Without its JAAS password the node would not start.
  const again = spawn('sh', ['-c', `exec ${stopped.start}`], { stdio: ['pipe', 'pipe', 'inherit'] });
  expect((await readyLine(again)).nodes[0]).toHaveProperty('listeners.SASL_PLAINTEXT');
  expect([await end(again), await end(cluster), existsSync(path)]).toEqual([0, 0, false]);
});
