/**
 * Goal:   a broker opens all of its listeners, and tells each client the addresses of the one that it has
 *         used (META-026).
 * Method: nodes on real sockets inside this process. Advertised hosts are only compared, and nobody connects
 *         to them.
 */
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { folderOfTest } from '../../../../tests/support/temporary-folder.ts';
import { WireClient } from '../../../testing/wire-client.ts';
import { freePort } from './free-port.ts';
import { planListeners } from './listeners.ts';
import { parseConfig } from './settings.ts';
import { startCluster } from './start-cluster.ts';
import { startNode } from './start-node.ts';

const host = '127.0.0.1';

async function connect(port: number) {
  const client = await WireClient.connect(port);
  onTestFinished(() => client.close());
  return client;
}

test('each listener shows its own addresses, and not the broker that lacks it', async () => {
  const root = folderOfTest('ktck-listeners-');
  const [controller, inside, outside] = [await freePort(host), await freePort(host), await freePort(host)];
  const start = async (nodeId: number, config = {}) => {
    const place = { nodeId, directories: [join(root, `${nodeId}`)], clusterId: 'c2ltdWxhdGVkLWNsdXN0ZQ' };
    const node = await startNode({ ...place, controllers: [{ id: 9, host, port: controller }], config });
    onTestFinished(node.stop);
    return node;
  };
  await start(9);
  const shared = { 'inter.broker.listener.name': 'inside', 'offsets.topic.num.partitions': '1' };
  const first = await start(1, {
    ...shared,
    listeners: `INSIDE://:${inside},outside://:${outside}`,
    'advertised.listeners': `INSIDE://:${inside},OUTSIDE://kafka.invalid:19092`,
  });
  const second = await start(2, { ...shared, listeners: 'INSIDE://:0' });
  expect([first.port, first.address.host]).toEqual([outside, 'kafka.invalid']);

  const [near, far] = [await connect(inside), await connect(outside)];
  const assignments = [
    [1, 2],
    [2, 1],
  ].map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }));
  const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
  await far.call('CreateTopics', 7, { topics: [topic], timeoutMs: 10_000 });
  const metadata = async (client: WireClient, version = 12) => {
    const { brokers, topics } = await client.call('Metadata', version, { topics: [{ name: 't' }] });
    const errors = topics[0]!.partitions.map(({ errorCode }) => errorCode);
    return { brokers: brokers.map((broker) => `${broker.host}:${broker.port}`).sort(), errors };
  };
  const both = [`${host}:${inside}`, `${host}:${second.port}`].sort();
  await vi.waitFor(
    async () => expect(await metadata(near)).toEqual({ brokers: both, errors: [0, 0] }),
    10_000,
  );
  expect(await metadata(far)).toEqual({ brokers: ['kafka.invalid:19092'], errors: [0, 72] });
  expect((await metadata(far, 5)).errors).toEqual([0, 5]);
  expect((await far.call('DescribeCluster', 1, {})).brokers).toMatchObject([{ brokerId: 1, port: 19_092 }]);
});

test('FindCoordinator names the address of the listener', async () => {
  const ports = { A: await freePort(host), B: await freePort(host) };
  const cluster = await startCluster({ config: { listeners: `A://:${ports.A},B://:${ports.B}` } });
  onTestFinished(cluster.stop);
  expect(cluster.bootstrap).toEqual([`${host}:${ports.A}`]);
  for (const port of Object.values(ports)) {
    const client = await connect(port);
    const find = () => client.call('FindCoordinator', 3, { key: 'g', keyType: 0 });
    await vi.waitFor(async () => expect(await find()).toMatchObject({ errorCode: 0, port }), 10_000);
  }
});

const plan = (settings: Record<string, string>, port = 0) =>
  planListeners(parseConfig(settings), { host, port });

test('listens on 127.0.0.1, unless another address is named', () => {
  const { bound, controller } = plan({
    listeners: 'A://:1,B://0.0.0.0:2,C://[::1]:3,CONTROLLER://:4',
    'advertised.listeners': 'A://:1,B://kafka.invalid:2',
    'controller.listener.names': 'CONTROLLER',
  });
  expect(bound.map((listener) => listener.host)).toEqual([host, '0.0.0.0', '::1']);
  expect(controller).toEqual({ name: 'CONTROLLER', host, port: 4 });
});

test('the option for the port counts before the first listener for clients', () => {
  const settings = { listeners: 'A://:1,B://:2', 'inter.broker.listener.name': 'A' };
  expect(plan(settings, 7).advertised.map(({ port }) => port)).toEqual([1, 7]);
});

test.each([
  [{ listeners: '9092' }, /not a listener/],
  [{ listeners: 'A://:65536' }, /not a listener/],
  [{ listeners: 'A://:1,a://:2' }, /twice/],
  [{ listeners: 'A://0.0.0.0:1' }, /name this machine in advertised.listeners/],
  [{ listeners: 'A://:1', 'advertised.listeners': 'B://:1' }, /B is not in listeners/],
  [{ listeners: 'A://:1', 'inter.broker.listener.name': 'B' }, /B of inter.broker.listener.name/],
  [{ listeners: 'outer://:1', 'listener.security.protocol.map': 'OUTER:tls' }, /one of PLAINTEXT, SSL/],
])('refuses %j', (settings, reason) => {
  expect(() => plan(settings)).toThrow(reason);
});

test('several nodes cannot share their listeners', async () => {
  await expect(startCluster({ brokers: 2, config: { listeners: 'A://:9092' } })).rejects.toThrow(
    'same listeners',
  );
});
