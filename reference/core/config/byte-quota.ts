/**
 * A limit in bytes per second for copies between brokers, log directories or tiers: each copy is followed by
 * a pause.
 *
 *     if (!quota.isExceeded(now)) quota.record(copy(), now);
 *
 * Shape   the configuration is read each time, so that a change holds at once.
 * Units   monotonic milliseconds.
 * Source  kafka 4.3.1: core/src/main/java/kafka/server/ReplicationQuotaManager.java; KIP-73. OURS: Kafka
 *         compares the average of the last `replication.quota.window.num` windows with the limit, so it
 *         pauses later and longer. No pause is longer than these windows.
 */
import type { Now } from '../base/actor.ts';
import { later, type MonotonicMs, monotonicMs } from '../base/ids.ts';
import type { BrokerConfig } from './broker-values.ts';

/** Each limit, and the prefix of the settings for its windows. */
const WINDOWS = {
  'leader.replication.throttled.rate': 'replication',
  'follower.replication.throttled.rate': 'replication',
  'replica.alter.log.dirs.io.max.bytes.per.second': 'alter.log.dirs.replication',
  'remote.log.manager.copy.max.bytes.per.second': 'remote.log.manager.copy',
  'remote.log.manager.fetch.max.bytes.per.second': 'remote.log.manager.fetch',
} as const;

export type ThrottledRate = keyof typeof WINDOWS;

export class ByteQuota {
  readonly #name: ThrottledRate;
  readonly #config: () => BrokerConfig;
  /** The end of the pause. */
  #freeAt: MonotonicMs = monotonicMs(0);

  constructor(name: ThrottledRate, config: () => BrokerConfig) {
    this.#name = name;
    this.#config = config;
  }

  /** When the next bytes may be copied. */
  get freeAt(): MonotonicMs {
    return this.#bytesPerSecond === undefined ? monotonicMs(0) : this.#freeAt;
  }

  isExceeded(now: Now): boolean {
    return this.freeAt > now.monotonicMs;
  }

  record(bytes: number, now: Now): void {
    const bytesPerSecond = this.#bytesPerSecond;
    if (bytesPerSecond === undefined || bytes === 0) return;
    const from = Math.max(this.#freeAt, now.monotonicMs);
    const end = from + Math.ceil((bytes * 1_000) / bytesPerSecond);
    this.#freeAt = monotonicMs(Math.min(end, later(now.monotonicMs, this.#longestPauseMs)));
  }

  /** `undefined` without a limit. */
  get #bytesPerSecond(): number | undefined {
    const config = this.#config();
    return config.value(this.#name) === null ? undefined : config.number(this.#name);
  }

  get #longestPauseMs(): number {
    const windows = `${WINDOWS[this.#name]}.quota.window`;
    return this.#config().number(`${windows}.num`) * this.#config().number(`${windows}.size.seconds`) * 1_000;
  }
}
