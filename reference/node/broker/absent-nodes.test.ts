/**
 * Goal:   reassignments, forwarded requests and the start of a broker end as in Apache Kafka 4.3.1 while a
 *         node is down or slow.
 * Method: brokers and a controller in the simulator.
 */
import { expect, test } from 'vitest';
import { codec } from '../../core/protocol/codec.ts';
import { encodeRequest } from '../../core/protocol/headers.ts';
import type { SimCluster } from '../../hosts/sim/sim-cluster.ts';
import { startSimulated } from '../../hosts/sim/start-simulated.ts';
import { reassign, replicasOf } from '../../testing/sim-admin.ts';
import { createTopic } from '../../testing/sim-client.ts';

function withoutBroker3(replicas: readonly number[]): SimCluster {
  const cluster = startSimulated({ brokers: 3, controllers: 1 }, { seed: 1 });
  createTopic(cluster, 1, 't', replicas);
  cluster.stopNode(3, 'clean');
  return cluster;
}

test.each([
  ['ends without a replica that stays and is down', [1, 3], [2, 3], [2, 3]],
  ['waits for a replica that it adds', [1, 2], [1, 3], [1, 3, 2]],
  ['to fewer replicas waits for all of them', [1, 2, 3], [2, 3], [2, 3, 1]],
])('a reassignment %s', (_, from, to, shown) => {
  const cluster = withoutBroker3(from);
  expect(reassign(cluster, 1, 't', to)).toBe(0);
  cluster.advance(2_000);
  expect(replicasOf(cluster, 1, 't')).toEqual(shown);
});

test('a reassignment that was requested twice can be cancelled', () => {
  const cluster = withoutBroker3([1]);
  expect([[1, 3], [1, 3], null].map((replicas) => reassign(cluster, 1, 't', replicas))).toEqual([0, 0, 0]);
  cluster.advance(100);
  expect(replicasOf(cluster, 1, 't')).toEqual([1]);
});

test('a request is forwarded once to a controller that pauses', () => {
  const cluster = startSimulated({ brokers: 1, controllers: 1 }, { seed: 1 });
  createTopic(cluster, 1, 'first', [1]);
  cluster.node(2).paused = true;
  const line = cluster.open(1);
  const body = { topics: [{ name: 't', numPartitions: 1, replicationFactor: 1 }], timeoutMs: 30_000 };
  cluster.send(line, encodeRequest('CreateTopics', 2, { correlationId: 1, clientId: 'test' }, body));
  cluster.advance(6_500);
  cluster.node(2).paused = false;
  const received = cluster.receive(line, 5_000);
  const { value } = codec('CreateTopicsResponse', 2).decode((received as { frame: Uint8Array }).frame, 4);
  expect(value.topics[0]?.errorCode).toBe(0);
});

test('a broker without a controller ends after initial.broker.registration.timeout.ms', () => {
  const cluster = startSimulated({ brokers: 1, controllers: 1 }, { seed: 1 });
  for (const node of [1, 2]) cluster.stopNode(node, 'clean');
  cluster.startNode(1, { 'initial.broker.registration.timeout.ms': '3000' });
  cluster.advance(2_900);
  expect(cluster.alive(1).alive).toBe(true);
  cluster.advance(200);
  expect(cluster.alive(1).exit).toMatch(/not registered within .*3000 ms.*no active controller/);
});
