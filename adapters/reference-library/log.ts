/** Offers the reference's log, in a real directory, as the operations `log.*` of `builtin:library`. */
import { LibraryError, type LibraryFunctions } from '../../conformance/driver/subject/plug-in.ts';
import { offset } from '../../reference/core/base/ids.ts';
import type { Disk } from '../../reference/core/ports/disk.ts';
import { nodeDisk } from '../../reference/hosts/node/ports/node-disk.ts';
import { readRegion } from '../../reference/hosts/sim/read-parts.ts';
import type { LogManager } from '../../reference/storage/directories/log-manager.ts';
import { isLogError, type LogError } from '../../reference/storage/log/log-results.ts';
import type { PartitionLog } from '../../reference/storage/log/partition-log.ts';
import { at, logConfig, mustBe, put, startLog } from '../../reference/testing/disk-log.ts';

let manager: LogManager | undefined;
let log: PartitionLog | undefined;
/** The actions that imitate the kill of a process: they close its files, and release its locks. */
const releases: (() => void)[] = [];

export function abandonLog(): void {
  log = undefined;
  for (const release of releases.splice(0)) release();
}

/**
 * Returns a disk whose files can be abandoned as by a kill. It does not sync, because no operation cuts the
 * power.
 */
function abandonableDisk(directory: string): Disk {
  const disk = nodeDisk(directory, { synced: false });
  const [open, lock] = [disk.open.bind(disk), disk.lock.bind(disk)];
  disk.open = (path, mode) => {
    const file = open(path, mode);
    releases.push(() => file.close());
    return file;
  };
  disk.lock = (path) => {
    const held = lock(path);
    releases.push(() => held?.release());
    return held;
  };
  return disk;
}

function truncated(failed: LogError | undefined): object {
  if (failed !== undefined) throw new LibraryError('IO', failed.reason);
  manager!.truncated([log!], at());
  return {};
}

export const logOperations: LibraryFunctions = {
  'log.open': ({ directory, segmentBytes }) => {
    abandonLog();
    const config = logConfig({
      'internal.segment.bytes': String(segmentBytes),
      'message.timestamp.after.max.ms': String(2n ** 63n - 1n),
    });
    ({ log, manager } = startLog(abandonableDisk(directory), { config }));
    return { logStartOffset: String(log.logStartOffset), logEndOffset: String(log.logEndOffset) };
  },
  'log.append': ({ batch }) => ({ baseOffset: String(put(log!, Uint8Array.fromBase64(batch)).firstOffset) }),
  'log.read': ({ offset: from, maxBytes }) => {
    const { logStartOffset, logEndOffset } = log!;
    if (Number(from) < logStartOffset || Number(from) > logEndOffset)
      throw new LibraryError(
        'OFFSET_OUT_OF_RANGE',
        `the log has offsets ${logStartOffset} to ${logEndOffset}`,
      );
    const limits = { maxBytes, minOneBatch: true, upperBoundOffset: logEndOffset };
    const { region } = mustBe(log!.read(offset(Number(from)), limits));
    return { batches: region ? readRegion(region).toBase64() : '' };
  },
  'log.truncate': ({ offset: target }) => truncated(log!.truncateTo(offset(Number(target)), at())),
  'log.restartAt': ({ offset: start }) => truncated(log!.restartAt(offset(Number(start)), at())),
  'log.flush': () => {
    const failed = log!.flush();
    if (failed !== undefined && isLogError(failed)) throw new LibraryError('IO', failed.reason);
    return {};
  },
};
