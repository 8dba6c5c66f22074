/**
 * The data of a ZooKeeper server on disk: one file with a snapshot and the transactions since.
 *
 *     // It replays the log into the new database.
 *     const log = TransactionLog.open({ disk, digest, directory }, database);
 *     log.append(transactions, database); // synced when it returns
 *
 * Shape   a file that has grown beyond its snapshot is replaced by one with a new snapshot: written beside
 *         it, synced, then renamed.
 * Units   bytes.
 * Errors  `DamagedLog` with a sentence. The end of the last write is allowed to be missing or wrong: it was
 *         never answered, and is cut off.
 */
import type { Digest } from '../../core/ports/codecs.ts';
import type { Disk, DiskFile } from '../../core/ports/disk.ts';
import { readWholeFile } from '../../core/ports/whole-file.ts';
import { readInt32 } from '../../core/protocol/int64.ts';
import { MalformedMessage } from '../../core/protocol/malformed.ts';
import { Reader } from '../../core/protocol/reader.ts';
import type { Transaction, ZkDatabase } from '../tree/zk-database.ts';
import { type Field, Output } from '../wire/jute.ts';
import {
  FILE_HEADER,
  RECORD_HEADER_BYTES,
  RECORD_MARKER,
  recordHeader,
  snapshot,
  transactions,
} from './log-format.ts';

export const LOG_NAME = 'zookeeper.log';
const NEW_LOG_NAME = 'zookeeper.log.new';
/**
 * Transactions take at least so much before they are replaced by a snapshot, and more than the snapshot
 * before them.
 */
const LEAST_GROWTH_BYTES = 4 * 1024 * 1024;

/** The directory holds data that this server cannot read, or must not trust. */
export class DamagedLog extends Error {
  override readonly name = 'DamagedLog';
}

export interface LogParts {
  readonly disk: Disk;
  readonly digest: Digest;
  readonly directory: string;
}

export class TransactionLog {
  readonly #parts: LogParts;
  #file: DiskFile | undefined;
  #sizeBytes = 0;
  #snapshotEnd = 0;

  private constructor(parts: LogParts) {
    this.#parts = parts;
  }

  /** Fills a new database with what an earlier server has left, and begins the file if there is none. */
  static open(parts: LogParts, database: ZkDatabase): TransactionLog {
    const log = new TransactionLog(parts);
    const path = log.#path(LOG_NAME);
    if (parts.disk.exists(path)) log.#load(path, database);
    else {
      log.#begin(database);
      // The directory may be as new as the file.
      parts.disk.syncDirectory(parts.directory.slice(0, Math.max(0, parts.directory.lastIndexOf('/'))));
    }
    return log;
  }

  append(committed: readonly Transaction[], database: ZkDatabase): void {
    if (this.#sizeBytes - this.#snapshotEnd >= Math.max(LEAST_GROWTH_BYTES, this.#snapshotEnd)) {
      this.#begin(database); // The snapshot has these transactions too.
      return;
    }
    this.#write(this.#record(transactions, committed));
  }

  close(): void {
    this.#file?.close();
    this.#file = undefined;
  }

  #path(name: string): string {
    return `${this.#parts.directory}/${name}`;
  }

  /** Replaces the file by one that begins with the present state. */
  #begin(database: ZkDatabase): void {
    const { disk, directory } = this.#parts;
    const path = this.#path(NEW_LOG_NAME);
    const file = disk.open(path, 'create');
    file.truncate(0);
    const parts = [FILE_HEADER, ...this.#record(snapshot, database.snapshot())];
    file.write(0, parts);
    file.sync();
    disk.rename(path, this.#path(LOG_NAME));
    disk.syncDirectory(directory);
    this.#file?.close();
    this.#file = file;
    this.#sizeBytes = sizeOf(parts);
    this.#snapshotEnd = this.#sizeBytes;
  }

  #write(parts: readonly Uint8Array[]): void {
    this.#file!.write(this.#sizeBytes, parts);
    this.#file!.sync(); // ZKT-013
    this.#sizeBytes += sizeOf(parts);
  }

  #record<Content>(field: Field<Content>, content: Content): Uint8Array[] {
    const body = new Output();
    field.write(body, content);
    const bytes = body.finish();
    const header = new Output();
    const crc = this.#parts.digest.crc32c(bytes) | 0;
    recordHeader.write(header, { marker: RECORD_MARKER, length: bytes.length, crc });
    return [header.finish(), bytes];
  }

  #load(path: string, database: ZkDatabase): void {
    const bytes = readWholeFile(this.#parts.disk, path);
    if (FILE_HEADER.some((byte, at) => bytes[at] !== byte))
      throw new DamagedLog(`${path} is not a file of this server, or is from a later version`);
    const first = this.#contentAt(bytes, FILE_HEADER.length);
    if (first === undefined) throw new DamagedLog(`The snapshot in ${path} is damaged`);
    database.restore(decode(path, snapshot, first));
    let end = endOf(first, bytes);
    this.#snapshotEnd = end;
    for (let next = this.#contentAt(bytes, end); next !== undefined; next = this.#contentAt(bytes, end)) {
      for (const transaction of decode(path, transactions, next)) database.replay(transaction);
      end = endOf(next, bytes);
    }
    this.#file = this.#parts.disk.open(path, 'write');
    if (end < bytes.length) this.#cut(path, bytes, end);
    this.#sizeBytes = end;
  }

  /** Removes an unfinished write. It was the last one, so a complete record behind it means other damage. */
  #cut(path: string, bytes: Uint8Array, end: number): void {
    for (let at = end + 1; at < bytes.length; at++)
      if (this.#contentAt(bytes, at) !== undefined)
        throw new DamagedLog(`${path} is damaged at byte ${end}, before transactions that are complete`);
    this.#file!.truncate(end);
    this.#file!.sync();
  }

  /** The content of the record that begins at a position, if it is complete and right. */
  #contentAt(bytes: Uint8Array, at: number): Uint8Array | undefined {
    if (at + RECORD_HEADER_BYTES > bytes.length || readInt32(bytes, at) !== RECORD_MARKER) return undefined;
    const { length, crc } = recordHeader.read(new Reader(bytes, at));
    const begin = at + RECORD_HEADER_BYTES;
    // Zeros after the marker would be an empty content with the right checksum.
    if (length <= 0 || begin + length > bytes.length) return undefined;
    const content = bytes.subarray(begin, begin + length);
    return (this.#parts.digest.crc32c(content) | 0) === crc ? content : undefined;
  }
}

const sizeOf = (parts: readonly Uint8Array[]): number => parts.reduce((sum, { length }) => sum + length, 0);

const endOf = (content: Uint8Array, file: Uint8Array): number =>
  content.byteOffset - file.byteOffset + content.length;

function decode<Content>(path: string, field: Field<Content>, content: Uint8Array): Content {
  try {
    return field.read(new Reader(content));
  } catch (error) {
    if (!(error instanceof MalformedMessage)) throw error;
    throw new DamagedLog(`${path} has a record that this server cannot read: ${error.message}`);
  }
}
