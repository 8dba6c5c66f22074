/**
 * Property: whatever bytes a client sends, the server goes on, serves the next client, and keeps nothing of a
 * closed connection. A power failure
 *           loses nothing that was answered.
 * Method:   valid requests with changed, missing and repeated bytes, in pieces of any size. In the second
 *           test the power of the simulated server fails at a random moment.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { nodeCompression } from '../../hosts/node/ports/compression.ts';
import { nodeDigest } from '../../hosts/node/ports/digest.ts';
import { SimCluster } from '../../hosts/sim/sim-cluster.ts';
import { SIM_HOST, simPort } from '../../hosts/sim/sim-node.ts';
import { zooKeeperMaker } from '../../hosts/sim/sim-zookeeper.ts';
import { greeting, momentOf, zooKeeperRig } from '../../testing/zookeeper-rig.ts';
import { isZkFailure } from '../api/zookeeper.ts';
import { requestFrame } from '../client/client-codec.ts';
import { ZooKeeperClient } from '../client/zookeeper-client.ts';

const data = new Uint8Array(300);
const create = { op: 'create', path: '/a', data, mode: 'persistent' };
const requests = [
  create,
  { op: 'setData', path: '/', data, version: -1 },
  { op: 'getData', path: '/', watch: true },
  { op: 'getChildren', path: '/', watch: true },
  { op: 'multi', operations: [create, { op: 'check', path: '/', version: -1 }, create] },
].map((request, position) => requestFrame(position + 1, request));

/** Something that can be wrong with the bytes of a connection. */
const damage = fc.record({
  kind: fc.constantFrom('change', 'change', 'remove', 'repeat', 'number'),
  at: fc.nat(3_000),
  length: fc.nat(40),
  value: fc.constantFrom(0, 1, 0x7f, 0x80, 0xff),
});

function damaged(bytes, { kind, at, length, value }) {
  const from = at % bytes.length;
  const piece = bytes.subarray(from, from + length);
  if (kind === 'remove') return Buffer.concat([bytes.subarray(0, from), bytes.subarray(from + length)]);
  if (kind === 'repeat') return Buffer.concat([bytes.subarray(0, from), piece, bytes.subarray(from)]);
  const changed = Buffer.from(bytes);
  // Sizes and counts take four bytes.
  changed.subarray(from, from + (kind === 'change' ? 1 : 4)).fill(value);
  return changed;
}

test('damaged requests harm nobody but their sender', async () => {
  const { server, sent } = zooKeeperRig();
  let lastId = 0;
  let now = momentOf(0);
  const deliver = (bytes, pieceBytes) => {
    const id = ++lastId;
    server.opened(id);
    for (let at = 0; at < bytes.length; at += pieceBytes) {
      server.received(id, bytes.subarray(at, at + pieceBytes));
      server.turn(now);
      server.sent(id);
    }
    return id;
  };
  const property = fc.property(
    fc.array(fc.constantFrom(...requests), { minLength: 1, maxLength: 5 }),
    fc.array(damage, { minLength: 1, maxLength: 3 }),
    fc.integer({ min: 10, max: 2_000 }),
    (frames, damages, pieceBytes) => {
      const id = deliver(damages.reduce(damaged, Buffer.concat([greeting, ...frames])), pieceBytes);
      const good = deliver(Buffer.concat([greeting, requests[0]]), 5_000);
      expect(sent.get(good)).toHaveLength(2);
      for (const one of [id, good]) server.closed(one);
      server.turn(now);
      expect(server.connectionCount).toBe(0);
      now = momentOf(server.nextDeadline() ?? now.monotonicMs); // The sessions end.
      sent.clear();
    },
  );
  await fc.assert(property, { numRuns: 1_000 });
});

const SERVER = 2;

test('a power failure loses nothing that was answered', async () => {
  const property = fc.property(fc.nat(1_000_000), fc.integer({ min: 20, max: 120 }), (seed, crashMs) => {
    const clients = [];
    const cluster = new SimCluster({
      seed,
      compression: nodeCompression(),
      digest: nodeDigest(),
      make(id, ports, config, when) {
        if (id === SERVER) return zooKeeperMaker(id, ports, config, when);
        const servers = [{ host: SIM_HOST, port: simPort(SERVER) }];
        const options = { name: 'client', ...ports, servers, chroot: '', sessionTimeoutMs: 20_000 };
        clients.push(new ZooKeeperClient(options));
        return { actors: [clients[0]], close: () => undefined };
      },
    });
    cluster.startNode(SERVER, {});
    cluster.startNode(1, {});
    const answered = [];
    let isAsking = true;
    const next = () =>
      clients[0].ask({ op: 'create', path: '/', data: null, mode: 'persistent-sequential' }, (answer) => {
        if (!isZkFailure(answer)) answered.push(answer.path.slice(1));
        if (isAsking) next();
      });
    for (let pipelined = 0; pipelined < 3; pipelined++) next();
    cluster.advance(crashMs);
    cluster.stopNode(SERVER, 'crash');
    isAsking = false;
    const before = answered.length;
    expect(cluster.startNode(SERVER, {})).toBeUndefined();
    cluster.advance(2_000);
    const lists = [];
    clients[0].ask({ op: 'getChildren', path: '/' }, (answer) => lists.push(answer));
    cluster.advance(100);
    expect(lists).toEqual([
      { stat: expect.anything(), children: expect.arrayContaining(answered.slice(0, before)) },
    ]);
    expect(new Set(answered).size).toBe(answered.length);
  });
  await fc.assert(property, { numRuns: 30 });
});
