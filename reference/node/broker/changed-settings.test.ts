/**
 * Goal:   a setting that changes at any level has the effects that it has in Apache Kafka 4.3.1.
 * Method: three brokers and a controller in the simulator; the partition has the replicas 2 and 3.
 */
import { expect, test } from 'vitest';
import { buildBatch } from '../../core/records/build-batch.ts';
import { nodeCompression } from '../../hosts/node/ports/compression.ts';
import { nodeDigest } from '../../hosts/node/ports/digest.ts';
import type { SimCluster } from '../../hosts/sim/sim-cluster.ts';
import { startSimulated } from '../../hosts/sim/start-simulated.ts';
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
  const cluster = startSimulated({ brokers: 3, controllers: 1 }, { seed: 1 });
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
  const cluster = startSimulated({ brokers: 1, controllers: 1 }, { seed: 1 });
  expect(alterSettings(cluster, 1, { broker: 1 }, { [MIN_ISR]: '1' })).toBe(40);
  expect(alterSettings(cluster, 1, { broker: '' }, { [MIN_ISR]: null })).toBe(40);
});

test('all brokers use the min.insync.replicas of the first controller, whatever their files say', () => {
  const cluster = startSimulated({ brokers: 1, controllers: 1 }, { seed: 1, config: { [MIN_ISR]: '2' } });
  createTopicWith(cluster, 1, 't', [1], {});
  cluster.stopNode(1, 'clean');
  cluster.startNode(1, { [MIN_ISR]: '1' });
  cluster.awaitRunning(1);
  expect(describedSetting(cluster, 1, { topic: 't' }, MIN_ISR)).toBe('2');
});

test.each([
  ['KRaft', { controllers: 1 }],
  ['ZooKeeper', { hasZooKeeper: true }],
])('unclean.leader.election.enable counts in any spelling in %s mode', (_, mode) => {
  const cluster = startSimulated({ ...mode, brokers: 3 }, { seed: 1 });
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

test.each([
  ['KRaft', { controllers: 1 }],
  ['ZooKeeper', { hasZooKeeper: true }],
])('a raised producer.id.expiration.ms counts while the logs are loaded in %s mode', (_, mode) => {
  const config = { 'producer.id.expiration.ms': '1000' };
  const cluster = startSimulated({ ...mode, brokers: 1 }, { seed: 1, config });
  cluster.advance(1_000);
  createTopicWith(cluster, 1, 't', [1], {});
  expect(alterSettings(cluster, 1, { broker: '' }, { 'producer.id.expiration.ms': '600000' })).toBe(0);
  const record = { timestamp: cluster.now().wallMs, key: null, value: null };
  const batch = { records: [record], producerId: 7, producerEpoch: 0, baseSequence: 0 };
  const records = buildBatch(batch, { digest: nodeDigest(), compression: nodeCompression() });
  const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }];
  const send = () =>
    ask(cluster, 1, 'Produce', 9, { acks: -1, timeoutMs: 5_000, topicData })?.responses[0]
      ?.partitionResponses[0];
  cluster.advance(100);
  expect(send()).toMatchObject({ errorCode: 0, baseOffset: 0 });
  cluster.stopNode(1, 'clean');
  cluster.advance(2_000);
  cluster.startNode(1, config);
  cluster.awaitRunning(1);
  cluster.advance(1_000);
  expect(send()).toMatchObject({ errorCode: 0, baseOffset: 0 });
});

test.each([
  [{ topic: 't' }, 'max.message.bytes'],
  [{ broker: '' }, 'message.max.bytes'],
] as const)('a loaded log gets a setting of %o that changes while its broker registers', (resource, name) => {
  const cluster = startSimulated({ brokers: 2, controllers: 1 }, { seed: 1 });
  createTopicWith(cluster, 1, 't', [2], {});
  cluster.advance(100);
  cluster.stopNode(2, 'kill');
  cluster.startNode(2, {});
  cluster.advance(2_000); // The killed process still has its session.
  expect(alterSettings(cluster, 1, resource, { [name]: '100' })).toBe(0);
  cluster.awaitRunning(2);
  cluster.advance(500);
  expect(produce(cluster, 2, 't', 'x'.repeat(200))[0]).toBe(10);
});
