/**
 * Goal:   a cluster in ZooKeeper mode refuses what ZooKeeper cannot store, and works with an old protocol
 *         version.
 * Method: brokers and ZooKeeper in the simulator.
 */
import { expect, test } from 'vitest';
import { startSimulated } from '../../hosts/sim/start-simulated.ts';
import { alterSettings } from '../../testing/sim-admin.ts';
import { ask, createTopic, shown } from '../../testing/sim-client.ts';

test('too many partitions and too large settings are refused, and the next request is served', () => {
  const cluster = startSimulated({ brokers: 1, hasZooKeeper: true }, { seed: 1 });
  cluster.advance(1_000);
  for (const [numPartitions, validateOnly] of [
    [2 ** 31 - 1, true],
    [100_000, false],
  ] as const) {
    const topics = [{ name: 'large', numPartitions, replicationFactor: 1 }];
    expect(ask(cluster, 1, 'CreateTopics', 7, { topics, validateOnly })?.topics[0]?.errorCode).toBe(44);
  }
  expect(createTopic(cluster, 1, 't', [1])).toBe(0);
  const grown = ask(cluster, 1, 'CreatePartitions', 3, {
    topics: [{ name: 't', count: 2 ** 31 - 1, assignments: null }],
  });
  expect(grown?.results[0]?.errorCode).toBe(44);
  const settings = Array.from({ length: 40 }, (_, at) => [`plug.in.${at}`, 'x'.repeat(30_000)]);
  expect(alterSettings(cluster, 1, { broker: 1 }, Object.fromEntries(settings))).toBe(40);
  expect(createTopic(cluster, 1, 'next', [1])).toBe(0);
});

test.each(['2.6', '2.7', ' 2.8 '])(
  'a follower joins the ISR again with inter.broker.protocol.version=%s',
  (version) => {
    const config = { 'inter.broker.protocol.version': version };
    const cluster = startSimulated({ brokers: 2, hasZooKeeper: true }, { seed: 1, config });
    cluster.advance(1_000);
    const controller = ask(cluster, 1, 'Metadata', 12, { topics: [] })!.controllerId;
    for (const name of ['t', 'u']) createTopic(cluster, controller, name, [1, 2]);
    cluster.stopNode(2, 'clean');
    cluster.startNode(2, config);
    cluster.advance(10_000);
    for (const name of ['t', 'u']) expect(shown(cluster, 1, name)).toMatchObject({ isrNodes: [1, 2] });
  },
);
