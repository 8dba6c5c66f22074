/**
 * Compresses and decompresses the records of a batch, with each of Kafka's five compression types.
 *
 * Shape   `compress(codec, bytes)` and `decompress(codec, bytes)`; the number in the batch's attributes is
 *         `codecNames.indexOf`.
 * Units   `limitBytes` limits the output, by default to 256 MiB. A batch that decompresses to more is
 *         refused.
 * Errors  `CompressionError`. `decompressPartly` returns the output before the error.
 * Source  kafka@1eb7644:clients/src/main/java/org/apache/kafka/common/record/CompressionType.java; snappy is
 *         in xerial's framing, lz4 in frames of independent blocks (KIP-110, KAFKA-3160).
 */

import { Buffer } from 'node:buffer';
import { createRequire } from 'node:module';
import * as zlib from 'node:zlib';
import type * as Lz4 from 'lz4-napi';
import { compress as compressSnappyBlock } from 'snappyjs';
import { joinBytes } from './bytes.ts';
import { CompressionError, OutputTooLarge } from './compression-error.ts';
import { unpackGzip } from './gzip.ts';
import { unpackLz4 } from './lz4.ts';
import { unpackSnappyBlock } from './snappy.ts';
import { packZstd, unpackZstd } from './zstd.ts';

export const codecNames = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
export type Codec = (typeof codecNames)[number];

/**
 * The limit is above what producers send. With repetitive text a batch of 1 MB often decompresses to 100 MB.
 */
const defaultLimitBytes = 256 * 1024 * 1024;

const xerialHeader = Uint8Array.of(0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00, 0, 0, 0, 1, 0, 0, 0, 1);
const xerialMagicBytes = 8;
const xerialBlockBytes = 32 * 1024;

class UnsupportedPlatform extends Error {
  override readonly name = 'UnsupportedPlatform';
}

/** Loaded on first use: Jest reports an open handle in every test that loads this addon. */
let addon: typeof Lz4 | undefined;
function lz4(): typeof Lz4 {
  try {
    addon ??= createRequire(import.meta.url)('lz4-napi') as typeof Lz4;
  } catch (cause) {
    throw new UnsupportedPlatform(
      `The addon lz4-napi cannot be loaded on ${process.platform}-${process.arch}: install ktck on this machine with its optional dependencies, or use Linux on x64.`,
      { cause },
    );
  }
  return addon;
}

/** Compresses bytes as a broker or client would with that codec. */
export function compress(codec: Codec, bytes: Uint8Array): Uint8Array {
  switch (codec) {
    case 'none':
      return bytes;
    case 'gzip':
      return new Uint8Array(zlib.gzipSync(bytes));
    case 'snappy':
      return compressSnappy(bytes);
    case 'lz4':
      return new Uint8Array(lz4().compressFrameSync(Buffer.from(bytes)));
    case 'zstd':
      return packZstd(bytes);
  }
}

export interface DecompressOptions {
  readonly limitBytes?: number;
  /** The bytes are the value of a v0 message: its lz4 header checksum is computed the old, wrong way. */
  readonly legacyLz4?: boolean;
}

/** Decompresses the bytes, or throws a `CompressionError`. */
export function decompress(codec: Codec, bytes: Uint8Array, options: DecompressOptions = {}): Uint8Array {
  const limitBytes = options.limitBytes ?? defaultLimitBytes;
  try {
    switch (codec) {
      case 'none':
        return bytes;
      case 'gzip':
        return unpackGzip(bytes, limitBytes);
      case 'snappy':
        return decompressSnappy(bytes, limitBytes);
      case 'lz4':
        return unpackLz4(bytes, limitBytes, options.legacyLz4 ?? false);
      case 'zstd':
        return unpackZstd(bytes, limitBytes);
    }
  } catch (error) {
    if (error instanceof CompressionError) throw error;
    if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE')
      throw new OutputTooLarge(codec, limitBytes);
    throw new CompressionError(`${codec}: ${(error as Error).message}`);
  }
}

/**
 * Decompresses the bytes, and keeps the output before an error, because a cut stream has a readable
 * beginning.
 */
export function decompressPartly(
  codec: Codec,
  bytes: Uint8Array,
  options: DecompressOptions = {},
): { readonly bytes: Uint8Array; readonly error?: string; readonly isTooLarge?: true } {
  try {
    return { bytes: decompress(codec, bytes, options) };
  } catch (error) {
    const reason = (error as Error).message;
    if (error instanceof OutputTooLarge) return { bytes: new Uint8Array(0), error: reason, isTooLarge: true };
    if (codec !== 'gzip') return { bytes: new Uint8Array(0), error: reason };
    return { bytes: beginningOfGzip(bytes, options.limitBytes ?? defaultLimitBytes), error: reason };
  }
}

function beginningOfGzip(bytes: Uint8Array, limitBytes: number): Uint8Array {
  try {
    return new Uint8Array(
      zlib.gunzipSync(bytes, { finishFlush: zlib.constants.Z_SYNC_FLUSH, maxOutputLength: limitBytes }),
    );
  } catch {
    return new Uint8Array(0);
  }
}

function compressSnappy(bytes: Uint8Array): Uint8Array {
  const parts: Uint8Array[] = [xerialHeader];
  for (let at = 0; at < bytes.length; at += xerialBlockBytes) {
    const block = compressSnappyBlock(bytes.subarray(at, at + xerialBlockBytes));
    const length = new Uint8Array(4);
    new DataView(length.buffer).setInt32(0, block.length);
    parts.push(length, block);
  }
  return joinBytes(parts);
}

function decompressSnappy(bytes: Uint8Array, limitBytes: number): Uint8Array {
  if (!hasXerialMagic(bytes, 0)) return unpackSnappyBlock(bytes, limitBytes); // Kafka reads a raw block too.
  if (bytes.length < xerialHeader.length) throw new CompressionError('snappy: the stream ends in its header');
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const blocks: Uint8Array[] = [];
  let total = 0;
  let at = xerialHeader.length;
  // Kafka ignores one to three bytes after the last block.
  while (at + 4 <= bytes.length) {
    if (hasXerialMagic(bytes, at)) {
      at = skipXerialHeader(view, at);
      continue;
    }
    const length = view.getInt32(at);
    at += 4;
    if (length < 0 || at + length > bytes.length)
      throw new CompressionError('snappy: the stream ends in a block');
    const block = unpackSnappyBlock(bytes.subarray(at, at + length), limitBytes - total);
    total += block.length;
    at += length;
    blocks.push(block);
  }
  return joinBytes(blocks);
}

const hasXerialMagic = (bytes: Uint8Array, at: number): boolean =>
  xerialHeader.subarray(0, xerialMagicBytes).every((byte, index) => bytes[at + index] === byte);

/** Skips the header of a further stream. Kafka compares the version here, and not in the first header. */
function skipXerialHeader(view: DataView, at: number): number {
  const end = at + xerialHeader.length;
  if (end > view.byteLength) throw new CompressionError('snappy: the stream ends in a header');
  const version = view.getInt32(at + xerialMagicBytes);
  if (version < 1) throw new CompressionError(`snappy: version ${version} of the stream is unknown`);
  return end;
}
