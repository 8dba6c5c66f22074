/**
 * Property: clients of `MemoryZooKeeper` hear what clients of a server hear, so tests with it count for the
 * other.
 * Method:   the same random requests of two clients, in memory and over the network of the simulator. Times
 *           are left out.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { nodeCompression } from '../../hosts/node/ports/compression.ts';
import { nodeDigest } from '../../hosts/node/ports/digest.ts';
import { SimCluster } from '../../hosts/sim/sim-cluster.ts';
import { SIM_HOST, simPort } from '../../hosts/sim/sim-node.ts';
import { zooKeeperMaker } from '../../hosts/sim/sim-zookeeper.ts';
import { MemoryZooKeeper } from '../../testing/memory-zookeeper.ts';
import { ZooKeeperClient } from './zookeeper-client.ts';

const SERVER = 3;

/** Two clients in memory, and the function that lets them work. */
function inMemory() {
  const zookeeper = new MemoryZooKeeper();
  const now = { monotonicMs: 0, wallMs: 0 };
  return { clients: ['1', '2'].map((name) => zookeeper.client(name)), work: () => zookeeper.settle(now) };
}

function overTheNetwork() {
  const clients = [];
  const cluster = new SimCluster({
    seed: 1,
    compression: nodeCompression(),
    digest: nodeDigest(),
    make(id, ports, config, now) {
      if (id === SERVER) return zooKeeperMaker(id, ports, config, now);
      const servers = [{ host: SIM_HOST, port: simPort(SERVER) }];
      const client = new ZooKeeperClient({
        name: 'client',
        ...ports,
        servers,
        chroot: '',
        sessionTimeoutMs: 40_000,
      });
      clients.push(client);
      return { actors: [client], close: () => undefined };
    },
  });
  for (const id of [SERVER, 1, 2]) {
    cluster.startNode(id, {});
    cluster.advance(50);
  }
  return { clients, work: () => cluster.advance(50) };
}

const path = fc.constantFrom('/a', '/b', '/a/a', '/a/b');
const version = fc.integer({ min: -1, max: 1 });
const data = fc.constantFrom(null, new Uint8Array(0), new Uint8Array([1]));
const mode = fc.constantFrom('persistent', 'persistent', 'ephemeral', 'persistent-sequential');
const create = fc.record({ op: fc.constant('create'), path, data, mode });
const write = fc.oneof(
  create,
  fc.record({ op: fc.constant('setData'), path, data, version }),
  fc.record({ op: fc.constant('delete'), path, version }),
);
const check = fc.record({ op: fc.constant('check'), path, version });
const read = fc.record({
  op: fc.constantFrom('exists', 'getData', 'getChildren'),
  path,
  watch: fc.boolean(),
});
const multi = fc.record({
  op: fc.constant('multi'),
  operations: fc.array(fc.oneof(write, check), { maxLength: 3 }),
});
const request = fc.oneof(create, write, read, read, multi);
const step = fc.record({ by: fc.nat(1), requests: fc.array(request, { minLength: 1, maxLength: 4 }) });

/** An answer or event without times, and with names in place of session ids. */
function plain(value, owners) {
  if (typeof value === 'bigint') return owners.get(value);
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map((one) => plain(one, owners));
  const { ctimeMs, mtimeMs, ...others } = value;
  return Object.fromEntries(Object.entries(others).map(([name, one]) => [name, plain(one, owners)]));
}

/** For each step what each client hears. */
function run({ clients, work }, steps) {
  const owners = new Map([[0n, 'nobody']]);
  let heard = [[], []];
  for (const [at, client] of clients.entries())
    client.listen({
      connected: () => undefined,
      disconnected: () => undefined,
      expired: () => undefined,
      watched: (event) => heard[at].push(event),
    });
  work();
  for (const [at, { sessionId }] of clients.entries()) owners.set(sessionId, at);
  return steps.map(({ by, requests }) => {
    heard = [[], []];
    for (const one of requests) clients[by].ask(one, (answer) => heard[by].push(plain(answer, owners)));
    work();
    return heard;
  });
}

test('clients in memory hear the same as clients of a server', async () => {
  const property = fc.property(fc.array(step, { maxLength: 12 }), (steps) => {
    expect(run(inMemory(), steps)).toEqual(run(overTheNetwork(), steps));
  });
  await fc.assert(property, { numRuns: 60 });
});
