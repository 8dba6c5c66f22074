/**
 * LZ4 frames as Kafka's clients write them: version 1, independent blocks of 64 KiB, no checksum but that of
 * the header. Like Kafka, the reader compares the checksums of header and blocks, but neither size nor
 * checksum of the content (KAFKA-20528), and reads one frame only: whatever follows it is ignored.
 *
 * Shape   blocks are packed and frames unpacked by the library; the frame itself is written and inspected
 *         here, because the library has no bound, accepts a frame without its end, and links blocks that
 *         Kafka refuses.
 * Units   bytes.
 * Errors  `DecompressionFailed`: a frame that is no frame, dependent blocks, a cut, an output over the limit.
 * Source  kafka@4.3.1:…/common/compress/{Lz4BlockInputStream,Lz4BlockOutputStream}.java;
 *         LZ4 frame format 1.6.4
 */

import { DecompressionFailed } from '../../../core/ports/codecs.ts';
import { headerChecksum } from '../../../core/records/lz4-header.ts';
import { requireDirectly } from './require-directly.ts';

/**
 * Magic number, flags 0x60 (version 1, independent blocks), block descriptor 0x40 (64 KiB), and the checksum
 * of those two bytes.
 */
const FRAME_HEADER = Uint8Array.from([0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82]);
const MAGIC = FRAME_HEADER.subarray(0, 4);
const BLOCK_BYTES = 64 * 1024;
const STORED_BIT = 0x8000_0000;
const INDEPENDENT_BLOCKS = 0x20;
const BLOCK_CHECKSUM = 0x10;
const CONTENT_SIZE = 0x08;
const CONTENT_CHECKSUM = 0x04;
const END_MARK = new Uint8Array(4);
/** The maximum expansion of one compressed byte. */
const GREATEST_GROWTH = 255;
/** What the library puts before a block: its size when unpacked. */
const SIZE_PREFIX_BYTES = 4;

interface Library {
  compressSync(bytes: Uint8Array): Uint8Array;
  decompressFrameSync(bytes: Uint8Array): Uint8Array;
}
let loaded: Library | undefined;
const library = (): Library => {
  loaded ??= requireDirectly<Library>('lz4-napi');
  return loaded;
};

/** The library takes Buffers only. */
const asBuffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);

/** One frame. */
export function lz4Compress(bytes: Uint8Array): Uint8Array {
  const blocks: { readonly size: number; readonly data: Uint8Array }[] = [];
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
    const chunk = bytes.subarray(at, at + BLOCK_BYTES);
    const packed = library().compressSync(asBuffer(chunk)).subarray(SIZE_PREFIX_BYTES);
    if (packed.length < chunk.length) blocks.push({ size: packed.length, data: packed });
    else blocks.push({ size: chunk.length + STORED_BIT, data: chunk });
  }
  const total = blocks.reduce((sum, { data }) => sum + 4 + data.length, FRAME_HEADER.length + 4);
  const frame = new Uint8Array(total);
  const view = new DataView(frame.buffer);
  frame.set(FRAME_HEADER);
  let at = FRAME_HEADER.length;
  for (const { size, data } of blocks) {
    view.setUint32(at, size, true);
    frame.set(data, at + 4);
    at += 4 + data.length;
  }
  return frame; // The last four bytes are zero: the end mark.
}

/** The content of the first frame. */
export function lz4Decompress(bytes: Uint8Array, limitBytes: number): Uint8Array {
  const frame = inspect(bytes);
  if (frame.atMost > limitBytes && exactSize(bytes, frame.blocks, limitBytes) > limitBytes) {
    throw new DecompressionFailed(`lz4: over ${limitBytes} bytes`);
  }
  return library().decompressFrameSync(withoutContentFields(bytes, frame));
}

interface Block {
  readonly start: number;
  readonly end: number;
  readonly stored: boolean;
}

interface Frame {
  readonly blocks: readonly Block[];
  /** Blocks with their sizes and checksums, without the end mark. */
  readonly body: Uint8Array;
  /** No unpacked frame is larger. */
  readonly atMost: number;
}

