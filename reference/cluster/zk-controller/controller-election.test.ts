/**
 * Goal:   there is one controller, whatever happens to ZooKeeper, and malformed znodes do not end it.
 * Method: znodes are edited and sessions end while three brokers run, of which the first is the controller.
 */
import { beforeEach, expect, test } from 'vitest';
import { ZkCluster } from '../../testing/zk-cluster.ts';
import { encodeController } from '../../zookeeper/znodes/controller.ts';
import { writeText } from '../../zookeeper/znodes/json.ts';
import {
  brokerPath,
  CONTROLLER_EPOCH_PATH,
  CONTROLLER_PATH,
  REASSIGN_PATH,
  topicPath,
} from '../../zookeeper/znodes/paths.ts';

let cluster: ZkCluster;
beforeEach(() => {
  cluster = new ZkCluster();
  cluster.start(1, 2, 3);
  cluster.createTopic('orders', [[1, 2, 3]]);
  cluster.events();
});

const epoch = (): string => new TextDecoder().decode(cluster.read(CONTROLLER_EPOCH_PATH));
const leaders = (): number[] =>
  [...cluster.members.values()].filter(({ controller }) => controller.isActive).map(({ id }) => id);

test('a controller whose session has expired follows the new one', () => {
  cluster.expire(1);
  expect(leaders()).toHaveLength(1);
  expect(leaders()).not.toEqual([1]);
  expect(epoch()).toBe('2');
  expect(cluster.state('orders', 0)).toMatchObject({ leader: 2, isr: [2, 3] });
});

test.each([
  ['names another broker', encodeController(2, new ZkCluster().now.wallMs)],
  ['is malformed', writeText('{')],
])('while /controller %s nobody leads; without it a controller is elected', (_, data) => {
  cluster.write(CONTROLLER_PATH, data);
  expect(leaders()).toEqual([]);
  cluster.remove(CONTROLLER_PATH);
  expect(leaders()).toHaveLength(1);
  expect(epoch()).toBe('2');
});

test('a controller that finds another epoch changes nothing until an election', () => {
  cluster.write(CONTROLLER_EPOCH_PATH, writeText('7'));
  cluster.createTopic('new', [[1, 2]]);
  const written = cluster.events().filter((event) => event.includes('[epoch 1]') && !event.includes('==>'));
  expect(written).toEqual([]);
  cluster.remove(CONTROLLER_PATH);
  expect(leaders()).toHaveLength(1);
  expect(cluster.state('new', 0)).toMatchObject({ leader: 1, controllerEpoch: 8 });
});

test('malformed registrations and topics do not affect the others', () => {
  cluster.write(brokerPath(9), writeText('{'));
  cluster.write(topicPath('bad'), writeText('[]'));
  cluster.write(REASSIGN_PATH, writeText('{"partitions":1}'));
  cluster.start(4);
  cluster.createTopic('good', [[4]]);
  expect(cluster.state('good', 0)).toMatchObject({ leader: 4 });
  cluster.createTopic('bad', [[3]]);
  expect(cluster.state('bad', 0)).toMatchObject({ leader: 3 });
  expect(leaders()).toEqual([1]);
  expect(epoch()).toBe('1');
});

test('a broker that has registered again between two looks gets everything again', () => {
  const { client } = cluster.members.get(3)!;
  const path = brokerPath(3);
  const data = cluster.read(path)!;
  const again = [
    { op: 'delete', path, version: -1 } as const,
    { op: 'create', path, data, mode: 'ephemeral' } as const,
  ];
  client.ask({ op: 'multi', operations: again }, () => undefined);
  cluster.settle();
  const sent = cluster.events().filter((event) => /^1 -> [12,]*3 /.test(event));
  expect(sent.map((event) => event.split(' ')[3])).toEqual([
    'UpdateMetadata',
    'LeaderAndIsr',
    'UpdateMetadata',
  ]);
  expect(cluster.state('orders', 0)).toMatchObject({ leader: 1, leaderEpoch: 1, isr: [1, 2] });
});

test('a lost broker costs reads of its own partitions, and requests by brokers and not by partitions', () => {
  const replicas = Array.from({ length: 200 }, () => [1, 2]);
  cluster.createTopic('large', replicas);
  cluster.createTopic('small', [[3, 1]]);
  const lose = (id: number): { readonly reads: number; readonly requests: number } => {
    let reads = 0;
    let requests = 0;
    cluster.asked = (_, { op, path = '' }: { op: string; path?: string }) => {
      if (op === 'getData' && path.endsWith('/state')) reads++;
    };
    const { received } = cluster.brokers;
    cluster.brokers.received = (...request) => {
      requests++;
      received(...request);
    };
    cluster.kill(id);
    cluster.brokers.received = received;
    return { reads, requests };
  };
  // `orders` and `small`: one read to elect, one for each ISR. Two batches go to two brokers, but only 1
  // holds `small`.
  expect(lose(3)).toEqual({ reads: 3, requests: 7 });
  expect(lose(2)).toEqual({ reads: 201, requests: 2 });
});
