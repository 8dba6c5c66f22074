/**
 * Goal    members with the consumer protocol get the answers of Apache Kafka 4.3.1.
 * Method  requests to a simulated broker.
 */
import { expect, test } from 'vitest';
import { buildBatch } from '../../core/records/build-batch.ts';
import { CoordinatorClient } from '../../testing/coordinator-client.ts';
import { compression, digest } from '../../testing/disk-log.ts';
import { encodeRecord } from './records.ts';

/** Heartbeats of members that do what they are told. Returns how many partitions each has then. */
function settle(client, members) {
  for (let round = 0; round < 4; round++)
    for (const [id, member] of Object.entries(members)) {
      const { memberEpoch, assignment } = client.beat('g', id, member);
      Object.assign(member, { memberEpoch, topicPartitions: assignment.topicPartitions });
    }
  return Object.values(members).map(({ topicPartitions }) => topicPartitions[0]?.partitions.length ?? 0);
}

test('partitions are assigned again when a member drops or takes an expression that another one has', () => {
  const client = new CoordinatorClient();
  const [a, b] = [1, 2].map(() => ({ subscribedTopicNames: [], subscribedTopicRegex: 't.*' }));
  expect(settle(client, { a, b })).toEqual([2, 2]);
  b.subscribedTopicRegex = '';
  expect(settle(client, { a, b })).toEqual([4, 0]);
  b.subscribedTopicRegex = 't.*';
  expect(settle(client, { a, b })).toEqual([2, 2]);
});

test('the first member has epoch 2', () => {
  expect(new CoordinatorClient().beat('g', 'a').memberEpoch).toBe(2);
});

test('a group id, member id, instance id or rack id of blanks is refused', () => {
  const client = new CoordinatorClient();
  for (const field of ['groupId', 'memberId', 'instanceId', 'rackId'])
    expect(client.beat('g', 'a', { [field]: ' \t' }).errorCode).toBe(42);
});

test('a member gets all partitions when the other one comes back without topics', () => {
  const client = new CoordinatorClient();
  const b = {};
  settle(client, { a: {}, b });
  client.beat('g', 'a', { memberEpoch: -1 });
  expect(settle(client, { a: { subscribedTopicNames: [] }, b })).toEqual([0, 4]);
});

test('a topic is described once while a member gives up some of its partitions', () => {
  const client = new CoordinatorClient();
  const { memberEpoch, assignment } = client.beat('g', 'a');
  client.beat('g', 'b');
  client.beat('g', 'a', { memberEpoch, topicPartitions: assignment.topicPartitions });
  const { members } = client.ask('ConsumerGroupDescribe', 0, { groupIds: ['g'] }).groups[0];
  const { topicPartitions } = members.find(({ memberId }) => memberId === 'a').assignment;
  expect(topicPartitions.map(({ partitions }) => partitions.length)).toEqual([4]);
});

test('TxnOffsetCommit is refused with another member epoch, and with generation −2 without a member', () => {
  const client = new CoordinatorClient();
  const { memberEpoch } = client.beat('g', 'a');
  const producer = client.init('p');
  const commit = (memberId, generationId) =>
    client.commitInTransaction(producer, 'g', 1, { memberId, generationId });
  expect([1, -1, 0].map((more) => commit('a', memberEpoch + more))).toEqual([22, 22, 0]);
  expect([commit('', -2), commit('', -1)]).toEqual([25, 0]);
});

test('partitions are still assigned after the greatest group epoch', () => {
  const client = new CoordinatorClient();
  const record = encodeRecord('g', {
    kind: 'ConsumerGroupMetadata',
    value: { epoch: 2 ** 31 - 2, metadataHash: 0 },
  });
  const records = [{ ...record, timestamp: client.cluster.now().wallMs }];
  client.append('__consumer_offsets', buildBatch({ records }, { compression, digest }));
  client.restart();
  const a = {};
  expect([settle(client, { a }), a.memberEpoch]).toEqual([[4], 2 ** 31 - 1]);
  expect([settle(client, { a, b: {} }), a.memberEpoch]).toEqual([[2, 2], 1]);
});

test('the settings of a group are in force, also after a restart, within the bounds of the broker', () => {
  const client = new CoordinatorClient();
  const settings = { 'consumer.heartbeat.interval.ms': ' 7000', 'consumer.session.timeout.ms': '60000' };
  expect(client.configure(32, 'g:1', settings)).toBe(0);
  const { memberEpoch, heartbeatIntervalMs } = client.beat('g:1', 'a');
  expect([heartbeatIntervalMs, client.beat('g', 'a').heartbeatIntervalMs]).toEqual([7_000, 5_000]);
  client.restart({ 'group.consumer.max.heartbeat.interval.ms': '6000' });
  client.cluster.advance(50_000);
  expect(client.beat('g:1', 'a', { memberEpoch })).toMatchObject({
    errorCode: 0,
    heartbeatIntervalMs: 6_000,
  });
  expect(client.beat('g', 'a', { memberEpoch }).errorCode).toBe(25);
});

test('invalid settings of a group are refused', () => {
  const client = new CoordinatorClient();
  const codeOf = ([name, value]) => client.configure(32, 'g', { [name]: value });
  const invalid = [
    ['consumer.heartbeat.interval.ms', '4999'],
    ['consumer.session.timeout.ms', '60001'],
    ['consumer.session.timeout.ms', 'long'],
    ['streams.num.standby.replicas', '3'],
    ['share.auto.offset.reset', 'by_duration:P'],
    ['retention.ms', '1'],
  ];
  expect(invalid.map(codeOf)).toEqual(invalid.map(() => 40));
  expect(codeOf(['share.auto.offset.reset', 'by_duration:PT1H'])).toBe(0);
  expect(client.configure(32, '', { 'consumer.heartbeat.interval.ms': '7000' })).toBe(42);
});
