/**
 * What the active controller has decided in one quorum epoch: the metadata with everything that it appended, and the answers that
 * wait until it is committed.
 *
 * Shape   made when the leadership begins, and dropped when it ends: with it goes everything that was not committed. Neither costs more
 *         in a large cluster, because `loader` keeps apart what it has changed.
 * Units   offsets count records, ends are exclusive.
 * Errors  none.
 * Source  kafka@1eb7644:metadata/src/main/java/org/apache/kafka/controller/OffsetControlManager.java,
 *         metadata/src/main/java/org/apache/kafka/deferred/DeferredEventQueue.java
 */
import type { Now } from '../../core/base/actor.ts';
import type { MetadataDelta } from '../metadata/delta.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { MetadataLoader } from '../metadata/loader.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import { inBatches } from '../quorum/batch-bounds.ts';
import type { Quorum } from '../quorum/quorum.ts';
import type { ClusterView } from './cluster-view.ts';

interface WaitingAnswer {
  readonly endOffset: number;
  readonly answer: () => void;
}

interface Uncommitted {
  readonly endOffset: number;
  readonly delta: MetadataDelta;
}

export class ActiveController {
  /** The metadata on which the next event is decided. */
  readonly view: ClusterView;
  readonly loader: MetadataLoader;
  readonly #quorum: Quorum;
  #endOffset: number;
  #isFlushed = true;
  #waiting: WaitingAnswer[] = [];
  #uncommitted: Uncommitted[] = [];

  /** `loader` has everything that is committed, and `view` is that of its image. */
  constructor(quorum: Quorum, loader: MetadataLoader, view: ClusterView) {
    this.#quorum = quorum;
    this.loader = loader;
    this.view = view;
    this.#endOffset = loader.image.nextOffset;
  }

  append(records: readonly MetadataRecord[], now: Now): void {
    for (const part of inBatches(records)) {
      const batch = this.#quorum.append(part, now);
      const delta = this.loader.apply(batch);
      this.view.follow(delta);
      this.#endOffset = batch.nextOffset;
      this.#uncommitted.push({ endOffset: batch.nextOffset, delta });
      this.#isFlushed = false;
    }
  }

  /** One fsync for all that a turn appended. */
  flush(now: Now): void {
    if (this.#isFlushed) return;
    this.#isFlushed = true;
    this.#quorum.flush(now);
  }

  /** Everything below the offset is committed, and the committed metadata has it. */
  committed(offset: number): void {
    const open = this.#uncommitted.findIndex(({ endOffset }) => endOffset > offset);
    this.#uncommitted.splice(0, open < 0 ? this.#uncommitted.length : open);
    if (this.#uncommitted.length === 0) this.loader.caughtUp();
  }

  /** The view of the committed metadata: what was decided and not committed is taken back. */
  takenBack(committed: MetadataImage): ClusterView {
    const view = this.view.over(committed);
    for (const { delta } of this.#uncommitted.toReversed()) view.takeBack(delta, this.view.image);
    return view;
  }

  /** Calls `answer` when everything appended until now is committed: also a decision without records rests on it. */
  whenCommitted(answer: () => void): void {
    this.#waiting.push({ endOffset: this.#endOffset, answer });
  }

  /** Takes the answers to everything below the offset, in the order of their events. */
  takeAnswers(committedOffset: number): (() => void)[] {
    const open = this.#waiting.findIndex(({ endOffset }) => endOffset > committedOffset);
    return this.#waiting.splice(0, open < 0 ? this.#waiting.length : open).map(({ answer }) => answer);
  }
}
