/**
 * Reads one raw snappy block. It uses no library, so that it can allocate a declared length only if the input
 * can fill it.
 *
 * Errors  `CompressionError`: a length the input cannot reach, a copy from before the block, a block that
 *         ends early.
 * Source  the snappy format description (google/snappy, format_description.txt).
 */
import { CompressionError, OutputTooLarge } from './compression-error.ts';

/** Three bytes of input give at most 64 bytes of output. */
const maxRatio = 22;

function fail(reason: string): never {
  throw new CompressionError(`snappy: ${reason}`);
}

/** The block's content, at most `limitBytes`. */
export function unpackSnappyBlock(block: Uint8Array, limitBytes: number): Uint8Array {
  let at = 0;
  const readLittleEndian = (width: number): number => {
    let value = 0;
    for (let index = 0; index < width; index += 1)
      value += (block[at + index] ?? fail('the block ends early')) * 256 ** index;
    at += width;
    return value;
  };
  const announced = lengthOf(() => readLittleEndian(1));
  if (announced > block.length * maxRatio) fail(`${block.length} bytes cannot decompress to ${announced}`);
  if (announced > limitBytes) throw new OutputTooLarge('snappy', limitBytes);
  const out = new Uint8Array(announced);
  let length = 0;
  const room = (more: number): void => {
    if (length + more > announced) fail('the output is longer than announced');
  };
  while (at < block.length) {
    const tag = readLittleEndian(1);
    // 0 is a literal. 1 to 3 are copies of earlier output, whose distance takes 1, 2 or 4 further bytes.
    const kind = tag & 3;
    if (kind === 0) {
      const short = tag >> 2;
      const run = (short < 60 ? short : readLittleEndian(short - 59)) + 1;
      room(run);
      if (at + run > block.length) fail('the block ends in a literal');
      out.set(block.subarray(at, at + run), length);
      at += run;
      length += run;
    } else {
      const run = kind === 1 ? ((tag >> 2) & 7) + 4 : (tag >> 2) + 1;
      const distance =
        kind === 1 ? (tag >> 5) * 256 + readLittleEndian(1) : readLittleEndian(kind === 2 ? 2 : 4);
      room(run);
      if (distance === 0 || distance > length) fail('a match begins before the block');
      for (let index = 0; index < run; index += 1)
        out[length + index] = out[length - distance + index] as number;
      length += run;
    }
  }
  if (length !== announced) fail(`${announced} bytes are announced, the output has ${length}`);
  return out;
}

function lengthOf(next: () => number): number {
  let value = 0;
  for (let index = 0; index < 5; index += 1) {
    const byte = next();
    value += (byte & 0x7f) * 128 ** index;
    if (byte < 0x80) return value;
  }
  return fail('the length is longer than five bytes');
}
