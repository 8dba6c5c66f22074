/**
 * Replication throttling: which replicas are throttled, and the rate at which they are copied.
 *
 * Shape   one object for the replicas that others copy from this broker, one for those that this broker
 *         copies.
 * Units   bytes.
 * Source  kafka 4.3.1: core/src/main/java/kafka/server/ReplicationQuotaManager.java,
 *         core/src/main/scala/kafka/server/ConfigHandler.scala#parseThrottledPartitions; KIP-73
 */
import type { Now } from '../../core/base/actor.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { ByteQuota } from '../../core/config/byte-quota.ts';
import type { PartitionLog } from '../../storage/log/partition-log.ts';

export class ReplicationThrottle {
  readonly quota: ByteQuota;
  readonly #role: 'leader' | 'follower';
  readonly #nodeId: number;

  constructor(role: 'leader' | 'follower', nodeId: number, config: () => BrokerConfig) {
    this.#role = role;
    this.#nodeId = nodeId;
    this.quota = new ByteQuota(`${role}.replication.throttled.rate`, config);
  }

  /** Whether the topic names this replica, or all, as throttled. */
  lists({ partition, config }: PartitionLog): boolean {
    const throttled =
      this.#role === 'leader' ? config.leaderThrottledReplicas : config.followerThrottledReplicas;
    return throttled[0] === '*' || throttled.includes(`${partition}:${this.#nodeId}`);
  }

  /**
   * Counts the bytes against the quota if the replica is throttled. Replicas that are in sync count too,
   * although they never wait.
   */
  record(log: PartitionLog, bytes: number, now: Now): void {
    if (bytes > 0 && this.lists(log)) this.quota.record(bytes, now);
  }
}
