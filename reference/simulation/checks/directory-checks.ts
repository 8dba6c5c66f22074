/**
 * A replica in a failed log directory does not stay leader.
 *
 * Shape   other faults can delay the report to the controller, so the time limit applies only without them.
 * Units   virtual milliseconds.
 * Errors  `Violation`.
 */
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import { isInOnlineDirectory } from '../../cluster/metadata/replica-directories.ts';
import type { ReplicaManager } from '../../partitions/replication/replica-manager.ts';
import type { PartitionLog } from '../../storage/log/partition-log.ts';
import type { PlannedFault } from '../planned-fault.ts';
import { Violation } from '../violation.ts';

const FAILOVER_MS = 1_000;
/** So long after another fault, a request to the controller may still wait for its timeout. */
const RECOVERY_MS = 10_000;

export class DirectoryChecks {
  readonly #offlineSinceMs = new WeakMap<PartitionLog, number>();

  check(
    { nodeId, logs }: ReplicaManager,
    image: MetadataImage,
    faults: readonly PlannedFault[],
    nowMs: number,
  ): void {
    if (logs.offlineCount === 0) return;
    for (const log of logs.logs()) {
      const partition = image.topicsById.get(log.topicId ?? '')?.partitions.get(log.partition);
      if (!log.offline || partition?.leader !== nodeId) continue;
      const sinceMs = this.#offlineSinceMs.get(log) ?? nowMs;
      this.#offlineSinceMs.set(log, sinceMs);
      const isDisturbed = faults.some(
        ({ kind, untilMs }) => kind !== 'directory' && untilMs + RECOVERY_MS > sinceMs,
      );
      const isOverdue = !isDisturbed && nowMs > sinceMs + FAILOVER_MS;
      if (isOverdue || !isInOnlineDirectory(image, partition, nodeId))
        throw new Violation(
          `broker ${nodeId} still leads ${log.topic}-${log.partition}, whose log directory has failed`,
        );
    }
  }
}
