/**
 * Tests what a broker does with the requests of a controller in ZooKeeper mode. The test acts as the
 * controller; this broker is 1, and its broker epoch is 40.
 */
import { beforeEach, expect, test } from 'vitest';
import { errorName } from '../../../spec/protocol/errors.ts';
import { MetadataDelta } from '../../cluster/metadata/delta.ts';
import { codec, type Draft, type Messages } from '../../core/protocol/codec.ts';
import type { Request, Respond } from '../../network/requests/handler.ts';
import { batchOf, ReplicaRig } from '../../testing/replica-rig.ts';
import { Fetchers } from '../followers/fetchers.ts';
import { Partition } from '../replication/partition.ts';
import { controlApis } from './control-apis.ts';
import type { ControlContext } from './control-context.ts';
import { ControlFence } from './control-fence.ts';
import { ControlQueue } from './control-queue.ts';
import { MetadataCache } from './metadata-cache.ts';

type Api = 'LeaderAndIsr' | 'StopReplica' | 'UpdateMetadata';

const TOPIC = '0000000000000000000000000000000a';
const OTHER = '0000000000000000000000000000000b';
const ZEROS = '00000000000000000000000000000000';

let rig: ReplicaRig;
let cache: MetadataCache;
/** The brokers that are asked for records. */
let asked: number[];
let context: ControlContext;
beforeEach(() => {
  rig = new ReplicaRig();
  cache = new MetadataCache();
  asked = [];
  rig.replicas.publish(new MetadataDelta(), cache.image, rig.now);
  const fetchers = new Fetchers({
    nodeId: 1,
    replicas: rig.replicas,
    config: () => rig.config,
    brokerEpoch: () => 40,
    channelTo: (to) => ({ ask: () => void asked.push(to), close: () => undefined }),
  });
  context = {
    nodeId: 1,
    fence: new ControlFence(() => 40),
    queue: new ControlQueue(),
    cache,
    replicas: rig.replicas,
    fetchers,
    changed: () => undefined,
    isStopping: () => false,
  };
});

function ask<Name extends Api>(name: Name, version: number, body: object): Messages[`${Name}Response`] {
  const request = codec(`${name}Request` as 'StopReplicaRequest', version);
  const response = codec(`${name}Response` as 'StopReplicaResponse', version);
  const draft = { controllerId: 9, controllerEpoch: 5, brokerEpoch: 40, ...body };
  let answer: unknown;
  const respond = {
    answer: (given: never) => {
      answer = response.decode(response.encode(given)).value;
    },
  } as Partial<Respond<never>> as Respond<never>;
  const { handler } = controlApis(context).find((api) => api.name === name)!;
  const sent = request.decode(request.encode(draft as Draft<Messages['StopReplicaRequest']>)).value;
  handler({ apiVersion: version, body: sent } as Partial<Request> as Request<never>, respond, rig.now);
  context.fetchers.turn(rig.now);
  return answer as Messages[`${Name}Response`];
}

const stateOf = (change: object) => ({
  partitionIndex: 0,
  controllerEpoch: 5,
  leader: 1,
  leaderEpoch: 0,
  isr: [1, 2],
  partitionEpoch: 0,
  replicas: [1, 2],
  isNew: true,
  ...change,
});

/** The code of the request and those of its partitions. */
function leaderAndIsr(states: readonly object[], more: object = {}, version = 7, topicId = TOPIC): string[] {
  const topicStates = [{ topicName: 'orders', topicId, partitionStates: states.map(stateOf) }];
  const { errorCode, topics, partitionErrors } = ask('LeaderAndIsr', version, { topicStates, ...more });
  const all = [...partitionErrors, ...topics.flatMap((topic) => topic.partitionErrors)];
  return [errorCode, ...all.map((one) => one.errorCode)].map(errorName);
}

