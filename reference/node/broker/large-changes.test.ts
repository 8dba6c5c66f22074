/**
 * Goal:   a broker opens the logs of a large topic over many turns, and serves its clients in between.
 * Method: simulated clusters; the directories of broker 1 are counted after each virtual millisecond.
 */
import { expect, test } from 'vitest';
import { PARTITIONS_PER_TURN } from '../../cluster/metadata/delta.ts';
import { encodeRequest } from '../../core/protocol/headers.ts';
import { SIM_LOG_DIRECTORY, startSimulated } from '../../hosts/sim/start-simulated.ts';
import { ask, createTopic, produce } from '../../testing/sim-client.ts';

const PARTITIONS = 4 * PARTITIONS_PER_TURN + 1;
const config = { 'log.index.size.max.bytes': '4096' };
const LAYOUTS = {
  'one node': { brokers: 1 },
  'a controller of its own': { brokers: 2, controllers: 1 },
  ZooKeeper: { brokers: 1, hasZooKeeper: true },
};

const logsOfLarge = (sim): number =>
  sim
    .node(1)
    .disk.list(SIM_LOG_DIRECTORY)
    .filter(({ name }) => /^large-\d+$/.test(name)).length;

test.each(Object.keys(LAYOUTS))('%s: a large topic is opened and deleted in slices', (name) => {
  const sim = startSimulated(LAYOUTS[name], { seed: 1, config });
  sim.advance(500);
  createTopic(sim, 1, 'small', [1]);
  sim.advance(500);
  const count = (): number => logsOfLarge(sim);
  /** The largest change of the count in one millisecond. */
  const largestStep = (api, version: number, body: object, wanted: number): number => {
    sim.send(
      sim.open(1),
      encodeRequest(api, version, { correlationId: 1, clientId: '' }, { ...body, timeoutMs: 9_000 }),
    );
    let largest = 0;
    for (let ms = 0; ms < 5_000 && count() !== wanted; ms++) {
      const before = count();
      sim.advance(1);
      largest = Math.max(largest, Math.abs(count() - before));
    }
    expect(count()).toBe(wanted);
    return largest;
  };
  const assignments = Array.from({ length: PARTITIONS }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: [1],
  }));
  const topics = [{ name: 'large', numPartitions: -1, replicationFactor: -1, assignments }];
  // One millisecond can have the turn that begins the work, and the next one.
  expect(largestStep('CreateTopics', 7, { topics }, PARTITIONS)).toBeLessThanOrEqual(2 * PARTITIONS_PER_TURN);
  sim.advance(100);
  expect(produce(sim, 1, 'large', 'a')).toEqual([0, 0]);
  expect(largestStep('DeleteTopics', 5, { topicNames: ['large'] }, 0)).toBeLessThanOrEqual(
    2 * PARTITIONS_PER_TURN,
  );
  expect(produce(sim, 1, 'small', 'a')).toEqual([0, 0]);
});

test('a node that is alone answers CreateTopics when all logs are open', () => {
  const sim = startSimulated({ brokers: 1 }, { seed: 1, config });
  sim.advance(500);
  ask(sim, 1, 'CreateTopics', 7, {
    topics: [{ name: 'large', numPartitions: PARTITIONS, replicationFactor: 1 }],
    timeoutMs: 9_000,
  });
  expect(logsOfLarge(sim)).toBe(PARTITIONS);
});

test('a topic that is deleted and created again while its logs are deleted has all its new logs', () => {
  const sim = startSimulated({ brokers: 2, controllers: 1 }, { seed: 1, config });
  sim.advance(500);
  const create = () =>
    ask(sim, 1, 'CreateTopics', 7, {
      topics: [{ name: 'large', numPartitions: PARTITIONS, replicationFactor: 2 }],
      timeoutMs: 9_000,
    });
  create();
  sim.advance(200);
  ask(sim, 1, 'DeleteTopics', 5, { topicNames: ['large'], timeoutMs: 9_000 });
  expect(create()?.topics[0]?.errorCode).toBe(0);
  sim.advance(200);
  expect(logsOfLarge(sim)).toBe(PARTITIONS);
  expect(
    sim
      .node(1)
      .disk.list(SIM_LOG_DIRECTORY)
      .filter(({ name }) => name.endsWith('-stray')),
  ).toEqual([]);
});
