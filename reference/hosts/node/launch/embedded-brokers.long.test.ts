/**
 * Goal    a test can stop, kill and start the brokers of `startCluster`, move a leader, and let time pass
 *         without moving one.
 * Method  clusters on real sockets; a client writes to the leader that Metadata names.
 */
import { readdirSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { batchOf, record } from '../../../testing/disk-log.ts';
import { WireClient } from '../../../testing/wire-client.ts';
import { type StartedCluster, startCluster } from './start-cluster.ts';

async function call(cluster: StartedCluster, broker: number, ...request) {
  const client = await WireClient.connect(cluster.nodes[broker - 1]!.port);
  return await client.call(...request).finally(() => client.close());
}

async function createTopic(cluster: StartedCluster, name: string, ...replicas: number[][]): Promise<void> {
  const assignments = replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }));
  const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments }];
  await call(cluster, 1, 'CreateTopics', 7, { topics, timeoutMs: 30_000 });
}

async function leaders(cluster: StartedCluster, name: string, broker = 1): Promise<number[]> {
  const { topics } = await call(cluster, broker, 'Metadata', 12, {
    topics: [{ name }],
    allowAutoTopicCreation: false,
  });
  return topics[0].partitions.map(({ leaderId }) => leaderId);
}

/** Writes one record, as soon as the broker leads, and returns its offset. */
async function produce(cluster: StartedCluster, broker: number, name: string): Promise<number> {
  const topicData = [
    { name, partitionData: [{ index: 0, records: batchOf([record('value', Date.now(), 'key')]) }] },
  ];
  let written = { errorCode: -1, baseOffset: -1 };
  const errorCode = async () => {
    const { responses } = await call(cluster, broker, 'Produce', 9, {
      acks: -1,
      timeoutMs: 30_000,
      topicData,
    });
    written = responses[0].partitionResponses[0];
    return written.errorCode;
  };
  await expect.poll(errorCode, { timeout: 60_000 }).toBe(0);
  return written.baseOffset;
}

describe('three brokers', { timeout: 120_000 }, () => {
  let cluster: StartedCluster;
  beforeAll(async () => {
    const config = { 'broker.session.timeout.ms': 4_000, 'broker.heartbeat.interval.ms': 200 };
    cluster = await startCluster({ brokers: 3, config });
  }, 120_000);
  afterAll(() => cluster.stop(), 120_000);

  test('the leaders stay when time advances', async () => {
    await createTopic(cluster, 'steady', [1, 2, 3], [2, 3, 1], [3, 1, 2]);
    await produce(cluster, 1, 'steady');
    cluster.faults.advanceTime(3_600_000);
    expect(await produce(cluster, 1, 'steady')).toBe(1);
    expect(await leaders(cluster, 'steady')).toEqual([1, 2, 3]);
  });

  test('a leader moves to a follower, and to a broker without a replica, with its records', async () => {
    await createTopic(cluster, 'moving', [1, 2]);
    await produce(cluster, 1, 'moving');
    const fault = cluster.faults.failRequest('Metadata', 'LEADER_NOT_AVAILABLE');
    expect(await cluster.moveLeader('moving', 0)).toBe(2);
    expect(await cluster.moveLeader('moving', 0, 3)).toBe(3);
    fault.end();
    expect([fault.count, await leaders(cluster, 'moving'), await produce(cluster, 3, 'moving')]).toEqual([
      0,
      [3],
      1,
    ]);
  });

  test.each(['stopBroker', 'killBroker'] as const)(
    'after %s a follower leads, and the broker comes back',
    async (end) => {
      await createTopic(cluster, end, [2, 3]);
      await produce(cluster, 2, end);
      await cluster[end](2);
      await expect(WireClient.connect(cluster.nodes[1]!.port)).rejects.toThrow('ECONNREFUSED');
      expect(await produce(cluster, 3, end)).toBe(1);
      await cluster.startBroker(2);
      await cluster.moveLeader(end, 0, 2);
      expect(await produce(cluster, 2, end)).toBe(2);
    },
  );

  test('an unknown broker or partition is refused', async () => {
    await expect(cluster.stopBroker(4)).rejects.toThrow('There is no broker 4; the ids are 1, 2, 3');
    await expect(cluster.moveLeader('steady', 9)).rejects.toThrow('There is no partition 9');
    await expect(cluster.moveLeader('steady', 0, 7)).rejects.toThrow('Broker 7 is not running');
  });
});

test('a single broker keeps its records through a kill and a restart', async () => {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  const wasClean = () => readdirSync(cluster.nodes[0]!.dataDir).includes('.kafka_cleanshutdown');
  await createTopic(cluster, 'kept', [1]);
  await produce(cluster, 1, 'kept');
  await cluster.killBroker(1);
  expect(wasClean()).toBe(false);
  await cluster.startBroker(1);
  await cluster.restartBroker(1);
  expect(await produce(cluster, 1, 'kept')).toBe(1);
  await expect(cluster.moveLeader('kept', 0)).rejects.toThrow('No other broker is running');
  await cluster.stopBroker(1);
  expect(wasClean()).toBe(true);
});

test('settings can be numbers and booleans, and the release a short text', async () => {
  const config = { 'num.partitions': 3, 'auto.create.topics.enable': false };
  const cluster = await startCluster({ config, release: '3.9' });
  onTestFinished(() => cluster.stop());
  const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: Object.keys(config) }];
  // Release 4.3 has no version 0.
  const { results } = await call(cluster, 1, 'DescribeConfigs', 0, { resources });
  expect(results[0].configs.map(({ value }) => value).sort()).toEqual(['3', 'false']);
});

test.each([
  [
    { config: { 'num.partitions': null } },
    'The setting num.partitions must be a string, a number or a boolean, not null.',
  ],
  [{ release: '2.8' }, "The release must be '4.3' or '3.9', not '2.8'."],
])('%j is refused', async (options, message) => {
  await expect(startCluster(options as never)).rejects.toThrow(message);
});
