/**
 * Goal:   the client keeps its session, its watches and the order of its answers, whatever happens to
 *         connections.
 * Method: clients and server as nodes of the simulator. The last test does the same on sockets.
 */
import { expect, test } from 'vitest';
import { nodeCompression } from '../../hosts/node/ports/compression.ts';
import { nodeDigest } from '../../hosts/node/ports/digest.ts';
import type { Fault } from '../../hosts/sim/faults.ts';
import { SimCluster } from '../../hosts/sim/sim-cluster.ts';
import { SIM_HOST, simPort } from '../../hosts/sim/sim-node.ts';
import { zooKeeperMaker } from '../../hosts/sim/sim-zookeeper.ts';
import { isZkFailure, type ZkRequest } from '../api/zookeeper.ts';
import { parseConnectString } from './connect-string.ts';
import { ZooKeeperClient } from './zookeeper-client.ts';

const SERVER = 9;
const TIMEOUT_MS = 6_000;
const data = new Uint8Array([1]);

/** Clients on the nodes 1 and 2, and everything that they hear. */
function rig(faults: readonly Fault[] = [], chroot = '') {
  const clients = new Map<number, ZooKeeperClient>();
  const heard: string[] = [];
  const cluster: SimCluster = new SimCluster({
    seed: 7,
    faults,
    compression: nodeCompression(),
    digest: nodeDigest(),
    make(id, ports, config, now) {
      if (id === SERVER) return zooKeeperMaker(id, ports, config, now);
      const { network, random } = ports;
      // Nobody listens at the other addresses.
      const servers = [7, SERVER, 8].map((node) => ({ host: SIM_HOST, port: simPort(node) }));
      const options = { name: 'zookeeper', network, random, servers, chroot, sessionTimeoutMs: TIMEOUT_MS };
      const client = new ZooKeeperClient(options);
      client.listen({
        connected: (isNew) => heard.push(`${id} connected${isNew ? ' anew' : ''}`),
        disconnected: () => heard.push(`${id} disconnected`),
        expired: () => heard.push(`${id} expired`),
        watched: ({ type, path }) => heard.push(`${id} ${path} ${type}`),
      });
      clients.set(id, client);
      return { actors: [client], close: () => undefined };
    },
  });
  for (const id of [SERVER, 1, 2]) expect(cluster.startNode(id, {})).toBeUndefined();
  cluster.advance(150);
  expect(heard.splice(0).sort()).toEqual(['1 connected anew', '2 connected anew']);
  const ask = (id: number, request: ZkRequest): void =>
    clients.get(id)!.ask(request, (answer) => {
      heard.push(`${id} ${request.op}: ${isZkFailure(answer) ? answer.failed : 'ok'}`);
    });
  return { cluster, clients, heard, ask };
}

test('answers come in order, and a watch fires before the answer that shows its change', () => {
  const { cluster, heard, ask } = rig();
  ask(1, { op: 'exists', path: '/a', watch: true });
  ask(1, { op: 'create', path: '/a', data, mode: 'persistent' });
  ask(1, { op: 'getChildren', path: '/a', watch: true });
  ask(1, { op: 'create', path: '/a/b', data: null, mode: 'ephemeral-sequential' });
  ask(1, { op: 'delete', path: '/a', version: 0 });
  cluster.advance(100);
  expect(heard).toEqual([
    '1 exists: no-node',
    '1 /a created',
    '1 create: ok',
    '1 getChildren: ok',
    '1 /a children-changed',
    '1 create: ok',
    '1 delete: not-empty',
  ]);
});

test('a multi has the result of every operation, or the reason why there is none', () => {
  const { cluster, clients } = rig();
  const answers: unknown[] = [];
  const create = { op: 'create', path: '/a', data, mode: 'persistent' } as const;
  const check = { op: 'check', path: '/a', version: 1 } as const;
  clients.get(1)!.ask({ op: 'multi', operations: [create, check, create] }, (answer) => answers.push(answer));
  clients
    .get(1)!
    .ask({ op: 'multi', operations: [create, { ...check, version: 0 }] }, (answer) => answers.push(answer));
  cluster.advance(100);
  const undone = { failed: 'runtime-inconsistency' };
  expect(answers).toEqual([
    { failed: 'bad-version', results: [undone, { failed: 'bad-version' }, undone] },
    { results: [{ path: '/a', stat: expect.objectContaining({ version: 0, dataLength: 1 }) }, {}] },
  ]);
});

test('after a lost connection the session goes on, and a missed change is reported', () => {
  const { cluster, clients, heard, ask } = rig([
    { kind: 'cut', link: '9→1', fromMs: 200, untilMs: 5_000 },
    { kind: 'cut', link: '1→9', fromMs: 200, untilMs: 5_000 },
  ]);
  const { sessionId } = clients.get(1)!;
  ask(1, { op: 'create', path: '/mine', data, mode: 'ephemeral' });
  ask(1, { op: 'exists', path: '/a', watch: true });
  cluster.advance(150);
  ask(1, { op: 'getData', path: '/a' });
  ask(2, { op: 'create', path: '/a', data, mode: 'persistent' });
  cluster.advance(4_700);
  expect(heard.splice(0)).toEqual([
    '1 create: ok',
    '1 exists: no-node',
    '2 create: ok',
    '1 getData: connection-loss',
    '1 disconnected',
  ]);
  cluster.advance(1_500);
  expect(heard.splice(0)).toEqual(['1 connected', '1 /a created']);
  expect(clients.get(1)!.sessionId).toBe(sessionId);
  ask(1, { op: 'exists', path: '/mine' });
  cluster.advance(100);
  expect(heard).toEqual(['1 exists: ok']);
});