function stopReplica(partitions: readonly object[], more: object = {}): string[] {
  const partitionStates = partitions.map((one) => ({ partitionIndex: 0, leaderEpoch: 0, ...one }));
  const topicStates = [{ topicName: 'orders', partitionStates }];
  const { errorCode, partitionErrors } = ask('StopReplica', 4, { topicStates, ...more });
  return [errorCode, ...partitionErrors.map((one) => one.errorCode)].map(errorName);
}

/** Brokers 1 to 3, and what is known of partition 0. */
function updateMetadata(change: object | undefined = undefined, more: object = {}): string {
  const endpoint = { host: '127.0.0.1', port: 9092, listener: 'PLAINTEXT', securityProtocol: 0 };
  const liveBrokers = [1, 2, 3].map((id) => ({ id, endpoints: [endpoint], rack: null }));
  const state = { zkVersion: 0, offlineReplicas: [], ...stateOf({ ...change }) };
  const topicStates = [{ topicName: 'orders', topicId: TOPIC, partitionStates: [state] }];
  const body = { liveBrokers, topicStates: change === undefined ? [] : topicStates, ...more };
  return errorName(ask('UpdateMetadata', 8, body).errorCode);
}

const role = (partition = 0): string => {
  const found = rig.replicas.find('orders', partition);
  if (!(found instanceof Partition)) return errorName(found);
  return `leader ${found.leader} epoch ${found.leaderEpoch}`;
};

const folders = () =>
  rig.disk
    .list('data')
    .map(({ name }) => name)
    .filter((name) => name.startsWith('orders'));

test('a broker leads and follows what LeaderAndIsr says, and fetches from the leader', () => {
  updateMetadata();
  expect(leaderAndIsr([{}, { partitionIndex: 1, leader: 2 }])).toEqual(['NONE', 'NONE', 'NONE']);
  expect([role(0), role(1)]).toEqual(['leader 1 epoch 0', 'leader 2 epoch 0']);
  expect(asked).toEqual([2]);
  expect(leaderAndIsr([{ leader: 3, leaderEpoch: 1, partitionEpoch: 1 }])).toEqual(['NONE', 'NONE']);
  expect(role(0)).toBe('leader 3 epoch 1');
  expect(asked).toContain(3);
});

test('a stale broker epoch is found before a stale controller epoch, and neither changes anything', () => {
  leaderAndIsr([{}]);
  const newer = [{ leader: 2, leaderEpoch: 3, partitionEpoch: 3 }];
  const bothStale = { brokerEpoch: 39, controllerEpoch: 4 };
  expect(leaderAndIsr(newer, bothStale)).toEqual(['STALE_BROKER_EPOCH', 'STALE_BROKER_EPOCH']);
  expect(leaderAndIsr(newer, { controllerEpoch: 4 })).toEqual([
    'STALE_CONTROLLER_EPOCH',
    'STALE_CONTROLLER_EPOCH',
  ]);
  expect(stopReplica([{ deletePartition: true }], bothStale)).toEqual(['STALE_BROKER_EPOCH']);
  expect(stopReplica([{ deletePartition: true }], { controllerEpoch: 4 })).toEqual([
    'STALE_CONTROLLER_EPOCH',
  ]);
  expect(updateMetadata({}, bothStale)).toBe('STALE_BROKER_EPOCH');
  expect(updateMetadata({}, { controllerEpoch: 4 })).toBe('STALE_CONTROLLER_EPOCH');
  expect([role(), cache.image.topics.size, folders()]).toEqual(['leader 1 epoch 0', 0, ['orders-0']]);
});

test('a newer broker epoch, and none, are accepted', () => {
  expect(updateMetadata({}, { brokerEpoch: 41 })).toBe('NONE');
  expect(updateMetadata({}, { brokerEpoch: -1 })).toBe('NONE');
});

