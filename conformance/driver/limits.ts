/**
 * A directory or a history can be larger than the memory of ktck. This file lists the limits at which `ktck
 * check`, `ktck history check` and the journal of a test (its record of acknowledged data) stop checking, and
 * what stays unchecked then.
 *
 * Shape   the code that reaches a limit hands on `reached(name)`. The result is then undecided, unless
 *         another check has failed. A bound that only shortens an explanation does not belong here.
 */
import { heapBytes, usableHeapBytes } from './heap.ts';

const mebibyte = 2 ** 20;

/** A `Map` takes 16,777,216 entries. */
const mostInMap = 15_000_000;

/**
 * Allows one entry for each KiB of the heap. An entry takes a few hundred bytes, and three kinds are in
 * memory together.
 */
const entriesInHeap = Math.min(mostInMap, Math.floor(heapBytes / 1024));

interface Limit {
  readonly most: number;
  /** Describes what is beyond the limit. */
  readonly beyond: (most: number) => string;
  /** The checks that are left out then. */
  readonly unchecked: string;
  /** A larger heap raises it. */
  readonly growsWithHeap?: true;
}

const count = (most: number): string => most.toLocaleString('en');
const size = (mostBytes: number): string => `${count(Math.round(mostBytes / mebibyte))} MiB`;

const directoryLimits = {
  producers: {
    most: entriesInHeap,
    beyond: (most) => `the log has more than ${count(most)} producers`,
    unchecked: 'whether the later producer snapshots and transaction indexes agree with the log',
    growsWithHeap: true,
  },
  snapshotEntries: {
    most: entriesInHeap,
    beyond: (most) => `the snapshot has room for more than ${count(most)} producers`,
    unchecked: 'the content of a producer snapshot',
    growsWithHeap: true,
  },
  abortedTransactions: {
    most: entriesInHeap,
    beyond: (most) => `the index has more than ${count(most)} entries`,
    unchecked: 'the rest of a transaction index',
    growsWithHeap: true,
  },
  batchRecords: {
    most: entriesInHeap,
    beyond: (most) => `the batch has more than ${count(most)} records`,
    unchecked: 'the records of a batch',
    growsWithHeap: true,
  },
  batchBytes: {
    most: 64 * mebibyte,
    beyond: (most) => `the batch is larger than ${size(most)}`,
    unchecked: 'the records of a batch',
  },
  // The codec enforces this one.
  decodedBatch: {
    most: 256 * mebibyte,
    beyond: (most) => `the batch decompresses to more than ${size(most)}, or has more than 4,000,000 headers`,
    unchecked: 'the records of a batch',
  },
  searchedBytes: {
    most: 256 * mebibyte,
    beyond: (most) => `the search for a valid batch has read more than ${size(most)} of damaged bytes`,
    unchecked: 'whether valid batches follow the damage',
  },
  wrongIndexEntries: {
    most: 4_000_000,
    beyond: (most) => `the index has more than ${count(most)} mistakes`,
    unchecked: 'the rest of an index',
  },
  fileBytes: {
    most: 2 ** 31 - 1,
    beyond: (most) => `the file is larger than ${size(most)}`,
    unchecked: 'the rest of a file',
  },
  checkpointBytes: {
    most: 64 * mebibyte,
    beyond: (most) => `the file is larger than ${size(most)}`,
    unchecked: 'the content of a checkpoint',
  },
  smallFileBytes: {
    most: mebibyte,
    beyond: (most) => `the file is larger than ${size(most)}`,
    unchecked: 'the content of a text file',
  },
  copiedFileBytes: {
    most: 64 * mebibyte,
    beyond: (most) => `the file is larger than ${size(most)}`,
    unchecked: 'the files of the node',
  },
} satisfies Record<string, Limit>;

const historyLimits = {
  historyEntries: {
    most: mostInMap,
    beyond: (most) => `the history has more than ${count(most)} operations, or records in one partition`,
    unchecked: 'the later lines, and the anomalies that only a whole history shows, such as lost records',
  },
  historyMemory: {
    most: usableHeapBytes,
    beyond: (most) => `the history fills ${size(most)} of memory`,
    unchecked: 'the later lines, and the anomalies that only a whole history shows, such as lost records',
    growsWithHeap: true,
  },
} satisfies Record<string, Limit>;

const journalLimits = {
  offsets: {
    most: 250_000,
    beyond: (most) => `the test has sent or read more than ${count(most)} records in one partition`,
    unchecked: 'whether its oldest records were kept, and whether one was stored twice',
  },
  unacknowledgedCommits: {
    most: 10_000,
    beyond: (most) => `more than ${count(most)} commits for one partition were not acknowledged`,
    unchecked: 'whether its committed offset was kept',
  },
  faults: {
    most: 20_000,
    beyond: (most) => `the test has caused ${count(most)} faults and repairs`,
    unchecked: 'what the oldest of them did to the data',
  },
  explainedAnswers: {
    most: 200,
    beyond: (most) =>
      `one question has got more than ${count(most)} wrong answers that a permitted loss explains`,
    unchecked: 'its later answers',
  },
} satisfies Record<string, Limit>;

export type LimitName =
  keyof typeof directoryLimits | keyof typeof historyLimits | keyof typeof journalLimits;

export const limits: Readonly<Record<LimitName, Limit>> = {
  ...directoryLimits,
  ...historyLimits,
  ...journalLimits,
};

/** A limit that has ended a check. */
export interface ReachedLimit {
  /** The checks that were left out. */
  readonly unchecked: string;
  /**
   * Names the limit, these checks, and how to raise the limit. It begins in lower case and has no full stop.
   */
  readonly text: string;
}

/** Describes a limit that was reached. */
export function reached(name: LimitName): ReachedLimit {
  const { most, beyond, unchecked, growsWithHeap } = limits[name];
  const advice = growsWithHeap ? '. To raise the limit, raise --max-old-space-size in NODE_OPTIONS' : '';
  return {
    unchecked,
    text: `${beyond(most)}, which is the limit of ktck. Not checked: ${unchecked}${advice}`,
  };
}
