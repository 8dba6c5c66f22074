/**
 * Goal:   three brokers and a controller find each other, elect leaders when one of them is lost, and agree
 *         again.
 * Method: the whole cluster in the simulator, seen by a client; first one scenario at a time, then random
 *         faults as data.
 */
import { expect, test } from 'vitest';
import { ask, createTopic, produce, shown } from '../../testing/sim-client.ts';
import { simulated, startSimulated } from './start-simulated.ts';

const BROKERS = [1, 2, 3];
const CONTROLLER = 4;
/** `broker.session.timeout.ms` */
const SESSION_MS = 9_000;

const healthy = { errorCode: 0, leaderId: 1, leaderEpoch: 0, isrNodes: [1, 2, 3], offlineReplicas: [] };

test('every broker shows a topic that one of them was asked for', () => {
  const cluster = startSimulated({ brokers: 3, controllers: 1 }, { seed: 1 });
  expect(createTopic(cluster, 2, 't', BROKERS)).toBe(0);
  cluster.advance(100);
  for (const node of BROKERS) expect(shown(cluster, node, 't')).toEqual(healthy);
  const brokers = ask(cluster, 3, 'Metadata', 12, { topics: [] })?.brokers.map(({ nodeId }) => nodeId);
  expect(brokers?.sort()).toEqual(BROKERS);
});

test('a record with acks=all is on every replica, and survives the leader', () => {
  const cluster = startSimulated({ brokers: 3, controllers: 1 }, { seed: 8 });
  createTopic(cluster, 1, 't', BROKERS);
  cluster.advance(100);
  expect(produce(cluster, 1, 't', 'a')).toEqual([0, 0]);
  for (const [at, leader] of [1, 2].entries()) {
    cluster.stopNode(leader, at === 0 ? 'clean' : 'kill');
    cluster.advance(SESSION_MS + 1_000);
    expect(produce(cluster, leader + 1, 't', 'b')).toEqual([0, at + 1]);
  }
});

test('a killed leader is fenced when its session ends, and returns as a follower', () => {
  const cluster = startSimulated({ brokers: 3, controllers: 1 }, { seed: 2 });
  createTopic(cluster, 1, 't', BROKERS);
  cluster.stopNode(1, 'kill');
  cluster.advance(SESSION_MS - 3_000);
  expect(shown(cluster, 2, 't')).toEqual(healthy);
  cluster.advance(4_000);
  const moved = { errorCode: 0, leaderId: 2, leaderEpoch: 1, isrNodes: [2, 3], offlineReplicas: [1] };
  expect(shown(cluster, 2, 't')).toEqual(moved);
  cluster.startNode(1, {});
  cluster.awaitRunning(1);
  cluster.advance(100);
  expect(shown(cluster, 1, 't')).toMatchObject({ leaderId: 2, offlineReplicas: [] });
});

test('a leader that stops in good order hands over first, and can start again at once', () => {
  const cluster = startSimulated({ brokers: 3, controllers: 1 }, { seed: 3 });
  createTopic(cluster, 1, 't', BROKERS);
  const before = cluster.now().monotonicMs;
  cluster.stopNode(1, 'clean');
  expect(shown(cluster, 3, 't')).toMatchObject({ leaderId: 2, leaderEpoch: 1, isrNodes: [2, 3] });
  cluster.startNode(1, {});
  cluster.awaitRunning(1);
  expect(cluster.now().monotonicMs - before).toBeLessThan(1_000);
});

test('the last replica in sync is waited for, and leads again', () => {
  const cluster = startSimulated({ brokers: 3, controllers: 1 }, { seed: 4 });
  createTopic(cluster, 1, 't', [3]);
  cluster.stopNode(3, 'kill');
  cluster.advance(SESSION_MS + 1_000);
  expect(shown(cluster, 1, 't')).toEqual({
    errorCode: 5,
    leaderId: -1,
    leaderEpoch: 1,
    isrNodes: [],
    offlineReplicas: [3],
  });
  cluster.startNode(3, {});
  cluster.awaitRunning(3);
  cluster.advance(100);
  expect(shown(cluster, 1, 't')).toMatchObject({ errorCode: 0, leaderId: 3, leaderEpoch: 2, isrNodes: [3] });
});

test('brokers serve on without the controller, and follow it when it is back', () => {
  const cluster = startSimulated({ brokers: 3, controllers: 1 }, { seed: 5 });
  createTopic(cluster, 1, 't', BROKERS);
  cluster.advance(1_000); // The other brokers learn of it.
  cluster.stopNode(CONTROLLER, 'kill');
  cluster.advance(2 * SESSION_MS);
  expect(shown(cluster, 2, 't')).toEqual(healthy);
  cluster.startNode(CONTROLLER, {});
  cluster.advance(2_000);
  expect(createTopic(cluster, 2, 'u', BROKERS)).toBe(0);
  cluster.advance(100);
  expect(shown(cluster, 3, 't')).toEqual(healthy);
  expect(shown(cluster, 3, 'u')).toEqual(healthy);
});

test("REG-012: a broker of the cluster does not start alone on its copy of the controller's log", () => {
  const { disk } = startSimulated({ brokers: 3, controllers: 1 }, { seed: 6 }).node(1);
  disk.kill();
  const alone = simulated({ brokers: 1 }, { seed: 7 });
  alone.addNode(1, disk);
  expect(alone.startNode(1, {})).toContain('belongs to a quorum of the voters 4');
});
