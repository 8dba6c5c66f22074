/** The options and the result of a soak. */

import type { Profile } from '../../spec/requirements/define.ts';
import type { Cluster } from '../driver/subject/cluster.ts';
import type { Operation } from '../judging/history/operations.ts';
import type { FaultsByKind } from '../judging/timeline/fault-counts.ts';
import type { Timeline } from '../judging/timeline/timeline.ts';
import type { FinalRead } from '../judging/verdict/soak-outcome.ts';
import type { Baseline } from '../reports/baseline/baseline.ts';
import type { FaultCounts } from './fault-plan.ts';
import type { ScriptedFault } from './scripted-faults.ts';

/** One load on a cluster that runs. */
export interface LoadOptions {
  /** The topics stay, because the user will look at the nodes. */
  readonly isDebugged?: boolean;
  /** By default `protocol`. */
  readonly profiles?: readonly Profile[];
  /** The failures that it has recorded do not count, unless they harm acknowledged data. */
  readonly baseline?: Baseline | undefined;
  /** The most rounds of quick faults before the load; by default none. */
  readonly rounds?: number;
  readonly kills: number;
  /** After this real time no further fault begins. The first one always does. */
  readonly budgetMs?: number | undefined;
  /** The number of times that another replica is made the leader of a partition. */
  readonly moves?: number;
  /** The least number of acknowledged records. */
  readonly records: number;
  /**
   * When the history has so many records and operations, they are read back, and the load gets new topics.
   */
  readonly mostInHistory?: number;
  readonly seed: number;
  /**
   * By default `soak`. On a cluster that keeps its topics it gets a new ending, and is deleted afterwards.
   */
  readonly topic?: string;
  /** The subject claims the profile `disk`. By default any that offers its files does. */
  readonly claimsDisk?: boolean;
  /** No offsets are committed, no transactions written, and no questions asked. */
  readonly hasOnlyRecords?: boolean;
  /** The kills of earlier soaks on this cluster. They decide whom the first kill hits. */
  readonly killsBefore?: number;
  /**
   * One of these nodes is the active controller when the faults begin. In ZooKeeper mode they are brokers,
   * and after each fault one of them takes over again.
   */
  readonly controllers?: readonly number[];
  /** Faults in the place of those that the seed chooses. */
  readonly script?: (cluster: Cluster) => readonly ScriptedFault[];
  readonly progress: (line: string) => void;
  /** Gets the function that returns what was done and seen so far. */
  readonly began?: (soFar: () => SoakResult) => void;
  /** The trouble of the machine that explains a `crash`, or an ending with this diagnosis. */
  readonly excuseFor?: (symptom: string) => string | undefined;
  /** Takes what producers and readers did and saw. */
  readonly record?: (operation: Operation) => void;
}

export interface SoakResult {
  /** What a correct cluster never does. */
  readonly problems: readonly string[];
  /** Those that the baseline has. */
  readonly known: readonly string[];
  /** Of the acknowledged records. It is `unknown` if some could not be read at the end. */
  readonly durability: 'kept' | 'lost' | 'unknown';
  /** Of all topics, also those of transactions and situations. */
  readonly finalRead: FinalRead;
  /** Why there is no verdict, if there is none. */
  readonly undecided?: string;
  /** Of a soak that has not passed. */
  readonly timeline?: Timeline;
  /** The size of the cluster, which may differ from the requested one. */
  readonly brokers: number;
  /** Of the situations. */
  readonly counts: FaultCounts;
  readonly rounds: number;
  /** Of the rounds and the situations. */
  readonly faults: FaultsByKind;
  readonly acknowledged: number;
  /** Only these records have had to survive a fault. */
  readonly beforeLastFault?: number | undefined;
  /** By partition of the last topic. */
  readonly acknowledgedIn: readonly number[];
  readonly repeatedBatches: number;
  readonly read: number;
  readonly createdTopics: number;
  readonly commits: number;
  readonly transactions: number;
  /** The number of situations with questions. */
  readonly audits: number;
  /** Without InitProducerId a record may be stored twice. */
  readonly isIdempotent: boolean;
  /** Whether the logs of the replicas were compared. */
  readonly comparedFiles: boolean;
}
