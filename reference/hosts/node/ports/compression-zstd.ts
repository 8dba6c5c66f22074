/**
 * zstd as Kafka's Java library reads it: frames in a row are one stream, skippable frames hold nothing, and a
 * window is at most 128 MiB.
 *
 * Units   bytes.
 * Errors  those of the library: compression.ts turns them into `DecompressionFailed`.
 * Source  kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/compress/ZstdCompression.java; RFC 8878;
 *         zstd-jni, ZstdInputStreamNoFinalizer#readInternal
 */
import * as zlib from 'node:zlib';

/** One frame. */
export function zstdCompress(bytes: Uint8Array, level?: number): Uint8Array {
  const params = level === undefined ? {} : { [zlib.constants.ZSTD_c_compressionLevel]: level };
  return zlib.zstdCompressSync(bytes, { params });
}

/** The content of all frames. */
export function zstdDecompress(bytes: Uint8Array, limitBytes: number): Uint8Array {
  const parts: Uint8Array[] = [];
  let size = 0;
  for (let at = 0; at < bytes.length;) {
    const frame = firstFrame(bytes.subarray(at), at === 0, limitBytes - size);
    parts.push(frame.content);
    size += frame.content.length;
    at += frame.sizeBytes; // BAT-014
  }
  return parts.length === 1 ? parts[0]! : Buffer.concat(parts, size);
}

interface Frame {
  readonly content: Uint8Array;
  readonly sizeBytes: number;
}

/**
 * Decompresses the frame at the start of these bytes. As in Kafka, a frame after the first of a stream may be
 * cut, which ends the stream.
 */
function firstFrame(bytes: Uint8Array, mustBeWhole: boolean, limitBytes: number): Frame {
  const sizeBytes = frameSizeBytes(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
  const content = zlib.zstdDecompressSync(bytes.subarray(0, sizeBytes), {
    maxOutputLength: Math.max(1, limitBytes),
    finishFlush: mustBeWhole ? zlib.constants.ZSTD_e_end : zlib.constants.ZSTD_e_continue,
  });
  return { content, sizeBytes };
}

const SKIPPABLE_MAGIC = 0x184d2a5;
const BLOCK_HEADER_BYTES = 3;
const REPEATED_BYTE_BLOCK = 1;

/** The size that the headers of the first frame state. `node:zlib` reads on, and does not tell it. */
function frameSizeBytes(bytes: Buffer): number {
  if (bytes.length < 8) return bytes.length;
  if (bytes.readUInt32LE(0) >>> 4 === SKIPPABLE_MAGIC) return 8 + bytes.readUInt32LE(4);

  const flags = bytes[4]!;
  const [hasWindow, hasChecksum] = [(flags & 0x20) === 0, (flags & 4) !== 0];
  const contentSizeBytes = [hasWindow ? 0 : 1, 2, 4, 8][flags >>> 6]!;
  const dictionaryIdBytes = [0, 1, 2, 4][flags & 3]!;
  let at = 5 + Number(hasWindow) + dictionaryIdBytes + contentSizeBytes;
  while (at + BLOCK_HEADER_BYTES <= bytes.length) {
    const header = bytes.readUIntLE(at, BLOCK_HEADER_BYTES);
    at += BLOCK_HEADER_BYTES + (((header >>> 1) & 3) === REPEATED_BYTE_BLOCK ? 1 : header >>> 3);
    if (header & 1) return at + (hasChecksum ? 4 : 0); // The last block.
  }
  return bytes.length;
}
