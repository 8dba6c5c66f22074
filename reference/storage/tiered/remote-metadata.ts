/**
 * How a broker reads and writes the metadata of remote segments. `partitions/remote-metadata` keeps them in a
 * topic.
 *
 * Shape   a call returns at once; its callback is called once, in a later turn.
 * Errors  a write that failed may still be stored, and then changes the state later.
 * Source  KIP-405: RemoteLogMetadataManager
 */
import type { Now } from '../../core/base/actor.ts';
import type { RemotePartition, SegmentEvent } from './remote-segment.ts';
import type { RemoteSegments } from './remote-segments.ts';

export interface RemoteMetadata {
  /**
   * The remote segments of a partition, or `undefined` until this broker has read all that was stored when it
   * started. Ask again in each turn. What other brokers write arrives a little later.
   */
  segmentsOf(partition: RemotePartition): RemoteSegments | undefined;

  /**
   * All partitions of the cluster that are read completely and have segments, also those of deleted topics.
   */
  partitions(): Iterable<RemoteSegments>;

  /**
   * `isStored` is true when `segmentsOf` has the event and all before it. Events are stored in the order of
   * the calls.
   */
  write(event: SegmentEvent, done: (isStored: boolean, now: Now) => void, now: Now): void;

  /**
   * `isCurrent` is true when `segmentsOf` has all that any broker stored before this call. A new leader needs
   * that.
   */
  catchUp(partition: RemotePartition, done: (isCurrent: boolean, now: Now) => void, now: Now): void;

  /**
   * The listener is called after new events of a partition that is read completely, and when it has been read
   * completely.
   */
  onChange(listener: (segments: RemoteSegments, now: Now) => void): void;
}
