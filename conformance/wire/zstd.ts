/**
 * Compresses and decompresses zstd, as Kafka reads it.
 *
 * Errors  whatever `node:zlib` throws.
 * Source  RFC 8878: frames one after another are one stream, and skippable frames have no content.
 */
import * as zlib from 'node:zlib';
import { joinBytes } from './bytes.ts';

/** Compresses the bytes into one frame. */
export const packZstd = (bytes: Uint8Array): Uint8Array => new Uint8Array(zlib.zstdCompressSync(bytes));

/** The content of all frames, at most `limitBytes`. */
export function unpackZstd(bytes: Uint8Array, limitBytes: number): Uint8Array {
  const contents: Uint8Array[] = [];
  let roomBytes = limitBytes;
  for (let rest = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length); rest.length > 0;) {
    const end = endOfFrame(rest);
    const content = zlib.zstdDecompressSync(rest.subarray(0, end), {
      maxOutputLength: Math.max(1, roomBytes),
      // Kafka forgives a cut in every frame but the first.
      ...(contents.length > 0 && { finishFlush: zlib.constants.ZSTD_e_continue }),
    });
    contents.push(content);
    roomBytes -= content.length;
    rest = rest.subarray(end);
  }
  return joinBytes(contents);
}

/** Where the first frame ends by its headers, which `node:zlib` does not tell. It may be beyond the bytes. */
function endOfFrame(frame: Buffer): number {
  if (frame.length < 8) return frame.length;
  const isSkippable = (frame.readUInt32LE(0) | 0xf) === 0x184d_2a5f;
  if (isSkippable) return 8 + frame.readUInt32LE(4);

  const descriptor = frame[4]!;
  const windowBytes = descriptor & 0x20 ? 0 : 1;
  const dictionaryBytes = [0, 1, 2, 4][descriptor & 3]!;
  const sizeBytes = [1 - windowBytes, 2, 4, 8][descriptor >> 6]!;
  const checksumBytes = descriptor & 4 ? 4 : 0;
  for (let at = 5 + windowBytes + dictionaryBytes + sizeBytes; at + 3 <= frame.length;) {
    const block = frame.readUIntLE(at, 3);
    const [isLast, isOneByte] = [(block & 1) === 1, (block & 6) === 2];
    at += 3 + (isOneByte ? 1 : block >> 3);
    if (isLast) return at + checksumBytes;
  }
  return frame.length;
}
