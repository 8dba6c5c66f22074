/**
 * The two checksums of record batches. Node.js has no CRC-32C, and the runner does not share the library of
 * the reference, so that one has a table of its own.
 *
 * Units   an unsigned 32-bit number.
 * Source  CRC-32C (Castagnoli, RFC 3720) for batches v2; CRC-32 (IEEE 802.3) for messages v0 and v1.
 */

export { crc32 } from 'node:zlib';

/** Four rows of 256 entries: row n has the remainder of each byte that n zero bytes follow. */
function tableOf(reversedPolynomial: number): Int32Array {
  return Int32Array.from({ length: 4 * 256 }, (_, index) => {
    const bits = 8 * (1 + (index >> 8));
    let crc = index & 0xff;
    for (let bit = 0; bit < bits; bit += 1) crc = crc & 1 ? (crc >>> 1) ^ reversedPolynomial : crc >>> 1;
    return crc;
  });
}

/** Takes four bytes at a time ("slicing by 4"), and then the rest. */
function checksum(table: Int32Array, bytes: Uint8Array, before: number): number {
  let crc = ~before;
  let at = 0;
  for (; at + 4 <= bytes.length; at += 4) {
    crc ^= bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
    crc =
      table[768 + (crc & 0xff)]! ^
      table[512 + ((crc >>> 8) & 0xff)]! ^
      table[256 + ((crc >>> 16) & 0xff)]! ^
      table[crc >>> 24]!;
  }
  for (; at < bytes.length; at += 1) crc = (crc >>> 8) ^ table[(crc ^ bytes[at]!) & 0xff]!;
  return ~crc >>> 0;
}

const castagnoli = tableOf(0x82f6_3b78);

/** Computes CRC-32C. `before` is the checksum of the preceding bytes. */
export const crc32c = (bytes: Uint8Array, before = 0): number => checksum(castagnoli, bytes, before);
