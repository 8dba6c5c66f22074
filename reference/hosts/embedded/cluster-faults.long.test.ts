/**
 * Goal    a test can make each request fail, lose its response or its connection, and let time pass.
 * Method  one cluster on real sockets; a client of our own where every field matters, kafkajs where its
 *         reaction does.
 */
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { buildBatch } from '../../core/records/build-batch.ts';
import { WireClient } from '../../testing/wire-client.ts';
import { type StartedCluster, startCluster } from '../node/launch/start-cluster.ts';
import { nodeCompression } from '../node/ports/compression.ts';
import { nodeDigest } from '../node/ports/digest.ts';

let cluster: StartedCluster;
let client: WireClient;
const connect = () => WireClient.connect(cluster.nodes[0]!.port);

beforeAll(async () => {
  cluster = await startCluster({ config: { 'group.initial.rebalance.delay.ms': '0' } });
  client = await connect();
});
afterAll(async () => {
  client.close();
  await cluster.stop();
});

async function createTopic(name: string, configs: Readonly<Record<string, string>> = {}): Promise<void> {
  const entries = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
  const topics = [{ name, numPartitions: 1, replicationFactor: 1, configs: entries }];
  const answer = await client.call('CreateTopics', 7, { topics, timeoutMs: 5_000 });
  expect(answer.topics[0]?.errorCode).toBe(0);
}

const oneRecord = (): Uint8Array =>
  buildBatch(
    { records: [{ timestamp: Date.now(), key: null, value: new TextEncoder().encode('a') }] },
    { digest: nodeDigest(), compression: nodeCompression() },
  );

function produce(name: string, from = client) {
  const topicData = [{ name, partitionData: [{ index: 0, records: oneRecord() }] }];
  return from.call('Produce', 9, { transactionalId: null, acks: -1, timeoutMs: 5_000, topicData });
}

async function offsets(name: string): Promise<[unknown, unknown]> {
  const ask = async (timestamp: number) => {
    const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp }] }];
    const answer = await client.call('ListOffsets', 7, { replicaId: -1, topics });
    return answer.topics[0]?.partitions[0]?.offset;
  };
  return [await ask(-2), await ask(-1)];
}

test('the second and third Produce fail with the error and append nothing', async () => {
  await createTopic('failing');
  const fault = cluster.faults.failRequest('Produce', 'NOT_ENOUGH_REPLICAS', { nth: 2, times: 2 });
  const codes: unknown[] = [];
  for (let i = 0; i < 4; i++)
    codes.push((await produce('failing')).responses[0]?.partitionResponses[0]?.errorCode);
  expect([codes, fault.count, await offsets('failing')]).toEqual([[0, 19, 19, 0], 2, [0, 2]]);
});

test.each([9, 13])('only the named topic of a Produce v%i fails', async (version) => {
  const [a, b] = [`a${version}`, `b${version}`];
  for (const name of [a, b]) await createTopic(name);
  const { topics } = await client.call('Metadata', 12, { topics: [{ name: a }, { name: b }] });
  const codesFor = async (...names: string[]): Promise<number[]> => {
    const topicData = topics
      .filter(({ name }) => names.includes(name!))
      .map(({ name, topicId }) => ({
        ...(version < 13 ? { name: name! } : { topicId }),
        partitionData: [{ index: 0, records: oneRecord() }],
      }));
    const { responses } = await client.call('Produce', version, {
      transactionalId: null,
      acks: -1,
      timeoutMs: 5_000,
      topicData,
    });
    return responses.map(({ partitionResponses }) => partitionResponses[0]!.errorCode);
  };
  cluster.faults.failRequest('Produce', 'NOT_ENOUGH_REPLICAS', { topic: a, times: 2 });
  expect([await codesFor(b), await codesFor(a, b), await codesFor(a)]).toEqual([[0], [0, 19], [19]]);
  expect([(await offsets(a))[1], (await offsets(b))[1]]).toEqual([0, 2]);
  expect(() => cluster.faults.cutConnection('Fetch', { topic: a })).toThrow(/Only a fault of Produce/);
});

test('a cut connection has no effect; with a lost response the records are appended', async () => {
  await createTopic('cut');
  for (const [plan, records] of [
    [() => cluster.faults.cutConnection('Produce', { clientId: 'cut' }), 0],
    [() => cluster.faults.loseResponse('Produce', { clientId: 'cut' }), 1],
  ] as const) {
    const fault = plan();
    const other = await connect();
    other.clientId = 'cut';
    await expect(produce('cut', other)).rejects.toThrow();
    expect([fault.count, await offsets('cut')]).toEqual([1, [0, records]]);
  }
});

