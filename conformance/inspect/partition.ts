/**
 * The input of the checks of one partition: its directory, and what the checkpoints and the metadata log say
 * about it.
 *
 * Units   offsets are bigint, ends exclusive.
 */

import type { ClusterImage } from './cluster-image.ts';
import type { Findings, Span } from './finding.ts';
import type { PartitionState } from './names.ts';
import type { DirectoryTree } from './source.ts';

/**
 * How the broker stopped: with the clean shutdown marker or without it; `unknown` when only the partition
 * directory is given.
 */
export type Stop = 'clean' | 'unclean' | 'unknown';

/** The offset of the partition in a checkpoint file, with its position. */
export interface Checkpointed extends Span {
  readonly file: string;
  readonly offset: bigint;
}

/** A partition directory with its information from the log directory. */
export interface Partition {
  readonly tree: DirectoryTree;
  readonly findings: Findings;
  readonly path: string;
  readonly topic: string;
  readonly partition: number;
  readonly state: PartitionState;
  readonly stop: Stop;
  readonly recoveryPoint?: Checkpointed;
  readonly highWatermark?: Checkpointed;
  readonly logStart?: Checkpointed;
  readonly cleaner?: Checkpointed;
  /** Whether the node runs in KRaft mode; false if this is unknown. */
  readonly isKraft?: boolean;
  /** The topics from the metadata log, if it is available. */
  readonly image?: ClusterImage;
  /** The offset of the newest snapshot, if this is the metadata log. */
  readonly newestSnapshot?: bigint;
  /** Whether the marker of a clean stop exists, independently of `stop`. */
  readonly isMarked?: boolean;
}
