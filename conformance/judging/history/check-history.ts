/**
 * Looks for anomalies, such as lost or duplicate records, in the history of what clients have sent and read.
 *
 *     operation           meaning                                   checked by
 *     send, poll          a client has written or read records      PartitionRecords: loss, duplicates, order
 *     poll, seek          a client's position has moved             ProcessPositions: offsets that go back
 *     delete              DeleteRecords permits records to be gone  PartitionRecords
 *     end                 a transaction has committed or aborted    Transactions: reads of uncommitted records
 *     own                 a member of a group has a partition       Groups: two owners in one generation
 *     commit, committed   an offset was committed, or read back     Groups: lost commits
 *
 *     const checker = new HistoryChecker();
 *     for (const operation of operations) checker.take(operation);
 *     const { anomalies, counts } = checker.end();
 *
 * Time and memory grow with the length of the history. All anomalies are counted, and the first ones of each
 * kind are kept. A caller with a history of unknown length asks `endIfFull` before each operation.
 */
import { hasMemoryFor } from '../../driver/heap.ts';
import { limits, type ReachedLimit, reached } from '../../driver/limits.ts';
import type { Anomaly, AnomalyKind, Unread, UnreadCommit } from './anomalies.ts';
import { Groups } from './groups.ts';
import { type Operation, type Poll, placeOf } from './operations.ts';
import { PartitionRecords } from './partition-records.ts';
import { ProcessPositions } from './process-positions.ts';
import { Transactions } from './transactions.ts';

export interface HistoryVerdict {
  readonly operations: number;
  readonly records: { readonly sent: number; readonly acknowledged: number; readonly read: number };
  readonly anomalies: readonly Anomaly[];
  readonly counts: Readonly<Partial<Record<AnomalyKind, number>>>;
  /** While there are unread records or commits, the history is undecided. */
  readonly unread: readonly Unread[];
  readonly unreadCommits: readonly UnreadCommit[];
  /** Each partition was read to its end after all faults, from a known offset. */
  readonly hasFinalRead: boolean;
  /** The limit that has ended the check, with the first line that was left out. The history is undecided. */
  readonly limit?: ReachedLimit & { readonly line: number };
}

const keptOfEachKind = 10;
/** The checker tests its limits after every so many operations and records. */
const entriesBetweenLooks = 10_000;
/** `end` needs up to this much memory for each operation. */
const bytesAtEnd = 100;

export class HistoryChecker {
  readonly #anomalies: Anomaly[] = [];
  readonly #counts: Partial<Record<AnomalyKind, number>> = {};
  readonly #report = (kind: AnomalyKind, line: number, message: string): void => {
    const count = (this.#counts[kind] ?? 0) + 1;
    this.#counts[kind] = count;
    if (count <= keptOfEachKind) this.#anomalies.push({ kind, line, message });
  };
  readonly #partitions = new Map<string, PartitionRecords>();
  readonly #positions = new ProcessPositions(this.#report);
  readonly #transactions = new Transactions(this.#report);
  readonly #groups = new Groups(this.#report);
  /** The polls with read_committed. They are judged at the end, because a send may complete after them. */
  readonly #committedPolls: [poll: Poll, line: number][] = [];
  readonly #records = { sent: 0, acknowledged: 0, read: 0 };
  #operations = 0;
  #entriesAtLook = 0;
  #largestPartition = 0;

  /** Passes one operation to its checkers. `line` is given for a file, which can have empty lines. */
  take(operation: Operation, line: number = this.#operations + 1): void {
    this.#operations++;
    switch (operation.op) {
      case 'send':
        this.#records.sent += operation.values.length;
        if (operation.result === 'ok') this.#records.acknowledged += operation.values.length;
        if (operation.result === 'ok') this.#transactions.noteOpenAt(operation.transaction, line);
        this.#partition(placeOf(operation)).sent(operation, line);
        break;
      case 'poll':
        this.#poll(operation, line);
        break;
      case 'seek':
        this.#positions.sought(operation);
        break;
      case 'end':
        this.#transactions.ended(operation);
        break;
      case 'delete':
        this.#partition(placeOf(operation)).deleted(operation.before);
        break;
      case 'own':
        this.#groups.owned(operation, line);
        break;
      case 'commit':
        this.#groups.commit(operation, line);
        break;
      case 'committed':
        this.#groups.committed(operation, line);
    }
    if (operation.op === 'send' || operation.op === 'poll')
      this.#largestPartition = Math.max(this.#largestPartition, this.#partition(placeOf(operation)).size);
  }

  /**
   * Returns the verdict so far if the checker can take no further operation, such as that of `line`. It has
   * only the anomalies that no later operation can explain.
   */
  endIfFull(line: number): HistoryVerdict | undefined {
    const entries = this.#operations + this.#records.sent + this.#records.read;
    if (entries - this.#entriesAtLook < entriesBetweenLooks) return undefined;
    this.#entriesAtLook = entries;

    const isTooLong = Math.max(this.#operations, this.#largestPartition) > limits.historyEntries.most;
    if (!isTooLong && hasMemoryFor(this.#operations * bytesAtEnd)) return undefined;
    return {
      operations: this.#operations,
      records: this.#records,
      anomalies: this.#anomalies,
      counts: this.#counts,
      unread: [],
      unreadCommits: [],
      hasFinalRead: false,
      limit: { ...reached(isTooLong ? 'historyEntries' : 'historyMemory'), line },
    };
  }

  /** Runs the checks that need the whole history, and returns the verdict. */
  end(): HistoryVerdict {
    for (const [poll, line] of this.#committedPolls) {
      const partition = this.#partition(placeOf(poll));
      for (const [, value] of poll.records) {
        const writer = partition.transactionOf(value);
        if (writer !== undefined) this.#transactions.read(writer, { value, poll, line });
      }
    }
    const partitions = [...this.#partitions.values()];
    for (const partition of partitions) partition.end(this.#transactions.endOf);
    this.#transactions.end();
    return {
      operations: this.#operations,
      records: this.#records,
      anomalies: this.#anomalies.toSorted((one, other) => one.line - other.line),
      counts: this.#counts,
      unread: partitions.flatMap((partition) => partition.unread(this.#transactions.endOf)),
      unreadCommits: this.#groups.unread,
      hasFinalRead: partitions.length > 0 && partitions.every(({ hasFinalRead }) => hasFinalRead),
    };
  }

  #poll(poll: Poll, line: number): void {
    this.#records.read += poll.records.length;
    // The range of offsets that the poll has covered, and those in it for which it got no record.
    const progress = this.#positions.read(poll, line);
    this.#partition(placeOf(poll)).read(poll, progress, line);
    // A client that consumes and produces polls within its own transaction.
    this.#transactions.noteOpenAt(poll.transaction, line);
    if (poll.isolation === 'read_committed') this.#committedPolls.push([poll, line]);
  }

  #partition(name: string): PartitionRecords {
    return this.#partitions.getOrInsertComputed(name, () => new PartitionRecords(name, this.#report));
  }
}
