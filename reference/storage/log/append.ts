/**
 * Appends a batch as leader: validates it, assigns offsets, rolls the segment if needed, writes it and
 * updates the producer state.
 *
 * Shape   `appendBatches` on the log's state. As in Kafka, a rejected batch may still begin a leader epoch or
 *         roll the segment; it changes nothing else.
 * Units   offsets count records; times are wall milliseconds; sizes are bytes.
 * Errors  refusals are `LogError` values; `DiskFault` from the disk.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/log/UnifiedLog.scala#append
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import { type LeaderEpoch, type Offset, offset } from '../../core/base/ids.ts';
import { producerId } from '../../core/records/batch-header.ts';
import { isOldSet } from '../legacy/read-set.ts';
import { convertOldMessages } from '../validation/convert-old.ts';
import { validateClientBatch } from '../validation/validate-batch.ts';
import { type AppendContext, type AppendInfo, type LogError, logError } from './log-results.ts';
import { activeSegment, type LogState, lacksProducers, unknownProducers } from './log-state.ts';
import { flushAll, roll, writeMetadata } from './roll.ts';
import { type AssignedBatch, assignTrusted } from './trusted-batches.ts';

/**
 * Appends records as leader: validates them, assigns offsets (patching `records` in place), rolls if needed,
 * and writes. A duplicate is not written, and gets the offsets of the original batch. Only the records of
 * clients are validated and checked for duplicates.
 */
export function appendBatches(
  state: LogState,
  records: Uint8Array,
  context: AppendContext,
): AppendInfo | LogError {
  if (context.origin !== 'client') return appendTrusted(state, records, context);

  const { leaderEpoch, now } = context;
  const validate = isOldSet(records) ? convertOldMessages : validateClientBatch; // OLD-001
  const batch = validate(records, {
    config: state.config,
    baseOffset: state.logEndOffset, // PRD-007
    leaderEpoch,
    wallMs: now.wallMs,
    digest: state.ports.digest,
    compression: state.ports.compression,
    topicPartition: state.topicPartition,
  });
  if ('error' in batch) return batch;
  if (lacksProducers(state) && producerId(batch.bytes, 0) >= 0) return unknownProducers(state);

  const refused = prepare(state, batch, leaderEpoch, now);
  if (refused !== undefined) return refused;
  const verdict = state.transactions.producers.check(batch.bytes, 0);
  if (verdict === undefined) return write(state, batch, now);
  // PRD-021: the producer state is unchanged.
  if ('error' in verdict) return logError(verdict.error, verdict.reason);
  const { firstOffset, lastOffset, timestampMs } = verdict.duplicate; // IDM-001, IDM-016, ACK-003
  return appendInfoOf(state, { firstOffset, lastOffset, maxTimestampMs: timestampMs }, timestampMs, true, 0);
}

/**
 * Prepares the log for a batch: checks it against segment.bytes (only as leader), writes partition.metadata,
 * begins its leader epoch, and rolls if needed. This precedes the check of the producer's sequence, and the
 * effects remain if the batch is rejected later.
 */
export function prepare(
  state: LogState,
  batch: AssignedBatch,
  epoch: LeaderEpoch,
  now: Now,
  role: 'leader' | 'follower' = 'leader',
): LogError | undefined {
  const { bytes } = batch;
  const { config, epochs } = state;
  // OURS: a follower takes a batch of any size. One of Apache Kafka never catches up again (FAULT-28).
  if (role === 'leader' && bytes.length > config.segmentBytes) {
    const reason = `a batch of ${bytes.length} bytes exceeds segment.bytes, ${config.segmentBytes}`;
    return logError(errorCodes.RECORD_LIST_TOO_LARGE, reason); // PRD-018
  }

  writeMetadata(state); // LOG-003: before the first batch.
  if (epoch >= 0 && epoch !== epochs.cache.latest?.epoch) epochs.begin(epoch, batch.firstOffset);

  const beginsSegment = activeSegment(state).baseOffset === batch.firstOffset;
  if (!beginsSegment && activeSegment(state).shouldRoll(config, batch, now.wallMs))
    roll(state, batch.firstOffset, now);
  return undefined;
}

/** A batch with its offsets. `logAppendTimeMs` is the broker's clock under LogAppendTime. */
type PlacedBatch = AssignedBatch & { readonly logAppendTimeMs?: number };

/**
 * Writes a batch at the end of the log, and updates the producer state, the transaction index and the log end
 * offset. Compaction may have left a gap before the batch. It flushes if flush.messages is reached.
 */
export function write(state: LogState, batch: PlacedBatch, now: Now): AppendInfo {
  const { bytes, firstOffset, lastOffset } = batch;
  // LOG-002
  assert(firstOffset >= state.logEndOffset && lastOffset >= firstOffset, 'a batch begins behind all others');
  activeSegment(state).append(batch);
  const aborted = state.transactions.note(bytes, 0, firstOffset);
  if (aborted !== undefined && activeSegment(state).txnIndex.append(aborted)) state.durability.filesCreated();
  advanceLogEnd(state, lastOffset, now);
  return appendInfoOf(state, batch, batch.logAppendTimeMs ?? -1, false, bytes.length);
}

/** Advances the log end offset past `lastOffset`, and flushes if flush.messages is reached. */
export function advanceLogEnd(state: LogState, lastOffset: Offset, now: Now): void {
  state.logEndOffset = offset(lastOffset + 1);
  state.logDir.changes += 1;
  const unflushed = state.logEndOffset - state.durability.recoveryPoint;
  if (unflushed >= state.config.flushMessages) flushAll(state, now.wallMs); // LOG-015
}

/**
 * Appends batches that this broker created, without validation. A batch above segment.bytes returns an error;
 * the batches before it stay appended.
 */
function appendTrusted(state: LogState, records: Uint8Array, context: AppendContext): AppendInfo | LogError {
  const { leaderEpoch, now } = context;
  const batches = assignTrusted(records, state.logEndOffset, leaderEpoch);
  let info: AppendInfo | undefined;
  for (const batch of batches) {
    const refused = prepare(state, batch, leaderEpoch, now);
    if (refused !== undefined) return refused;
    const one = write(state, batch, now);
    info =
      info === undefined
        ? one
        : { ...one, firstOffset: info.firstOffset, sizeBytes: info.sizeBytes + one.sizeBytes };
  }
  assert(info !== undefined, 'a trusted append brings at least one batch');
  return info;
}

function appendInfoOf(
  { logStartOffset }: LogState,
  batch: Pick<AssignedBatch, 'firstOffset' | 'lastOffset' | 'maxTimestampMs'>,
  logAppendTimeMs: number,
  duplicate: boolean,
  sizeBytes: number,
): AppendInfo {
  const { firstOffset, lastOffset, maxTimestampMs } = batch;
  return { firstOffset, lastOffset, logAppendTimeMs, maxTimestampMs, logStartOffset, duplicate, sizeBytes };
}
