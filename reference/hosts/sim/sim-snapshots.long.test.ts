/**
 * Goal: a controller that has lost its disk gets the metadata back as a snapshot. Method: a cluster in the
 * simulator.
 */
import { expect, test } from 'vitest';
import { ControllerServer } from '../../node/kraft/controller-server.ts';
import { createTopic } from '../../testing/sim-client.ts';
import { nodeCompression } from '../node/ports/compression.ts';
import { nodeDigest } from '../node/ports/digest.ts';
import { SimCluster } from './sim-cluster.ts';
import { SimDisk } from './sim-disk.ts';
import { SimRandom } from './sim-random.ts';
import { nodeMaker } from './start-simulated.ts';

const CONTROLLERS = [2, 3, 4];
const config = {
  'metadata.log.max.record.bytes.between.snapshots': '1000',
  'controller.quorum.fetch.snapshot.max.bytes': '100',
};

test('an empty controller loads a snapshot in pieces', () => {
  const nodes = new Map<number, ControllerServer>();
  const make = nodeMaker({ brokers: 1, controllers: CONTROLLERS.length });
  const cluster = new SimCluster({
    seed: 1,
    compression: nodeCompression(),
    digest: nodeDigest(),
    make: (node, ...rest) => {
      const core = make(node, ...rest);
      if (core instanceof ControllerServer) nodes.set(node, core);
      return core;
    },
  });
  for (const node of [...CONTROLLERS, 1]) expect(cluster.startNode(node, config)).toBeUndefined();
  cluster.awaitRunning(1);
  for (let topic = 0; topic < 30; topic++) expect(createTopic(cluster, 1, `t${topic}`, [1])).toBe(0);
  cluster.advance(1_000);
  const lost = CONTROLLERS.find((node) => nodes.get(node)?.isActive === false)!;
  cluster.stopNode(lost, 'kill');
  cluster.addNode(lost, new SimDisk({ random: new SimRandom(9) }));
  expect(cluster.startNode(lost, config)).toBeUndefined();
  cluster.advance(3_000);
  expect(cluster.alive(lost)).toEqual({ alive: true });
  expect(nodes.get(lost)?.image.topics.size).toBe(30);
  const names = cluster
    .disk(lost)
    .list('data/__cluster_metadata-0')
    .map(({ name }) => name);
  expect(names.filter((name) => name.endsWith('.checkpoint')).length).toBeGreaterThan(0);
});
