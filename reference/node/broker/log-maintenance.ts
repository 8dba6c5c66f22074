/**
 * Runs the scheduled work of the log manager (checkpoints, flushes, deferred deletions), announces failed
 * log directories, and stops the node when none is left.
 *
 * Shape   an actor without a mailbox; its deadline is the manager's.
 * Units   monotonic milliseconds.
 * Errors  when every log directory has failed the node cannot go on: the last `DiskFault` is thrown, and the
 *         host ends the node.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/log/LogManager.scala#startupWithConfigOverrides,
 *         core/src/main/scala/kafka/server/ReplicaManager.scala#handleLogDirFailure
 */
import type { Actor, Now } from '../../core/base/actor.ts';
import type { MonotonicMs } from '../../core/base/ids.ts';
import type { DiskFault } from '../../core/ports/disk.ts';
import type { LogManager } from '../../storage/directories/log-manager.ts';
import type { LogDirectory } from '../../storage/log/log-directory.ts';
import type { PartitionLog } from '../../storage/log/partition-log.ts';

export interface MaintenanceOptions {
  readonly logs: LogManager;
  /** A broker in ZooKeeper mode has none. */
  readonly metadataDirectory?: string | undefined;
  /** Called when a replica has moved to another directory. */
  readonly moved: (replica: PartitionLog, now: Now) => void;
  /** Called once for each failed directory that the node survives. */
  readonly failed: (directory: LogDirectory, now: Now) => void;
}

export class LogMaintenance implements Actor {
  readonly name = 'log-maintenance';
  readonly #options: MaintenanceOptions;
  readonly #announced = new Set<LogDirectory>();

  constructor(options: MaintenanceOptions) {
    this.#options = options;
  }

  hasMail(): boolean {
    return this.#options.logs.offlineCount > this.#announced.size;
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#options.logs.nextDeadline();
  }

  turn(now: Now): void {
    const { logs, moved } = this.#options;
    const fatal = this.#fatal();
    if (fatal !== undefined) throw fatal;
    if (this.hasMail()) this.#announceFailures(now);
    logs.tick(now);
    for (const replica of logs.advanceMoves(now)) moved(replica, now);
  }

  #announceFailures(now: Now): void {
    const { logs, failed } = this.#options;
    for (const directory of logs.failedDirectories()) {
      if (this.#announced.has(directory)) continue;
      this.#announced.add(directory);
      logs.warn(
        `the log directory ${directory.path} is offline: ${directory.failure?.message}. Repair the disk or free up space, and restart the broker`,
      );
      failed(directory, now);
    }
  }

  /** The fault that ends the node: of the last directory, or of the one with the metadata log. */
  #fatal(): DiskFault | undefined {
    const { logs, metadataDirectory } = this.#options;
    if (metadataDirectory === undefined) return logs.lastDiskFault;
    return logs.lastDiskFault ?? logs.failureOf(metadataDirectory); // RCV-011, DIR-004
  }
}
