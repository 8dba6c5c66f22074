/**
 * How the leader of a partition asks the controller for another set of in-sync replicas (AlterPartition).
 *
 * Shape   `propose` returns at once; the answer reaches `ReplicaManager.isrAnswered` in a later turn. A
 *         request that is lost is sent again by the implementation, until there is an answer.
 * Errors  Kafka's error codes, in the answer.
 * Source  KIP-497, KIP-903
 */
import type { Now } from '../../core/base/actor.ts';

/** The state that the leader proposes, and the one it knows. */
export interface IsrProposal {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  /** Each replica with the broker epoch of its last Fetch; −1 if it never fetched from this leader. */
  readonly isr: readonly { readonly brokerId: number; readonly brokerEpoch: number }[];
  /** 0 is RECOVERED. */
  readonly recoveryState: 0;
}

/** The state of the partition after the change, if the error code is 0. */
export interface IsrAnswer {
  readonly errorCode: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  readonly partitionEpoch: number;
}

export interface IsrPort {
  propose(proposal: IsrProposal, now: Now): void;
}
