/**
 * Goal:   a request to another node ends in its answer or in a reason, once, in every case; and the channel
 *         recovers.
 * Method: two nodes in the simulator, node 1 asks node 2. The faults are data. The last test does the same on
 *         sockets.
 */
import { afterEach, expect, test } from 'vitest';
import { nodeCompression } from '../../hosts/node/ports/compression.ts';
import { nodeDigest } from '../../hosts/node/ports/digest.ts';
import { EventLoop } from '../../hosts/node/ports/event-loop.ts';
import { NodeNetwork } from '../../hosts/node/ports/sockets.ts';
import type { Fault } from '../../hosts/sim/faults.ts';
import { SimCluster } from '../../hosts/sim/sim-cluster.ts';
import { SIM_HOST, simPort } from '../../hosts/sim/sim-node.ts';
import { toyPipeline } from '../../testing/toy-service.ts';
import type { Channel } from './channel.ts';
import { Channels } from './channels.ts';
import { isDisconnected } from './disconnected.ts';

const ends: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

const addressOf = (id: number) => (id === 0 ? undefined : { host: SIM_HOST, port: simPort(id) });
const TIMES = { requestTimeoutMs: 1_000, backoffMs: { first: 50, most: 400 } };

/** What came back, in words, with the second in which it came. */
interface Rig {
  readonly cluster: SimCluster;
  readonly channel: Channel;
  readonly heard: string[];
  ask(key: string): void;
}

function rig(faults: readonly Fault[] = [], asked = 2): Rig {
  let channel: Channel | undefined;
  const cluster = new SimCluster({
    seed: 1,
    faults,
    compression: nodeCompression(),
    digest: nodeDigest(),
    make: (id, { network }) => {
      const { server, actors } = toyPipeline(network);
      const channels = new Channels(network);
      if (id === 1) channel = channels.open({ clientId: 'one', address: () => addressOf(asked), ...TIMES });
      return { listener: server, actors: [...actors, channels], close: () => undefined };
    },
  });
  cluster.startNode(1, {});
  cluster.startNode(2, {});
  const heard: string[] = [];
  const asking = channel!;
  return { cluster, channel: asking, heard, ask: (key) => ask(asking, key, heard) };
}

function ask(channel: Channel, key: string, heard: string[]): void {
  channel.send('FindCoordinator', 2, { key, keyType: 0 }, (reply) => {
    heard.push(
      isDisconnected(reply)
        ? `${key.slice(0, 9)}: ${reply.reason}`
        : `${reply.host.slice(0, 9)} ${reply.port}`,
    );
  });
}

test('requests are answered in order', () => {
  const { cluster, heard, ask } = rig();
  for (const key of ['a', 'bb', 'ccc']) ask(key);
  expect(heard).toEqual([]);
  cluster.advance(100);
  expect(heard).toEqual(['a 1', 'bb 2', 'ccc 3']);
});

test('a request without an answer ends in its reason, and the next one is answered after the back-off', () => {
  const { cluster, heard, ask } = rig();
  for (const key of ['close', 'a', 'wrong', 'b', 'silent', 'c']) ask(key);
  cluster.advance(2_000);
  expect(heard).toEqual(['close: closed', 'a 1', 'wrong: malformed', 'b 1', 'silent: timeout', 'c 1']);
});

test('a node that does not run refuses, with longer waits in between; after its start it answers', () => {
  const { cluster, heard, ask } = rig();
  cluster.stopNode(2, 'kill');
  const atMs = [1, 2, 3, 4, 5].map(() => {
    const before = heard.length;
    ask('a');
    while (heard.length === before) cluster.advance(1);
    return cluster.now().monotonicMs;
  });
  expect(heard).toEqual(Array(5).fill('a: refused'));
  const waits = atMs.slice(1).map((ms, at) => ms - atMs[at]!);
  for (const [at, first] of [50, 100, 200, 400].entries()) {
    expect(waits[at]).toBeGreaterThanOrEqual(first);
    expect(waits[at]).toBeLessThan(first + 10);
  }
  cluster.startNode(2, {});
  ask('b');
  cluster.advance(500);
  expect(heard.at(-1)).toBe('b 1');
});

test('an answer that is held back by a cut link ends in a timeout', () => {
  const { cluster, heard, ask } = rig([{ kind: 'cut', link: '2→1', fromMs: 100, untilMs: 5_000 }]);
  ask('a');
  cluster.advance(100);
  ask('b');
  cluster.advance(1_200);
  expect(heard).toEqual(['a 1', 'b: timeout']);
  cluster.advance(4_000);
  ask('c');
  cluster.advance(500);
  expect(heard.at(-1)).toBe('c 1');
});

test('a node that is paused answers after it runs again', () => {
  const { cluster, heard, ask } = rig([{ kind: 'pause', node: 2, fromMs: 10, untilMs: 900 }]);
  cluster.advance(10);
  ask('a');
  cluster.advance(889);
  expect(heard).toEqual([]);
  cluster.advance(50);
  expect(heard).toEqual(['a 1']);
});

test('a channel that was closed says nothing more', () => {
  const { cluster, channel, heard, ask } = rig();
  ask('a');
  cluster.advance(1);
  channel.close();
  cluster.advance(2_000);
  expect(heard).toEqual([]);
});

test('without an address there is a reason at once', () => {
  const { cluster, heard, ask } = rig([], 0);
  ask('a');
  cluster.advance(0);
  expect(heard).toEqual(['a: no address']);
});

test.each([true, false])('the same over sockets, read in place: %s', async (readInPlace) => {
  const network = new NodeNetwork({ readInPlace });
  const port = await network.listen('127.0.0.1', 0);
  const { server, actors } = toyPipeline(network);
  const channels = new Channels(network);
  const loop = new EventLoop([...actors, channels], () => network.flush());
  network.attach(server, () => loop.run());
  ends.push(() => network.shutdown().finally(() => loop.stop()));
  const heard: string[] = [];
  const channel = channels.open({ clientId: 'one', address: () => ({ host: '127.0.0.1', port }), ...TIMES });
  await new Promise<void>((done) => {
    for (const key of ['a', 'x'.repeat(30_000), 'close']) ask(channel, key, heard);
    channel.send('FindCoordinator', 2, { key: 'last', keyType: 0 }, () => done());
    loop.run();
  });
  expect(heard).toEqual(['a 1', 'xxxxxxxxx 30000', 'close: closed']);
});
