/**
 * Goal:   a remote tier that is slow or down delays and fails only the reads that need it, and a new follower
 *         begins from it.
 * Method: clusters in the simulator, whose remote tier has the faults that the test sets.
 */
import { expect, test } from 'vitest';
import { apiKeys } from '../../../spec/protocol/api-keys.ts';
import { codec } from '../../core/protocol/codec.ts';
import { decodeResponseHeader, encodeRequest } from '../../core/protocol/headers.ts';
import { alterSettings, createTopicWith, reassign, replicasOf } from '../../testing/sim-admin.ts';
import { ask, produce, readAll, shown } from '../../testing/sim-client.ts';
import { clusterLayout } from '../cluster-layout.ts';
import type { SimCluster } from './sim-cluster.ts';
import { simulated } from './start-simulated.ts';

const SETTINGS = {
  'remote.log.storage.system.enable': 'true',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'remote.log.manager.task.interval.ms': '200',
  'log.retention.check.interval.ms': '200',
  'log.initial.task.delay.ms': '0',
};
const TIERED = { 'remote.storage.enable': 'true', 'retention.ms': '-1', 'local.retention.bytes': '1' };
/** Five batches of 200 bytes fill a segment: 0 to 19 become remote. */
const VALUES = Array.from({ length: 23 }, (_, index) => String(index).padEnd(130));
const LOCAL_START = 20;

function start(settings = {}, size = { brokers: 1, controllers: 0 }, release?: '3.9.2') {
  const cluster = simulated(size, { seed: 1, ...(release && { release }) });
  const { servers, brokers } = clusterLayout(size);
  for (const id of servers.toReversed()) cluster.startNode(id, { ...SETTINGS, ...settings });
  for (const id of brokers) cluster.awaitRunning(id);
  const segmentBytes = { [release ? 'segment.bytes' : 'internal.segment.bytes']: '1024' };
  expect(createTopicWith(cluster, 1, 'old', [1], { ...TIERED, ...segmentBytes })).toBe(0);
  expect(createTopicWith(cluster, 1, 'new', [1], {})).toBe(0);
  cluster.advance(100);
  for (const value of VALUES) produce(cluster, 1, 'old', value);
  produce(cluster, 1, 'new', VALUES[0]!);
  until(cluster, () => listed(cluster, -4).offset === LOCAL_START);
  return cluster;
}

function until(cluster: SimCluster, isTrue: () => boolean) {
  for (let tries = 0; tries < 100 && !isTrue(); tries++) cluster.advance(200);
  expect(isTrue()).toBe(true);
}

function listed(cluster: SimCluster, timestamp: number, node = 1, timeoutMs = 0) {
  const topics = [{ name: 'old', partitions: [{ partitionIndex: 0, timestamp }] }];
  const answer = ask(cluster, node, 'ListOffsets', timeoutMs > 0 ? 10 : 9, {
    replicaId: -1,
    topics,
    timeoutMs,
  });
  return answer!.topics[0]!.partitions[0]!;
}

const fetchOf = (offsets: Record<string, number>, maxWaitMs = 0) => ({
  maxWaitMs,
  minBytes: 1,
  maxBytes: 1e6,
  sessionEpoch: -1,
  topics: Object.entries(offsets).map(([topic, fetchOffset]) => ({
    topic,
    partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1e5 }],
  })),
});

/** Error code and bytes of each topic, and how long the answer took in tenths of a second. */
function fetched(cluster: SimCluster, offsets: Record<string, number>, maxWaitMs = 0, version = 12) {
  const before = cluster.now().monotonicMs;
  const { responses } = ask(cluster, 1, 'Fetch', version, fetchOf(offsets, maxWaitMs))!;
  const results = responses.map(({ partitions: [one] }) => [one!.errorCode, one!.records?.length]);
  return [...results, Math.floor((cluster.now().monotonicMs - before) / 100)];
}

test('a tier that does not answer delays a Fetch by remote.fetch.max.wait.ms, and a lookup by its timeout', () => {
  const cluster = start();
  cluster.remote.set({ delayMs: Number.POSITIVE_INFINITY });
  expect(fetched(cluster, { old: 0, new: 0 }, 5_000)).toEqual([[0, 0], [0, 200], 5]);
  expect(listed(cluster, 0, 1, 300).errorCode).toBe(7);
  expect(produce(cluster, 1, 'old', 'more')).toEqual([0, 23]);
  expect(fetched(cluster, { old: 22 })).toEqual([[0, 272], 0]);
  const errors = Array.from({ length: 20 }, () => fetched(cluster, { old: 0 })[0]);
  expect(errors).toContainEqual([-1, 0]);
  cluster.remote.set({});
  cluster.advance(10_000);
  expect(readAll(cluster, 1, 'old')).toEqual([...VALUES, 'more']);
});

