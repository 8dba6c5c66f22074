/**
 * Goal    an offset that was committed stays, and one that was deleted or aborted does not come back.
 * Method  requests to a simulated broker, which is killed and started again.
 */
import { expect, test } from 'vitest';
import { buildBatch } from '../../core/records/build-batch.ts';
import { CoordinatorClient } from '../../testing/coordinator-client.ts';
import { compression, digest } from '../../testing/disk-log.ts';
import { Group } from '../groups/group.ts';
import { groupKey, groupValue } from '../groups/group-records.ts';

test('an offset of an open transaction survives a restart after its group has changed the protocol', () => {
  const client = new CoordinatorClient();
  const producer = client.init('p');
  expect(client.commitInTransaction(producer, 'g', 7)).toBe(0);
  client.beat('g', 'a');
  client.end(producer, true);
  expect(client.fetch('g')).toBe(7);
  client.restart();
  expect(client.fetch('g')).toBe(7);
});

test('DeleteGroups deletes the offsets of open transactions, also for the next start', () => {
  const client = new CoordinatorClient();
  const producer = client.init('p');
  client.beat('g', 'a');
  client.beat('g', 'a', { memberEpoch: -1 });
  client.commitInTransaction(producer, 'g', 7);
  expect(client.ask('DeleteGroups', 2, { groupsNames: ['g'] }).results[0].errorCode).toBe(0);
  client.end(producer, true);
  expect(client.fetch('g')).toBe(-1);
  client.restart();
  expect(client.fetch('g')).toBe(-1);
});

test('OffsetDelete deletes the offset of an open transaction', () => {
  const client = new CoordinatorClient();
  const producer = client.init('p');
  client.commitInTransaction(producer, 'g', 7);
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0 }] }];
  expect(client.ask('OffsetDelete', 0, { groupId: 'g', topics }).errorCode).toBe(0);
  client.end(producer, true);
  expect(client.fetch('g')).toBe(-1);
});

test('the offset of an open transaction does not reach the next topic of the same name', () => {
  const client = new CoordinatorClient();
  const producer = client.init('p');
  client.commitInTransaction(producer, 'g', 7);
  client.ask('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 1_000 });
  client.createTopic('t');
  client.end(producer, true);
  expect(client.fetch('g')).toBe(-1);
});

test('an aborted offset stays aborted if the cleaner removes its marker before the next request for the group', () => {
  const client = new CoordinatorClient({ 'log.cleaner.backoff.ms': '300' });
  client.compactOften();
  client.commit('g', 3);
  let producer = client.init('p');
  client.commitInTransaction(producer, 'g', 7);
  producer = client.end(producer, false);
  const other = client.init('other');
  for (let round = 0; round < 30; round++) {
    client.ask('AddOffsetsToTxn', 3, { ...other, groupId: 'g' });
    client.end(other, true, 4);
    client.cluster.advance(500);
  }
  expect(client.fetch('g')).toBe(3);
  client.commitInTransaction(producer, 'h', 1);
  client.end(producer, true);
  expect(client.fetch('g')).toBe(3);
});

test('groups and transactional ids keep their partitions when the internal topics get more', () => {
  const client = new CoordinatorClient();
  const ids = ['a', 'b', 'c', 'd'];
  const producers = ids.map((id) => client.init(id));
  for (const id of ids) client.commit(id, 5);
  const topics = ['__consumer_offsets', '__transaction_state'].map((name) => ({
    name,
    count: 3,
    assignments: null,
  }));
  expect(client.ask('CreatePartitions', 3, { topics, timeoutMs: 1_000 }).results).toMatchObject([
    { errorCode: 0 },
    { errorCode: 0 },
  ]);
  expect(ids.map((id) => client.fetch(id))).toEqual([5, 5, 5, 5]);
  for (const producer of producers) {
    client.commitInTransaction(producer, producer.transactionalId, 6);
    client.end(producer, true);
  }
  expect(ids.map((id) => client.fetch(id))).toEqual([6, 6, 6, 6]);
});

test('offsets whose records are larger than a batch are refused together', () => {
  const client = new CoordinatorClient();
  const partitions = Array.from({ length: 20_000 }, () => ({ partitionIndex: 0, committedOffset: 1 }));
  const groupId = 'g'.repeat(32_000);
  expect(client.commit(groupId, 1, { topics: [{ name: 't', partitions }] })).toBe(-1);
  expect(client.fetch(groupId)).toBe(-1);
});

test('OffsetDelete, TxnOffsetCommit and ConsumerGroupDescribe refuse an empty group id', () => {
  const client = new CoordinatorClient();
  expect([
    client.ask('OffsetDelete', 0, { groupId: '' }).errorCode,
    client.commitInTransaction(client.init('p'), '', 1),
    client.ask('ConsumerGroupDescribe', 0, { groupIds: [''] }).groups[0].errorCode,
  ]).toEqual([24, 24, 24]);
});

test('a stored group whose id cannot be written again is not loaded, and does not end the broker when it expires', () => {
  const client = new CoordinatorClient({ 'offsets.retention.check.interval.ms': '1000' });
  const key = groupKey('g'.repeat(20_000)).fill(0xff, 4);
  const records = [
    { timestamp: client.cluster.now().wallMs, key, value: groupValue(new Group('g'), new Map()) },
  ];
  client.append('__consumer_offsets', buildBatch({ records }, { compression, digest }));
  client.restart();
  client.cluster.advance(2_000);
  expect(client.ask('ListGroups', 4, {}).groups).toEqual([]);
});
