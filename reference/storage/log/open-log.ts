/**
 * The options for opening a log: its directory, and what checkpoints say about it.
 *
 * Shape   one record of options for `PartitionLog.open`.
 * Units   offsets count records.
 */
import type { Now } from '../../core/base/actor.ts';
import type { Offset } from '../../core/base/ids.ts';
import type { LogConfig } from '../../core/config/topic-config.ts';
import type { LogPorts } from './load-log.ts';
import type { LogDirectory } from './log-directory.ts';

/** The options for opening or creating a log. */
export interface OpenLog {
  readonly ports: LogPorts;
  readonly logDir: LogDirectory;
  readonly topic: string;
  readonly partition: number;
  /**
   * Set if the directory is not named after the partition: for a replica that moves in from another log
   * directory.
   */
  readonly directoryName?: string;
  readonly config: LogConfig;
  /** Known from partition.metadata, or to be written there before the first batch. */
  readonly topicId: string | undefined;
  /** partition.metadata is on the disk already. */
  readonly metadataWritten: boolean;
  readonly clean: boolean;
  /** No earlier process has created it, so no data is lost if it cannot be opened. */
  readonly isNew?: boolean;
  readonly recoveryPoint: Offset;
  readonly logStartOffset: Offset;
  readonly highWatermark: Offset;
  readonly now: Now;
  /** Idle producers older than that are not loaded; without it all are. */
  readonly producerIdExpirationMs?: number;
}
