/**
 * Rolls and flushes a log, and takes producer snapshots.
 *
 * Shape   functions on the log's state, called inside the directory's guard.
 * Units   offsets count records; times are wall milliseconds.
 * Errors  `DiskFault` from the disk.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/log/UnifiedLog.scala#roll, LocalLog.scala#roll, #flush
 */
import type { Now } from '../../core/base/actor.ts';
import type { Offset } from '../../core/base/ids.ts';
import { rollJitter } from './load-log.ts';
import { writeSnapshot } from './load-producers.ts';
import { activeSegment, type LogState } from './log-state.ts';
import { writeTopicId } from './partition-metadata.ts';
import { LogSegment } from './segment.ts';

/**
 * Ends the active segment, takes a producer snapshot, and begins another segment at `base`. The old one is
 * durable first, or a power cut could leave a hole between two segments, which in a log that may have been
 * compacted looks like any other gap. OURS: Kafka flushes it later, on another thread.
 * @requirement LOG-001 LOG-007 RCV-001
 */
export function roll(state: LogState, base: Offset, now: Now): void {
  activeSegment(state).becomeInactive();
  takeSnapshot(state, false);
  flushAll(state, now.wallMs);
  const { config, ports } = state;
  const made = { config, nowMs: now.wallMs, rollJitterMs: rollJitter(config, ports.random) };
  state.segments.push(LogSegment.create(ports.disk, state.directory, base, made));
  state.durability.filesCreated();
}

/** Makes the leader epochs and all records below the log end offset durable. @requirement RCV-001 */
export function flushAll(state: LogState, nowMs: number): undefined {
  state.epochs.write(); // LEC-003: recovery does not look for epochs below the recovery point.
  state.durability.flush(activeSegment(state), state.logEndOffset, nowMs);
}

/**
 * Writes the producer state at the log end offset; false if nothing was appended since the last snapshot.
 * @requirement IDM-007 RCV-035
 */
export function takeSnapshot(state: LogState, durable: boolean): boolean {
  if (state.logEndOffset <= state.lastSnapshotOffset) return false;
  const { ports, directory } = state;
  const logDir = { disk: ports.disk, directory, digest: ports.digest };
  writeSnapshot(logDir, state.transactions.producers, state.logEndOffset, durable);
  state.lastSnapshotOffset = state.logEndOffset;
  return true;
}

/**
 * Writes partition.metadata, unless it is written already or the topic id is unknown. The file must be on the
 * disk before the first batch.
 * @requirement LOG-003
 */
export function writeMetadata(state: LogState): undefined {
  if (state.metadataWritten || state.topicId === undefined) return;
  writeTopicId(state.ports.disk, state.directory, state.topicId);
  state.metadataWritten = true;
}
