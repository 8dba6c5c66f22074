/** The rules of the argument as switches, and the form of the actions that obey them. */
import type { Bounds, State } from './state.ts';

/** The rules of the reference. `variants.ts` says what happens without each. */
export const referenceRules = {
  acknowledgesOnlyCommitted: true,
  servesOnlyCommitted: true,
  waitsForLeavingFollower: true,
  waitsForJoiningFollower: true,
  checksLeaderEpoch: true,
  checksSender: true,
  checksPartitionEpoch: true,
  refusesAbandonedCopies: true,
  stopsBelowMinimum: true,
  clearsEligibleAtMinimum: true,
  clearsEligibleWithNewMinimum: true,
  sharesMinimum: true,
  takesIsrFromMetadata: true,
  appliesMinimumNoLater: true,
  appliesMinimumNoEarlier: true,
  joinsAtHighWatermark: true,
  joinsAtEpochStart: true,
  checksBrokerEpoch: true,
  electsFromLists: true,
  registersBeforeLeading: true,
  removesCrashedBroker: true,
  leaderKeepsLog: true,
  followerKeepsLog: true,
  truncatesDivergence: true,
  checksFetchEpoch: true,
  ignoresLateFetch: true,
  /** Only for availability: a partition without a leader keeps a candidate when the minimum changes. */
  keepsCandidatesWithoutLeader: true,
  /** A remedy that the reference does not use. */
  raisesEpochWithNewMinimum: false,
};

export type Rules = Readonly<typeof referenceRules>;

export interface Setup extends Bounds {
  readonly rules: Rules;
}

/** Emits each state that one kind of event can lead to, with the brokers that take part. */
export type Action = (state: State, emit: (next: State, ...by: number[]) => void, setup: Setup) => void;
