/**
 * The local start of a tiered log: offsets from the log start up to it are only in the remote tier.
 *
 *     log start        local start        highest copied offset        log end
 *         │ remote only     │ in both tiers         │ local only           │
 *
 * Shape   functions on the log's state, called inside the directory's guard. Leader epochs and producers keep
 *         what they know about remote offsets.
 * Units   offsets count records; the highest copied offset is inclusive.
 * Errors  CORRUPT_MESSAGE for a snapshot that cannot be read; `DiskFault` from the disk.
 * Source  kafka 3.9: core/src/main/scala/kafka/log/UnifiedLog.scala#deletableSegments,
 *         core/src/main/java/kafka/server/TierStateMachine.java#buildRemoteLogAuxState; KIP-405
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import type { Offset } from '../../core/base/ids.ts';
import type { LogConfig } from '../../core/config/topic-config.ts';
import { decodeSnapshot } from '../idempotence/producer-snapshot.ts';
import type { EpochEntry } from './leader-epoch-cache.ts';
import {
  loadProducers,
  removeAllSnapshots,
  type SnapshotDirectory,
  snapshotAt,
  writeSnapshotFile,
} from './load-producers.ts';
import { roll } from './log.ts';
import { type LogError, logError } from './log-results.ts';
import {
  type LogState,
  lacksProducers,
  localStartOf,
  NOTHING_COPIED,
  unknownProducers,
} from './log-state.ts';
import { expiredSegments, raiseLogStart } from './retention.ts';
import { removeSnapshots, retire } from './segment-replacement.ts';
import { beginSegmentsAt, endAt, restartAt } from './truncate.ts';

/** What a replica must know about the records that it will not have locally. */
export interface LocalStart {
  readonly logStartOffset: Offset;
  readonly localLogStartOffset: Offset;
  /** Ascending. Those outside of the two offsets are left out. */
  readonly epochs: readonly EpochEntry[];
  /** The bytes of a snapshot file: the producers at the local start. */
  readonly producerSnapshot: Uint8Array;
}

const snapshotDirectoryOf = ({ ports, directory }: LogState): SnapshotDirectory => ({
  disk: ports.disk,
  directory,
  digest: ports.digest,
});

/**
 * The producers at the base offset of a segment, as the bytes of a snapshot file. Returns
 * REPLICA_NOT_AVAILABLE while the log lacks its producers.
 */
export const producerSnapshotAt = (state: LogState, baseOffset: Offset): Uint8Array | LogError =>
  lacksProducers(state)
    ? unknownProducers(state)
    : snapshotAt(snapshotDirectoryOf(state), state.segments, baseOffset);

/**
 * Restores the lost snapshot, and rebuilds what was derived without it: later snapshots and transaction
 * indexes. The file is written last, so that a crash repeats the restoration. It does nothing unless the log
 * still lacks the snapshot at this offset.
 */
export function restoreProducers(state: LogState, at: Offset, snapshot: Uint8Array, now: Now): undefined {
  if (!lacksProducers(state) || at !== state.lostSnapshotOffset) return;

  const { segments, logStartOffset, logEndOffset } = state;
  const logDir = snapshotDirectoryOf(state);
  removeAllSnapshots(logDir);
  const loaded = loadProducers(logDir, {
    segments,
    recovered: new Set(segments),
    logStartOffset,
    logEndOffset,
    nowMs: now.wallMs,
    producerIdExpirationMs: Number.POSITIVE_INFINITY, // The next tick removes them.
    atFirstSegment: decodeSnapshot(snapshot, logDir.digest),
  });

  for (const segment of segments) segment.flush();
  logDir.disk.syncDirectory(state.directory);
  writeSnapshotFile(logDir, at, snapshot);

  state.transactions = loaded.transactions;
  state.lastSnapshotOffset = at;
  state.lostSnapshotOffset = undefined;
}

/**
 * If `next` turns tiered storage on or off, moves the log start offset to the first local record, and forgets
 * which offsets were copied.
 * @requirement TIR-018
 */
