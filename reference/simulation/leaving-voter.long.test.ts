/**
 * Goal: a voter that is about to stop does not become the leader again. Method: the quorum in the simulator;
 * the process goes on.
 */
import { expect, test } from 'vitest';
import { simQuorum } from '../hosts/sim/sim-quorum.ts';
import { QuorumHistory } from './checks/quorum-history.ts';

test.each([1, 3])('the leader of %i voters leaves and stands for no further election', (voters) => {
  const history = new QuorumHistory();
  const cluster = simQuorum({ voters, seed: 1, watch: history });
  cluster.advance(3_000);
  const leader = history.node(1)!.leaderId!;
  const { leaders } = history.counts;
  cluster.node(leader).stops(cluster.now());
  cluster.advance(5_000);
  expect(cluster.alive(leader)).toEqual({ alive: true });
  expect(history.node(leader)!.hasLeft).toBe(true);
  expect(history.counts.leaders).toBe(voters === 1 ? leaders : leaders + 1);
});
