/**
 * Crash images: each describes how the files of a stopped broker are damaged, and the state that is required
 * after the next start.
 *
 * Shape   all images damage the same log (base.ts): one partition of twelve batches in several small
 *         segments.
 * Units   batches are counted from 0.
 * Source  chapters 12 and 13 of the specification; the crash points are those of kafka@1eb7644,
 *         LogLoader#load and LocalLog#replaceSegments.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { PartitionFiles } from './partition-files.ts';

/** The size of the log before the damage. */
export const intactLog = { batches: 12, recordsEach: 2, valueBytes: 150, segmentBytes: 2_048 } as const;

/** The log end offset before the damage. */
export const intactEndOffset = BigInt(intactLog.batches * intactLog.recordsEach);

/** The required state after the next start. Without any field, all records are served. */
export interface ExpectedState {
  /**
   * `refused`: the broker must not start, and must serve all records once the damage is undone. `either`: it
   * may start or not.
   */
  readonly start?: 'refused' | 'either';
  /** Any part of the records may be served, unchanged and at their original offsets. */
  readonly anyPart?: true;
  /** The number of batches that remain, counted from the first; by default all. */
  readonly keeps?: number;
  /** The first batch that is served; by default 0. */
  readonly from?: number;
  /**
   * Batches that are missing although later ones are served, because the replacement segment does not contain
   * them.
   */
  readonly without?: readonly number[];
  /** Batches that are served with a wrong checksum. */
  readonly corrupt?: readonly number[];
  /** The earliest offset, if it is not that of the first remaining batch. */
  readonly earliest?: bigint;
  /** The log end offset, if it does not follow the last remaining batch. */
  readonly end?: bigint;
  /** Lookups by timestamp are not checked. */
  readonly times?: 'unknown';
  /** `forgotten`: the producer state may be lost. Otherwise a gap in the sequence must be rejected. */
  readonly producers?: 'forgotten';
  /** The log directory must contain another directory of the topic whose name matches. */
  readonly beside?: RegExp;
  /** The topic no longer exists, and a new one with its name starts at offset 0. */
  readonly topic?: 'forgotten';
  /** The cluster id that Metadata returns. */
  readonly clusterId?: string;
  /** The epochs in the metadata log never decrease, and quorum-state has the last one. */
  readonly epochs?: 'rising';
  /** The partition's directory must not contain a file whose name matches. */
  readonly gone?: RegExp;
}

/** One crash image. */
export interface Image {
  /** Never changes, because reports and tables contain it. */
  readonly id: string;
  readonly title: string;
  readonly requirement: RequirementId;
  /** How the broker ended: only `stop` leaves the *marker* of a clean stop, `.kafka_cleanshutdown`. */
  readonly after: 'kill' | 'stop';
  /** The image damages files that all partitions share, so it needs its own start. */
  readonly alone?: true;
  /**
   * The expected state holds only where the node is the whole cluster: otherwise it takes the metadata from
   * its controllers.
   */
  readonly wholeCluster?: true;
  damage(files: PartitionFiles): Promise<void>;
  readonly expected: ExpectedState;
}

/** Defines a corruption twice: after a kill, and with the suffix `-marked` after a clean stop. */
export function afterKillAndCleanStop(image: Omit<Image, 'after'>): Image[] {
  return (['kill', 'stop'] as const).map((after) => ({
    ...image,
    id: after === 'stop' ? `${image.id}-marked` : image.id,
    title: after === 'stop' ? `${image.title}, with the marker` : image.title,
    after,
  }));
}