test('a session ends when its client was silent for too long, and the client opens another one', () => {
  const { cluster, clients, heard, ask } = rig([{ kind: 'pause', node: 1, fromMs: 300, untilMs: 8_000 }]);
  const { sessionId } = clients.get(1)!;
  ask(1, { op: 'create', path: '/mine', data, mode: 'ephemeral' });
  cluster.advance(100);
  ask(2, { op: 'exists', path: '/mine', watch: true });
  cluster.advance(7_500);
  expect(heard.splice(0)).toEqual(['1 create: ok', '2 exists: ok', '2 /mine deleted']);
  cluster.advance(1_000);
  expect(heard).toEqual(['1 disconnected', '1 expired', '1 connected anew']);
  expect(clients.get(1)!.sessionId).not.toBe(sessionId);
});

test('a server that stood still does not end the sessions of clients that it could not hear', () => {
  const { cluster, clients, heard, ask } = rig([
    { kind: 'pause', node: SERVER, fromMs: 300, untilMs: 20_000 },
  ]);
  const { sessionId } = clients.get(1)!;
  ask(1, { op: 'create', path: '/mine', data, mode: 'ephemeral' });
  cluster.advance(22_000);
  expect(heard.filter((line) => line.startsWith('1'))).toEqual([
    '1 create: ok',
    '1 disconnected',
    '1 connected',
  ]);
  expect(clients.get(1)!.sessionId).toBe(sessionId);
});

test.each(['clean', 'kill', 'crash'] as const)(
  'sessions and znodes survive a server that stops: %s',
  (how) => {
    const { cluster, clients, heard, ask } = rig();
    const { sessionId } = clients.get(1)!;
    ask(1, { op: 'create', path: '/mine', data, mode: 'ephemeral' });
    cluster.advance(100);
    cluster.stopNode(SERVER, how);
    cluster.advance(TIMEOUT_MS);
    ask(1, { op: 'exists', path: '/mine' });
    expect(cluster.startNode(SERVER, {})).toBeUndefined();
    cluster.advance(2_000);
    expect(heard.filter((line) => line.startsWith('1'))).toEqual([
      '1 create: ok',
      '1 disconnected',
      '1 connected',
      '1 exists: ok',
    ]);
    expect(clients.get(1)!.sessionId).toBe(sessionId);
  },
);

test('close ends the session after the requests before it', () => {
  const { cluster, clients, heard, ask } = rig();
  ask(1, { op: 'create', path: '/mine', data, mode: 'ephemeral' });
  clients.get(1)!.close(() => heard.push('1 closed'));
  cluster.advance(100);
  ask(2, { op: 'exists', path: '/mine' });
  cluster.advance(100);
  expect(heard).toEqual(['1 create: ok', '1 closed', '2 exists: no-node']);
});

test('a client that never had a connection can be closed', () => {
  const { cluster, clients, heard } = rig();
  cluster.stopNode(SERVER, 'kill');
  cluster.advance(1_000);
  clients.get(1)!.close(() => heard.push('1 closed'));
  cluster.advance(0);
  expect(heard.at(-1)).toBe('1 closed');
  expect(clients.get(1)!.nextDeadline()).toBeUndefined();
});

test('a client with a chroot sees only what is below it', () => {
  const { cluster, clients, heard, ask } = rig([], '/kafka/test');
  const answers: unknown[] = [];
  ask(1, { op: 'exists', path: '/a', watch: true });
  cluster.advance(100);
  cluster.advance(100);
  clients
    .get(2)!
    .ask({ op: 'create', path: '/a', data, mode: 'persistent' }, (answer) => answers.push(answer));
  clients.get(2)!.ask({ op: 'getChildren', path: '/' }, (answer) => answers.push(answer));
  cluster.advance(100);
  expect(heard).toContain('1 /a created');
  expect(answers).toMatchObject([{ path: '/a' }, { children: ['a'] }]);
});

test.each([
  ['localhost', { servers: [{ host: 'localhost', port: 2181 }], chroot: '' }],
  [
    'a:1, [::1]:2/',
    {
      servers: [
        { host: 'a', port: 1 },
        { host: '::1', port: 2 },
      ],
      chroot: '',
    },
  ],
  ['a:1,', { servers: [{ host: 'a', port: 1 }], chroot: '' }],
  ['a:1/kafka/x', { servers: [{ host: 'a', port: 1 }], chroot: '/kafka/x' }],
  ...['', 'a:0', 'a:x', ',', 'a:1/kafka/'].map((text) => [text, undefined] as const),
])('reads zookeeper.connect: %s', (text, servers) => {
  expect(parseConnectString(text)).toEqual(servers);
});
