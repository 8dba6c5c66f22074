/**
 * Goal:   an internal topic gets all its replicas, also if a client needs it in the first moment of a
 *         cluster.
 * Method: three brokers in the simulator. The first one is asked as soon as it serves.
 */
import { expect, test } from 'vitest';
import { ask, shown } from '../../testing/sim-client.ts';
import { clusterLayout } from '../cluster-layout.ts';
import { simulated } from './start-simulated.ts';

const SIZE = { brokers: 3, controllers: 1 };

test.each([1, 2, 3, 4, 5, 6])('the state of transactions has three replicas in sync (seed %i)', (seed) => {
  const cluster = simulated(SIZE, { seed });
  for (const id of clusterLayout(SIZE).servers.toReversed())
    cluster.startNode(id, { 'transaction.state.log.num.partitions': '1' });
  cluster.awaitRunning(1);
  ask(cluster, 1, 'FindCoordinator', 3, { key: 'first', keyType: 1 });
  cluster.advance(2_000);
  expect(shown(cluster, 1, '__transaction_state').isrNodes).toHaveLength(3);
});
