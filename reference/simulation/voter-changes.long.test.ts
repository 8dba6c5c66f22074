/**
 * Goal: voters are added and removed while the quorum works. Method: requests to controllers in the
 * simulator.
 */
import { expect, test } from 'vitest';
import { errorCodes } from '../../spec/protocol/errors.ts';
import type { SimCluster } from '../hosts/sim/sim-cluster.ts';
import { SIM_HOST, simPort } from '../hosts/sim/sim-node.ts';
import { simQuorum } from '../hosts/sim/sim-quorum.ts';
import { ask } from '../testing/sim-client.ts';
import { QuorumHistory } from './checks/quorum-history.ts';

const directoryOf = (id: number): string => `${id}`.padStart(32, 'd');

function started(): { cluster: SimCluster; history: QuorumHistory; leader: () => number } {
  const history = new QuorumHistory();
  const cluster = simQuorum({ voters: 3, observers: 1, seed: 4, watch: history });
  cluster.advance(4_000);
  const leader = (): number => [1, 2, 3, 4].find((id) => history.node(id)?.isLeaderAnnounced) ?? -1;
  return { cluster, history, leader };
}

const add = (cluster: SimCluster, to: number, voterId: number) =>
  ask(cluster, to, 'AddRaftVoter', 1, {
    clusterId: null,
    timeoutMs: 5_000,
    voterId,
    voterDirectoryId: directoryOf(voterId),
    listeners: [{ name: 'CONTROLLER', host: SIM_HOST, port: simPort(voterId) }],
    ackWhenCommitted: true,
  })?.errorCode;

const remove = (cluster: SimCluster, to: number, voterId: number) =>
  ask(cluster, to, 'RemoveRaftVoter', 0, {
    clusterId: null,
    voterId,
    voterDirectoryId: directoryOf(voterId),
  })?.errorCode;

test('a controller becomes a voter, and the leader can be removed', () => {
  const { cluster, history, leader } = started();
  const first = leader();
  expect(add(cluster, first, 4)).toBe(errorCodes.NONE);
  expect(add(cluster, first, 4)).toBe(errorCodes.DUPLICATE_VOTER);
  cluster.advance(200);
  expect(history.node(4)?.election.role.name).toBe('Follower');
  expect(remove(cluster, first, first)).toBe(errorCodes.NONE);
  cluster.advance(5_000);
  expect(leader()).not.toBe(first);
  expect(history.node(leader())?.voters.ids).toEqual([1, 2, 3, 4].filter((id) => id !== first));
  expect(history.node(first)?.election.role.name).toBe('Observer');
  const { committed } = history.counts;
  cluster.advance(1_000);
  expect(history.counts.committed).toBeGreaterThan(committed);
  expect(history.violations).toEqual([]);
});

test('a change that cannot be made is refused', () => {
  const { cluster, leader } = started();
  const other = leader() === 1 ? 2 : 1;
  expect(add(cluster, other, 4)).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER);
  expect(remove(cluster, leader(), 4)).toBe(errorCodes.VOTER_NOT_FOUND);
  expect(add(cluster, leader(), 5)).toBe(errorCodes.REQUEST_TIMED_OUT);
});
