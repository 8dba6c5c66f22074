/**
 * Gives the committed batches of the metadata log to the listener, each once and in order.
 *
 * Shape   what this node has appended as leader is kept until it is committed, so that it is not read again.
 * Units   offsets count records, ends are exclusive.
 * Errors  a batch that cannot be read is a `MetadataFault`.
 */
import type { Now } from '../../core/base/actor.ts';
import { type Offset, offset } from '../../core/base/ids.ts';
import type { LoggedBatch, MetadataLog } from './metadata-log.ts';
import type { QuorumListener } from './quorum.ts';
import type { StoredSnapshot } from './read-snapshot.ts';

export class CommitFeed {
  readonly #log: MetadataLog;
  readonly #listener: () => QuorumListener | undefined;
  /** Replaces everything that the listener has. */
  #snapshot: StoredSnapshot | undefined;
  #appliedOffset = offset(0);
  #appended: LoggedBatch[] = [];
  #isFeeding = false;

  constructor(log: MetadataLog, listener: () => QuorumListener | undefined) {
    this.#log = log;
    this.#listener = listener;
  }

  /** The listener has everything below it. */
  get appliedOffset(): Offset {
    return this.#appliedOffset;
  }

  appended(batch: LoggedBatch): void {
    this.#appended.push(batch);
  }

  /** The listener gets this snapshot next, followed by the later batches of the log. */
  load(snapshot: StoredSnapshot): void {
    if (snapshot.id.endOffset > this.#appliedOffset) this.#snapshot = snapshot;
  }

  /** Called when the leadership ends: the uncommitted batches may be replaced. */
  forget(): void {
    this.#appended = [];
  }

  /** Delivers the batches below `until`, which are committed. If the listener causes another commit, that one is delivered afterwards. */
  feed(until: () => Offset, now: Now): void {
    if (this.#isFeeding) return;
    this.#isFeeding = true;
    while (this.#appliedOffset < until()) this.#next(until(), now);
    this.#isFeeding = false;
  }

  #next(until: Offset, now: Now): void {
    const [own] = this.#appended;
    const snapshot = this.#snapshot;
    if (snapshot !== undefined) {
      this.#snapshot = undefined;
      this.#appliedOffset = snapshot.id.endOffset;
      this.#listener()?.loaded(snapshot, now);
    } else if (own?.baseOffset === this.#appliedOffset) {
      this.#appended.shift();
      this.#apply(own, now);
    } else {
      const end = offset(Math.min(until, own?.baseOffset ?? until));
      this.#log.replay((batch) => this.#apply(batch, now), this.#appliedOffset, end);
    }
  }

  #apply(batch: LoggedBatch, now: Now): void {
    this.#appliedOffset = offset(batch.nextOffset);
    this.#listener()?.committed(batch, now);
  }
}