export function switchTiers(state: LogState, next: LogConfig): void {
  if (state.config.tiered === next.tiered) return;
  const { segments, logStartOffset } = state;
  raiseLogStart(state, localStartOf({ config: next.tiered ? next : state.config, segments, logStartOffset }));
  state.highestCopiedOffset = NOTHING_COPIED;
  // The name of the first segment does not tell the start of a tiered log.
  state.logDir.hasMovedLogStart = true;
}

/**
 * Whether local retention applies to the log, in place of the usual one. Without copying, local segments
 * expire like those of any log, but not before the remote ones.
 * @requirement TIR-017
 */
export const hasLocalRetention = (state: LogState): boolean =>
  state.config.tiered && (!state.config.remoteCopyDisabled || localStartOf(state) > state.logStartOffset);

/**
 * Deletes the copied segments that exceed local retention, and returns their number. It rolls an expired
 * active segment if no other segment is left, and does nothing while the log lacks its producers.
 */
export function applyLocalRetention(state: LogState, now: Now): number {
  if (lacksProducers(state)) return 0; // The snapshot at the next local start would be wrong.
  const { config, segments } = state;
  const limits = {
    hasDeletePolicy: true,
    retentionMs: config.localRetentionMs, // TIR-011
    retentionBytes: config.localRetentionBytes, // TIR-010
  };
  const expired = expiredSegments(state, limits, now.wallMs);

  const dispensableEndOffset = Math.max(state.highestCopiedOffset + 1, state.logStartOffset); // TIR-008
  const dispensable = segments.findLastIndex(({ baseOffset }) => baseOffset <= dispensableEndOffset);
  const count = Math.min(expired, Math.max(dispensable, 0));

  // TIR-011: only a closed segment can be copied.
  if (expired === segments.length && count === expired - 1) roll(state, state.logEndOffset, now);
  for (let deleted = 0; deleted < count; deleted++) deleteOldestLocalSegment(state, now);
  return count;
}

/**
 * Deletes the oldest local segment, once the producer snapshot at its end and the leader epochs are durable.
 * The directory is synced before each deletion, because a power failure must not leave a gap between local
 * segments.
 */
function deleteOldestLocalSegment(state: LogState, now: Now): void {
  const { baseOffset } = state.segments[1]!;
  // No replay can rebuild this snapshot, and recovery finds no epochs in deleted segments.
  writeSnapshotFile(
    snapshotDirectoryOf(state),
    baseOffset,
    snapshotAt(snapshotDirectoryOf(state), state.segments, baseOffset),
  );
  state.epochs.write();

  state.durability.raiseRecoveryPoint(baseOffset);
  const gone = state.segments.splice(0, 1);
  retire(state, gone, now);
  removeSnapshots(state, gone);
}

/**
 * Deletes all local records, and continues the log at the local start offset. The new segment is created
 * last: after an earlier crash the log is empty at its log start offset, and the follower starts again.
 * Returns CORRUPT_MESSAGE and changes nothing if the producer snapshot is damaged.
 */
export function restartAtLocalStart(state: LogState, start: LocalStart, now: Now): LogError | undefined {
  const { logStartOffset, localLogStartOffset, producerSnapshot } = start;
  assert(state.config.tiered, 'only a tiered log has a local start');
  assert(logStartOffset <= localLogStartOffset, 'the local start is not below the log start');
  if (decodeSnapshot(producerSnapshot, state.ports.digest) === undefined)
    return logError(errorCodes.CORRUPT_MESSAGE, `the producer snapshot at ${localLogStartOffset} is damaged`);

  restartAt(state, logStartOffset, now);
  if (localLogStartOffset === logStartOffset) return undefined;

  writeSnapshotFile(snapshotDirectoryOf(state), localLogStartOffset, producerSnapshot); // TIR-044
  for (const { epoch, startOffset } of start.epochs) state.epochs.begin(epoch, startOffset);
  state.epochs.truncateFromStart(logStartOffset);
  state.epochs.truncateFromEnd(localLogStartOffset);
  state.epochs.write();

  beginSegmentsAt(state, localLogStartOffset, now);
  endAt(state, localLogStartOffset, [], now);
  return undefined;
}
