/**
 * zstd both ways, by `node:zlib` or, where Node is older than 22.15 and has none, by a WebAssembly build of
 * the original library. That one needs its `init()` first; the command line sees to it.
 *
 * Errors  `CompressionError`, and whatever the libraries throw.
 * Source  RFC 8878: frames one after another are one stream, and skippable frames have no content.
 */
import { createRequire } from 'node:module';
import * as zlib from 'node:zlib';
import { joinBytes } from './bytes.ts';
import { CompressionError } from './compression-error.ts';

interface Wasm {
  compress(bytes: Uint8Array): Uint8Array;
  decompress(bytes: Uint8Array, options: { defaultHeapSize: number }): Uint8Array;
}
const wasm = (): Wasm => createRequire(import.meta.url)('@bokuweb/zstd-wasm') as Wasm;
const isBuiltIn = typeof zlib.zstdDecompressSync === 'function';

/** One frame. */
export const packZstd = (bytes: Uint8Array): Uint8Array =>
  isBuiltIn ? new Uint8Array(zlib.zstdCompressSync(bytes)) : wasm().compress(bytes);

/** The content of all frames, at most `limitBytes`. */
export function unpackZstd(bytes: Uint8Array, limitBytes: number): Uint8Array {
  if (!isBuiltIn) return unpackByWasm(bytes, limitBytes);
  const contents: Uint8Array[] = [];
  let rest = bytes;
  let roomBytes = limitBytes;
  while (rest.length > 0) {
    const { buffer, engine } = zlib.zstdDecompressSync(rest, {
      info: true,
      maxOutputLength: Math.max(1, roomBytes),
      // Kafka forgives a cut in every frame but the first.
      ...(contents.length > 0 && { finishFlush: zlib.constants.ZSTD_e_continue }),
    }) as unknown as { buffer: Uint8Array; engine: { bytesWritten: number } };
    if (engine.bytesWritten === 0) throw new CompressionError('zstd: no frame begins here');
    contents.push(buffer);
    roomBytes -= buffer.length;
    rest = rest.subarray(engine.bytesWritten);
  }
  return joinBytes(contents);
}

/**
 * The library allocates what the first frame claims. An empty frame without a claim, put before the others,
 * makes it take the size that it is given instead.
 */
const frameWithoutSize = Uint8Array.of(0x28, 0xb5, 0x2f, 0xfd, 0, 0x58, 1, 0, 0);
const maxWindowCode = 17; // 128 MiB, as Kafka allows.

function unpackByWasm(bytes: Uint8Array, limitBytes: number): Uint8Array {
  const [flags = 0, window = 0] = bytes.subarray(4, 6);
  if ((flags & 0x20) === 0 && window >> 3 > maxWindowCode)
    throw new CompressionError('zstd: the window is larger than 128 MiB');
  const stream = joinBytes([frameWithoutSize, bytes]);
  const attempts = [2 ** 20, 2 ** 24, limitBytes].filter((size) => size <= limitBytes);
  for (const defaultHeapSize of attempts) {
    try {
      return wasm().decompress(stream, { defaultHeapSize });
    } catch (error) {
      const isTooSmall = (error as Error).message.endsWith(' -70');
      if (!isTooSmall) throw error;
    }
  }
  throw new CompressionError(`zstd: the output exceeds ${limitBytes} bytes`);
}
