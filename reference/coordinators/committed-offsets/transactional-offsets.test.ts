/**
 * Goal    offsets that a directory of Apache Kafka holds inside a transaction count when the transaction is
 *         committed, and only then.
 * Method  transactional records in the log, as a coordinator finds them; markers are appended while it runs.
 */
import { expect, test } from 'vitest';
import { buildBatch } from '../../core/records/build-batch.ts';
import { nodeCompression } from '../../hosts/node/ports/compression.ts';
import { nodeDigest } from '../../hosts/node/ports/digest.ts';
import type { Partition } from '../../partitions/replication/partition.ts';
import { GroupRig } from '../../testing/group-rig.ts';
import { WALL_MS } from '../../testing/replica-rig.ts';
import { GROUP_TOPIC } from '../groups/group-coordinator.ts';
import { partitionOfKey } from '../log/partition-of-key.ts';
import { offsetKey, offsetValue } from './offset-records.ts';

const group = 'g';
const TOPIC_ID = 'd0'.repeat(16);
const producer = { producerId: 7, producerEpoch: 0 };

function rigWithTopic(): GroupRig {
  const rig = new GroupRig();
  rig.replicas.topic('t', TOPIC_ID);
  return rig;
}

function commitInTransaction(rig: GroupRig, offset: number, transactional: boolean) {
  const partition = rig.replicas.replicas.find(GROUP_TOPIC, partitionOfKey(group, 4)) as Partition;
  const committed = { offset, leaderEpoch: -1, metadata: '', committedAtMs: WALL_MS, expiresAtMs: -1 };
  const key = offsetKey({ group, topic: 't', partition: 0 });
  const records = [{ timestamp: WALL_MS, key, value: offsetValue(committed, TOPIC_ID) }];
  const ports = { compression: nodeCompression(), digest: nodeDigest() };
  const draft = transactional ? { records, ...producer, transactional } : { records };
  partition.appendRecords(buildBatch(draft, ports), rig.replicas.now);
  return partition;
}

test.each([
  [true, 12],
  [false, 5],
])('after a marker with committed=%s the offset is %i', (committed, wanted) => {
  const rig = rigWithTopic();
  commitInTransaction(rig, 5, false);
  const partition = commitInTransaction(rig, 12, true);
  const coordinator = rig.restarted();
  rig.advance(1);
  const offsets = () => {
    const found = coordinator.existing(group);
    return typeof found === 'number' ? undefined : found.group.offsets;
  };
  expect([offsets()?.get('t', 0)?.offset, offsets()?.isPending('t', 0)]).toEqual([5, true]);
  partition.appendMarker(
    { ...producer, committed, coordinatorEpoch: 0, transactionVersion: 0 },
    rig.replicas.now,
  );
  expect([offsets()?.get('t', 0)?.offset, offsets()?.isPending('t', 0)]).toEqual([wanted, false]);
});

test('a commit after the transactional one counts, whatever becomes of the transaction', () => {
  const rig = rigWithTopic();
  const partition = commitInTransaction(rig, 12, true);
  commitInTransaction(rig, 30, false);
  const coordinator = rig.restarted();
  rig.advance(1);
  partition.appendMarker(
    { ...producer, committed: true, coordinatorEpoch: 0, transactionVersion: 0 },
    rig.replicas.now,
  );
  const found = coordinator.existing(group);
  expect(found).toMatchObject({ group: { state: 'Empty' } });
  expect(typeof found === 'number' ? found : found.group.offsets.get('t', 0)?.offset).toBe(30);
});

test.each([undefined, 'd1'.repeat(16)])(
  'GOF-009: an offset is not loaded when the topic id is now %s',
  (topicId) => {
    const rig = rigWithTopic();
    commitInTransaction(rig, 5, false);
    rig.replicas.deleteTopic('t');
    if (topicId !== undefined) rig.replicas.topic('t', topicId);
    const coordinator = rig.restarted();
    rig.advance(1);
    const found = coordinator.existing(group);
    expect(typeof found === 'number' ? found : found.group.offsets.get('t', 0)).toBe(undefined);
  },
);

test('a transaction is open only for the epoch that began it, so that a former producer has to ask its coordinator', () => {
  const rig = rigWithTopic();
  commitInTransaction(rig, 12, true);
  const coordinator = rig.restarted();
  rig.advance(1);
  const shard = coordinator.shard(group);
  const isOpen = (epoch) =>
    typeof shard !== 'number' && shard.writer.hasOpenTransaction(producer.producerId, epoch);
  expect([0, 1].map(isOpen)).toEqual([true, false]);
});

test('offsets of a producer whose transaction was aborted in a later epoch are refused', () => {
  const rig = rigWithTopic();
  const partition = commitInTransaction(rig, 12, true);
  const shard = rig.restarted().shard(group);
  rig.advance(1);
  const fence = {
    ...producer,
    producerEpoch: 1,
    committed: false,
    coordinatorEpoch: 0,
    transactionVersion: 0,
  };
  partition.appendMarker(fence, rig.replicas.now);
  const end = partition.log.logEndOffset;
  const codes = [];
  const found = typeof shard === 'number' ? rig.coordinator.shard(group) : shard;
  const late = { transaction: producer, appended: () => codes.push('appended') };
  found.writer.write(
    () => [{ key: new Uint8Array(2), value: null }],
    rig.replicas.now,
    (code) => codes.push(code),
    late,
  );
  expect([codes, partition.log.logEndOffset]).toEqual([[47], end]);
});

test('a commit that the replicas do not confirm in time is not shown, and counts when they have it', () => {
  const rig = rigWithTopic();
  commitInTransaction(rig, 5, false);
  rig.restarted();
  rig.lead(1, 1, [1, 2]);
  rig.advance(1);
  const shard = rig.coordinator.shard(group);
  const committed = { offset: 9, leaderEpoch: -1, metadata: '', committedAtMs: WALL_MS, expiresAtMs: -1 };
  const record = {
    key: offsetKey({ group, topic: 't', partition: 0 }),
    value: offsetValue(committed, TOPIC_ID),
  };
  const codes = [];
  shard.writer.write(
    () => [record],
    rig.replicas.now,
    (code) => codes.push(code),
    { state: shard },
  );
  rig.advance(6_000);
  expect([codes, shard.replicatedOffsets(group).get('t', 0).offset]).toEqual([[15], 5]);
  rig.lead(1, 1, [1]);
  expect(shard.replicatedOffsets(group).get('t', 0).offset).toBe(9);
});
