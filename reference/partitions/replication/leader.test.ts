/**
 * Tests what a leader does for its followers, with requests through the real handlers. The test acts as the
 * followers and the controller; the courses follow what three brokers of Apache Kafka 4.3.1 did.
 */
import { beforeEach, expect, test } from 'vitest';
import { errorCodes, errorName } from '../../../spec/protocol/errors.ts';
import { MetadataDelta } from '../../cluster/metadata/delta.ts';
import { batchOf, ReplicaRig } from '../../testing/replica-rig.ts';
import type { IsrAnswer } from '../isr/isr-port.ts';

const TOPIC = '0000000000000000000000000000000a';
const shape = { replicas: [1, 2, 3], config: { 'min.insync.replicas': '2' } };
let rig: ReplicaRig;
beforeEach(() => {
  rig = new ReplicaRig();
  for (const id of [1, 2, 3]) rig.broker(id);
  rig.topic('orders', TOPIC, shape);
});

function produce(value: string, acks = -1, timeoutMs = 15_000) {
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records: batchOf([value]) }] }];
  const asked = rig.ask('Produce', 9, { acks, timeoutMs, topicData });
  const verdict = () => errorName(asked.answer.responses[0]!.partitionResponses[0]!.errorCode);
  return { isDone: () => asked.done !== undefined, verdict };
}

interface Fetched {
  readonly epoch?: number;
  readonly lastFetchedEpoch?: number;
  readonly brokerEpoch?: number;
  readonly logStart?: number;
}

/** A replica (or a consumer, −1) fetches from an offset; without records it does not wait. */
function fetch(replica: number, from: number, more: Fetched = {}) {
  const partition = {
    partition: 0,
    currentLeaderEpoch: more.epoch ?? 0,
    fetchOffset: from,
    partitionMaxBytes: 1 << 20,
    lastFetchedEpoch: more.lastFetchedEpoch ?? -1,
    logStartOffset: more.logStart ?? 0,
  };
  const { responses } = rig.ask('Fetch', 17, {
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: 1 << 20,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    replicaState: { replicaId: replica, replicaEpoch: replica < 0 ? -1 : (more.brokerEpoch ?? replica * 10) },
    topics: [{ topicId: TOPIC, partitions: [partition] }],
    forgottenTopicsData: [],
  }).answer;
  const { errorCode, highWatermark, records, divergingEpoch } = responses[0]!.partitions[0]!;
  const diverges = (divergingEpoch?.endOffset ?? -1) >= 0;
  if (errorCode !== 0) return errorName(errorCode);
  return `hw ${highWatermark} bytes ${records!.length > 0}${diverges ? ` diverging at ${divergingEpoch!.endOffset}` : ''}`;
}

/** The controller accepts the last proposal, or answers an error. */
function answer(change: Partial<IsrAnswer> = {}) {
  const proposal = rig.proposals.at(-1)!;
  const isr = proposal.isr.map(({ brokerId }) => brokerId);
  const { leaderEpoch, partitionEpoch } = proposal;
  const accepted = { errorCode: 0, leader: 1, leaderEpoch, isr, partitionEpoch: partitionEpoch + 1 };
  rig.replicas.isrAnswered(proposal, { ...accepted, ...change }, rig.now);
}
const proposed = () => rig.proposals.map(({ isr }) => isr.map(({ brokerId }) => brokerId));

test('ELE-017: a lower minimum commits nothing while a newer state of the partition waits', () => {
  rig.image.features.set('metadata.version', 30);
  rig.topic('orders', TOPIC, { ...shape, isr: [1] });
  rig.advance(60_000); // Until they lag, the former members hold the high watermark back too.
  const { partitions } = rig.image.topics.get('orders');
  partitions.set(0, { ...partitions.get(0), leader: 2, isr: [2], leaderEpoch: 1, partitionEpoch: 2 });
  rig.image.configs.set('2:orders', new Map([['min.insync.replicas', '1']]));
  const firstSlice = new MetadataDelta();
  firstSlice.changedTopicConfigs.add('orders');
  rig.replicas.publish(firstSlice, rig.image, rig.now);

  expect(produce('a').isDone()).toBe(false);
  expect(fetch(-1, 0)).toBe('hw 0 bytes false');
});

test('ISR-004: metadata that is older than the AlterPartition response does not shrink the ISR', () => {
  rig.topic('orders', TOPIC, { ...shape, isr: [1, 2], partitionEpoch: 1 });
  fetch(3, 0);
  answer();
  rig.topic('orders', TOPIC, { ...shape, isr: [1, 2], partitionEpoch: 1 });

  rig.advance(31_000); // Outside the ISR, a follower that lags no longer holds the high watermark back.
  const waiting = produce('a');
  fetch(2, 1);
  expect(waiting.isDone()).toBe(false);
});

