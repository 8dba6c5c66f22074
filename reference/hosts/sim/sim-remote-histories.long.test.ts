/**
 * Goal:   a log with an unusual past is copied to the remote tier and read from there: gaps of a compaction,
 *         a damaged index, an outage.
 * Method: clusters in the simulator.
 */
import { expect, test } from 'vitest';
import { buildBatch } from '../../core/records/build-batch.ts';
import { alterSettings, createTopicWith, reassign } from '../../testing/sim-admin.ts';
import { ask } from '../../testing/sim-client.ts';
import { nodeCompression } from '../node/ports/compression.ts';
import { nodeDigest } from '../node/ports/digest.ts';
import { startSimulated } from './start-simulated.ts';

const SETTINGS = {
  'remote.log.storage.system.enable': 'true',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
  'rlmm.config.remote.log.metadata.topic.min.isr': '1',
  'remote.log.manager.task.interval.ms': '200',
  'log.retention.check.interval.ms': '200',
  'log.initial.task.delay.ms': '0',
  'log.cleaner.backoff.ms': '200',
};
const TIERED = {
  'cleanup.policy': 'delete',
  'remote.storage.enable': 'true',
  'retention.ms': '-1',
  'local.retention.bytes': '1',
};
/** Four batches fill a segment. */
const SMALL = { 'internal.segment.bytes': '300' };
const COMPACTED = { ...SMALL, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' };
const [EARLIEST, EARLIEST_LOCAL] = [-2, -4];
const range = (length) => Array.from({ length }, (_, at) => at);

function start(brokers, topicSettings) {
  const cluster = startSimulated({ brokers, controllers: 1 }, { seed: 1, config: SETTINGS });
  expect(createTopicWith(cluster, 1, 't', [1], topicSettings)).toBe(0);
  cluster.advance(500);
  const settled =
    (step) =>
    (...words) => {
      step(...words);
      cluster.advance(4_000);
    };
  const write = (keys) => {
    for (const key of keys) {
      const record = { timestamp: cluster.now().wallMs, key: Buffer.from(key), value: Buffer.from('v') };
      const records = buildBatch(
        { records: [record] },
        { digest: nodeDigest(), compression: nodeCompression() },
      );
      const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }];
      ask(cluster, 1, 'Produce', 9, { acks: -1, timeoutMs: 5_000, topicData });
    }
  };
  const restart = (meanwhile = () => undefined) => {
    cluster.stopNode(1, 'clean');
    meanwhile();
    cluster.startNode(1, SETTINGS);
    cluster.awaitRunning(1);
  };
  const listed = (node, timestamp, name = 't') => {
    const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp }] }];
    return ask(cluster, node, 'ListOffsets', 9, { replicaId: -1, topics }).topics[0].partitions[0].offset;
  };
  const isServed = (node, fetchOffset) => {
    const topics = [{ topic: 't', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1e6 }] }];
    const { responses } = ask(cluster, node, 'Fetch', 12, { maxBytes: 1e6, sessionEpoch: -1, topics });
    return responses[0].partitions[0].records?.length > 0;
  };
  return {
    cluster,
    listed,
    write: settled(write),
    restart: settled(restart),
    moveTo: settled((...replicas) => reassign(cluster, 1, 't', replicas)),
    tier: settled(() => alterSettings(cluster, 1, { topic: 't' }, TIERED)),
    /** The remote offsets at which the broker returns no records. */
    unserved(node) {
      expect(listed(node, EARLIEST)).toBe(0);
      expect(listed(node, EARLIEST_LOCAL)).toBeGreaterThan(7);
      return range(listed(node, EARLIEST_LOCAL)).filter((offset) => !isServed(node, offset));
    },
  };
}

/** Compaction removes all but the last of the first records. */
const withRepeatedHead = (repeated) => range(14).map((at) => (at < repeated ? 'a' : `k${at}`));

test('a replica that never had the first records copies its segments', () => {
  const { write, moveTo, tier, unserved } = start(2, COMPACTED);
  write(withRepeatedHead(6));
  moveTo(2);
  tier();
  expect(unserved(2)).toEqual([]);
});

test('a follower that never had the first records keeps the log start as leader', () => {
  const { write, moveTo, tier, unserved } = start(2, COMPACTED);
  write(withRepeatedHead(3));
  moveTo(1, 2);
  tier();
  moveTo(2);
  expect(unserved(2)).toEqual([]);
});

test('a follower that never had the first records of an epoch serves their offsets as leader', () => {
  const { write, restart, moveTo, tier, unserved } = start(2, COMPACTED);
  write(['w', 'x', 'y', 'z']);
  restart();
  write(withRepeatedHead(3));
  moveTo(1, 2);
  tier();
  moveTo(2);
  expect(unserved(2)).toEqual([]);
});

test.each([
  ['index', 1, 1],
  ['index', 5, 64],
  ['timeindex', 1, 64],
])(
  'a flipped bit in the local %s, %i bytes from its end, does not reach the copy',
  (suffix, fromEnd, bit) => {
    const settings = { 'internal.segment.bytes': '600', 'index.interval.bytes': '100', 'retention.ms': '-1' };
    const { cluster, write, restart, tier, unserved, listed } = start(1, settings);
    write(range(20).map(() => 'k'));
    restart(() => {
      const file = cluster.disk(1).open(`data/t-0/00000000000000000000.${suffix}`, 'write');
      const bytes = new Uint8Array(file.size());
      file.read(0, bytes);
      bytes[bytes.length - fromEnd] ^= bit;
      file.write(0, [bytes]);
      file.close();
    });
    tier();
    expect([unserved(1), listed(1, 0)]).toEqual([[], 0]);
  },
);

test('a long outage adds few records to the metadata, and copying resumes at once after it', () => {
  const { cluster, write, listed, unserved } = start(1, { ...SMALL, ...TIERED });
  cluster.remote.set({ failPercent: 100 });
  write(range(14).map(() => 'k'));
  cluster.advance(45_000);
  expect(listed(1, -1, '__remote_log_metadata')).toBeLessThan(20);
  cluster.remote.set({});
  cluster.advance(2_000);
  expect(unserved(1)).toEqual([]);
});
