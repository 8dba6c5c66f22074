/**
 * The three offset checkpoints of one log directory.
 *
 * Shape   writes from the logs' state; a file whose text would be the same is left alone (OURS: Kafka writes
 *         it again).
 * Units   offsets count records.
 * Errors  `DiskFault` from the disk.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/log/LogManager.scala#checkpointRecoveryOffsetsInDir,
 *         #checkpointLogStartOffsetsInDir
 */
import type { Offset } from '../../core/base/ids.ts';
import { HIGH_WATERMARKS, LOG_STARTS, RECOVERY_POINTS, writeRows } from '../log/checkpoint-file.ts';
import type { LogDirectory } from '../log/log-directory.ts';
import type { PartitionLog } from '../log/partition-log.ts';

/** What the checkpoints say about a log. */
export type Checkpointed = Pick<
  PartitionLog,
  'topic' | 'partition' | 'recoveryPoint' | 'highWatermark' | 'logStartOffset' | 'config' | 'segments'
>;

type Row = readonly [string, number, Offset];

/** What one directory says about the logs in it. @requirement DIR-009 */
export class DirectoryCheckpoints {
  readonly #logDir: LogDirectory;
  readonly #written = new Map<string, readonly Row[]>();

  constructor(logDir: LogDirectory) {
    this.#logDir = logDir;
  }

  write(logs: readonly Checkpointed[]): void {
    this.writeRecoveryPoints(logs);
    this.writeHighWatermarks(logs);
    this.writeLogStarts(logs);
  }

  /** @requirement CKP-001 CKP-004 */
  writeRecoveryPoints(logs: readonly Checkpointed[]): void {
    this.#write(RECOVERY_POINTS, logs, (log) => log.recoveryPoint);
  }

  /** @requirement CKP-001 CKP-004 */
  writeHighWatermarks(logs: readonly Checkpointed[]): void {
    this.#write(HIGH_WATERMARKS, logs, (log) => log.highWatermark);
  }

  /**
   * A start is worth a line only where the first segment's name does not say it. @requirement DRC-002 TIR-051
   */
  writeLogStarts(logs: readonly Checkpointed[]): void {
    const moved = logs.filter((log) => log.config.tiered || log.logStartOffset > log.segments[0]!.baseOffset);
    this.#write(LOG_STARTS, moved, (log) => log.logStartOffset);
    this.#logDir.hasMovedLogStart = false;
  }

  #write(name: string, logs: readonly Checkpointed[], offsetOf: (log: Checkpointed) => Offset): void {
    const written = this.#written.get(name);
    const isWritten = (log: Checkpointed, at: number): boolean => {
      const row = written![at]!;
      return row[0] === log.topic && row[1] === log.partition && row[2] === offsetOf(log);
    };
    if (written?.length === logs.length && logs.every(isWritten)) return;
    const rows: Row[] = logs.map((log) => [log.topic, log.partition, offsetOf(log)]);
    writeRows(this.#logDir.disk, this.#logDir.path, name, rows);
    this.#written.set(name, rows);
  }
}
