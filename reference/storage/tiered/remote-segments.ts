/**
 * The remote segments of one partition, as the records of `__remote_log_metadata` describe them.
 *
 * Shape   `apply` changes the state, everything else asks. An iteration must end in the turn in which it
 *         began.
 * Units   ends are exclusive.
 * Errors  an event that does not fit the state of its segment is ignored: a record can be written twice, or
 *         by a former leader.
 * Source  kafka@3.9:storage/src/main/java/org/apache/kafka/server/log/remote/metadata/storage/RemoteLogMetadataCache.java
 */
import { type LeaderEpoch, type Offset, offset } from '../../core/base/ids.ts';
import { agreedEndOffset, epochAt, type Lineage } from './lineage.ts';
import {
  NEXT_STATES,
  type RemotePartition,
  type RemoteSegment,
  type SegmentEvent,
} from './remote-segment.ts';
import { SegmentList } from './segment-list.ts';

export class RemoteSegments {
  readonly partition: RemotePartition;
  readonly #byId = new Map<string, RemoteSegment>();
  readonly #unfinished = new Map<string, RemoteSegment>();
  readonly #finished = new SegmentList();
  readonly #highestOffsets = new Map<LeaderEpoch, Offset>();
  #deletedEndOffset = offset(0);

  constructor({ topic, topicId, partition }: RemotePartition) {
    this.partition = { topic, topicId, partition };
  }

  /** How many segments there are, in any state before `delete-finished`. */
  get count(): number {
    return this.#byId.size;
  }

  /** The highest end of a finished segment whose deletion has begun since. */
  get deletedEndOffset(): Offset {
    return this.#deletedEndOffset;
  }

  /** The segment in its present state; `undefined` after its deletion. */
  get(id: string): RemoteSegment | undefined {
    return this.#byId.get(id);
  }

  /** In any state before `delete-finished`, in the order in which their copies began. */
  all(): Iterable<RemoteSegment> {
    return this.#byId.values();
  }

  /** The segments whose copy or deletion has begun and not ended. */
  unfinished(): Iterable<RemoteSegment> {
    return this.#unfinished.values();
  }

  /**
   * The segments in the state `copy-finished` that end after `from` and reach the timestamp, by start offset.
   * They may overlap, and may be of another lineage.
   */
  finished(from: Offset = offset(0), timestampMs = -Infinity): Iterable<RemoteSegment> {
    return this.#finished.from(from, timestampMs);
  }

  /**
   * The finished segment with the record that was written at this offset in this epoch. Of several, the one
   * that ends last.
   */
  find(epoch: LeaderEpoch, at: Offset): RemoteSegment | undefined {
    let found: RemoteSegment | undefined;
    for (const segment of this.finished(at)) {
      if (segment.startOffset > at) break;
      if (epochAt(segment, at) === epoch && segment.endOffset >= (found?.endOffset ?? 0)) found = segment;
    }
    return found;
  }

  /** The last offset of this epoch that was ever copied, inclusive. It stays when the segment is deleted. */
  highestOffset(epoch: LeaderEpoch): Offset | undefined {
    return this.#highestOffsets.get(epoch);
  }

  /** The first offset at or after `from` whose record in this log is in no finished segment. */
  copiedEndOffset(log: Lineage, from: Offset): Offset {
    let end = from;
    for (const segment of this.finished(from)) {
      if (segment.startOffset > end) break;
      end = offset(Math.max(end, agreedEndOffset(segment, log)));
    }
    return end;
  }

  apply(event: SegmentEvent): void {
    const known = this.#byId.get(event.id);
    if (event.state === 'copy-started') {
      if (known === undefined) this.#enter(event);
    } else if (known !== undefined && NEXT_STATES[known.state].includes(event.state)) {
      this.#leave(known);
      this.#enter({ ...known, state: event.state, customMetadata: event.customMetadata });
    }
  }

  #leave(segment: RemoteSegment): void {
    this.#unfinished.delete(segment.id);
    if (segment.state !== 'copy-finished') return;
    this.#finished.remove(segment);
    this.#deletedEndOffset = offset(Math.max(this.#deletedEndOffset, segment.endOffset));
  }

  #enter(segment: RemoteSegment): void {
    if (segment.state === 'delete-finished') {
      this.#byId.delete(segment.id);
      return;
    }
    this.#byId.set(segment.id, segment);
    if (segment.state === 'copy-finished') this.#finish(segment);
    else this.#unfinished.set(segment.id, segment);
  }

  #finish(segment: RemoteSegment): void {
    this.#finished.add(segment);
    for (const [position, { epoch }] of segment.leaderEpochs.entries()) {
      const last = (segment.leaderEpochs[position + 1]?.startOffset ?? segment.endOffset) - 1;
      this.#highestOffsets.set(epoch, offset(Math.max(last, this.#highestOffsets.get(epoch) ?? last)));
    }
  }
}
