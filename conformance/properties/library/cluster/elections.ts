/**
 * The rules that must hold for the partition after every decision of the controller under test: for its
 * leader, its ISR and its epochs. `check` ends the run at a difference, and `advise` lets it go on.
 */
import { isDeepStrictEqual } from 'node:util';
import type { LibraryArgs } from '../../../driver/library/operations.ts';
import type { Comparisons } from '../../../faults/workload/comparisons.ts';
import type { LibraryScenarioContext } from '../library-model.ts';
import { ascending, without } from '../lists.ts';

export type Settings = LibraryArgs<'controller.expireSession'>['config'];
export type Metadata = LibraryArgs<'controller.expireSession'>['state'];
export type Partition = Metadata['partition'];

/** One decision of the controller: the partition before it, and the metadata after it. */
export interface Change {
  readonly settings: Settings;
  readonly before: Partition;
  readonly after: Metadata;
  /** The ISR that the controller had, or has accepted in this decision. */
  readonly isr: readonly number[];
  /** The replicas outside the ISR that are known to have all committed records. */
  readonly eligible: readonly number[];
  readonly lastLeader: number;
  /** The leader recovery state that the controller has accepted in this decision. */
  readonly recoveryState?: 0 | 1;
  readonly mayBeUnclean: boolean;
}

/** The state of a broker in the metadata, or `not registered`. */
export const stateOf = ({ brokers }: Metadata, id: number): string =>
  brokers.find((broker) => broker.id === id)?.state ?? 'not registered';

/** The replicas that can be elected cleanly, in the order of the assignment. */
export function candidatesOf({ before, after, isr, eligible }: Change): number[] {
  const active = after.partition.replicas.filter((id) => stateOf(after, id) === 'UNFENCED');
  const inSync = active.filter((id) => isr.includes(id));
  return inSync.length > 0
    ? inSync
    : active.filter((id) => eligible.includes(id) && before.eligibleLeaderReplicas.includes(id));
}

const hasNewLeader = ({ before, after: { partition } }: Change): boolean =>
  partition.leader >= 0 && partition.leader !== before.leader;

/** Whether the change has elected a leader without a candidate for a clean election. */
export const isUnclean = (change: Change): boolean =>
  hasNewLeader(change) && candidatesOf(change).length === 0;

/** Computes the eligible leader replicas that the partition must have after the change. */
export function eligibleAfter(change: Change): number[] {
  const { settings, before, after, eligible } = change;
  const { isr, replicas } = after.partition;
  if (!settings.keepsEligibleLeaders || isr.length >= settings.minInsyncReplicas || isUnclean(change))
    return [];
  return ascending(without(replicas, isr).filter((id) => before.isr.includes(id) || eligible.includes(id)));
}

/** Checks the leader after a change against the candidates for a clean election. */
function expectLeader({ check, advise }: Comparisons, change: Change): void {
  const { settings, before, after, eligible, lastLeader, mayBeUnclean } = change;
  const { leader, isr } = after.partition;
  const candidates = candidatesOf(change);
  const isNew = hasNewLeader(change);
  if (isNew)
    check('ELE-001', `the state of the elected broker ${leader}`, stateOf(after, leader), 'UNFENCED');
  else if (stateOf(after, leader) === 'CONTROLLED_SHUTDOWN') return;
  if (candidates.length > 0) {
    check.oneOf(
      isNew ? 'ELE-001' : 'ELE-033',
      `the leader, of the candidates ${candidates.join(', ')},`,
      leader,
      candidates,
    );
    if (!candidates.includes(before.leader)) advise('ELE-003', 'the new leader', leader, candidates[0]);
    if (isNew && stateOf(after, before.leader) === 'FENCED')
      check('ISR-010', 'the lost leader in the ISR', isr.includes(before.leader), false);
    return;
  }
  // Without any eligible leader replica, the controller may elect the last leader even if unclean elections
  // are off.
  const isLastResort = settings.keepsEligibleLeaders && eligible.length === 0;
  if (isLastResort && !mayBeUnclean && stateOf(after, lastLeader) === 'UNFENCED')
    advise('ELE-016', 'the leader, without an eligible one,', leader, lastLeader);
  const isAllowed = isNew && (mayBeUnclean || (isLastResort && leader === lastLeader));
  if (isAllowed) check('ELE-032', 'the ISR after an unclean election', isr, [leader]);
  else check('ELE-002', 'the leader, without a replica that has all records,', leader, -1);
}

