/**
 * The state of one partition in KRaft mode, with everything that docs/why-no-record-is-lost.md argues about.
 *
 * Shape   brokers are numbered from 0, and each has one replica. A log is the list of the leader epochs of
 *         its records: an offset and an epoch identify a record.
 */
import { has, none, type ReplicaSet, setOf } from '../replication/state.ts';

/** Limits that keep the number of states finite. */
export interface Bounds {
  readonly replicas: number;
  /** The records that all leaders together append. */
  readonly records: number;
  /** The decisions of the controller: elections, registrations, changes of the ISR and of the minimum. */
  readonly changes: number;
  readonly crashes: number;
}

export type Log = readonly number[];

/** The metadata of the partition at one moment. */
export interface Metadata {
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly isr: ReplicaSet;
  /** The effective minimum. */
  readonly minIsr: number;
}

/** An AlterPartition request on its way to the controller. */
export interface Proposal {
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly isr: ReplicaSet;
  /** The follower that it adds, or `none`. */
  readonly joiner: number;
  /** The broker epoch with which that follower has fetched. */
  readonly joinerEpoch: number;
}

export interface Broker {
  readonly log: Log;
  /** Only a leader advances it. This is the worst case, in which no follower learns it in time. */
  readonly highWatermark: number;
  readonly brokerEpoch: number;
  readonly view: Metadata;
  /** The later states of the metadata in which it leads. They have not reached it yet. */
  readonly unread: readonly Metadata[];
  /** At a leader: the fetch offset of each follower, or 0 if that is not above the high watermark. */
  readonly positions: readonly number[];
  /** At a leader: the ISR of its open proposal; empty if it has none. */
  readonly proposed: ReplicaSet;
  /** At a leader that applies responses: the response that accepts its proposal is on its way. */
  readonly isAccepted: boolean;
  /** At a follower that applies late responses: the former leader epoch of its open Fetch, or `none`. */
  readonly lateFetchEpoch: number;
}

export interface State {
  readonly controller: Metadata;
  readonly eligible: ReplicaSet;
  readonly brokers: readonly Broker[];
  /** They can arrive in any order, several times or never. */
  readonly proposals: readonly Proposal[];
  /** The records that were committed, acknowledged or read. */
  readonly promised: Log;
  /** Two different records were promised at one offset. */
  readonly hasConflict: boolean;
  /** The counts that `Bounds` limits. */
  readonly records: number;
  readonly changes: number;
}

/** A leader makes no proposal while so many are on their way that the controller could still accept. */
export const mostProposals = 2;

export const noReplicas: ReplicaSet = setOf([]);
export const noMetadata: Metadata = {
  leader: none,
  leaderEpoch: 0,
  partitionEpoch: 0,
  isr: noReplicas,
  minIsr: 0,
};

/** Reduces the metadata to what this broker acts on: a follower needs only the leader and its epoch. */
export function viewFor(id: number, metadata: Metadata): Metadata {
  const { leader, leaderEpoch } = metadata;
  return leader === id ? metadata : { leader, leaderEpoch, partitionEpoch: 0, isr: noReplicas, minIsr: 0 };
}

export const emptyBroker = (replicas: number): Broker => ({
  log: [],
  highWatermark: 0,
  brokerEpoch: 0,
  view: noMetadata,
  unread: [],
  positions: new Array<number>(replicas).fill(0),
  proposed: noReplicas,
  isAccepted: false,
  lateFetchEpoch: none,
});

/** The state before the partition exists. */
export const initialState = ({ replicas }: Bounds): State => ({
  controller: noMetadata,
  eligible: noReplicas,
  brokers: Array.from({ length: replicas }, () => emptyBroker(replicas)),
  proposals: [],
  promised: [],
  hasConflict: false,
  records: 0,
  changes: 0,
});

export const withBroker = (state: State, id: number, broker: Broker): State => ({
  ...state,
  brokers: state.brokers.with(id, broker),
});

export const truncated = (broker: Broker, length: number): Broker => ({
  ...broker,
  log: broker.log.slice(0, length),
  highWatermark: Math.min(broker.highWatermark, length),
  lateFetchEpoch: none,
});

/** The number of records with which both logs begin. */
export function commonLength(one: Log, other: Log): number {
  let length = 0;
  while (length < one.length && one[length] === other[length]) length++;
  return length;
}

export const canBeElected = ({ controller, eligible }: State, id: number): boolean =>
  has(controller.isr, id) || has(eligible, id);

const hasPromisedRecords = ({ promised, brokers }: State, id: number): boolean =>
  commonLength(promised, brokers[id]!.log) === promised.length;

export const invariants = {
  /** Every replica that can be elected has every committed record. */
  CompleteCandidates: (state: State): boolean =>
    !state.hasConflict &&
    state.brokers.every((_, id) => !canBeElected(state, id) || hasPromisedRecords(state, id)),
  /** The leader has them. Otherwise they are lost, because its followers truncate to its log. */
  CompleteLeader: (state: State): boolean => {
    const { leader } = state.controller;
    return leader === none || hasPromisedRecords(state, leader);
  },
};
