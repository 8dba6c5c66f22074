/**
 * Goal:   in ZooKeeper mode a log has the settings of its topic, and none of a deleted topic of that name.
 * Method: three brokers and ZooKeeper in the simulator; broker 3 has no replica.
 */
import { expect, test } from 'vitest';
import { startSimulated } from '../../hosts/sim/start-simulated.ts';
import { createTopicWith, deleteTopic, describedSetting } from '../../testing/sim-admin.ts';
import { ask, produce, readAll } from '../../testing/sim-client.ts';

const config = { 'log.retention.check.interval.ms': '1000', 'log.initial.task.delay.ms': '500' };

test.each([
  [{ 'retention.ms': '-1' }, '-1'],
  [{}, '604800000'],
])('a topic that is created again with %o keeps its records', (settings, retentionMs) => {
  const cluster = startSimulated({ brokers: 3, hasZooKeeper: true }, { seed: 1, config });
  cluster.advance(1_000);
  const controller = ask(cluster, 1, 'Metadata', 12, { topics: [] })!.controllerId;
  expect(createTopicWith(cluster, controller, 't', [1, 2], { 'retention.ms': '1000' })).toBe(0);
  expect(deleteTopic(cluster, controller, 't')).toBe(0);
  cluster.advance(500);
  expect(createTopicWith(cluster, controller, 't', [1, 2], settings)).toBe(0);
  cluster.advance(500);
  expect(produce(cluster, 1, 't', 'a')).toEqual([0, 0]);
  cluster.advance(6_000);
  expect(readAll(cluster, 1, 't')).toEqual(['a']);
  for (const node of [1, 2, 3])
    expect(describedSetting(cluster, node, { topic: 't' }, 'retention.ms')).toBe(retentionMs);
});