/**
 * Checks the ISR and the leader recovery state after a change. A controller removes only the replicas of
 * brokers that are not active, and adds only an elected leader.
 */
function expectIsr({ check }: Comparisons, change: Change): void {
  const { before, after, isr } = change;
  const { leader, replicas, leaderRecoveryState } = after.partition;
  const staying = isr.filter((id) => replicas.includes(id) && stateOf(after, id) === 'UNFENCED');
  if (leader < 0 || stateOf(after, leader) !== 'UNFENCED') return;
  check('ISR-008', 'the ISR', after.partition.isr, staying.length > 0 ? staying : [leader]);
  const recoveryState = isUnclean(change) ? 1 : (change.recoveryState ?? before.leaderRecoveryState);
  if (leaderRecoveryState !== recoveryState)
    check('ELE-026', 'the leader recovery state', leaderRecoveryState, recoveryState);
}

/** Returns the partition without its epochs and its reassignment, for comparison. */
function assignmentOf(partition: Partition): object {
  return { ...partition, leaderEpoch: 0, partitionEpoch: 0, addingReplicas: [], removingReplicas: [] };
}

/** Checks how a change has moved the leader epoch and the partition epoch. */
function expectEpochs({ check, advise }: Comparisons, change: Change): void {
  const { before } = change;
  const { partition } = change.after;
  const { leaderEpoch, partitionEpoch } = partition;
  const hasMoved = partition.leader !== before.leader;
  check.atLeast(
    'GUA-023',
    'the leader epoch',
    leaderEpoch,
    before.leaderEpoch + Number(hasNewLeader(change)),
  );
  if (hasMoved || !isDeepStrictEqual(partition.isr, before.isr))
    check.atLeast(
      'FEN-003.3',
      'the partition epoch, with a new leader or ISR,',
      partitionEpoch,
      before.partitionEpoch + 1,
    );
  if (hasMoved) advise('ELE-005', 'the leader epoch', leaderEpoch, before.leaderEpoch + 1);
  else if (partition.replicas.length < before.replicas.length)
    advise.atLeast('RAS-004', 'the leader epoch', leaderEpoch, before.leaderEpoch + 1);
  if (isDeepStrictEqual(assignmentOf(partition), assignmentOf(before)))
    advise(
      'ELE-006',
      'the epochs of an unchanged partition',
      [leaderEpoch, partitionEpoch],
      [before.leaderEpoch, before.partitionEpoch],
    );
}

/** Records which conditions of the requirements this change has exercised. */
function noteConditions({ occurred }: LibraryScenarioContext, change: Change): void {
  const { before, after } = change;
  const { replicas } = after.partition;
  const isElected = hasNewLeader(change);
  const isLeaderLost = stateOf(after, before.leader) === 'FENCED';
  occurred({
    'ELE-004': isLeaderLost && before.isr.length === 1,
    'ELE-029': eligibleAfter(change).length > 0,
    'ELE-033': isLeaderLost && isElected && !isUnclean(change),
    'GUA-023': isElected,
    'ISR-008': !isElected && after.partition.isr.length < change.isr.length,
    'RAS-003': replicas.length < before.replicas.length,
  });
}

/**
 * Checks a change of the partition against all rules: leader, ISR, epochs, reassignment and eligible
 * replicas.
 */
export function expectChange(checks: LibraryScenarioContext, change: Change): void {
  const { settings, before, after, isr, lastLeader } = change;
  const { check, advise } = checks;
  const { partition } = after;
  const isReady = before.addingReplicas.every((id) => isr.includes(id) || partition.isr.includes(id));
  const target = without(before.replicas, before.removingReplicas);
  const hasEnded = isReady && partition.replicas.length === target.length;
  check('RAS-003', 'the replicas', partition.replicas, hasEnded ? target : before.replicas);
  expectLeader(checks, change);
  expectIsr(checks, change);
  expectEpochs(checks, change);
  noteConditions(checks, change);
  const { length } = partition.isr;
  if (!settings.keepsEligibleLeaders) {
    advise.atLeast('ELE-004', 'the size of the ISR', length, 1);
    return;
  }
  advise('ELE-029', 'the eligible leader replicas', partition.eligibleLeaderReplicas, eligibleAfter(change));
  advise(
    'ELE-029',
    'the last known leader',
    partition.lastKnownElr,
    partition.leader < 0 ? [lastLeader] : [],
  );
}
