/**
 * Goal:   the simulated remote tier has the faults that it is set to, and a node that has ended hears nothing
 *         of it.
 * Method: nodes without actors, whose ports the test calls.
 */
import { expect, test } from 'vitest';
import type { RemoteStore } from '../../core/ports/remote-store.ts';
import { nodeCompression } from '../node/ports/compression.ts';
import { nodeDigest } from '../node/ports/digest.ts';
import { SimCluster } from './sim-cluster.ts';

const key = 't-0-id/00.log';
const bytes = Uint8Array.of(1, 2, 3, 4);

function started() {
  const stores: RemoteStore[] = [];
  const cluster = new SimCluster({
    seed: 1,
    compression: nodeCompression(),
    digest: nodeDigest(),
    make(id, ports) {
      stores[id] = ports.remoteStore!;
      return { actors: [], close: () => undefined };
    },
  });
  for (const id of [1, 2]) cluster.startNode(id, {});
  const results: unknown[] = [];
  return { cluster, stores, results, hear: (result: unknown) => void results.push(result) };
}

test('a slow call is answered after its delay, and not while its node is paused', () => {
  const { cluster, stores, results, hear } = started();
  cluster.remote.set({ delayMs: 200 });
  stores[1]!.put(key, [bytes], hear);
  stores[2]!.get('other', undefined, hear);
  cluster.node(2).paused = true;
  cluster.advance(199);
  expect([results, cluster.remote.keys()]).toEqual([[], []]);
  cluster.advance(100);
  expect([results, cluster.remote.keys()]).toEqual([[{ kind: 'done' }], [key]]);
});

test('a write can complete after its failure was reported', () => {
  const { cluster, stores } = started();
  cluster.remote.set({ failPercent: 100, latePercent: 100, only: ['put'] });
  const seen: unknown[] = [];
  stores[1]!.put(key, [bytes], ({ kind }) => seen.push(kind, cluster.remote.object(key)));
  cluster.advance(10_000);
  stores[2]!.get(key, undefined, (result) => seen.push(result));
  cluster.advance(100);
  expect(seen).toEqual(['failed', undefined, { kind: 'done', bytes }]);
});

test('the write of a crashed node takes effect, and its next process hears no result', () => {
  const { cluster, stores, results, hear } = started();
  cluster.remote.set({ delayMs: 10 });
  stores[1]!.put(key, [bytes], hear);
  cluster.stopNode(1, 'crash');
  cluster.startNode(1, {});
  cluster.advance(100);
  expect([results, cluster.remote.object(key)]).toEqual([[], bytes]);
});

test('an object can be damaged, shortened and lost', () => {
  const { remote } = started().cluster;
  remote.setObject(key, bytes);
  expect(remote.harm(key, 'damage')).toEqual(bytes);
  expect(remote.object(key)!.filter((byte, at) => byte !== bytes[at])).toHaveLength(1);
  remote.harm(key, 'shorten');
  expect(remote.object(key)!.length).toBeLessThan(bytes.length);
  remote.harm(key, 'lose');
  expect(remote.keys()).toEqual([]);
});