test('acks=all is answered when every in-sync replica has the record, which followers learn one Fetch later', () => {
  const waiting = produce('a');
  expect(fetch(2, 0)).toBe('hw 0 bytes true');
  expect(fetch(3, 0)).toBe('hw 0 bytes true');
  expect(fetch(-1, 0)).toBe('hw 0 bytes false');
  expect(fetch(2, 1)).toBe('hw 0 bytes false');
  expect(waiting.isDone()).toBe(false);
  expect(fetch(3, 1)).toBe('hw 0 bytes false');
  expect(waiting.verdict()).toBe('NONE');
  expect(fetch(-1, 0)).toBe('hw 1 bytes true');
  expect(fetch(2, 1)).toBe('hw 1 bytes false');
});

test('a follower that does not fetch leaves the ISR when the controller agrees, and joins when it has caught up', () => {
  const waiting = produce('a');
  for (let second = 0; second < 44; second++) {
    rig.advance(1000);
    fetch(2, 1);
  }
  produce('b', 1);
  rig.advance(1000);
  expect(proposed()).toEqual([[1, 2]]);
  expect(rig.proposals[0]).toMatchObject({ leaderEpoch: 0, partitionEpoch: 0, recoveryState: 0 });
  expect(rig.proposals[0]!.isr).toEqual([
    { brokerId: 1, brokerEpoch: 10 },
    { brokerId: 2, brokerEpoch: 20 },
  ]);
  expect(waiting.isDone()).toBe(true); // It timed out; until the answer all three count.
  expect(fetch(-1, 0)).toBe('hw 0 bytes false');
  answer();
  expect(fetch(-1, 0)).toBe('hw 1 bytes true');

  fetch(3, 0);
  expect(proposed()).toHaveLength(1);
  fetch(3, 1);
  expect(proposed().at(-1)).toEqual([1, 2, 3]);
  fetch(2, 2);
  expect(fetch(-1, 0)).toBe('hw 1 bytes true'); // While it is proposed, it counts.
  fetch(3, 2);
  expect(fetch(-1, 0)).toBe('hw 2 bytes true');
});

test('an idle partition keeps its followers', () => {
  produce('a');
  for (const id of [2, 3]) fetch(id, 1);
  rig.advance(200_000);
  expect(proposed()).toEqual([]);
});

test('with fewer in-sync replicas than min.insync.replicas the high watermark stalls', () => {
  const first = produce('a', -1, 5000);
  rig.broker(2, { fenced: true });
  rig.topic('orders', TOPIC, { ...shape, isr: [1] });
  rig.advance(5000);
  expect(first.verdict()).toBe('REQUEST_TIMED_OUT');
  expect(produce('b').verdict()).toBe('NOT_ENOUGH_REPLICAS');
  expect(produce('c', 1).verdict()).toBe('NONE');
  expect(fetch(-1, 0)).toBe('hw 0 bytes false');
  fetch(3, 0); // It has everything below the high watermark.
  expect(proposed()).toEqual([[1, 3]]);
  fetch(3, 2);
  answer();
  expect(fetch(-1, 0)).toBe('hw 2 bytes true');
});

test('ISR-007: only living replicas with their current registration and all earlier records join', () => {
  produce('a', 1);
  rig.topic('orders', TOPIC, { ...shape, isr: [1, 2], leaderEpoch: 1 });
  fetch(3, 0, { epoch: 1 }); // At the high watermark, but below the start of the leader epoch.
  rig.broker(3, { fenced: true });
  fetch(3, 1, { epoch: 1 });
  rig.broker(3, { fenced: false, inControlledShutdown: true });
  fetch(3, 1, { epoch: 1 });
  rig.broker(3, { inControlledShutdown: false, epoch: 31 });
  expect(fetch(3, 1, { epoch: 1 })).toBe('NOT_LEADER_OR_FOLLOWER');
  fetch(3, 1, { epoch: 1, brokerEpoch: 32 });
  expect(proposed()).toEqual([]);
  fetch(3, 1, { epoch: 1, brokerEpoch: 31 });
  expect(proposed()).toEqual([[1, 2, 3]]);
});

test('one change at a time; after an error the proposal is withdrawn, repeated, or waits for the metadata', () => {
  rig.topic('orders', TOPIC, { ...shape, isr: [1] });
  fetch(2, 0);
  fetch(3, 0);
  expect(proposed()).toEqual([[1, 2]]);
  answer({ errorCode: errorCodes.NOT_CONTROLLER });
  expect(proposed()).toEqual([
    [1, 2],
    [1, 2],
  ]);
  answer({ errorCode: errorCodes.INELIGIBLE_REPLICA });
  fetch(3, 0);
  expect(proposed().at(-1)).toEqual([1, 3]);
  answer({ errorCode: errorCodes.INVALID_UPDATE_VERSION });
  fetch(2, 0);
  expect(proposed()).toHaveLength(3);
  rig.topic('orders', TOPIC, { ...shape, isr: [1] });
  answer(); // Too late.
  fetch(2, 0);
  expect(proposed().at(-1)).toEqual([1, 2]);
});

