/**
 * Goal:   a setting that changes at any level has the effects on elections that it has in Apache Kafka 4.3.1.
 * Method: three brokers and a controller in the simulator; the partition has the replicas 2 and 3.
 */
import { expect, test } from 'vitest';
import { simClusterOf } from '../../hosts/sim/sim-brokers.ts';
import type { SimCluster } from '../../hosts/sim/sim-cluster.ts';
import { simZkClusterOf } from '../../hosts/sim/sim-zk-brokers.ts';
import { alterSettings, createTopicWith, describedSetting } from '../../testing/sim-admin.ts';
import { ask, produce, readAll, shown } from '../../testing/sim-client.ts';

const MIN_ISR = 'min.insync.replicas';

function start(cluster: SimCluster, node: number): void {
  cluster.startNode(node, {});
  cluster.awaitRunning(node);
  cluster.advance(500);
}

test.each([
  ['the topic', { topic: 't' }, '1'],
  ['the topic, by its removal', { topic: 't' }, null],
  ['all brokers', { broker: '' }, '1'],
] as const)('a lower min.insync.replicas of %s ends the eligibility of a replica', (_, resource, value) => {
  const cluster = simClusterOf(3, { seed: 1 });
  createTopicWith(cluster, 1, 't', [2, 3], {});
  expect(alterSettings(cluster, 1, resource, { [MIN_ISR]: '2' })).toBe(0);
  cluster.advance(100);
  expect(produce(cluster, 2, 't', 'A')).toEqual([0, 0]);
  cluster.stopNode(3, 'clean');
  expect(alterSettings(cluster, 1, resource, { [MIN_ISR]: value })).toBe(0);
  cluster.advance(100);
  expect(produce(cluster, 2, 't', 'B')).toEqual([0, 1]);
  cluster.stopNode(2, 'clean');
  start(cluster, 3);
  expect(shown(cluster, 1, 't')).toMatchObject({ leaderId: -1 });
  start(cluster, 2);
  expect(readAll(cluster, 2, 't')).toEqual(['A', 'B']);
});

test('min.insync.replicas cannot be set for one broker, nor removed for all', () => {
  const cluster = simClusterOf(1, { seed: 1 });
  expect(alterSettings(cluster, 1, { broker: 1 }, { [MIN_ISR]: '1' })).toBe(40);
  expect(alterSettings(cluster, 1, { broker: '' }, { [MIN_ISR]: null })).toBe(40);
});

test('all brokers use the min.insync.replicas of the first controller, whatever their files say', () => {
  const cluster = simClusterOf(1, { seed: 1, config: { [MIN_ISR]: '2' } });
  createTopicWith(cluster, 1, 't', [1], {});
  cluster.stopNode(1, 'clean');
  cluster.startNode(1, { [MIN_ISR]: '1' });
  cluster.awaitRunning(1);
  expect(describedSetting(cluster, 1, { topic: 't' }, MIN_ISR)).toBe('2');
});

test.each([
  ['KRaft', simClusterOf],
  ['ZooKeeper', simZkClusterOf],
])('unclean.leader.election.enable counts in any spelling in %s mode', (_, clusterOf) => {
  const cluster = clusterOf(3, { seed: 1 });
  cluster.advance(1_000);
  const controller = ask(cluster, 1, 'Metadata', 12, { topics: [] })!.controllerId;
  createTopicWith(cluster, controller, 't', [2, 3], {});
  cluster.stopNode(3, 'clean');
  cluster.advance(500);
  expect(alterSettings(cluster, 1, { topic: 't' }, { 'unclean.leader.election.enable': ' TRUE' })).toBe(0);
  cluster.stopNode(2, 'clean');
  start(cluster, 3);
  expect(shown(cluster, 1, 't')).toMatchObject({ leaderId: 3 });
});
