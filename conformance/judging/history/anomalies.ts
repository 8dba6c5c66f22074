/**
 * What a correct broker never lets clients see.
 *
 * Source  Jepsen's workload for Kafka (jepsen/tests/kafka.clj), in our words, and invariants of this project.
 *         Names in brackets are Jepsen's.
 */
export const anomalies = {
  'lost-record': 'an acknowledged record is missing although a process has read past it (lost-write, unseen)',
  'skipped-record': 'a process reads past a record that others have read (poll-skip)',
  'changed-record': 'an offset has two different values (inconsistent-offsets)',
  'duplicate-record': 'the value of an idempotent producer is at two offsets (duplicate)',
  'aborted-read': 'a process reads a value whose send failed, or whose transaction was aborted (G1a)',
  'torn-transaction': 'of a transaction with an unknown end, one record is read and another is missing',
  'uncommitted-read': 'a process reads a record of an open transaction with read_committed',
  'own-uncommitted-read': 'a transaction reads its own records with read_committed (precommitted-read)',
  'circular-read': 'transactions have read records from each other (G1c)',
  'send-order': 'a later send of a process is at a lower offset (nonmonotonic-send)',
  'read-order': 'a process reads a lower offset after a higher one (nonmonotonic-poll)',
  'watermark-back': 'the high watermark goes back within a leader epoch',
  'watermark-order': 'log start, last stable offset and high watermark are out of order',
  'two-owners': 'two members own the same partition in one generation of a group',
  'lost-commit': 'the committed offset of a group differs from the last acknowledged one',
} as const;

export type AnomalyKind = keyof typeof anomalies;

export interface Anomaly {
  readonly kind: AnomalyKind;
  /** The line of the operation that shows it, from 1. */
  readonly line: number;
  readonly message: string;
}

export type Report = (kind: AnomalyKind, line: number, message: string) => void;

/** The acknowledged records of one partition that were neither read nor shown to be lost. */
export interface Unread {
  readonly partition: string;
  readonly records: number;
  /** The line of the send of the first record. */
  readonly line: number;
}

/** The last acknowledged commit of a group in one partition, which nobody has fetched afterwards. */
export interface UnreadCommit {
  readonly group: string;
  readonly partition: string;
  readonly line: number;
}
