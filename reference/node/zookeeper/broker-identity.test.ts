/** Tests which cluster and which id a starting broker finds, with ZooKeeper in memory. */
import { expect, test } from 'vitest';
import { StepRunner } from '../../cluster/zk-controller/steps.ts';
import { monotonicMs, wallMs } from '../../core/base/ids.ts';
import { parseBrokerConfig } from '../../core/config/broker-config.ts';
import { isConfigError } from '../../core/config/config-value.ts';
import { SimDisk } from '../../hosts/sim/sim-disk.ts';
import { claimBrokerDirectory } from '../../storage/directories/broker-properties.ts';
import { compression, digest } from '../../testing/disk-log.ts';
import { seededRandom } from '../../testing/disk-random.ts';
import { MemoryZooKeeper } from '../../testing/memory-zookeeper.ts';
import type { NodeOptions } from '../broker/node.ts';
import { identify } from './broker-identity.ts';

const now = { monotonicMs: monotonicMs(0), wallMs: wallMs(0) };

function optionsOf(nodeId: number, seed: number, settings: Record<string, string> = {}): NodeOptions {
  const random = seededRandom(seed);
  const disk = new SimDisk({ random, clock: () => now.wallMs });
  disk.makeDirectory('data');
  const config = parseBrokerConfig(settings, '3.9.2');
  if (isConfigError(config)) throw new Error(config.message);
  const ports = { disk, random, compression, digest } as Partial<NodeOptions['ports']>;
  const place = { host: '127.0.0.1', port: 9092, directories: ['data'] };
  return { nodeId, config, ports: ports as NodeOptions['ports'], ...place };
}

function identityOf(zookeeper: MemoryZooKeeper, options: NodeOptions): unknown {
  const runner = new StepRunner(zookeeper.client('test'));
  let identity: unknown;
  runner.run(
    identify(options),
    (result) => {
      identity = result;
    },
    () => undefined,
  );
  while (runner.hasMail()) {
    runner.turn(now);
    zookeeper.settle(now);
  }
  return identity;
}

test('brokers agree on one cluster id, and those without an id get numbers above 1000', () => {
  const zookeeper = new MemoryZooKeeper();
  const first = identityOf(zookeeper, optionsOf(1, 1)) as { clusterId: string };
  expect(first).toEqual({ clusterId: expect.stringMatching(/^[\w-]{22}$/), nodeId: 1 });
  expect(identityOf(zookeeper, optionsOf(-1, 2))).toEqual({ ...first, nodeId: 1001 });
  expect(identityOf(zookeeper, optionsOf(-1, 3))).toEqual({ ...first, nodeId: 1002 });
  expect(identityOf(zookeeper, optionsOf(-1, 4, { 'broker.id.generation.enable': 'false' }))).toMatchObject({
    refused: expect.stringContaining('has no id'),
  });
  expect(identityOf(zookeeper, { ...optionsOf(1, 5), clusterId: 'AAAAAAAAAAAAAAAAAAAAAQ' })).toMatchObject({
    refused: expect.stringContaining('belongs to the cluster'),
  });
});

test('a broker finds its id in its log directory, which belongs to no other broker, cluster or mode', () => {
  const options = optionsOf(-1, 6);
  const { disk, random } = options.ports;
  const owner = { clusterId: 'AAAAAAAAAAAAAAAAAAAAAQ', nodeId: 7, random };
  expect(claimBrokerDirectory(disk, 'data', owner)).toHaveProperty('directoryId');
  expect(identityOf(new MemoryZooKeeper(), options)).toMatchObject({ nodeId: 7 });
  expect(claimBrokerDirectory(disk, 'data', { ...owner, nodeId: 8 })).toHaveProperty('refused');
  const other = { ...owner, clusterId: 'AAAAAAAAAAAAAAAAAAAAAg' };
  expect(claimBrokerDirectory(disk, 'data', other)).toHaveProperty('refused');
});
