/** A toy log: one file of record batches. With TOY_LOG_BUG=1 its recovery leaves a torn write in the file. */
import { appendFileSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';

// The positions of fields in a batch.
const lengthAt = 8;
const crcAt = 17;
const attributesAt = 21;
const lastOffsetDeltaAt = 23;
const headerBytes = 61;

export class Log {
  readonly #file: string;
  readonly #batches: Buffer[] = [];

  /** Opens the log in a directory, and recovers from a crash. */
  constructor(directory: string) {
    this.#file = join(directory, 'batches.log');
    const bytes = readFileSync(this.#file, { flag: 'a+' });
    let validBytes = 0;
    for (let batch = batchAt(bytes); batch; batch = batchAt(bytes.subarray(validBytes))) {
      this.#batches.push(batch);
      validBytes += batch.length;
    }
    if (process.env.TOY_LOG_BUG !== '1') truncateSync(this.#file, validBytes);
  }

  get startOffset(): bigint {
    return this.#batches[0]?.readBigInt64BE(0) ?? 0n;
  }

  get endOffset(): bigint {
    const last = this.#batches.at(-1);
    return last ? lastOffsetOf(last) + 1n : 0n;
  }

  /** Returns the offset of the batch's first record. */
  append(bytes: Uint8Array): bigint {
    const batch = Buffer.from(bytes);
    const baseOffset = this.endOffset;
    batch.writeBigInt64BE(baseOffset);
    appendFileSync(this.#file, batch);
    this.#batches.push(batch);
    return baseOffset;
  }

  /** Returns the batch that contains the offset, and no bytes at the end of the log. */
  read(offset: bigint): Buffer {
    return this.#batches.find((batch) => lastOffsetOf(batch) >= offset) ?? Buffer.alloc(0);
  }
}

const lastOffsetOf = (batch: Buffer): bigint =>
  batch.readBigInt64BE(0) + BigInt(batch.readInt32BE(lastOffsetDeltaAt));

/** The first batch of the bytes, if it is complete and its checksum is right. */
export function batchAt(bytes: Buffer): Buffer | undefined {
  if (bytes.length < headerBytes) return undefined;
  const size = lengthAt + 4 + bytes.readInt32BE(lengthAt);
  if (size < headerBytes || size > bytes.length) return undefined;
  const batch = bytes.subarray(0, size);
  return crc32c(batch.subarray(attributesAt)) === batch.readUInt32BE(crcAt) ? batch : undefined;
}

function crc32c(bytes: Uint8Array): number {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  }
  return ~crc >>> 0;
}
