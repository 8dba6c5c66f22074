/**
 * Goal:   every release of a broker gets the controller's requests in a version that it understands, with the
 *         same content.
 * Method: one cluster; each request is written and read in each version.
 */
import { beforeEach, expect, test } from 'vitest';
import { parseBrokerConfig } from '../../core/config/broker-config.ts';
import { isConfigError } from '../../core/config/config-value.ts';
import { codec } from '../../core/protocol/codec.ts';
import { assignmentOf } from '../state-machines/assignment.ts';
import { ClusterState, type LiveBroker, type Partition } from '../state-machines/cluster-state.ts';
import { leaderAndIsrBody, stopReplicaBodies, updateMetadataBody } from './request-bodies.ts';
import { requestVersions } from './request-versions.ts';

const config = parseBrokerConfig({}, '3.9.2');
const cluster = new ClusterState();
const sender = {
  brokerId: 1,
  epoch: 4,
  cluster,
  config: () => {
    if (isConfigError(config)) throw new Error(config.message);
    return config;
  },
};
let receiver: LiveBroker;
let partition: Partition;

beforeEach(() => {
  const endpoints = [{ name: 'PLAINTEXT', host: 'two', port: 9092, securityProtocol: 0 }];
  receiver = { id: 2, epoch: 40, endpoints, rack: 'a', features: new Map() };
  cluster.brokers.set(2, receiver);
  cluster.addTopic('orders', undefined);
  partition = cluster.assign('orders', 3, assignmentOf([2, 1]));
  const leader = { leader: 2, leaderEpoch: 5, isr: [2], isRecovering: false };
  cluster.setLeaderAndIsr(partition, { ...leader, controllerEpoch: 4, partitionEpoch: 6 });
});

test.each([
  ['3.9-IV0', 7, 8, 4],
  ['3.3', 6, 7, 3],
  ['2.8', 5, 7, 3],
  ['2.8-IV0', 4, 6, 3],
  ['2.4-IV0', 3, 5, 1],
  ['0.11.0-IV2', 0, 3, 0],
  ['0.8.2', 0, 0, 0],
])(
  '%s: LeaderAndIsr v%i, UpdateMetadata v%i, StopReplica v%i',
  (protocol, leaderAndIsr, updateMetadata, stopReplica) => {
    expect(requestVersions(protocol)).toEqual({ leaderAndIsr, updateMetadata, stopReplica });
  },
);

test.each([0, 1, 2, 3, 4, 5, 6, 7])('LeaderAndIsr v%i', (version) => {
  const request = codec('LeaderAndIsrRequest', version);
  const body = leaderAndIsrBody(sender, receiver, new Map([[partition, true]]), version);
  const { ungroupedPartitionStates, topicStates, liveLeaders } = request.decode(request.encode(body)).value;
  const states = [...ungroupedPartitionStates, ...topicStates.flatMap((topic) => topic.partitionStates)];
  const expected = {
    partitionIndex: 3,
    leader: 2,
    leaderEpoch: 5,
    partitionEpoch: 6,
    isr: [2],
    replicas: [2, 1],
  };
  expect(states).toMatchObject([{ ...expected, isNew: version >= 1 }]);
  expect(liveLeaders).toEqual([{ brokerId: 2, hostName: 'two', port: 9092 }]);
});

test.each([0, 1, 2, 3, 4, 5, 6, 7, 8])('UpdateMetadata v%i', (version) => {
  const request = codec('UpdateMetadataRequest', version);
  const body = updateMetadataBody(sender, new Set([partition]), version);
  const { ungroupedPartitionStates, topicStates, liveBrokers } = request.decode(request.encode(body)).value;
  const states = [...ungroupedPartitionStates, ...topicStates.flatMap((topic) => topic.partitionStates)];
  expect(states).toMatchObject([{ partitionIndex: 3, leader: 2, zkVersion: 6, isr: [2] }]);
  expect(states[0]!.offlineReplicas).toEqual(version >= 4 ? [1] : []);
  const [broker] = liveBrokers;
  const address =
    version === 0
      ? [broker?.v0Host, broker?.v0Port]
      : [broker?.endpoints[0]?.host, broker?.endpoints[0]?.port];
  expect(address).toEqual(['two', 9092]);
});

test.each([0, 1, 2, 3, 4])('StopReplica v%i', (version) => {
  const other = cluster.assign('orders', 4, assignmentOf([2]));
  const stopped = new Map([
    [partition, { leaderEpoch: 5, isDeleted: true }],
    [other, { leaderEpoch: 0, isDeleted: false }],
  ]);
  const request = codec('StopReplicaRequest', version);
  const bodies = stopReplicaBodies(sender, receiver, stopped, version);
  const found = bodies.flatMap((body) => {
    const read = request.decode(request.encode(body)).value;
    const { deletePartitions, ungroupedPartitions, topics, topicStates } = read;
    return [
      ...ungroupedPartitions.map(({ partitionIndex }) => [partitionIndex, deletePartitions]),
      ...topics.flatMap(({ partitionIndexes }) => partitionIndexes.map((index) => [index, deletePartitions])),
      ...topicStates.flatMap(({ partitionStates }) =>
        partitionStates.map(({ partitionIndex, deletePartition }) => [partitionIndex, deletePartition]),
      ),
    ];
  });
  expect(found).toEqual([
    [3, true],
    [4, false],
  ]);
});