/** The same frame without size and checksum of its content, which the library would compare. */
function withoutContentFields(bytes: Uint8Array, frame: Frame): Buffer {
  const descriptor = Uint8Array.from([bytes[4]! & ~(CONTENT_SIZE | CONTENT_CHECKSUM), bytes[5]!]);
  return Buffer.concat([MAGIC, descriptor, Uint8Array.of(headerChecksum(descriptor)), frame.body, END_MARK]);
}

/** Scans the frame without unpacking anything. */
function inspect(bytes: Uint8Array): Frame {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const { largest, flags, end: start } = readHeader(bytes);
  const checksum = (flags & BLOCK_CHECKSUM) === 0 ? 0 : 4;
  const blocks: Block[] = [];
  let atMost = 0;
  let at = start;
  for (;;) {
    if (bytes.length - at < 4) throw new DecompressionFailed('lz4: the frame is truncated');
    const word = view.getUint32(at, true);
    const size = word % STORED_BIT;
    const stored = word >= STORED_BIT;
    if (size === 0) break;
    if (size > largest || size + checksum > bytes.length - at - 4) {
      throw new DecompressionFailed('lz4: a block is truncated, or larger than the frame allows');
    }
    at += 4;
    blocks.push({ start: at, end: at + size, stored });
    atMost += stored ? size : Math.min(largest, size * GREATEST_GROWTH);
    at += size + checksum;
  }
  const contentChecksum = (flags & CONTENT_CHECKSUM) === 0 ? 0 : 4;
  if (at + 4 + contentChecksum > bytes.length) throw new DecompressionFailed('lz4: the frame is truncated');
  return { blocks, body: bytes.subarray(start, at), atMost };
}

interface Header {
  readonly flags: number;
  /** No block is larger, packed or unpacked. */
  readonly largest: number;
  readonly end: number;
}

function readHeader(bytes: Uint8Array): Header {
  if (!MAGIC.every((byte, i) => bytes[i] === byte)) throw new DecompressionFailed('lz4: this is not a frame');
  const flags = bytes[4] ?? 0;
  const checksumAt = 6 + ((flags & CONTENT_SIZE) === 0 ? 0 : 8);
  if (bytes.length <= checksumAt) throw new DecompressionFailed('lz4: the frame is truncated');
  const blockCode = bytes[5]! >>> 4;
  if (flags >>> 6 !== 1) throw new DecompressionFailed('lz4: an unknown version');
  if ((flags & INDEPENDENT_BLOCKS) === 0) throw new DecompressionFailed('lz4: dependent blocks');
  if ((flags & 0x03) !== 0) throw new DecompressionFailed('lz4: a dictionary, or a reserved flag');
  if (blockCode < 4 || blockCode > 7 || (bytes[5]! & 0x0f) !== 0) {
    throw new DecompressionFailed('lz4: an unknown block size');
  }
  if (bytes[checksumAt] !== headerChecksum(bytes.subarray(4, checksumAt))) {
    throw new DecompressionFailed('lz4: the checksum of the header is wrong');
  }
  return { flags, largest: 1 << (8 + 2 * blockCode), end: checksumAt + 1 };
}

/** The size of the unpacked frame, counted without making it; stops once it is over the limit. */
function exactSize(bytes: Uint8Array, blocks: readonly Block[], limitBytes: number): number {
  let size = 0;
  for (const { start, end, stored } of blocks) {
    size += stored ? end - start : blockSize(bytes, start, end);
    if (size > limitBytes) break;
  }
  return size;
}

/** Sums the literals and matches of one block. */
function blockSize(bytes: Uint8Array, start: number, end: number): number {
  let size = 0;
  let at = start;
  const runs = (first: number): number => {
    let length = first;
    if (first < 15) return length;
    for (let byte = 255; byte === 255 && at < end;) {
      byte = bytes[at++]!;
      length += byte;
    }
    return length;
  };
  while (at < end) {
    const token = bytes[at++]!;
    const literals = runs(token >>> 4);
    size += literals;
    at += literals;
    if (at >= end) break; // The last sequence has literals only.
    at += 2;
    size += runs(token & 15) + 4;
  }
  return size;
}
