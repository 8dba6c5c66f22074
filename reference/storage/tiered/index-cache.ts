/**
 * Copies of the indexes of remote segments, in the folder `remote-log-index-cache` of the first log
 * directory.
 *
 * Shape   the files that were used least recently go first. The ones in use are also in memory. A file is
 *         trusted only if it has the checksum that it was written with, or that the metadata of its segment
 *         has.
 * Units   bytes; monotonic milliseconds, as of the last `tick`.
 * Errors  none. A file that is damaged, or cannot be read or written, is not in the cache.
 * Source  kafka@3.9:storage/src/main/java/org/apache/kafka/storage/internals/log/RemoteIndexCache.java;
 *         KAFKA-15511
 */
import { later, type MonotonicMs, monotonicMs } from '../../core/base/ids.ts';
import type { Digest } from '../../core/ports/codecs.ts';
import { type Disk, DiskFault } from '../../core/ports/disk.ts';
import { readWholeFile } from '../../core/ports/whole-file.ts';
import { uuidToBase64 } from '../../core/protocol/uuid.ts';
import type { IndexKind } from './index-checksums.ts';
import type { RemoteSegment } from './remote-segment.ts';

/** The offset indexes of 16 segments of 1 GiB. */
const MEMORY_BYTES = 32 * 1024 * 1024;
/** An empty index also takes a name on the disk and an entry in memory. */
const SMALLEST_FILE_BYTES = 512;

export interface IndexCacheOptions {
  readonly disk: Disk;
  readonly digest: Digest;
  readonly directory: string;
  /** `remote.log.index.file.cache.total.size.bytes` */
  readonly mostBytes: () => number;
  /** `remote.log.index.file.cache.ttl.ms`; negative if files do not expire. */
  readonly mostIdleMs: () => number;
}

interface CachedFile {
  readonly countedBytes: number;
  /** Unknown for the file of an earlier process. */
  readonly checksum: number | undefined;
  readonly usedAt: MonotonicMs;
}

export const cachedName = ({ startOffset, id }: RemoteSegment, kind: IndexKind): string =>
  `${startOffset}_${uuidToBase64(id)}.${kind}`;

export class IndexCache {
  readonly #options: IndexCacheOptions;
  /** Both maps begin with the entry that was used least recently. */
  readonly #files = new Map<string, CachedFile>();
  readonly #loaded = new Map<string, Uint8Array>();
  #fileBytes = 0;
  #loadedBytes = 0;
  #nowMs: MonotonicMs = monotonicMs(0);
  #isListed = false;

  constructor(options: IndexCacheOptions) {
    this.#options = options;
  }

  /** Call it before each use, and at `nextDeadline`. */
  tick(nowMs: MonotonicMs): void {
    this.#nowMs = nowMs;
    if (!this.#isListed) this.#list();
    this.#evict();
  }

  nextDeadline(): MonotonicMs | undefined {
    const [oldest] = this.#files.values();
    return oldest && this.#expiryOf(oldest);
  }

  get(name: string, checksumInMetadata: number | undefined): Uint8Array | undefined {
    const file = this.#files.get(name);
    if (file === undefined) return undefined;
    const checksum = file.checksum ?? checksumInMetadata;
    const bytes = this.#loaded.get(name) ?? this.#read(name, checksum);
    if (bytes === undefined) this.remove(name);
    else this.#use(name, bytes, checksum);
    return bytes;
  }

  put(name: string, bytes: Uint8Array): void {
    const { disk, digest, directory } = this.#options;
    ignoringDiskFaults(() => {
      if (!disk.exists(directory)) disk.makeDirectory(directory);
      const file = disk.open(`${directory}/${name}`, 'create');
      try {
        file.truncate(0);
        if (bytes.length > 0) file.write(0, [bytes]);
      } finally {
        file.close();
      }
    });
    this.#use(name, bytes, digest.crc32c(bytes));
    this.#evict();
  }

  remove(name: string): void {
    if (!this.#files.has(name)) return;
    this.#forget(name);
    ignoringDiskFaults(() => this.#options.disk.remove(`${this.#options.directory}/${name}`));
  }

  #read(name: string, checksum: number | undefined): Uint8Array | undefined {
    const { disk, digest, directory, mostBytes } = this.#options;
    const bytes = ignoringDiskFaults(() => readWholeFile(disk, `${directory}/${name}`, mostBytes()));
    return bytes !== undefined && digest.crc32c(bytes) === checksum ? bytes : undefined; // TIR-038
  }

  #list(): void {
    const { disk, directory } = this.#options;
    this.#isListed = true;
    ignoringDiskFaults(() => {
      for (const entry of disk.exists(directory) ? disk.list(directory) : [])
        if (!entry.directory) this.#enter(entry.name, disk.sizeOf(`${directory}/${entry.name}`), undefined);
    });
  }

  #use(name: string, bytes: Uint8Array, checksum: number | undefined): void {
    this.#forget(name);
    this.#enter(name, bytes.length, checksum);
    this.#loaded.set(name, bytes);
    this.#loadedBytes += bytes.length;
    for (const oldest of this.#loaded.keys()) {
      if (this.#loadedBytes <= MEMORY_BYTES) break;
      this.#unload(oldest);
    }
  }

  #enter(name: string, sizeBytes: number, checksum: number | undefined): void {
    const countedBytes = Math.max(sizeBytes, SMALLEST_FILE_BYTES);
    this.#files.set(name, { countedBytes, checksum, usedAt: this.#nowMs });
    this.#fileBytes += countedBytes;
  }

  #forget(name: string): void {
    this.#fileBytes -= this.#files.get(name)?.countedBytes ?? 0;
    this.#files.delete(name);
    this.#unload(name);
  }

  #unload(name: string): void {
    this.#loadedBytes -= this.#loaded.get(name)?.length ?? 0;
    this.#loaded.delete(name);
  }

  #evict(): void {
    for (const [name, file] of this.#files) {
      const isIdle = (this.#expiryOf(file) ?? Number.POSITIVE_INFINITY) <= this.#nowMs;
      if (!isIdle && this.#fileBytes <= this.#options.mostBytes()) return;
      this.remove(name);
    }
  }

  #expiryOf({ usedAt }: CachedFile): MonotonicMs | undefined {
    const mostIdleMs = this.#options.mostIdleMs();
    return mostIdleMs < 0 ? undefined : later(usedAt, mostIdleMs);
  }
}

/** The cache holds only copies, so its faults do not take the log directory offline. */
function ignoringDiskFaults<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch (failure) {
    if (failure instanceof DiskFault) return undefined;
    throw failure;
  }
}
