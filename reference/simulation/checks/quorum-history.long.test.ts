/**
 * Goal: voters elect one leader, and elect another when they lose it. Method: single scenarios in the
 * simulator.
 */
import { expect, test } from 'vitest';
import { simQuorum } from '../../hosts/sim/sim-quorum.ts';
import { QuorumHistory } from './quorum-history.ts';

const leaderOf = (history: QuorumHistory, ids: readonly number[]): number | undefined =>
  ids.find((id) => history.node(id)?.isLeaderAnnounced);

test.each([1, 3, 5])('%i voters elect a leader, and all learn what it commits', (voters) => {
  const history = new QuorumHistory();
  const cluster = simQuorum({ voters, seed: 1, watch: history });
  cluster.advance(6_000);
  const ids = Array.from({ length: voters }, (_, at) => at + 1);
  expect(leaderOf(history, ids)).toBeDefined();
  expect(history.counts.committed).toBeGreaterThan(20);
  cluster.advance(1_000);
  for (const id of ids) {
    expect(cluster.alive(id)).toEqual({ alive: true });
    expect(history.node(id)?.highWatermark).toBeGreaterThan(history.counts.committed - 3);
  }
  expect(history.violations).toEqual([]);
});
