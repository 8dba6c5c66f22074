/**
 * Offers the reference's log cleaner and its offset map as operations of `builtin:library`. An operation
 * cleans the given segments once, on a simulated disk.
 */
import type { LibraryArgs, LibraryOk } from '../../conformance/driver/library/operations.ts';
import { assert } from '../../reference/core/base/assert.ts';
import { monotonicMs, offset, wallMs } from '../../reference/core/base/ids.ts';
import type { SimDisk } from '../../reference/hosts/sim/sim-disk.ts';
import { LogCleaner } from '../../reference/storage/compaction/log-cleaner.ts';
import { OffsetMap, SLOT_BYTES } from '../../reference/storage/compaction/offset-map.ts';
import type { PartitionLog } from '../../reference/storage/log/partition-log.ts';
import {
  at,
  brokerConfig,
  compression,
  digest,
  logConfig,
  startManager,
} from '../../reference/testing/disk-log.ts';
import { diskWith, pathOf, read, write } from './killed-disk.ts';

const checkpoint = 'data/cleaner-offset-checkpoint';
const mostTurns = 1_000;

const batchesOf = (disk: SimDisk, { segments }: PartitionLog): string =>
  Buffer.concat(segments.map(({ baseOffset }) => read(disk, pathOf(baseOffset, 'log')))).toString('base64');

export function compacted(args: LibraryArgs<'log.compact'>): LibraryOk<'log.compact'> {
  const disk = diskWith(args.segments);
  write(disk, checkpoint, new TextEncoder().encode(`0\n1\nt 0 ${args.firstDirtyOffset}\n`));
  const config = logConfig({
    'cleanup.policy': 'compact',
    'delete.retention.ms': args.deleteRetentionMs,
    'min.compaction.lag.ms': args.minCompactionLagMs,
    'min.cleanable.dirty.ratio': '0',
  });
  const now = { monotonicMs: monotonicMs(0), wallMs: wallMs(Number(args.now)) };
  const logs = startManager(disk, { config, now });
  const log = logs.get('t', 0)!;
  log.updateHighWatermark(log.logEndOffset);
  const settings = brokerConfig({
    'log.cleaner.dedupe.buffer.size': String(args.mostKeys * SLOT_BYTES),
    'log.cleaner.io.buffer.load.factor': '1',
  });
  const cleaner = new LogCleaner({ logs, config: () => settings, ports: { compression, digest } });
  const firstDirty = (): string => read(disk, checkpoint).toString().trim().split(' ').at(-1)!;
  for (let turn = 0; turn < mostTurns && firstDirty() === args.firstDirtyOffset; turn++) cleaner.turn(now);
  return { batches: batchesOf(disk, log), firstDirtyOffset: firstDirty() };
}

export function truncatedWhileCompacted(
  args: LibraryArgs<'log.truncateWhileCompacting'>,
): LibraryOk<'log.truncateWhileCompacting'> {
  const disk = diskWith(args.segments);
  const config = logConfig({
    'cleanup.policy': 'compact',
    'internal.segment.bytes': String(args.segmentBytes),
  });
  const now = at();
  const logs = startManager(disk, { config, now });
  const log = logs.get('t', 0)!;
  log.updateHighWatermark(log.logEndOffset);
  const settings = brokerConfig({ 'log.cleaner.dedupe.buffer.size': String(1_000 * SLOT_BYTES) });
  const cleaner = new LogCleaner({ logs, config: () => settings, ports: { compression, digest } });

  const isCopying = (): boolean => disk.exists(pathOf(args.segments[0]!.baseOffset, 'log.cleaned'));
  for (let turn = 0; turn < mostTurns && !isCopying(); turn++) cleaner.turn(now);
  assert(isCopying(), 'the cleaner has begun to copy records');
  log.truncateTo(offset(Number(args.offset)), now);
  logs.truncated([log], now);

  for (let turn = 0; turn < mostTurns; turn++) cleaner.turn(now);
  return { batches: batchesOf(disk, log) };
}

export function lookedUp({
  memoryBytes,
  entries,
  lookups,
}: LibraryArgs<'offsetMap.lookup'>): LibraryOk<'offsetMap.lookup'> {
  const map = new OffsetMap(memoryBytes, 1);
  for (const entry of entries) {
    const key = Uint8Array.fromBase64(entry.key);
    map.put(key, 0, key.length, Number(entry.offset));
  }
  return {
    offsets: lookups.map((key) =>
      String(map.get(Uint8Array.fromBase64(key), 0, Uint8Array.fromBase64(key).length)),
    ),
  };
}
