/**
 * Goal:   no record is lost and no object is left over, whatever interrupts the work on the remote tier.
 * Method: clusters in the simulator. A segment has two records; the record at offset n is the text n.
 */
import { expect, test } from 'vitest';
import { startSimulated } from '../../hosts/sim/start-simulated.ts';
import { alterSettings, createTopicWith, deleteTopic, reassign } from '../../testing/sim-admin.ts';
import { ask, produce, readAll, shown } from '../../testing/sim-client.ts';

const BROKER = {
  'remote.log.storage.system.enable': 'true',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
  'rlmm.config.remote.log.metadata.topic.min.isr': '1',
  'remote.log.manager.task.interval.ms': '200',
  'log.retention.check.interval.ms': '200',
  'log.initial.task.delay.ms': '0',
};
const TOPIC = {
  'remote.storage.enable': 'true',
  'retention.ms': '-1',
  'local.retention.bytes': '1',
  'internal.segment.bytes': '150',
};
const TURNED_OFF = { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' };
const texts = (count: number) => Array.from({ length: count }, (_, at) => `${at}`);

function started({ seed = 1, broker = {}, topic = {} } = {}) {
  const cluster = startSimulated({ brokers: 1, controllers: 1 }, { seed, config: { ...BROKER, ...broker } });
  expect(createTopicWith(cluster, 1, 't', [1], { ...TOPIC, ...topic })).toBe(0);
  cluster.advance(1_000);
  return cluster;
}

function write(cluster, count: number): void {
  for (const text of texts(count)) expect(produce(cluster, 1, 't', text)[0]).toBe(0);
}

function restart(cluster, how = 'crash', meanwhile = () => {}): void {
  cluster.stopNode(1, how);
  meanwhile();
  cluster.startNode(1, BROKER);
  cluster.awaitRunning(1);
}

function listed(cluster, timestamp: number) {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp }] }];
  return ask(cluster, 1, 'ListOffsets', 9, { replicaId: -1, topics })?.topics[0]?.partitions[0]?.offset;
}

function deleteRecords(cluster, node: number, offset: number): void {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset }] }];
  const answer = ask(cluster, node, 'DeleteRecords', 2, { topics, timeoutMs: 1_000 });
  expect(answer?.topics[0]?.partitions[0]?.errorCode).toBe(0);
}

/** The base offset of each remote segment of which any object exists. */
function remoteBases(cluster): number[] {
  const names = cluster.remote.keys().map((key) => key.slice(key.indexOf('/') + 1, key.lastIndexOf('.')));
  return [...new Set<string>(names)].map((name) => Number(name.slice(0, 20)));
}

test('copies that a crash has interrupted are made again, and their objects are removed', () => {
  const cluster = started();
  cluster.remote.set({ delayMs: 2_000, only: ['put'] });
  write(cluster, 7);
  cluster.advance(500);
  restart(cluster, 'kill', () => cluster.remote.set({}));
  cluster.advance(12_000);
  expect(remoteBases(cluster)).toEqual([0, 2, 4]);
  expect([listed(cluster, -4), readAll(cluster, 1, 't')]).toEqual([6, texts(7)]);
});

test('objects whose put completes after it has failed are removed', () => {
  const cluster = started();
  cluster.remote.set({ failPercent: 100, latePercent: 100, only: ['put'] });
  write(cluster, 3);
  cluster.advance(1_000);
  expect(listed(cluster, -4)).toBe(0);
  cluster.remote.set({});
  cluster.advance(6_000);
  expect(remoteBases(cluster).length).toBeGreaterThan(1);
  cluster.advance(6_000);
  expect(remoteBases(cluster)).toEqual([0]);
});

test('a put that never ends is given up and repeated', () => {
  const cluster = started();
  cluster.remote.set({ delayMs: Number.POSITIVE_INFINITY, only: ['put'] });
  write(cluster, 3);
  cluster.advance(1_000);
  cluster.remote.set({});
  cluster.advance(31_000);
  expect(listed(cluster, -4)).toBe(2);
});

