/**
 * The disk of a node that shares its process with others. A node that is killed closes nothing, so `abandon`
 * does what the operating system does at the end of a process: it closes the files and releases the locks.
 */
import type { Disk, DiskFile } from '../../../core/ports/disk.ts';

export interface ProcessDisk extends Disk {
  abandon(): void;
}

export function processDisk(disk: Disk): ProcessDisk {
  const held = new Set<() => void>();
  /** Returns a function that lets go, at most once. */
  const hold = (letGo: () => void): (() => void) => {
    const once = (): void => {
      if (held.delete(once)) letGo();
    };
    held.add(once);
    return once;
  };
  return {
    open(path, mode): DiskFile {
      const file = disk.open(path, mode);
      file.close = hold(file.close.bind(file));
      return file;
    },
    lock(path) {
      const lock = disk.lock(path);
      return lock && { release: hold(() => lock.release()) };
    },
    abandon() {
      for (const letGo of held) letGo();
    },
    exists: (path) => disk.exists(path),
    ignoresLetterCase: (path) => disk.ignoresLetterCase?.(path) ?? false,
    sizeOf: (path) => disk.sizeOf(path),
    modifiedAt: (path) => disk.modifiedAt(path),
    setModifiedAt: (path, at) => disk.setModifiedAt(path, at),
    list: (directory) => disk.list(directory),
    makeDirectory: (path) => disk.makeDirectory(path),
    rename: (from, to) => disk.rename(from, to),
    remove: (path) => disk.remove(path),
    removeTree: (path) => disk.removeTree(path),
    syncDirectory: (path) => disk.syncDirectory(path),
    freeBytes: (path) => disk.freeBytes(path),
    totalBytes: (path) => disk.totalBytes(path),
  };
}
