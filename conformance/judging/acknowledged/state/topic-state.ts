/**
 * Tracks the partitions that the cluster has acknowledged for one topic, and the settings under which it may
 * remove records. A setting or a deletion counts from the moment at which it is sent, because it may take
 * effect without a response.
 */
import type { Value } from '../../../wire/tree.ts';
import type { TimelineEvent } from './events.ts';
import type { DecodedExchange } from './scope.ts';

export interface PartitionCount {
  /** 0 if the topic is unknown. */
  readonly count: number;
  readonly event: TimelineEvent;
}

/** What topic settings, or the broker settings that are their defaults, permit. */
export class Removals {
  byCompaction = false;
  byRetention = false;
  byUncleanElection = false;
  /** Each age from which a setting has let retention delete records. */
  readonly agesMs: number[] = [];

  /** Adds the removals that this setting permits. No later setting takes a permission back. */
  note(name: string, value: Value | undefined): void {
    this.byCompaction ||= name.endsWith('cleanup.policy') && String(value).includes('compact');
    this.byRetention ||= /^(log\.)?retention\.(ms|minutes|hours|bytes)$/.test(name) && value !== '-1';
    this.byRetention ||= name === 'remote.log.delete.on.disable';
    if (/^(log\.)?retention\.ms$/.test(name) && value)
      this.agesMs.push(value === '-1' ? Infinity : Number(value) || 0);
    if (/^(log\.)?retention\.bytes$/.test(name) && Number(value ?? -1) >= 0) this.agesMs.push(0);
    this.byUncleanElection ||= name === 'unclean.leader.election.enable' && value !== 'false';
  }
}

export class TopicState {
  readonly name: string;
  readonly removals = new Removals();
  /** The partitions that the cluster must have. Absent if it need not have the topic. */
  acknowledged: PartitionCount | undefined;
  /** What each node has said last. */
  readonly views = new Map<number, PartitionCount>();
  wasDeleted = false;
  /** When it was first created again after a deletion. */
  recreatedMs = Infinity;
  /** It was created with flush.messages=1, and its settings were not changed. */
  isFlushed = false;
  /** Its first settings. */
  createdWith: ReadonlyMap<string, string> = new Map();
  #isDeleted = false;
  #openDeletions = 0;
  #deletedAtMs = 0;
  #mostDescribed = 0;

  constructor(name: string) {
    this.name = name;
  }

  get wasDescribed(): boolean {
    return this.#mostDescribed > 0;
  }

  /** A deletion was sent, and the topic has not been created again after it. */
  get mayBeDeleted(): boolean {
    return this.#isDeleted;
  }

  /**
   * Whether the request may be about a deleted topic of this name. A paused node answers a request for the
   * deleted topic after the name has been used again.
   */
  mayConcernDeleted({ sentMs }: DecodedExchange): boolean {
    return this.#isDeleted || (this.wasDeleted && sentMs <= this.#deletedAtMs);
  }

  /** Records that a deletion is being sent, so that the topic is no longer required. */
  deleting(): void {
    this.#openDeletions++;
    this.#isDeleted = true;
    this.wasDeleted = true;
    this.acknowledged = undefined;
    this.#mostDescribed = 0;
  }

  /** Records the response that ends a deletion. */
  deleted({ atMs }: DecodedExchange): void {
    this.#openDeletions--;
    this.#deletedAtMs = atMs;
  }

  /**
   * Records an acknowledged creation. The topic is required from now on, unless a deletion overlaps the
   * request.
   */
  created(decoded: DecodedExchange, count: number): void {
    if (this.wasDeleted) this.recreatedMs = Math.min(this.recreatedMs, decoded.atMs);
    if (this.#openDeletions === 0 && decoded.sentMs > this.#deletedAtMs) this.#isDeleted = false;
    if (!this.acknowledged) this.requirePartitions(decoded, count);
  }

  /** Raises the number of acknowledged partitions to `count`, unless the topic may be deleted. */
  requirePartitions(decoded: DecodedExchange, count: number): void {
    if (this.#isDeleted || count <= (this.acknowledged?.count ?? 0)) return;
    const text = `acknowledges the topic with ${partitionsText(count)}`;
    this.acknowledged = { count, event: eventOf(decoded, text, 'created') };
  }

  /**
   * Records how many partitions a node has described, 0 for an unknown topic, and adjusts the acknowledged
   * number.
   */
  described(decoded: DecodedExchange, count: number): void {
    const text =
      count === 0 ? 'does not know the topic' : `describes the topic with ${partitionsText(count)}`;
    this.views.set(decoded.node, { count, event: eventOf(decoded, text, 'missing') });
    if (count === 0 || this.#isDeleted) return;
    this.#mostDescribed = Math.max(this.#mostDescribed, count);
    // A node that lags may describe the deleted topic.
    if (!this.wasDeleted) this.requirePartitions(decoded, count);
    // Partitions that were never created are not lost.
    if (
      this.acknowledged &&
      decoded.lastFaultMs === undefined &&
      this.#mostDescribed < this.acknowledged.count
    )
      this.acknowledged = { ...this.acknowledged, count: this.#mostDescribed };
  }
}

const partitionsText = (count: number): string => `${count} ${count === 1 ? 'partition' : 'partitions'}`;

const eventOf = ({ atMs, node, frames }: DecodedExchange, text: string, caption: string): TimelineEvent => ({
  atMs,
  node,
  frames,
  kind: 'other',
  text,
  caption,
});
