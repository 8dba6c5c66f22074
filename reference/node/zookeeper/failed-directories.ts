/**
 * Tells the controller that a log directory has failed, by a znode in `/log_dir_event_notification`.
 *
 * Errors  during a migration the `DiskFault` ends the broker: a KRaft controller does not read these znodes.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/ReplicaManager.scala#handleLogDirFailure; KIP-112
 */
import type { Actor } from '../../core/base/actor.ts';
import type { LogManager } from '../../storage/directories/log-manager.ts';
import type { ZooKeeper } from '../../zookeeper/api/zookeeper.ts';
import { encodeLogDirEvent } from '../../zookeeper/znodes/notifications.ts';
import { NEXT_LOG_DIR_EVENT_PATH } from '../../zookeeper/znodes/paths.ts';

export class FailedDirectories implements Actor {
  readonly name = 'failed-directories';
  readonly #logs: LogManager;
  readonly #zookeeper: ZooKeeper;
  readonly #brokerId: number;
  readonly #migrates: boolean;
  #told: number;

  constructor(logs: LogManager, zookeeper: ZooKeeper, brokerId: number, migrates: boolean) {
    this.#migrates = migrates;
    this.#logs = logs;
    this.#zookeeper = zookeeper;
    this.#brokerId = brokerId;
    // The controller learns these from the answers to LeaderAndIsr.
    this.#told = logs.offlineDirectories().length;
  }

  hasMail(): boolean {
    return this.#logs.offlineDirectories().length > this.#told;
  }

  nextDeadline(): undefined {
    return undefined;
  }

  turn(): void {
    if (!this.hasMail()) return;
    if (this.#migrates) throw this.#logs.failedDirectories().at(-1)!.failure;
    this.#told = this.#logs.offlineDirectories().length;
    const data = encodeLogDirEvent(this.#brokerId); // FAI-007
    const request = {
      op: 'create',
      path: NEXT_LOG_DIR_EVENT_PATH,
      data,
      mode: 'persistent-sequential',
    } as const;
    this.#zookeeper.ask(request, () => undefined);
  }
}
