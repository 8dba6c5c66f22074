/** Decides in a final read whether a partition still has its acknowledged records. */
import type { ReadPass } from './read-pass.ts';
import type { RequiredRecord } from './state/partition-log.ts';
import type { PartitionScope } from './state/partition-scope.ts';
import type { RepeatedFetch } from './unreadable.ts';

/** A record that the leader has acknowledged during the read. */
interface Control {
  readonly offset: number;
  readonly value: string;
}

export class RecordRead {
  /** The error of the last scan of each partition, if that has failed. */
  readonly failedFetches = new Map<PartitionScope, RepeatedFetch>();
  readonly #pass: ReadPass;
  readonly #controls = new Map<PartitionScope, Control>();

  constructor(pass: ReadPass) {
    this.#pass = pass;
  }

  /**
   * Returns the required records that this read has not fetched, or that the last stable offset holds back.
   */
  unreadIn({ log }: PartitionScope): RequiredRecord[] {
    this.#pass.journal.scopes();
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
    if (leader !== undefined) await this.#scan(leader, scope);
    return this.unreadIn(scope).length === 0 && !this.#mayBeCut(scope);
  }

  /**
   * Whether a required record lies at or above the high watermark. A batch may be served whole although the
   * log ends within it. The next write then replaces its last records.
   */
  #mayBeCut({ log }: PartitionScope): boolean {
    return log.requiredAt(this.#pass.wallMs).some(({ offset }) => offset >= log.highWatermark);
  }

  /**
   * Fetches the partition, and returns whether its records are decided as found, moved or lost. If some are
   * absent, it writes a control record, by which a later pass decides.
   */
  async decide(scope: PartitionScope, isLast: boolean): Promise<boolean> {
    const { log, topic, index } = scope;
    if (topic.acknowledged === undefined || (index >= topic.acknowledged.count && log.lost > 0)) return true;

    const leader = this.#pass.leaderOf(scope);
    if (leader === undefined || !(await this.#scan(leader, scope)))
      return log.requiredAt(this.#pass.wallMs).length + log.displaced.length === 0;

    const unread = this.unreadIn(scope);
    const isComplete = log.displaced.length === 0 && unread.every((record) => this.wasRead(record));
    const control = this.#controls.get(scope);
    if (control)
      return isComplete ? unread.length === 0 : await this.#decideByControl(leader, scope, control, isLast);
    if (isComplete && !this.#mayBeCut(scope)) return unread.length === 0;

    const value = `new record ${Math.round(this.#pass.journal.nowMs())}`;
    const offset = await this.#pass.reader.write(leader, scope, value);
    if (offset !== undefined) this.#controls.set(scope, { offset, value });
    // A partition that takes no record, as below min.insync.replicas, has still served all that it must.
    if (offset !== undefined || unread.length > 0) return false;
    log.findDisplaced(this.#pass.beganMs);
    return true;
  }

  /**
   * Reports the absent records as missing once the leader serves the newer control record. Returns whether
   * the partition is decided, which it also is if it serves no written record at all. It is then marked as
   * unreadable.
   */
  async #decideByControl(
    leader: number,
    scope: PartitionScope,
    control: Control,
    isLast: boolean,
  ): Promise<boolean> {
    const { log, lastRead } = scope;
    if (log.servedWith(control.value, this.#pass.beganMs))
      log.releaseExpired(this.#pass.beganMs, this.#pass.wallMs);
    const absent = this.unreadIn(scope).filter(
      (record) => !this.wasRead(record) && record.sentMs < this.#pass.readBeganMs,
    );

    if (!log.servedWith(control.value, this.#pass.beganMs)) {
      if (!isLast && !this.#pass.hasLasted(scope)) return false;
      // The scan has stopped before the control record. That may pass, as with a slow remote tier.
      await this.#pass.reader.scan(leader, scope, control.offset);
      this.#pass.journal.scopes();
      const isServed = log.servedWith(control.value, this.#pass.beganMs) !== undefined;
      scope.isUnreadable ||= !isServed && !log.wasReadBack;
      if (!isServed || !isLast) return scope.isUnreadable;
    }

    log.missing(absent, lastRead!);
    log.findDisplaced(this.#pass.beganMs);
    return true;
  }

  /**
   * Fetches the log from its leader, a second time with read_committed if it has transactions. Returns
   * whether the leader has served it.
   */
  async #scan(leader: number, scope: PartitionScope): Promise<boolean> {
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
