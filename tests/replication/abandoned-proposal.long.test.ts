/** Runs the counterexample of `ktck model abandoned-proposal` on the simulated reference. */
import { expect, test } from 'vitest';
import { startSimulated } from '../../reference/hosts/sim/start-simulated.ts';
import { createTopic, produce, shown } from '../../reference/testing/sim-client.ts';
import { apiKeys } from '../../spec/protocol/api-keys.ts';

const [leader, follower, controller] = [1, 2, 3];
const config = {
  'replica.lag.time.max.ms': '500',
  'broker.session.timeout.ms': '1500',
  'broker.heartbeat.interval.ms': '300',
};

test('the first copy of a refused proposal does not add a follower that lacks a record', () => {
  const cluster = startSimulated({ brokers: 2, controllers: 1 }, { seed: 1, config });
  const setLink = (from, to, state = {}) => cluster.setLink(from, to, { isCut: false, delayMs: 0, ...state });
  createTopic(cluster, leader, 'orders', [leader, follower]);
  setLink(follower, controller, { isCut: true });
  cluster.advance(3_000);

  const hold = { api: apiKeys.AlterPartition, isSingle: true, connections: new Set() };
  setLink(leader, controller, { holds: [hold] });
  setLink(follower, controller);
  cluster.advance(2_000);
  expect(hold.connections.size).toBe(1);

  // The follower is fenced when the second copy arrives.
  setLink(follower, controller, { isCut: true });
  setLink(leader, follower, { isCut: true });
  cluster.advance(6_000);
  expect(produce(cluster, leader, 'orders', 'alone')).toEqual([0, 0]);

  setLink(follower, controller);
  cluster.advance(2_000);
  setLink(leader, controller);
  for (let step = 0; step < 20; step++) {
    cluster.advance(5);
    expect(shown(cluster, leader, 'orders')).toMatchObject({ isrNodes: [leader] });
  }
});