test('a migrating broker obeys a KRaft controller by another epoch, and keeps only what its first request names', () => {
  const kraft = { isKRaftController: true, brokerEpoch: 7 };
  expect(leaderAndIsr([{}, { partitionIndex: 1 }])).toEqual(['NONE', 'NONE', 'NONE']);
  expect(leaderAndIsr([{}], kraft)[0]).toBe('INVALID_REQUEST');
  context = {
    ...context,
    fence: new ControlFence(
      () => 40,
      () => 7,
    ),
  };
  expect(leaderAndIsr([{}], { ...kraft, brokerEpoch: 6 })[0]).toBe('STALE_BROKER_EPOCH');
  expect(leaderAndIsr([{ isr: [1] }], { ...kraft, type: 2 })).toEqual(['NONE', 'NONE']);
  expect([role(0), role(1)]).toEqual(['leader 1 epoch 0', 'UNKNOWN_TOPIC_OR_PARTITION']);
  expect(folders()).toEqual(['orders-0', expect.stringMatching(/^orders-1\.[0-9a-f]{32}-stray$/)]);
});

test('a newer controller epoch in one request counts for the others', () => {
  expect(updateMetadata({}, { controllerEpoch: 6 })).toBe('NONE');
  expect(leaderAndIsr([{}])[0]).toBe('STALE_CONTROLLER_EPOCH');
  expect(stopReplica([{}])).toEqual(['STALE_CONTROLLER_EPOCH']);
});

test('an equal or older leader epoch is stale, and a foreign topic id is found before it', () => {
  leaderAndIsr([{ leaderEpoch: 4 }]);
  expect(leaderAndIsr([{ leaderEpoch: 4, leader: 2 }])).toEqual(['NONE', 'STALE_CONTROLLER_EPOCH']);
  expect(leaderAndIsr([{ leaderEpoch: 3, leader: 2 }])).toEqual(['NONE', 'STALE_CONTROLLER_EPOCH']);
  expect(leaderAndIsr([{ leaderEpoch: 3 }], {}, 7, OTHER)).toEqual(['NONE', 'INCONSISTENT_TOPIC_ID']);
  expect(role()).toBe('leader 1 epoch 4');
});

test('a partition without a replica here is unknown, also if its number is impossible', () => {
  expect(leaderAndIsr([{ replicas: [2, 3], leader: 2 }, { partitionIndex: -1 }])).toEqual([
    'NONE',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'UNKNOWN_TOPIC_OR_PARTITION',
  ]);
  expect(folders()).toEqual([]);
});

test('a follower of a broker that is not alive keeps its role and gets a log', () => {
  updateMetadata();
  expect(leaderAndIsr([{ leader: 7 }])).toEqual(['NONE', 'NONE']);
  expect([role(), folders(), asked]).toEqual(['leader -1 epoch -1', ['orders-0'], []]);
});

test('an older partition epoch changes nothing and is no error', () => {
  leaderAndIsr([{ partitionEpoch: 7 }]);
  expect(leaderAndIsr([{ leaderEpoch: 2, partitionEpoch: 6 }])).toEqual(['NONE', 'NONE']);
  expect(role()).toBe('leader 1 epoch 0');
});

test('a topic gets its id later, without a new leader epoch', () => {
  const before = leaderAndIsr([{}], {}, 4, ZEROS);
  expect([before, rig.replicas.topicId('orders')]).toEqual([['NONE', 'NONE'], ZEROS]);
  expect(leaderAndIsr([{}])).toEqual(['NONE', 'NONE']);
  expect([rig.replicas.topicId('orders'), rig.replicas.topicName(TOPIC)]).toEqual([TOPIC, 'orders']);
});

test('versions before 2 name the topic with each partition', () => {
  const ungroupedPartitionStates = [{ topicName: 'orders', ...stateOf({}) }];
  expect(ask('LeaderAndIsr', 1, { ungroupedPartitionStates }).partitionErrors).toEqual([
    { topicName: 'orders', partitionIndex: 0, errorCode: 0 },
  ]);
  expect(role()).toBe('leader 1 epoch 0');
});

