/**
 * The fetch sessions of a broker, limited in number, and the choice of the session that a new one replaces.
 *
 * Shape   a map by session id, in the order of last use.
 * Units   milliseconds; partitions.
 * Errors  `undefined` if there is no room: the client then works without a session.
 * Source  kafka@4.3.1:server/src/main/java/org/apache/kafka/server/FetchSessionCacheShard.java#tryEvict.
 *         OURS: Apache Kafka divides the sessions over 8 caches; this is one cache with as many slots.
 */
import type { MonotonicMs } from '../../core/base/ids.ts';
import type { PartitionResult } from '../fetch/read-partition.ts';
import { FetchSession, type SessionOrigin } from './fetch-session.ts';

/**
 * A session that was not used for this long can be replaced; one of this age can be replaced by a larger one.
 */
const EVICTION_MS = 120_000;
const CACHES_IN_APACHE_KAFKA = 8;
/** OURS: bounds the memory of all sessions together. Apache Kafka has no such limit. */
const MAX_PARTITIONS = 1_000_000;

export class SessionCache {
  readonly #slots: number;
  readonly #drawId: () => number;
  readonly #maxPartitions: number;
  /** The session that was not used for the longest time is first. */
  readonly #sessions = new Map<number, FetchSession>();
  /** The sum of the sizes of all sessions. */
  #partitions = 0;

  /**
   * Creates an empty cache, with `slots` rounded down to a multiple of 8. `drawId` must give random numbers
   * above 0.
   */
  constructor(slots: number, drawId: () => number, maxPartitions: number = MAX_PARTITIONS) {
    this.#slots = slots - (slots % CACHES_IN_APACHE_KAFKA); // FSN-015
    this.#drawId = drawId;
    this.#maxPartitions = maxPartitions;
  }

  find(id: number): FetchSession | undefined {
    return this.#sessions.get(id);
  }

  close(id: number): void {
    const session = this.#sessions.get(id);
    if (session === undefined) return;
    this.#sessions.delete(id);
    this.#partitions -= session.size;
  }

  /**
   * Lets `update` change the partitions of a session, and marks the session as used. If there is no room for
   * them, it closes the session and returns false.
   */
  use(session: FetchSession, update: () => void, now: MonotonicMs): boolean {
    const { id } = session.origin;
    this.close(id);
    update();
    if (this.#partitions + session.size > this.#maxPartitions) return false;
    session.lastUsedMs = now;
    this.#add(session);
    return true;
  }

  /** Opens a session, and evicts another if all slots are taken. Returns `undefined` if there is no room. */
  open(origin: Omit<SessionOrigin, 'id'>, results: readonly PartitionResult[]): FetchSession | undefined {
    if (this.#partitions + results.length > this.#maxPartitions) return undefined;
    // FSN-025
    if (this.#sessions.size >= this.#slots && !this.#evictFor(origin, results.length)) return undefined;
    const session = new FetchSession({ ...origin, id: this.#newId() }, results);
    this.#add(session);
    return session;
  }

  #add(session: FetchSession): void {
    this.#sessions.set(session.origin.id, session);
    this.#partitions += session.size;
  }

  #newId(): number {
    for (;;) {
      const id = this.#drawId();
      if (!this.#sessions.has(id)) return id; // FSN-001
    }
  }

  /**
   * Closes the session that a new one with `size` partitions may replace, and returns whether there was one.
   */
  #evictFor({ privileged, createdMs: now }: Omit<SessionOrigin, 'id'>, size: number): boolean {
    const [oldest] = this.#sessions.values();
    const unused = oldest !== undefined && now - oldest.lastUsedMs > EVICTION_MS; // FSN-016
    const replaced = unused ? oldest : this.#leastValuable(privileged);
    if (replaced === undefined) return false;
    if (!unused && rankOf(replaced.origin.privileged, replaced.size) >= rankOf(privileged, size))
      return false;
    this.close(replaced.origin.id);
    return true;
  }

  /**
   * Returns the session with the lowest rank among those that can be replaced while in use.
   * @requirement FSN-017 FSN-018
   */
  #leastValuable(byReplica: boolean): FetchSession | undefined {
    let least: FetchSession | undefined;
    let leastRank = Number.POSITIVE_INFINITY;
    for (const session of this.#sessions.values()) {
      const { privileged, createdMs } = session.origin;
      const replaceable = session.lastUsedMs - createdMs > EVICTION_MS || (byReplica && !privileged);
      const rank = rankOf(privileged, session.size);
      if (!replaceable || rank >= leastRank) continue;
      least = session;
      leastRank = rank;
    }
    return least;
  }
}

/**
 * The value of a session for eviction. Sessions of replicas rank above all sessions of consumers, larger ones
 * above smaller ones.
 */
const rankOf = (privileged: boolean, size: number): number => (privileged ? MAX_PARTITIONS + 1 : 0) + size;
