/**
 * Fetches the partitions when a test reads its acknowledged data back, and says which records have not come
 * yet. `check-data.ts` decides whether these are late or lost.
 */
import type { ReadPass } from './read-pass.ts';
import type { RequiredRecord } from './state/partition-log.ts';
import type { PartitionScope } from './state/partition-scope.ts';
import type { RepeatedFetch } from './unreadable.ts';

/**
 * A new record that the read has written. Once the leader serves it, older records are no longer just late.
 */
export interface Control {
  readonly offset: number;
  readonly value: string;
}

export class RecordRead {
  /** The error of the last scan of each partition, if that has failed. */
  readonly failedFetches = new Map<PartitionScope, RepeatedFetch>();
  readonly #pass: ReadPass;
  readonly controls = new Map<PartitionScope, Control>();

  constructor(pass: ReadPass) {
    this.#pass = pass;
  }

  /**
   * Returns the required records that this read has not fetched, or that the last stable offset holds back.
   */
  unreadIn({ log }: PartitionScope): RequiredRecord[] {
    this.#pass.journal.catchUp();
    return log
      .requiredAt(this.#pass.wallMs)
      .filter((record) => !this.wasRead(record) || log.isHeldBack(record));
  }

  /** Whether a Fetch has returned the record since this read began. */
  wasRead({ readAtMs = 0 }: RequiredRecord): boolean {
    return readAtMs > this.#pass.readBeganMs;
  }

  /** Fetches the partition, and returns whether all required records were served below the high watermark. */
  async isServed(scope: PartitionScope): Promise<boolean> {
    const leader = this.#pass.leaderOf(scope);
    if (leader !== undefined) await this.scan(leader, scope);
    return this.unreadIn(scope).length === 0 && !this.mayBeCut(scope);
  }

  /**
   * Whether a required record lies at or above the high watermark. A batch may be served whole although the
   * log ends within it. The next write then replaces its last records.
   */
  mayBeCut({ log }: PartitionScope): boolean {
    return log.requiredAt(this.#pass.wallMs).some(({ offset }) => offset >= log.highWatermark);
  }

  /**
   * Fetches the log from its leader, a second time with read_committed if it has transactions. Returns
   * whether the leader has served it.
   */
  async scan(leader: number, scope: PartitionScope): Promise<boolean> {
    const records = scope.log.acknowledgedRecords;
    const from = scope.log.isWhole ? 0 : (records[0]?.offset ?? 0);
    const hasTransactions = records.some(({ transaction }) => transaction !== undefined);
    const isServed =
      (await this.#pass.reader.scan(leader, scope, from)) &&
      (!hasTransactions || (await this.#pass.reader.scan(leader, scope, from, 1)));

    this.#noteScan(scope);
    return isServed;
  }

  /** Remembers the error of the last scan and since when it repeats, or forgets it after a success. */
  #noteScan(scope: PartitionScope): void {
    const { failedFetch } = this.#pass.reader;
    const before = this.failedFetches.get(scope);
    this.failedFetches.delete(scope);
    if (failedFetch === undefined) return;

    const lastMs = this.#pass.journal.nowMs();
    const isRepeated = before !== undefined && before.errorCode === failedFetch.errorCode;
    this.failedFetches.set(scope, { ...failedFetch, firstMs: isRepeated ? before.firstMs : lastMs, lastMs });
  }
}