test.each([0, 30, 80])('a topic that is tiered again after %i ms keeps its records', (pauseMs) => {
  const cluster = started({ topic: { 'local.retention.bytes': '-2' } });
  write(cluster, 9);
  cluster.advance(1_000);
  cluster.remote.set({ delayMs: 20 });
  expect(alterSettings(cluster, 1, { topic: 't' }, TURNED_OFF)).toBe(0);
  cluster.advance(pauseMs);
  expect(alterSettings(cluster, 1, { topic: 't' }, TOPIC)).toBe(0);
  cluster.advance(2_000);
  expect(remoteBases(cluster)).toEqual([0, 2, 4, 6]);
  expect([listed(cluster, -4), readAll(cluster, 1, 't')]).toEqual([8, texts(9)]);
});

test('the segments of a deleted topic are removed also if the broker crashes first', () => {
  const cluster = started();
  write(cluster, 7);
  cluster.advance(1_000);
  cluster.remote.set({ failPercent: 100 });
  expect(deleteTopic(cluster, 1, 't')).toBe(0);
  restart(cluster, 'crash', () => cluster.remote.set({}));
  expect(remoteBases(cluster)).toEqual([0, 2, 4]);
  cluster.advance(7_000);
  expect(remoteBases(cluster)).toEqual([]);
});

test('after a crash the log does not begin in segments that have expired', () => {
  const cluster = started({ topic: { 'retention.bytes': '300' } });
  write(cluster, 9);
  cluster.advance(1_000);
  expect([listed(cluster, -2), remoteBases(cluster)]).toEqual([4, [4, 6]]);
  restart(cluster, 'kill');
  cluster.advance(1_000);
  expect(listed(cluster, -2)).toBe(4);
});

test('a lost leader-epoch-checkpoint is restored from the remote metadata', () => {
  const cluster = started();
  write(cluster, 3);
  restart(cluster, 'clean');
  cluster.advance(500);
  for (const text of ['3', '4', '5', '6']) produce(cluster, 1, 't', text);
  cluster.advance(1_000);
  expect(listed(cluster, -4)).toBe(6);
  restart(cluster, 'clean', () => cluster.disk(1).remove('data/t-0/leader-epoch-checkpoint'));
  cluster.advance(1_000);
  expect(readAll(cluster, 1, 't')).toEqual(texts(7));
});

test.each(['', 1] as const)('a default cleanup policy of broker "%s" deletes nothing', (broker) => {
  const cluster = started({ topic: { 'remote.log.delete.on.disable': 'true' } });
  write(cluster, 7);
  for (const policy of ['compact', null]) {
    cluster.advance(1_000);
    expect(alterSettings(cluster, 1, { broker }, { 'log.cleanup.policy': policy })).toBe(0);
    cluster.advance(1_000);
    expect([remoteBases(cluster), readAll(cluster, 1, 't')]).toEqual([[0, 2, 4], texts(7)]);
  }
});

test('log.retention.bytes does not apply to the remote metadata', () => {
  const cluster = started({ topic: { 'retention.bytes': '-1' } });
  expect(alterSettings(cluster, 1, { broker: '' }, { 'log.retention.bytes': '0' })).toBe(0);
  write(cluster, 7);
  cluster.advance(1_000);
  restart(cluster, 'clean');
  cluster.advance(1_000);
  expect(readAll(cluster, 1, 't')).toEqual(texts(7));
});

test('a log that has lost all of its files deletes no remote segment', () => {
  const cluster = started();
  write(cluster, 7);
  cluster.advance(1_000);
  deleteRecords(cluster, 1, 1);
  restart(cluster, 'clean', () => {
    for (const { name } of cluster.disk(1).list('data/t-0'))
      if (name !== 'partition.metadata') cluster.disk(1).remove(`data/t-0/${name}`);
  });
  cluster.advance(2_000);
  expect(remoteBases(cluster)).toEqual([0, 2, 4]);
});

test.each([
  ['kept', 4],
  ['kept', 7],
  ['lost', 4],
])(
  'DeleteRecords holds after a kill, with the checkpoint %s and %i records before it',
  (checkpoint, count) => {
    const cluster = started();
    write(cluster, count);
    cluster.advance(1_000);
    deleteRecords(cluster, 1, 3);
    if (count < 7) {
      for (const text of texts(7).slice(count)) produce(cluster, 1, 't', text);
      cluster.advance(1_000);
    }
    restart(cluster, 'kill', () => {
      if (checkpoint === 'lost') cluster.disk(1).remove('data/log-start-offset-checkpoint');
    });
    cluster.advance(1_000);
    expect([listed(cluster, -2), listed(cluster, -4)]).toEqual([3, 6]);
  },
);

