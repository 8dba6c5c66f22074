/**
 * Offers the reference's indexes, leader epochs, segments and retention as operations of `builtin:library`.
 */
import type { LibraryArgs, LibraryOk } from '../../conformance/driver/library/operations.ts';
import type { LibraryFunctions } from '../../conformance/driver/subject/plug-in.ts';
import { leaderEpoch, offset } from '../../reference/core/base/ids.ts';
import { batchesIn } from '../../reference/core/records/batch-cursor.ts';
import * as header from '../../reference/core/records/batch-header.ts';
import { OffsetIndex } from '../../reference/storage/index/offset-index.ts';
import { TimeIndex } from '../../reference/storage/index/time-index.ts';
import { LeaderEpochCache } from '../../reference/storage/log/leader-epoch-cache.ts';
import { mustRoll } from '../../reference/storage/log/log.ts';
import { expiredSegments } from '../../reference/storage/log/retention.ts';
import { abortedBetween } from '../../reference/storage/markers/transaction-index.ts';
import { at, logConfig, newDisk, startManager } from '../../reference/testing/disk-log.ts';
import { diskWith, pathOf, read } from './killed-disk.ts';

const indexBytes = 1 << 16;

const indexes: LibraryFunctions = {
  'offsetIndex.lookup': ({ baseOffset, entries, offset: target }) => {
    const index = new OffsetIndex(newDisk(), 'index', offset(Number(baseOffset)), indexBytes, true);
    for (const entry of entries) index.append(offset(Number(entry.offset)), entry.position);
    const found = index.lookup(offset(Number(target)));
    return { offset: String(found.offset), position: found.position };
  },
  'timeIndex.lookup': ({ baseOffset, entries, timestamp }) => {
    const index = new TimeIndex(newDisk(), 'index', offset(Number(baseOffset)), indexBytes, true);
    for (const entry of entries) index.maybeAppend(Number(entry.timestamp), offset(Number(entry.offset)));
    const found = index.lookup(Number(timestamp));
    return { timestamp: String(found.timestampMs), offset: String(found.offset) };
  },
  'leaderEpochs.update': ({ changes }) => {
    const cache = new LeaderEpochCache();
    for (const { change, leaderEpoch: epoch, offset: at } of changes) {
      if (change === 'assign') cache.assign(leaderEpoch(epoch), offset(Number(at)));
      else cache[change](offset(Number(at)));
    }
    return {
      epochs: cache.entries.map(({ epoch, startOffset }) => ({
        leaderEpoch: epoch,
        startOffset: String(startOffset),
      })),
    };
  },
  'leaderEpochs.endOffset': ({ epochs, logEndOffset, leaderEpoch: requested }) => {
    const entries = epochs.map(({ leaderEpoch: epoch, startOffset }) => ({
      epoch: leaderEpoch(epoch),
      startOffset: offset(Number(startOffset)),
    }));
    const found = new LeaderEpochCache(entries).endOffsetFor(
      leaderEpoch(requested),
      offset(Number(logEndOffset)),
    );
    return { leaderEpoch: found.leaderEpoch, endOffset: String(found.endOffset) };
  },
};

/** Returns the indexes that a start after a kill builds for a closed segment. */
function rebuilt({
  baseOffset,
  log,
  indexIntervalBytes,
}: LibraryArgs<'index.build'>): LibraryOk<'index.build'> {
  const bytes = Uint8Array.fromBase64(log);
  const next = header.nextOffset(bytes, batchesIn(bytes).positions.at(-1)!);
  const disk = diskWith([
    { baseOffset, log },
    { baseOffset: String(next), log: '' },
  ]);
  startManager(disk, { config: logConfig({ 'index.interval.bytes': String(indexIntervalBytes) }) });
  const file = (suffix: string): string => read(disk, pathOf(baseOffset, suffix)).toBase64();
  return { offsetIndex: file('index'), timeIndex: file('timeindex') };
}

/** Loads the segments as after a kill, which makes the transaction indexes, and searches these. */
function abortedIn({
  segments: files,
  fromOffset,
  endOffset,
}: LibraryArgs<'transactions.aborted'>): LibraryOk<'transactions.aborted'> {
  const disk = diskWith(files);
  const { segments: loaded } = startManager(disk, { now: at(1000) }).get('t', 0)!;
  const first = loaded.findLastIndex(({ baseOffset }) => baseOffset <= Number(fromOffset));
  const found = abortedBetween(
    loaded.slice(first).map(({ txnIndex }) => txnIndex),
    Number(fromOffset),
    Number(endOffset),
  );
  return {
    transactions: found.map(({ producerId, firstOffset }) => ({
      producerId: String(producerId),
      firstOffset: String(firstOffset),
    })),
  };
}

const segments: LibraryFunctions = {
  'segment.mustRoll': ({ segment, segmentBytes, segmentMs, batch, now }) => ({
    rolls: mustRoll(
      {
        baseOffset: Number(segment.baseOffset),
        sizeBytes: segment.sizeBytes,
        firstTimestampMs: Number(segment.firstTimestamp),
        createdAtMs: Number(segment.createdAt),
        rollJitterMs: Number(segment.rollJitterMs),
        indexesAreFull: segment.indexesAreFull,
      },
      { lastOffset: offset(Number(batch.lastOffset)), maxTimestampMs: Number(batch.maxTimestamp) },
      batch.sizeBytes,
      logConfig({ 'internal.segment.bytes': String(segmentBytes), 'segment.ms': segmentMs }),
      Number(now),
    ),
  }),
  'retention.apply': ({ cleanupPolicy, retentionMs, retentionBytes, now, ...log }) => {
    const limits = logConfig({
      'cleanup.policy': cleanupPolicy,
      'retention.ms': retentionMs,
      'retention.bytes': retentionBytes,
    });
    const view = {
      segments: log.segments.map(({ baseOffset, sizeBytes, largestTimestamp }) => ({
        baseOffset: Number(baseOffset),
        sizeBytes,
        largestTimestampMs: Number(largestTimestamp),
      })),
      logStartOffset: Number(log.logStartOffset),
      highWatermark: Number(log.highWatermark),
      logEndOffset: Number(log.logEndOffset),
    };
    const deletedSegments = expiredSegments(view, { ...limits, hasDeletePolicy: limits.delete }, Number(now));
    const firstLeft = view.segments[deletedSegments]?.baseOffset ?? view.logEndOffset;
    const start = Math.max(view.logStartOffset, deletedSegments > 0 ? firstLeft : 0);
    return { deletedSegments, logStartOffset: String(start) };
  },
};

export const storageOperations: LibraryFunctions = {
  ...indexes,
  ...segments,
  'index.build': rebuilt,
  'transactions.aborted': abortedIn,
};
