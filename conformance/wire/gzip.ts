/**
 * Reads gzip as Kafka does: members one after another are one stream, and bytes that begin no further member
 * are ignored.
 *
 * Errors  `CompressionError`: no member at all, a wrong checksum or size; `zlib` throws for damaged data, a
 *         cut, and more output than `limitBytes`.
 * Source  RFC 1952; OpenJDK's GZIPInputStream, which Kafka reads with
 */
import { inflateRawSync, type ZlibOptions } from 'node:zlib';
import { joinBytes } from './bytes.ts';
import { CompressionError } from './compression-error.ts';
import { crc32 } from './crc32c.ts';

const trailerBytes = 8;
/** A header and a trailer: Java does not look for a member in fewer bytes. */
const minMemberBytes = 18;

const fail = (reason: string): never => {
  throw new CompressionError(`gzip: ${reason}`);
};

/** Returns the content of all members, at most `limitBytes`. */
export function unpackGzip(bytes: Uint8Array, limitBytes: number): Uint8Array {
  const contents: Uint8Array[] = [];
  let total = 0;
  let at = 0;
  do {
    const start = dataStart(bytes, at);
    if (start === undefined) break;
    const { content, readBytes } = inflate(bytes.subarray(start), limitBytes - total);
    at = start + readBytes;
    checkTrailer(bytes.subarray(at, at + trailerBytes), content);
    at += trailerBytes;
    total += content.length;
    contents.push(content);
  } while (bytes.length - at > minMemberBytes);
  if (contents.length === 0) fail('no member begins here');
  return joinBytes(contents);
}

function inflate(bytes: Uint8Array, limitBytes: number): { content: Uint8Array; readBytes: number } {
  const options: ZlibOptions = { info: true, maxOutputLength: Math.max(1, limitBytes) };
  // With `info`, Node gives the engine too, which knows how much it read; its types do not say so.
  const { buffer, engine } = inflateRawSync(bytes, options) as unknown as {
    buffer: Uint8Array;
    engine: { bytesWritten: number };
  };
  return { content: buffer, readBytes: engine.bytesWritten };
}

function checkTrailer(trailer: Uint8Array, content: Uint8Array): void {
  if (trailer.length < trailerBytes) fail('the stream ends in a trailer');
  const view = new DataView(trailer.buffer, trailer.byteOffset, trailer.length);
  if (view.getUint32(0, true) !== crc32(content)) fail('the checksum is wrong');
  if (view.getUint32(4, true) !== content.length) fail('the size is wrong');
}

/** Where the data of the member at `at` begins; `undefined` when there is no whole header. */
function dataStart(bytes: Uint8Array, at: number): number | undefined {
  const [first, second, method, flags] = bytes.subarray(at, at + 4);
  if (first !== 0x1f || second !== 0x8b || method !== 8 || flags === undefined) return undefined;
  let start = at + 10;
  if (flags & 0x04) start += 2 + ((bytes[start] ?? 0) | ((bytes[start + 1] ?? 0) << 8)); // Extra fields.
  const texts = (flags & 0x08 ? 1 : 0) + (flags & 0x10 ? 1 : 0); // The file's name, a comment.
  for (let text = 0; text < texts; text += 1) {
    while (start < bytes.length && bytes[start] !== 0) start += 1;
    start += 1;
  }
  if (flags & 0x02) start += 2; // A checksum of the header.
  return start < bytes.length ? start : undefined;
}