test('the log start stays where it is if the remote metadata is lost', () => {
  const cluster = started();
  write(cluster, 5);
  cluster.advance(1_000);
  restart(cluster, 'clean', () => cluster.disk(1).removeTree('data/__remote_log_metadata-0'));
  cluster.advance(500);
  for (const text of ['5', '6']) expect(produce(cluster, 1, 't', text)[0]).toBe(0);
  cluster.advance(1_000);
  expect([listed(cluster, -2), listed(cluster, -4), readAll(cluster, 1, 't')]).toEqual([0, 6, undefined]);
});

test('segments that an unclean election has cut off are removed when their epoch has left the log', () => {
  const config = { ...BROKER, 'rlmm.config.remote.log.metadata.topic.replication.factor': '3' };
  const cluster = startSimulated({ brokers: 3, controllers: 1 }, { seed: 1, config });
  createTopicWith(cluster, 1, 't', [2, 3], { ...TOPIC, 'unclean.leader.election.enable': 'true' });
  cluster.advance(1_000);
  produce(cluster, 2, 't', '0');
  cluster.stopNode(3, 'clean');
  for (const text of texts(6)) produce(cluster, 2, 't', text);
  cluster.advance(1_000);
  cluster.stopNode(2, 'clean');
  cluster.startNode(3, config);
  cluster.awaitRunning(3);
  cluster.advance(1_000);
  expect(produce(cluster, 3, 't', '1')).toEqual([0, 1]);
  cluster.advance(1_000);
  expect(remoteBases(cluster)).toEqual([0, 2, 4]);
  deleteRecords(cluster, 3, 2);
  cluster.advance(1_000);
  expect(remoteBases(cluster)).toEqual([]);
});

test('a former leader that has only heard of turning tiering off leaves later copies alone', () => {
  const config = { ...BROKER, 'rlmm.config.remote.log.metadata.topic.replication.factor': '3' };
  const cluster = startSimulated({ brokers: 3, controllers: 1 }, { seed: 1, config });
  cluster.advance(1_000);
  const ofMetadata = shown(cluster, 1, '__remote_log_metadata').leaderId;
  const [former, next] = [1, 2, 3].filter((id) => id !== ofMetadata);
  createTopicWith(cluster, next, 't', [former, next], TOPIC);
  cluster.advance(1_000);
  for (const text of texts(3)) produce(cluster, former, 't', text);
  cluster.advance(1_000);
  expect(alterSettings(cluster, next, { topic: 't' }, TURNED_OFF)).toBe(0);
  cluster.advance(1_000);
  cluster.setLink(former, 4, { isCut: true });
  cluster.setLink(4, former, { isCut: true });
  expect(alterSettings(cluster, next, { topic: 't' }, TOPIC)).toBe(0);
  cluster.advance(12_000);
  for (const text of texts(7).slice(3)) expect(produce(cluster, next, 't', text)[0]).toBe(0);
  cluster.advance(3_000);
  expect(remoteBases(cluster)).toEqual([2, 4]);
});

test('a leader copies again at once if another one has completed the deletions that failed in an outage', () => {
  const cluster = startSimulated({ brokers: 2, controllers: 1 }, { seed: 1, config: BROKER });
  const lead = (replicas) => {
    reassign(cluster, 1, 't', replicas);
    ask(cluster, 1, 'ElectLeaders', 2, { electionType: 0, topicPartitions: null, timeoutMs: 1_000 });
    cluster.advance(1_000);
  };
  createTopicWith(cluster, 1, 't', [1, 2], TOPIC);
  cluster.advance(1_000);
  cluster.remote.set({ failPercent: 100 });
  write(cluster, 3);
  cluster.advance(1_000);
  lead([2, 1]);
  cluster.remote.set({});
  cluster.advance(1_000);
  lead([1, 2]);
  write(cluster, 2);
  cluster.advance(1_000);
  expect(remoteBases(cluster)).toEqual([0, 2]);
});

test('remote.log.manager.copy.max.bytes.per.second limits copying', () => {
  const cluster = started({ broker: { 'remote.log.manager.copy.max.bytes.per.second': '69' } });
  write(cluster, 9);
  cluster.advance(3_000);
  expect(remoteBases(cluster)).toEqual([0, 2]);
  cluster.advance(4_000);
  expect(remoteBases(cluster)).toEqual([0, 2, 4, 6]);
});