test('a tier that is slower than remote.fetch.max.wait.ms is read once, and serves the consumer that asks again', () => {
  const cluster = start();
  cluster.remote.set({ delayMs: 600 });
  const gets = cluster.remote.calls.get;
  expect(fetched(cluster, { old: 0 })).toEqual([[0, 0], 5]);
  expect(fetched(cluster, { old: 0 })).toEqual([[0, 0], 5]);
  cluster.advance(1_000);
  expect(fetched(cluster, { old: 0 })).toEqual([[0, 1000], 0]);
  expect(cluster.remote.calls.get - gets).toBe(2);
});

test('a tier that fails gives an error for its partition only', () => {
  const cluster = start();
  cluster.remote.set({ failPercent: 100 });
  expect(fetched(cluster, { old: 0, new: 0 })).toEqual([[-1, 0], [0, 200], 0]);
  expect(listed(cluster, 0).errorCode).toBe(-1);
  cluster.remote.set({});
  expect(listed(cluster, 0)).toMatchObject({ errorCode: 0, offset: 0 });
});

test('only so many remote reads run and wait, and further requests get no records', () => {
  const cluster = start({ 'remote.log.reader.threads': '2', 'remote.log.reader.max.pending.tasks': '3' });
  cluster.remote.set({ delayMs: 50 });
  const gets = cluster.remote.calls.get;
  const lines = VALUES.slice(0, 8).map((_, from) => {
    const line = cluster.open(1);
    cluster.send(
      line,
      encodeRequest('Fetch', 12, { correlationId: 1, clientId: 'test' }, fetchOf({ old: from })),
    );
    return line;
  });
  cluster.advance(40);
  expect(cluster.remote.calls.get - gets).toBe(2);
  const served = lines.filter((line) => {
    const { frame } = cluster.receive(line, 1_000) as { frame: Uint8Array };
    const { end } = decodeResponseHeader(apiKeys.Fetch, 12, frame);
    return (
      codec('FetchResponse', 12).decode(frame, end).value.responses[0]!.partitions[0]!.records!.length > 0
    );
  });
  expect(served).toHaveLength(5);
});

test('above remote.log.manager.fetch.max.bytes.per.second only local records are served', () => {
  const cluster = start();
  alterSettings(cluster, 1, { broker: '' }, { 'remote.log.manager.fetch.max.bytes.per.second': '1000' });
  cluster.advance(100);
  expect(fetched(cluster, { old: 0 })).toEqual([[0, 1000], 0]);
  expect(fetched(cluster, { old: 5, new: 0 }, 300)).toEqual([[0, 0], [0, 200], 0]);
  expect(fetched(cluster, { old: 5 }, 1_000)).toEqual([[0, 0], 10]);
  expect(fetched(cluster, { old: 5 })).toEqual([[0, 1000], 0]);
});

test('release 3.9 converts remote records for old consumers, and lists the log start in version 0', () => {
  const cluster = start({}, undefined, '3.9.2');
  const { records } = ask(cluster, 1, 'Fetch', 3, fetchOf({ old: 7 }))!.responses[0]!.partitions[0]!;
  expect([records![7], records![16]]).toEqual([7, 1]); // Offset and format of the first message.
  const topics = [{ name: 'old', partitions: [{ partitionIndex: 0, timestamp: -2, maxNumOffsets: 1 }] }];
  const answer = ask(cluster, 1, 'ListOffsets', 0, { replicaId: -1, topics });
  expect(answer!.topics[0]!.partitions[0]!.oldStyleOffsets).toEqual([0]);
});

test('a new follower stays out of the ISR while a snapshot is missing, and then begins at the local start', () => {
  const cluster = start({}, { brokers: 2, controllers: 1 });
  const key = cluster.remote.keys().findLast((one) => one.endsWith('.snapshot'))!;
  const snapshot = cluster.remote.harm(key, 'lose');
  reassign(cluster, 1, 'old', [2]);
  reassign(cluster, 1, 'new', [2]);
  cluster.advance(4_000);
  expect([shown(cluster, 1, 'old'), replicasOf(cluster, 1, 'new')]).toMatchObject([{ isrNodes: [1] }, [2]]);
  cluster.remote.setObject(key, snapshot);
  until(cluster, () => listed(cluster, -4, 2).offset === LOCAL_START);
  expect(readAll(cluster, 2, 'old')).toEqual(VALUES);
});
