/**
 * Compiles a script with the bytecode that earlier processes have needed of it. The compile cache of Node.js
 * has only the top level of each module, so each process would compile every function that it calls.
 *
 * Shape   a file for each script and each kind of V8. It has a checksum, the size of the bytecode in the
 *         process that wrote it, and the data of V8.
 * Errors  none: a file that is missing, damaged or not private is not used, and a failed write is dropped.
 */
import { closeSync, fstatSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import v8 from 'node:v8';
import { Script } from 'node:vm';
import zlib from 'node:zlib';
import { isPrivate } from './cache-folder.ts';

export interface Source {
  readonly path: string;
  readonly text: string;
  /** A digest of the text. V8 itself compares only the length. */
  readonly digest: string;
}

export interface CachedScript {
  readonly script: Script;
  /** Whether V8 has taken the bytecode from the cache. */
  readonly isWarm: boolean;
  /** Replaces the cache if this process has compiled much more than the one that wrote it. */
  save(): void;
}

interface Cache {
  readonly bytecodeBytes: number;
  readonly data: Buffer;
}

/** The byte offsets of the three parts of a cache file. */
const [checksumAt, sizeAt, dataAt] = [0, 4, 8];
/** The cache is replaced when the bytecode has grown by this factor, so it is written only a few times. */
const leastGrowth = 1.1;

/** Compiles the source, with the cache in `folder` if there is one. */
export function cachedScript({ path, text, digest }: Source, folder: string | undefined): CachedScript {
  const tag = v8.cachedDataVersionTag();
  const file = folder && join(folder, `${digest}-${process.version}-${process.arch}-${tag}`);
  const cache = file === undefined ? undefined : readCache(file);
  const script = new Script(text, { filename: path, cachedData: cache?.data });
  const isWarm = script.cachedDataRejected === false;
  const savedBytes = isWarm ? cache!.bytecodeBytes : 0;

  const save = (): void => {
    // After a change of its flags, V8 writes data that a new process rejects.
    if (file === undefined || v8.cachedDataVersionTag() !== tag) return;
    const bytecodeBytes = v8.getHeapCodeStatistics().bytecode_and_metadata_size;
    if (bytecodeBytes > savedBytes * leastGrowth)
      writeCache(file, { bytecodeBytes, data: script.createCachedData() });
  };
  return { script, isWarm, save };
}

/** Reads a cache that is private and whole. V8 does not check its data, and would run it. */
function readCache(file: string): Cache | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(file, 'r');
    if (!isPrivate(fstatSync(descriptor))) return undefined;
    const bytes = readFileSync(descriptor);
    if (bytes.readUInt32LE(checksumAt) !== zlib.crc32(bytes.subarray(sizeAt))) return undefined;
    return { bytecodeBytes: bytes.readUInt32LE(sizeAt), data: bytes.subarray(dataAt) };
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** Replaces the file in one step, so that a process which starts meanwhile reads the old or the new one. */
function writeCache(file: string, { bytecodeBytes, data }: Cache): void {
  const bytes = Buffer.concat([Buffer.alloc(dataAt), data]);
  bytes.writeUInt32LE(bytecodeBytes, sizeAt);
  bytes.writeUInt32LE(zlib.crc32(bytes.subarray(sizeAt)), checksumAt);

  const draft = `${file}.${process.pid}`;
  try {
    writeFileSync(draft, bytes, { flag: 'wx', mode: 0o600 });
    renameSync(draft, file);
  } catch {
    rmSync(draft, { force: true });
  }
}