test('a planned fault can be ended before it happens', async () => {
  await createTopic('ended');
  const fault = cluster.faults.failRequest('Produce', 'UNKNOWN_SERVER_ERROR', {
    times: Number.POSITIVE_INFINITY,
  });
  fault.end();
  expect((await produce('ended')).responses[0]?.partitionResponses[0]?.errorCode).toBe(0);
  expect(fault.count).toBe(0);
});

test('kafkajs tries again after a retriable error', async () => {
  await createTopic('again');
  const kafka = new Kafka({
    brokers: [...cluster.bootstrap],
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 10 },
  });
  const producer = kafka.producer();
  await producer.connect();
  const fault = cluster.faults.failRequest('Produce', 'NOT_LEADER_OR_FOLLOWER');
  const [sent] = await producer.send({ topic: 'again', messages: [{ value: 'a' }] });
  await producer.disconnect();
  expect([fault.count, sent?.baseOffset]).toEqual([1, '0']);
});

/** A kafkajs member of a group; `joined` counts its generations. */
async function member(groupId: string, topic: string) {
  const kafka = new Kafka({ brokers: [...cluster.bootstrap], logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({
    groupId,
    heartbeatInterval: 50,
    maxWaitTimeInMs: 100,
    retry: { initialRetryTime: 10 },
  });
  const state = { joined: 0, read: [] as string[], leave: () => consumer.disconnect() };
  consumer.on(consumer.events.GROUP_JOIN, () => {
    state.joined += 1;
  });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => void state.read.push(`${message.offset}`) });
  await expect.poll(() => state.joined, { timeout: 20_000 }).toBe(1);
  return state;
}

test('a rebalance on demand makes the member join again, and it reads on', { timeout: 60_000 }, async () => {
  await createTopic('rebalanced');
  const one = await member('rebalanced-group', 'rebalanced');
  cluster.faults.rebalance('rebalanced-group');
  await expect.poll(() => one.joined, { timeout: 20_000 }).toBe(2);
  await produce('rebalanced');
  await expect.poll(() => one.read, { timeout: 20_000 }).toEqual(['0']);
  await one.leave();
  expect(() => cluster.faults.rebalance('rebalanced-group')).toThrow(RangeError);
});

test('a member finds its coordinator again after it moved, and reads on', { timeout: 60_000 }, async () => {
  await createTopic('moved');
  const one = await member('moved-group', 'moved');
  const move = cluster.faults.moveCoordinator('moved-group');
  await expect.poll(() => move.count, { timeout: 20_000 }).toBeGreaterThan(0);
  await produce('moved');
  await expect.poll(() => one.read, { timeout: 20_000 }).toEqual(['0']);
  await one.leave();
});

test('time that advances deletes old records, without waiting', async () => {
  await createTopic('old', { 'retention.ms': '3600000' });
  await produce('old');
  expect(await offsets('old')).toEqual([0, 1]);
  cluster.faults.advanceTime(2 * 3_600_000);
  client = await connect(); // The other connection was idle for too long.
  expect(await offsets('old')).toEqual([1, 1]);
});

test('a wrong argument is refused in the call', () => {
  const { faults } = cluster;
  expect(() => faults.failRequest('Produce', 'NO_SUCH_ERROR' as never)).toThrow(RangeError);
  expect(() => faults.failRequest('ShareFetch', 'UNKNOWN_SERVER_ERROR')).toThrow(RangeError);
  expect(() => faults.cutConnection('NoSuchApi' as never)).toThrow(RangeError);
  expect(() => faults.cutConnection('Produce', { nth: 0 })).toThrow(RangeError);
  expect(() => faults.cutConnection('Produce', { time: 2 } as never)).toThrow('Did you mean times?');
  expect(() => faults.advanceTime(-1)).toThrow(RangeError);
});

test('EndTxn fails once with the chosen error', async () => {
  cluster.faults.failRequest('EndTxn', 'PRODUCER_FENCED');
  const end = async () => (await client.call('EndTxn', 3, { transactionalId: '' })).errorCode;
  expect([await end(), await end()]).toEqual([90, 42]);
});

test('Metadata fails for its topics, still lists the brokers and creates nothing', async () => {
  cluster.faults.failRequest('Metadata', 'LEADER_NOT_AVAILABLE');
  const topics = [{ name: 'not-created' }];
  const failed = await client.call('Metadata', 12, { topics, allowAutoTopicCreation: true });
  const next = await client.call('Metadata', 12, { topics, allowAutoTopicCreation: false });
  expect([failed.brokers.length, failed.topics[0]?.errorCode, next.topics[0]?.errorCode]).toEqual([1, 5, 3]);
});
