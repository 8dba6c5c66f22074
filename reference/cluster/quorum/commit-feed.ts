/**
 * Gives the committed batches of the metadata log to the listener, each once and in order.
 *
 * Shape   what this node has appended as leader is kept until it is committed, so that it is not read again.
 * Units   offsets count records, ends are exclusive.
 * Errors  a batch that cannot be read is a `MetadataError`.
 */
import type { Now } from '../../core/base/actor.ts';
import { type Offset, offset } from '../../core/base/ids.ts';
import type { LoggedBatch, MetadataLog } from './metadata-log.ts';
import type { QuorumListener } from './quorum.ts';
import type { StoredSnapshot } from './read-snapshot.ts';

export class CommitFeed {
  readonly #log: MetadataLog;
  readonly #listener: () => QuorumListener | undefined;
  /** A snapshot that waits to be delivered. It replaces everything that the listener has. */
  #snapshot: StoredSnapshot | undefined;
  #appliedOffset = offset(0);
  #appended: LoggedBatch[] = [];
  #isFeeding = false;

  constructor(log: MetadataLog, listener: () => QuorumListener | undefined) {
    this.#log = log;
    this.#listener = listener;
  }

  /** The offset below which the listener has all records. */
  get appliedOffset(): Offset {
    return this.#appliedOffset;
  }

  /** Keeps a batch that this leader has appended, so that it is delivered without reading the log. */
  appended(batch: LoggedBatch): void {
    this.#appended.push(batch);
  }

  /**
   * Queues a snapshot as the next delivery, unless the listener has its records already. The later batches of
   * the log follow it.
   */
  load(snapshot: StoredSnapshot): void {
    if (snapshot.id.endOffset > this.#appliedOffset) this.#snapshot = snapshot;
  }

  /** Drops the kept batches when the leadership ends, because uncommitted batches may be replaced. */
  forget(): void {
    this.#appended = [];
  }

  /**
   * Delivers the batches below `until`, which are committed. If the listener causes another commit, that one
   * is delivered afterwards.
   */
  feed(until: () => Offset, now: Now): void {
    if (this.#isFeeding) return;
    this.#isFeeding = true;
    while (this.#appliedOffset < until()) this.#deliverNext(until(), now);
    this.#isFeeding = false;
  }

  /** Delivers the waiting snapshot, or the next kept batch, or else batches from the log below `until`. */
  #deliverNext(until: Offset, now: Now): void {
    const [own] = this.#appended;
    const snapshot = this.#snapshot;
    if (snapshot !== undefined) {
      this.#snapshot = undefined;
      this.#appliedOffset = snapshot.id.endOffset;
      this.#listener()?.loaded(snapshot, now);
    } else if (own?.baseOffset === this.#appliedOffset) {
      this.#appended.shift();
      this.#deliver(own, now);
    } else {
      const end = offset(Math.min(until, own?.baseOffset ?? until));
      this.#log.replay((batch) => this.#deliver(batch, now), this.#appliedOffset, end);
    }
  }

  /** Gives a batch to the listener, and advances the applied offset. */
  #deliver(batch: LoggedBatch, now: Now): void {
    this.#appliedOffset = offset(batch.nextOffset);
    this.#listener()?.committed(batch, now);
  }
}
