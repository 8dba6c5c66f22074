/**
 * Builds a simulated disk with the segments that a case has given, as the partition `t-0`, so that the
 * reference can load them.
 */
import type { LibraryArgs } from '../../conformance/driver/library/operations.ts';
import type { SimDisk } from '../../reference/hosts/sim/sim-disk.ts';
import { at, newDisk, startManager } from '../../reference/testing/disk-log.ts';

export const pathOf = (baseOffset: string | number, suffix: string): string =>
  `data/t-0/${String(baseOffset).padStart(20, '0')}.${suffix}`;

export function write(disk: SimDisk, path: string, content: Uint8Array): void {
  const file = disk.open(path, 'create');
  file.write(0, [content]);
  file.close();
}

export function read(disk: SimDisk, path: string): Buffer {
  const bytes = Buffer.alloc(disk.sizeOf(path));
  disk.open(path, 'read').read(0, bytes);
  return bytes;
}

/**
 * Returns the disk of a node that was killed, so that its next start rebuilds the indexes and the state of
 * the producers.
 */
export function diskWith(segments: LibraryArgs<'log.compact'>['segments']): SimDisk {
  const disk = newDisk();
  startManager(disk).close({ brokerEpoch: 1 }, at());
  disk.remove('data/.kafka_cleanshutdown');
  disk.makeDirectory('data/t-0');
  for (const { baseOffset, log } of segments)
    write(disk, pathOf(baseOffset, 'log'), Uint8Array.fromBase64(log));
  return disk;
}