test('a broker that is no replica, and a follower whose log differs, move nothing', () => {
  produce('a', 1);
  expect(fetch(4, 0)).toBe('UNKNOWN_LEADER_EPOCH');
  expect(fetch(4, 0, { epoch: -1 })).toBe('NOT_LEADER_OR_FOLLOWER');
  rig.topic('orders', TOPIC, { ...shape, leaderEpoch: 2 });
  produce('b', 1);
  fetch(2, 2, { epoch: 2, lastFetchedEpoch: 2 });
  expect(fetch(3, 2, { epoch: 2, lastFetchedEpoch: 1 })).toBe('hw 0 bytes false diverging at 1');
  expect(fetch(-1, 0, { epoch: 2 })).toBe('hw 0 bytes false');
});

test('DeleteRecords is answered when all living replicas begin there', () => {
  produce('a');
  for (const id of [2, 3]) fetch(id, 1);
  const ask = (timeoutMs: number) =>
    rig.ask('DeleteRecords', 2, {
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: -1 }] }],
      timeoutMs,
    });
  const late = ask(100);
  rig.advance(100);
  expect(late.answer.topics[0]!.partitions).toEqual([{ partitionIndex: 0, errorCode: 7, lowWatermark: 0 }]);
  const asked = ask(9000);
  fetch(2, 1, { logStart: 1 });
  expect(asked.done).toBeUndefined();
  fetch(3, 1, { logStart: 1 });
  expect(asked.answer.topics[0]!.partitions).toEqual([{ partitionIndex: 0, errorCode: 0, lowWatermark: 1 }]);
  produce('b');
  for (const id of [2, 3]) fetch(id, 2, { logStart: 1 });
  const dead = ask(9000);
  fetch(2, 2, { logStart: 2 });
  rig.broker(3, { fenced: true });
  rig.topic('orders', TOPIC, { ...shape, isr: [1, 2] });
  expect(dead.answer.topics[0]!.partitions[0]!.errorCode).toBe(0);
});

test('a new leader answers no latest offset before its followers have confirmed the high watermark', () => {
  produce('a', 1);
  rig.topic('orders', TOPIC, { ...shape, leaderEpoch: 1 });
  const latest = (version: number) => {
    const partitions = [{ partitionIndex: 0, timestamp: -1 }];
    const { topics } = rig.ask('ListOffsets', version, {
      replicaId: -1,
      topics: [{ name: 'orders', partitions }],
    }).answer;
    return `${errorName(topics[0]!.partitions[0]!.errorCode)} ${topics[0]!.partitions[0]!.offset}`;
  };
  expect([latest(4), latest(5)]).toEqual(['LEADER_NOT_AVAILABLE -1', 'OFFSET_NOT_AVAILABLE -1']);
  for (const id of [2, 3]) fetch(id, 1, { epoch: 1 });
  expect(latest(5)).toBe('NONE 1');
});

test('a follower serves consumers from version 11 on, up to its high watermark', () => {
  produce('a');
  for (const id of [2, 3]) fetch(id, 1);
  produce('b', 1);
  rig.topic('orders', TOPIC, { ...shape, leader: 2, leaderEpoch: 1 });
  expect(fetch(-1, 0, { epoch: 1 })).toBe('hw 1 bytes true');
  expect(fetch(3, 0, { epoch: 1 })).toBe('NOT_LEADER_OR_FOLLOWER');
  expect(produce('c').verdict()).toBe('NOT_LEADER_OR_FOLLOWER');
  const old = rig.ask('Fetch', 10, {
    replicaId: -1,
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: 1 << 20,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }] }],
  });
  expect(old.answer.responses[0]!.partitions[0]!.errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER);
});

test('a replica that moves to other brokers is deleted here', () => {
  produce('a', 1);
  rig.topic('orders', TOPIC, { ...shape, replicas: [2, 3], leader: 2, leaderEpoch: 1 });
  expect(rig.logs.get('orders', 0)).toBeUndefined();
  expect(fetch(-1, 0)).toBe('NOT_LEADER_OR_FOLLOWER');
  rig.topic('orders', TOPIC, { ...shape, replicas: [1, 2], leaderEpoch: 2 });
  expect(fetch(-1, 0, { epoch: 2 })).toBe('hw 0 bytes false');
});

test('LOG-003: a log that was empty when the process was killed still gets its topic id before the first batch', () => {
  const { disk } = rig;
  disk.kill();
  for (const [at, value] of ['a', 'b'].entries()) {
    rig = new ReplicaRig({}, { disk });
    rig.topic('orders', TOPIC);
    expect(rig.logs.get('orders', 0)).toMatchObject({ topicId: TOPIC, logEndOffset: at });
    expect(produce(value).verdict()).toBe('NONE');
    disk.kill();
  }
});

test('a replica that a reassignment has removed holds the high watermark while it is in the ISR', () => {
  rig.topic('orders', TOPIC, { ...shape, replicas: [1, 3], isr: [1, 2, 3] });
  const waiting = produce('a');
  expect(fetch(3, 1)).toBe('hw 0 bytes false');
  expect(waiting.isDone()).toBe(false);
  rig.topic('orders', TOPIC, { ...shape, replicas: [1, 3], isr: [1, 3] });
  expect(fetch(3, 1)).toBe('hw 1 bytes false');
  expect(waiting.verdict()).toBe('NONE');
});
