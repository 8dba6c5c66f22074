/**
 * `kraft.version` from 0 to 1: the leader puts the static voters into the log, where they can be changed from
 * then on (KIP-853).
 *
 * Shape   pure functions. Followers tell their leader once per epoch where they listen and which versions
 *         they support.
 * Errors  an upgrade that is not possible returns an error message.
 * Source  kafka@2629aaf:raft/src/main/java/org/apache/kafka/raft/LeaderState.java#maybeAppendUpgradedKRaftVersion
 */
import { ZERO_UUID } from '../../core/base/ids.ts';
import type { ControlRecord } from './control-batch.ts';
import type { Voter, VoterSet } from './voter-set.ts';

/** The name of the feature. */
export const KRAFT_VERSION = 'kraft.version';

/**
 * The static voters with the details that each has reported, or the reason why they cannot be written to the
 * log.
 */
export function completeVoters(voters: VoterSet, introduced: ReadonlyMap<number, Voter>): VoterSet | string {
  const whole = voters.ids.reduce((set, id) => {
    const known = introduced.get(id);
    return known === undefined ? set : set.with(known);
  }, voters);
  const isWhole = whole.voters.every(({ directoryId }) => directoryId !== ZERO_UUID);
  return isWhole
    ? whole
    : `Invalid upgrade of ${KRAFT_VERSION} to 1 because not all of the voters support it`;
}

/** The control records that set kraft.version to 1, and put the voters into the log. @requirement QUO-069 */
export const upgradeRecords = (voters: VoterSet): readonly ControlRecord[] => [
  { type: 'KRAFT_VERSION', value: { version: 0, kRaftVersion: 1 } },
  { type: 'KRAFT_VOTERS', value: voters.toRecord() },
];