test('StopReplica keeps the log, or renames its directory', () => {
  updateMetadata();
  leaderAndIsr([{}, { partitionIndex: 1, leader: 2 }]);
  expect(stopReplica([{ partitionIndex: 1 }])).toEqual(['NONE', 'NONE']);
  expect(folders()).toEqual(['orders-0', 'orders-1']);
  expect(stopReplica([{ deletePartition: true }, { partitionIndex: 1, deletePartition: true }])).toEqual([
    'NONE',
    'NONE',
    'NONE',
  ]);
  expect(folders().map((name) => /-delete$/.test(name))).toEqual([true, true]);
  expect(role()).toBe('UNKNOWN_TOPIC_OR_PARTITION');
});

test('StopReplica refuses an older leader epoch, unless the topic is being deleted', () => {
  leaderAndIsr([{ leaderEpoch: 4 }]);
  expect(stopReplica([{ leaderEpoch: 3, deletePartition: true }])).toEqual(['NONE', 'FENCED_LEADER_EPOCH']);
  expect(folders()).toEqual(['orders-0']);
  expect(stopReplica([{ leaderEpoch: -2, deletePartition: true }])).toEqual(['NONE', 'NONE']);
  expect(stopReplica([{ deletePartition: true }])).toEqual(['NONE', 'NONE']); // It is not here any more.
});

test('a late copy of LeaderAndIsr does not create a deleted replica again, and the next topic of the name works', () => {
  leaderAndIsr([{ leaderEpoch: 4 }]);
  stopReplica([{ leaderEpoch: -2, deletePartition: true }]);
  expect(leaderAndIsr([{ leaderEpoch: 4 }])).toEqual(['NONE', 'STALE_CONTROLLER_EPOCH']);
  expect(role()).toBe('UNKNOWN_TOPIC_OR_PARTITION');
  expect(leaderAndIsr([{}], {}, 7, OTHER)).toEqual(['NONE', 'NONE']);
  expect(role()).toBe('leader 1 epoch 0');
});

test.each([
  ['a higher leader epoch', 5, {}],
  ['the next controller', 4, { controllerEpoch: 6 }],
])('%s creates a deleted replica again', (_, leaderEpoch, more) => {
  leaderAndIsr([{ leaderEpoch: 4 }]);
  stopReplica([{ leaderEpoch: 4, deletePartition: true }]);
  expect(leaderAndIsr([{ leaderEpoch }], more)).toEqual(['NONE', 'NONE']);
  expect(role()).toBe(`leader 1 epoch ${leaderEpoch}`);
});

test('a producer that waits for replicas hears that the leader has moved', () => {
  updateMetadata();
  leaderAndIsr([{}]);
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records: batchOf(['a']) }] }];
  const waiting = rig.ask('Produce', 9, { acks: -1, timeoutMs: 15_000, topicData });
  expect(waiting.done).toBeUndefined();
  leaderAndIsr([{ leader: 2, leaderEpoch: 1, partitionEpoch: 1 }]);
  const [partition] = waiting.answer.responses[0]!.partitionResponses;
  expect(errorName(partition!.errorCode)).toBe('NOT_LEADER_OR_FOLLOWER');
});

test('UpdateMetadata replaces the brokers, merges partitions and removes deleted ones', () => {
  updateMetadata({ partitionIndex: 1, leader: 2 });
  updateMetadata({ leader: 3, leaderEpoch: 2 });
  expect([...cache.image.topics.get('orders')!.partitions.keys()]).toEqual([0, 1]);
  expect([cache.controllerId, ...cache.image.brokers.keys()]).toEqual([9, 1, 2, 3]);
  updateMetadata(undefined, { liveBrokers: [], controllerId: -2 });
  expect([cache.controllerId, cache.image.brokers.size, cache.image.topics.size]).toEqual([-1, 0, 1]);
  updateMetadata({ leader: -2 });
  updateMetadata({ partitionIndex: 1, leader: -2 });
  expect([cache.image.topics.size, cache.image.topicsById.size]).toEqual([0, 0]);
});
