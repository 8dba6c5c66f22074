/**
 * Tests a codec that is a JavaScript module, without a broker.
 *
 *     ktck run --adapter ./library-adapter.ts
 *
 * Replace the functions by calls to your library. `ktck doctor` lists the operations.
 */
import { defineLibrary, LibraryError } from 'kafka-tck';

function crc32c(bytes: Uint8Array): number {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  }
  return ~crc >>> 0;
}

function decodeVarint(bytes: Uint8Array): bigint {
  let zigzag = 0n;
  for (const [at, byte] of bytes.entries()) {
    zigzag |= BigInt(byte & 0x7f) << BigInt(7 * at);
    if (byte < 0x80) return BigInt.asIntN(64, (zigzag >> 1n) ^ -(zigzag & 1n));
  }
  throw new LibraryError('CORRUPT', 'the varint has no end');
}

export default defineLibrary({
  name: 'my-codec',
  version: '1.2.0',
  operations: {
    'varint.decode': ({ bytes }) => ({ value: String(decodeVarint(Buffer.from(bytes, 'base64'))) }),
    'checksum.crc32c': ({ bytes }) => ({ checksum: crc32c(Buffer.from(bytes, 'base64')) }),
  },
});
