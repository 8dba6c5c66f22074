/**
 * A *state* is one kind of partition on which faults are tested, such as a compacted one with transactions.
 * This is its type; `state-table.ts` has the states.
 */
import type { KnownBugId } from '../../driver/subject/known-bugs.ts';
import type { Codec } from '../../wire/compression.ts';

export type Configs = Readonly<Record<string, string>>;

/** A row of `state-table.ts`: the settings of a topic, and how clients use its partitions. */
export interface State {
  readonly name: string;
  readonly replicas: 1 | 2 | 3;
  /** min.insync.replicas. */
  readonly minimum: 1 | 2 | 3;
  /**
   * The most advanced kind of producer that writes to it. Without the APIs for it they write plain batches.
   */
  readonly producers: 'plain' | 'idempotent' | 'transactional';
  /** What removes records. */
  readonly cleanup: 'nothing' | 'delete-records' | 'compaction' | 'retention';
  /** A subject gets those of the settings that it accepts. */
  readonly configs?: Configs;
  /** Further settings for every subject that lacks this known bug of Apache Kafka. */
  readonly unlessBug?: { readonly id: KnownBugId; readonly configs: Configs };
  /** The state is left out if the subject refuses one of these. */
  readonly requiredConfigs?: Configs;
  /** The codec of every seventh batch. */
  readonly codec?: Codec;
  /** By default timestamps are a few minutes in the future. */
  readonly timestamps?: 'old' | 'of-broker';
  /** The share of the new records that DeleteRecords removes. */
  readonly deletedPercent?: number;
  /** It gets a batch of this size during a situation, and then a lower max.message.bytes. */
  readonly largeBatchBytes?: number;
  /** The rounds of faults have a partition in this state. It must have three replicas. */
  readonly isInRounds?: boolean;
  /** No key repeats, so its records stay whichever cleanup policy the subject has by default. */
  readonly hasUniqueKeys?: boolean;
  /** Record N has `N` as its key and value, and the current time, however many records there are. */
  readonly hasNumberedRecords?: boolean;
  /** Nothing is written to it while a situation is held. */
  readonly isIdle?: boolean;
  /** All of its records are written with acks=−1. */
  readonly hasOnlyFullAcks?: boolean;
}

/** Whether the state is that of a durable topic: three replicas and min.insync.replicas=2. */
export const isDurable = ({ replicas, minimum }: State): boolean => replicas === 3 && minimum === 2;

/** Whether the record with this value is sent as a tombstone, which has the value in a header. */
export const isTombstone = (state: State, value: string): boolean =>
  state.cleanup === 'compaction' && value.endsWith('2');
