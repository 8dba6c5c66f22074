/**
 * Owns the logs of one node: it loads them at the start, knows the log directory of each, and creates, moves
 * and deletes them. It keeps the checkpoint files of each directory in step with its logs.
 *
 * How to call it:
 *
 *     const manager = LogManager.open({ ports, brokerConfig, directories: ['data'], clusterId, nodeId });
 *     if ('refused' in manager) …                             // why the node may not start, as a sentence
 *     manager.load((topic) => logConfigOf(topic), now);       // after the metadata log; may refuse too
 *     manager.getOrCreate(topic, partition, { topicId, config }, now); manager.get(topic, partition);
 *     manager.deleteLog(topic, partition, now);
 *     manager.tick(now) when manager.nextDeadline() has come;
 *     manager.close({ brokerEpoch }, now) to stop cleanly.
 *     PartitionLog.open(…) opens `__cluster_metadata-0` for the quorum; the manager leaves it alone.
 *
 * Shape   one class, no timers: work is due by `nextDeadline()`.
 * Units   times are those of `Now`; offsets count records.
 * Errors  a refusal to start is a value; a failing disk takes its directory offline, `offlineDirectories()`
 *         names it.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/log/LogManager.scala
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import { later, type MonotonicMs, monotonicMs, offset, wallMs } from '../../core/base/ids.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { LogConfig } from '../../core/config/topic-config.ts';
import type { DiskFault } from '../../core/ports/disk.ts';
import { uuidFromBase64 } from '../../core/protocol/uuid.ts';
import { partitionKey } from '../log/checkpoint-file.ts';
import type { LogDirectory } from '../log/log-directory.ts';
import { isLogError, type LogError, logError } from '../log/log-results.ts';
import { CLEAN_SHUTDOWN, deletedDirectory, METADATA_LOG, strayDirectory } from '../log/names.ts';
import { PartitionLog } from '../log/partition-log.ts';
import { replaceFile } from '../log/text-file.ts';
import { planBackgroundWork } from './background-work.ts';
import { type ClaimedDirectory, claimDirectories, type Refused } from './claimed-directories.ts';
import { loadDirectory, type Replica, withdraw } from './load-directory.ts';
import type { DirectoryState, LogManagerOptions, LogWatcher, NewLog } from './manager-types.ts';
import { ignoresLetterCase } from './meta-properties.ts';
import { Placement } from './placement.ts';
import { ReplicaMoves } from './replica-moves.ts';
import { Schedule } from './schedule.ts';
import { isSuccessor, removeSuccessorMark } from './successor-mark.ts';

export type { Refused } from './claimed-directories.ts';

export type { DirectoryState, LogManagerOptions, NewLog } from './manager-types.ts';

export class LogManager {
  /** Whether file names ignore letter case in one of the log directories. */
  readonly ignoresLetterCase: boolean;
  readonly #options: LogManagerOptions;
  readonly #claimed: readonly ClaimedDirectory[];
  /** Directories that failed before they could be claimed. */
  readonly #failedAtOpen: readonly LogDirectory[];
  readonly #logs = new Map<string, PartitionLog>();
  readonly #schedule = new Schedule();
  /** The directories whose checkpoints still have deleted logs or truncated offsets. */
  readonly #outdated = new Set<ClaimedDirectory>();
  readonly #watchers: LogWatcher[] = [];
  readonly #moves: ReplicaMoves;
  readonly #placement = new Placement();
  #config: BrokerConfig;
  #loaded = false;
  /** The clocks of the last tick. */
  #now: Now = { monotonicMs: monotonicMs(0), wallMs: wallMs(0) };

  private constructor(
    options: LogManagerOptions,
    claimed: readonly ClaimedDirectory[],
    failed: readonly LogDirectory[],
  ) {
    this.#options = options;
    this.#config = options.brokerConfig;
    this.#claimed = claimed;
    this.#failedAtOpen = failed;
    this.ignoresLetterCase = claimed.some(({ directory }) =>
      ignoresLetterCase(directory.disk, directory.path),
    );
    this.#moves = new ReplicaMoves({
      ports: options.ports,
      config: () => this.#config,
      current: (topic, partition) => this.get(topic, partition),
      announce: (replica, logDir) =>
        this.#directoryOf(logDir).checkpoints.write([...this.#logsOf(logDir), replica]),
      replace: (replica, now) => this.#replace(replica, now),
      discard: (copy, now) => this.#retire(copy, now),
      warn: (sentence) => this.warn(sentence),
      uniqueHex: () => this.#uniqueHex(),
    });
  }

  /**
   * Locks and claims the directories. It creates and formats those that do not exist.
   * @requirement RCV-011
   */
  static open(options: LogManagerOptions): LogManager | Refused {
    const opened = claimDirectories(options.directories, options);
    return 'refused' in opened ? opened : new LogManager(options, opened.claimed, opened.failed);
  }

  /** Applies a changed broker configuration. A topic's settings go to `PartitionLog.updateConfig`. */
  reconfigure(config: BrokerConfig): void {
    this.#config = config;
  }

  /**
   * Opens every log. Call it once, when the configuration of topics is known. Of two logs of one partition,
   * one that `isObsolete` becomes a stray: it could not be deleted while its directory was offline. One that
   * a move has replaced is deleted.
   */
  load(
    configOf: (topic: string) => LogConfig,
    now: Now,
    isObsolete: (log: PartitionLog) => boolean = () => false,
  ): Refused | undefined {
    const { ports } = this.#options;
    const brokerConfig = this.#config;
    const { producerIdExpirationMs } = brokerConfig;
    const deleteAt = later(now.monotonicMs, brokerConfig.number('log.segment.delete.delay.ms'));
    const removeLater = (logDir: LogDirectory, path: string): void =>
      logDir.removals.add(logDir, deleteAt, () => logDir.disk.removeTree(path));
    const interrupted: [Required<Replica>, LogDirectory][] = [];
    for (const { directory: logDir, checkpoints } of this.#claimed) {
      const found = logDir.guard(() =>
        loadDirectory({ ports, logDir, configOf, producerIdExpirationMs, now }),
      );
      if ('refused' in found) return found;
      if (isLogError(found)) continue;
      for (const log of found.logs) {
        const refused = this.#keepLoaded(log, isObsolete, now);
        if (refused !== undefined) return refused;
      }
      for (const copy of found.futures) this.#moves.resume(copy);
      for (const replica of found.interrupted) interrupted.push([replica, logDir]);
      for (const path of found.doomed) removeLater(logDir, path);
      if (found.staleCheckpoints) logDir.guard(() => checkpoints.write(this.#logsOf(logDir)));
    }
    for (const [{ topic, partition, directoryName }, logDir] of interrupted) {
      const current = this.get(topic, partition);
      if (current !== undefined) this.#moves.begin(current, logDir, now); // DIR-023
      // Only now, because a start that is killed without any copy would forget the move.
      logDir.guard(() => removeLater(logDir, withdraw(logDir, directoryName)));
    }
    for (const log of this.#logs.values()) this.#unmark(log);
    this.#loaded = true;
    planBackgroundWork(this.#schedule, brokerConfig, now.monotonicMs, {
      claimed: this.#claimed,
      logs: () => this.#logs.values(),
      logsOf: (directory) => this.#logsOf(directory),
      now: () => this.#now,
      producerIdExpirationMs: () => this.#config.producerIdExpirationMs,
    });
    return undefined;
  }

  watch(watcher: LogWatcher): void {
    this.#watchers.push(watcher);
  }

  get isLoaded(): boolean {
    return this.#loaded;
  }

  get(topic: string, partition: number): PartitionLog | undefined {
    return this.#logs.get(partitionKey(topic, partition));
  }

  logs(): Iterable<PartitionLog> {
    return this.#logs.values();
  }

  /** Every entry of log.dirs, in its order. */
  directories(): DirectoryState[] {
    return this.#options.directories.map((path) => {
      const directory = this.#directoryAt(path)!;
      const futures = [...this.#moves.futures()].filter(({ logDir }) => logDir === directory);
      return { directory, logs: this.#logsOf(directory), futures };
    });
  }

  /**
   * Returns the log of a partition. If there is none, it is created in the directory with the fewest logs.
   * `isNew` says that the partition is new, so that no directory can have its log.
   * @requirement DIR-007
   */
  getOrCreate(
    topic: string,
    partition: number,
    fresh: NewLog,
    now: Now,
    isNew = false,
  ): PartitionLog | LogError {
    assert(this.#loaded, 'logs are made after those that are there were loaded');
    const known = this.get(topic, partition);
    if (known !== undefined) return known;
    const collision = this.#letterCaseError(topic, partition);
    if (collision !== undefined) return collision;
    const logDir = this.#placement.choose(
      partitionKey(topic, partition),
      this.#claimed.map(({ directory }) => directory),
      (directory) => this.#logsOf(directory).length,
    );
    // DIR-017: the log may be in a directory that was not read. A second one elsewhere would hide its
    // records.
    if (logDir === undefined || (!isNew && this.offlineDirectories().length > 0)) {
      // DIR-032: not a new partition.
      return logError(errorCodes.KAFKA_STORAGE_ERROR, 'a log directory is offline');
    }
    this.#renewCheckpoints();
    const log = PartitionLog.open({
      ports: this.#options.ports,
      logDir,
      topic,
      partition,
      config: fresh.config,
      topicId: fresh.topicId,
      metadataWritten: false,
      clean: true,
      isNew: true,
      recoveryPoint: offset(0),
      logStartOffset: offset(0),
      highWatermark: offset(0),
      now,
    });
    if (isLogError(log) && !logDir.offline)
      this.warn(
        `${partitionKey(topic, partition)} is offline: ${log.reason}. Raise the limit of open files, and restart the broker`,
      );
    if (isLogError(log)) return log;
    this.#keep(log);
    return log;
  }

  /**
   * Renames the log's directory to `…-delete` at once, and removes its files after file.delete.delay.ms.
   */
  deleteLog(topic: string, partition: number, now: Now, isStray = false): LogError | undefined {
    const log = this.get(topic, partition);
    if (log === undefined) return undefined;
    this.#moves.cancel(topic, partition, now); // DIR-024
    this.#logs.delete(partitionKey(topic, partition));
    const refused = this.#retire(log, now, isStray);
    for (const watcher of this.#watchers) watcher.gone(log);
    return refused;
  }

  /**
   * Removes the truncated offsets of these logs from the checkpoints, and from copies that are being moved.
   * @requirement REP-003
   */
  truncated(logs: readonly PartitionLog[], now: Now): void {
    for (const log of logs) {
      this.#outdated.add(this.#directoryOf(log.logDir));
      this.#moves.get(log.topic, log.partition)?.truncateTo(log.logEndOffset, now);
      for (const watcher of this.#watchers) watcher.truncated(log);
    }
    this.#renewCheckpoints();
  }

  /**
   * Makes the starts of tiered logs durable, if any has moved. Call it before another node hears of
   * them. @requirement TIR-059
   */
  checkpointLogStarts(): void {
    for (const { directory, checkpoints } of this.#claimed)
      if (directory.hasMovedLogStart)
        directory.guard(() => checkpoints.writeLogStarts(this.#logsOf(directory)));
  }

  /**
   * Begins to move a replica into the directory with this path, and returns an error code. If the partition
   * does not exist yet, it will be created there.
   */
  moveTo(topic: string, partition: number, path: string, now: Now): number {
    const directory = this.#directoryAt(path);
    if (directory === undefined) return errorCodes.LOG_DIR_NOT_FOUND; // DIR-015
    if (directory.offline) return errorCodes.KAFKA_STORAGE_ERROR;
    if (this.#letterCaseError(topic, partition)) return errorCodes.KAFKA_STORAGE_ERROR;
    const current = this.get(topic, partition);
    if (current !== undefined) {
      return current.offline ? errorCodes.KAFKA_STORAGE_ERROR : this.#moves.begin(current, directory, now);
    }
    this.#placement.request(partitionKey(topic, partition), directory);
    return errorCodes.UNKNOWN_TOPIC_OR_PARTITION;
  }

  /** Copies one more slice of every move. Returns the copies that have now replaced their replicas. */
  advanceMoves(now: Now): readonly PartitionLog[] {
    return this.#moves.step(now);
  }

  /** The paths of the failed directories. When all have failed, the node must stop (RCV-011). */
  offlineDirectories(): readonly string[] {
    return this.failedDirectories().map(({ path }) => path);
  }

  failedDirectories(): readonly LogDirectory[] {
    const failed = this.#claimed
      .filter(({ directory }) => directory.offline)
      .map(({ directory }) => directory);
    return [...this.#failedAtOpen, ...failed];
  }

  get offlineCount(): number {
    return this.#claimed.reduce(
      (sum, { directory }) => sum + Number(directory.offline),
      this.#failedAtOpen.length,
    );
  }

  /** Logs a storage failure that an operator must act on. */
  warn(sentence: string): void {
    this.#config.layers.warn?.(`Broker ${this.#options.nodeId}: ${sentence}`);
  }

  /** The sum of `LogDirectory.changes`. */
  get changes(): number {
    return this.#claimed.reduce((sum, { directory }) => sum + directory.changes, 0);
  }

  /** Why the last directory went offline; `undefined` while there is one left. */
  get lastDiskFault(): DiskFault | undefined {
    const working = this.#claimed.some(({ directory }) => !directory.offline);
    return working ? undefined : this.#claimed.at(-1)!.directory.failure;
  }

  /** Why a directory is offline. */
  failureOf(path: string): DiskFault | undefined {
    return this.#directoryAt(path)?.failure;
  }

  /** directory.id of every directory that could be claimed, base64url. */
  directoryIds(): readonly string[] {
    return this.#claimed.map((logDir) => logDir.directoryId);
  }

  /** directory.id in 32 hex digits; `undefined` if the directory failed before it was read. */
  idOf(directory: LogDirectory): string | undefined {
    const claimed = this.#claimed.find((one) => one.directory === directory);
    return claimed && uuidFromBase64(claimed.directoryId);
  }

  nextDeadline(): MonotonicMs | undefined {
    if (this.#outdated.size > 0) return monotonicMs(0);
    let next = this.#schedule.nextDeadline();
    const consider = (dueAt: MonotonicMs | undefined): void => {
      if (dueAt !== undefined && (next === undefined || dueAt < next)) next = dueAt;
    };
    consider(this.#moves.nextDeadline());
    for (const { directory } of this.#claimed) {
      if (directory.offline) continue;
      if (!directory.writes.isEmpty || directory.hasMovedLogStart) return monotonicMs(0);
      consider(directory.removals.nextDeadline());
    }
    return next;
  }

  /** Runs the work that is due. A disk failure takes its directory offline. */
  tick(now: Now): void {
    this.#renewCheckpoints();
    this.checkpointLogStarts();
    for (const { directory } of this.#claimed) {
      directory.writes.next();
      directory.guard(() => directory.removals.runDue(now.monotonicMs));
    }
    this.#now = now;
    this.#schedule.runDue(now.monotonicMs);
  }

  /**
   * Stops cleanly: flushes all logs, writes the checkpoints and the marker, and releases the locks.
   * @requirement CKP-004
   */
  close(stop: { readonly brokerEpoch: number }, _now: Now): void {
    for (const { directory, checkpoints, lock } of this.#claimed) {
      const logs = this.#logsOf(directory);
      directory.guard(() => {
        for (const log of logs) log.close(); // LOG-012, ACK-002
        for (const copy of this.#moves.futures()) if (copy.logDir === directory) copy.close();
        // RCV-007: the marker of a clean stop is only valid after all logs were loaded.
        if (!this.#loaded || directory.offline) return;
        checkpoints.write(logs);
        replaceFile(
          directory.disk,
          directory.path,
          CLEAN_SHUTDOWN,
          `{"version":0,"brokerEpoch":${stop.brokerEpoch}}`,
        );
      });
      lock.release();
    }
    for (const lock of this.#options.locks ?? []) lock.release();
  }

  /** Releases the locks and changes nothing else, because the start was cancelled. */
  abandon(): void {
    for (const { lock } of this.#claimed) lock.release();
    for (const lock of this.#options.locks ?? []) lock.release();
  }

  #keepLoaded(log: PartitionLog, isObsolete: (log: PartitionLog) => boolean, now: Now): Refused | undefined {
    const other = this.get(log.topic, log.partition);
    const stray = other && [other, log].find(isObsolete);
    const leaving = stray ?? (other && replacedOf(other, log)); // DIR-023
    if (leaving !== undefined) this.#retire(leaving, now, leaving === stray);
    else if (other !== undefined) return twice(other, log); // DIR-008
    if (leaving !== log) this.#keep(log);
    return undefined;
  }

  /** Removes the mark of a moved replica, unless the old replica may still be in an offline directory. */
  #unmark(log: PartitionLog): void {
    if (this.#claimed.length > 1 && this.offlineCount === 0) log.logDir.guard(() => removeSuccessorMark(log));
  }

  /**
   * Warns and returns an error if the disk cannot tell the partition's directory from that of another log. A
   * controller on another kind of disk does not refuse such a topic.
   */
  #letterCaseError(topic: string, partition: number): LogError | undefined {
    if (!this.ignoresLetterCase) return undefined;
    const key = partitionKey(topic, partition);
    const other = [...this.#logs.keys(), METADATA_LOG].find(
      (each) => each !== key && each.toLowerCase() === key.toLowerCase(),
    );
    if (other === undefined) return undefined;

    const reason = `${key} gets no directory beside ${other}, because the file system ignores letter case`;
    this.warn(`${reason}. Use another topic name, or a case-sensitive volume`);
    return logError(errorCodes.KAFKA_STORAGE_ERROR, reason);
  }

  #keep(log: PartitionLog): void {
    this.#logs.set(partitionKey(log.topic, log.partition), log);
  }

  /**
   * Renames a log's directory at once, and removes its files later. A stray log keeps its files.
   */
  #retire(log: PartitionLog, now: Now, isStray = false): LogError | undefined {
    const { logDir } = log;
    return logDir.guard(() => {
      log.closeFiles();
      const nameFor = isStray ? strayDirectory : deletedDirectory; // RCV-022
      const path = logDir.at(nameFor(log.topic, log.partition, this.#uniqueHex()));
      logDir.disk.rename(log.directory, path); // LOG-009
      logDir.disk.syncDirectory(logDir.path);
      if (isStray)
        this.warn(`${path} belongs to no replica of this broker. Delete it if its records are not needed`);
      const dueAt = later(now.monotonicMs, log.config.fileDeleteDelayMs);
      if (!isStray) logDir.removals.add(logDir, dueAt, () => logDir.disk.removeTree(path)); // LOG-019
      this.#outdated.add(this.#directoryOf(logDir)); // CKP-021
      return undefined;
    });
  }

  /**
   * Writes the outdated checkpoints again, or a new log would get the offsets of a deleted one with its name.
   * One write covers all logs that were deleted together, such as those of a topic.
   */
  #renewCheckpoints(): void {
    for (const { directory, checkpoints } of this.#outdated) {
      directory.guard(() => checkpoints.write(this.#logsOf(directory)));
    }
    this.#outdated.clear();
  }

  /**
   * Puts a moved replica in the place of the old one. The checkpoints of its new directory have it before
   * those of the old directory lose it.
   */
  #replace(replica: PartitionLog, now: Now): void {
    const old = this.get(replica.topic, replica.partition);
    this.#logs.set(partitionKey(replica.topic, replica.partition), replica);
    const { logDir } = replica;
    this.#directoryOf(logDir).checkpoints.write(this.#logsOf(logDir));
    if (old === undefined) return;
    this.#retire(old, now); // DIR-014
    this.#unmark(replica);
    for (const watcher of this.#watchers) watcher.moved(old, replica);
  }

  #logsOf(directory: LogDirectory): PartitionLog[] {
    return [...this.#logs.values()].filter((log) => log.logDir === directory);
  }

  #directoryOf(directory: LogDirectory): ClaimedDirectory {
    const logDir = this.#claimed.find((one) => one.directory === directory);
    assert(logDir !== undefined, 'a managed log lies in a directory of the manager');
    return logDir;
  }

  #directoryAt(path: string): LogDirectory | undefined {
    const logDir = this.#claimed.find(({ directory }) => directory.path === path);
    return logDir?.directory ?? this.#failedAtOpen.find((directory) => directory.path === path);
  }

  #uniqueHex(): string {
    return this.#options.ports.random.bytes('deleted-log', 16).toHex();
  }
}

/** Returns the log that a move has replaced, if one of these two logs of a partition replaces the other. */
function replacedOf(one: PartitionLog, other: PartitionLog): PartitionLog | undefined {
  const unmarked = [one, other].filter((log) => log.logDir.guard(() => isSuccessor(log)) === false);
  const isDecided = unmarked.length === 1 && !one.offline && !other.offline && one.topicId === other.topicId;
  return isDecided ? unmarked[0] : undefined;
}

function twice(one: PartitionLog, other: PartitionLog): Refused {
  const name = partitionKey(one.topic, one.partition);
  const places = `${one.logDir.path} and ${other.logDir.path}`;
  return { refused: `the partition ${name} is in both ${places}: remove one of the two` };
}
