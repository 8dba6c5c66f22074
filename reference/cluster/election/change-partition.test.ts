/**
 * Goal:   a partition changes as in Apache Kafka 4.3.1, and never gets a leader that may lack acknowledged
 *         records unless that was allowed.
 * Method: the changes that a recorded cluster wrote into its metadata log, one row each; and random
 *         partitions.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { leaderEpoch, partitionEpoch } from '../../core/base/ids.ts';
import type { PartitionImage } from '../metadata/image.ts';
import { changePartition, type ElectionRules, type PartitionTarget } from './change-partition.ts';

type State = Partial<PartitionImage> & Pick<PartitionImage, 'replicas' | 'isr' | 'leader'>;

const partition = (state: State): PartitionImage => ({
  partition: 0,
  leaderEpoch: leaderEpoch(0),
  partitionEpoch: partitionEpoch(0),
  directories: [],
  ...state,
});

const rules = (fit: readonly number[], more: Partial<ElectionRules> = {}): ElectionRules => ({
  kind: 'online',
  isAcceptableLeader: (broker) => fit.includes(broker),
  minIsr: 1,
  keepsEligibleLeaders: true,
  ...more,
});

/** The fields of the record that say something. */
function written(state: State, wanted: PartitionTarget, how: ElectionRules): unknown {
  const change = changePartition(partition(state), wanted, how);
  if (change === undefined) return undefined;
  return Object.fromEntries(Object.entries(change).filter(([, value]) => value !== null && value !== -2));
}

const all = [1, 2, 3];

test.each<[string, State, PartitionTarget, ElectionRules, unknown]>([
  [
    'ELE-001: the leader is lost',
    { replicas: all, isr: all, leader: 1 },
    { isr: [2, 3] },
    rules([2, 3]),
    { isr: [2, 3], leader: 2 },
  ],
  [
    'a follower is lost',
    { replicas: all, isr: all, leader: 1 },
    { isr: [1, 2] },
    rules([1, 2]),
    { isr: [1, 2] },
  ],
  [
    'the last replica in sync is lost',
    { replicas: [1, 2], isr: [1], leader: 1 },
    { isr: [] },
    rules([]),
    { isr: [], leader: -1, eligibleLeaderReplicas: [1], lastKnownElr: [1] },
  ],
  [
    'the ISR falls below the minimum',
    { replicas: all, isr: all, leader: 1 },
    { isr: [1] },
    rules(all, { minIsr: 2 }),
    { isr: [1], eligibleLeaderReplicas: [2, 3] },
  ],
  [
    'the ISR reaches the minimum again',
    { replicas: all, isr: [1], leader: 1, eligibleLeaders: [2, 3] },
    { isr: [1, 3] },
    rules(all, { minIsr: 2 }),
    { isr: [1, 3], eligibleLeaderReplicas: [] },
  ],
  [
    'an eligible leader may have lost records',
    { replicas: [1, 2], isr: [], leader: -1, eligibleLeaders: [1], lastKnownLeaders: [1] },
    { unclean: [1] },
    rules([]),
    { eligibleLeaderReplicas: [] },
  ],
  [
    'the last known leader is back',
    { replicas: [1, 2], isr: [], leader: -1, lastKnownLeaders: [1] },
    {},
    rules([1]),
    { isr: [1], leader: 1, leaderRecoveryState: 1, lastKnownElr: [] },
  ],
  [
    'ELE-002: an administrator wants any leader',
    { replicas: [1, 2], isr: [], leader: -1, eligibleLeaders: [1], lastKnownLeaders: [1] },
    {},
    rules([2], { kind: 'unclean' }),
    { isr: [2], leader: 2, leaderRecoveryState: 1, eligibleLeaderReplicas: [], lastKnownElr: [] },
  ],
  [
    'the ISR grows after an unclean election',
    { replicas: [1, 2], isr: [2], leader: 2, recoveryState: 1 },
    { isr: [1, 2], isRecovered: true },
    rules([1, 2]),
    { isr: [1, 2], leaderRecoveryState: 0 },
  ],
  [
    'RAS-002: a reassignment begins',
    { replicas: [1, 2], isr: [1, 2], leader: 1 },
    { replicas: all, addingReplicas: [3] },
    rules(all),
    { replicas: all, addingReplicas: [3] },
  ],
  [
    'RAS-003: it ends when the new replica is in sync',
    { replicas: all, isr: [1, 2], leader: 1, addingReplicas: [3] },
    { isr: all },
    rules(all),
    { isr: all, addingReplicas: [] },
  ],
  [
    'RAS-004: the leader is removed',
    { replicas: all, isr: all, leader: 1 },
    { removingReplicas: [1] },
    rules(all),
    { replicas: [2, 3], isr: [2, 3], leader: 2 },
  ],
  [
    'RAS-005: a cancelled reassignment raises the leader epoch',
    { replicas: [2, 3, 1], isr: [2, 3], leader: 2, addingReplicas: [1] },
    { replicas: [2, 3], isr: [2, 3], addingReplicas: [] },
    rules(all),
    { replicas: [2, 3], leader: 2, addingReplicas: [] },
  ],
  [
    'ELE-003: the preferred leader takes over',
    { replicas: [2, 1, 3], isr: all, leader: 1 },
    {},
    rules(all, { kind: 'preferred' }),
    { leader: 2 },
  ],
  [
    'ELE-006: nothing is written if nothing changes',
    { replicas: all, isr: all, leader: 1 },
    {},
    rules(all),
    undefined,
  ],
])('%s', (_, state, wanted, how, record) => {
  expect(written(state, wanted, how)).toEqual(record);
});

test('ELE-004: without eligible leaders the last replica stays in the ISR', () => {
  const state = { replicas: [1, 2], isr: [1], leader: 1 };
  const off = rules([2], { keepsEligibleLeaders: false });
  expect(written(state, { isr: [] }, off)).toEqual({ leader: -1 });
});

const brokers = fc.subarray(all);

test('a clean election only takes a fit replica that holds all acknowledged records', async () => {
  await fc.assert(
    fc.property(brokers, brokers, brokers, fc.boolean(), (isr, left, fit, keepsEligibleLeaders) => {
      const leader = isr[0] ?? -1;
      const wanted = { isr: isr.filter((id) => left.includes(id)) };
      const change = changePartition(partition({ replicas: all, isr, leader }), wanted, {
        ...rules(fit),
        keepsEligibleLeaders,
      });
      const next = change?.leader ?? -2;
      if (next === -2 || next === -1) return;
      expect(isr).toContain(next);
      expect(fit).toContain(next);
    }),
  );
});
