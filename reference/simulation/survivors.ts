/**
 * Which brokers still have every committed record, so that faults never take the last one:
 * `min.insync.replicas=2` survives the loss of one replica, not of two.
 *
 * Shape   a broker that has ended is no survivor until the controller has registered its next process: an
 *         unclean end removes it from the in-sync replicas and from the eligible leaders.
 * Source  KIP-966
 */
import type { MetadataImage } from '../cluster/metadata/image.ts';

export class Survivors {
  readonly #brokers: number;
  readonly #image: () => MetadataImage;
  /** Ended brokers, with the broker epoch of the process that has ended. */
  readonly #ended = new Map<number, { readonly epoch: number; readonly lostRecords: boolean }>();
  readonly #endangered = new Set<number>();
  /** The brokers that have lost records at any time. */
  readonly #shortened = new Set<number>();

  /** The nodes behind the brokers flush before they answer. */
  constructor(brokers: number, image: () => MetadataImage) {
    this.#brokers = brokers;
    this.#image = image;
  }

  ended(node: number, lostRecords: boolean): void {
    if (node > this.#brokers) return;
    const epoch = this.#image().brokers.get(node)?.epoch ?? -1;
    const before = this.#ended.get(node);
    this.#endangered.delete(node);
    if (lostRecords) this.#shortened.add(node);
    this.#ended.set(node, {
      epoch,
      lostRecords: lostRecords || (this.#isAway(node) && before?.lostRecords === true),
    });
  }

  started(node: number): void {
    this.#endangered.delete(node);
  }

  /** The disk of the node may fail at any time. */
  endangered(node: number): void {
    if (node <= this.#brokers) this.#endangered.add(node);
  }

  /** The broker has all records that its in-sync replicas promise. */
  hasAll(node: number): boolean {
    return !this.#isAway(node);
  }

  /**
   * Whether the broker may end now. At most one at a time loses records, and while it is away no other one
   * ends.
   */
  mayEnd(node: number, losesRecords: boolean): boolean {
    const image = this.#image();
    if (!image.brokers.has(node)) return true;
    const away = [...this.#ended].filter(([id]) => id !== node && this.#isAway(id));
    if (away.some(([, { lostRecords }]) => lostRecords)) return false;
    if (this.#isNeededForElection(node)) return false;
    if (!losesRecords) return true;
    if (away.length > 0 || this.#endangered.size > 0) return false;
    for (const { partitions } of image.topics.values())
      for (const { isr, eligibleLeaders = [] } of partitions.values())
        if ([...isr, ...eligibleLeaders].every((id) => id === node)) return false;
    return true;
  }

  /**
   * Whether a partition waits for this eligible broker because its last leader has lost records. Even a kill
   * would end its eligibility, and the controller would elect that leader (ELE-016).
   */
  #isNeededForElection(node: number): boolean {
    for (const { partitions } of this.#image().topics.values())
      for (const { eligibleLeaders = [], lastKnownLeaders = [] } of partitions.values()) {
        const hasShortLog = (id: number): boolean => this.#shortened.has(id) && !eligibleLeaders.includes(id);
        if (eligibleLeaders.includes(node) && lastKnownLeaders.some(hasShortLog)) return true;
      }
    return false;
  }

  /** Ended, and no later process is registered. */
  #isAway(node: number): boolean {
    const ended = this.#ended.get(node);
    return ended !== undefined && (this.#image().brokers.get(node)?.epoch ?? ended.epoch) === ended.epoch;
  }
}
