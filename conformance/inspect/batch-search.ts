/**
 * Searches a file for the next valid batch after damaged bytes.
 *
 * Shape   one search serves a whole file, so that all its damage together has one limit. Zeros do not count
 *         towards that limit, because a preallocated segment ends in up to 2 GiB of them.
 * Units   positions are bytes of the file, ends exclusive.
 */
import { limits } from '../driver/limits.ts';
import { headerBytes } from '../wire/batch.ts';
import { crc32, crc32c } from '../wire/crc32c.ts';
import { isAllZeros, type Window } from './source.ts';

/** The offset and the length come before the bytes that the length counts. */
export const lengthEnd = 12;
export const shortestMessageBytes = 14;
export const magicAt = 16;

const firstChunkBytes = 1024;
const largestChunkBytes = 128 * 1024;

export class BatchSearch {
  readonly #window: Window;
  readonly #end: number;
  #wastedBytes = 0;

  constructor(window: Window, end: number) {
    this.#window = window;
    this.#end = end;
  }

  /** Counts bytes that were read without finding a batch. */
  waste(sizeBytes: number): void {
    this.#wastedBytes += sizeBytes;
  }

  /** Returns the first position from `from` on at which a batch with a right checksum begins. */
  next(from: number): number | 'none' | 'limit' {
    // Most damage is short, so the chunks begin small.
    for (let at = from, step = firstChunkBytes; at < this.#end;) {
      const chunk = this.#window.bytes(at, Math.min(step + headerBytes, this.#end - at));
      if (!isAllZeros(chunk)) {
        // A copy, because the window reuses its buffer.
        const found = this.#searchChunk(new Uint8Array(chunk), at, step);
        if (found !== 'none') return found;
      }
      at += step;
      step = Math.min(2 * step, largestChunkBytes);
    }
    return 'none';
  }

  /** Tries the first `count` positions of a chunk that begins at `start`. */
  #searchChunk(chunk: Uint8Array, start: number, count: number): number | 'none' | 'limit' {
    const view = new DataView(chunk.buffer);
    const last = Math.min(count - 1, chunk.length - lengthEnd - shortestMessageBytes);
    for (let at = 0; at <= last; at++) {
      const sizeBytes = plausibleSize(view, at, this.#end - start - at);
      if (sizeBytes === 0) continue;
      if (this.#wastedBytes > limits.searchedBytes.most) return 'limit';
      if (hasRightChecksum(this.#window, start + at, start + at + sizeBytes)) return start + at;
      this.waste(sizeBytes);
    }

    this.waste(count);
    return this.#wastedBytes > limits.searchedBytes.most ? 'limit' : 'none';
  }
}

/**
 * Returns the size of the batch that may begin here by its header, or 0. Compressed records look like random
 * bytes, of which few may pass, because each costs a checksum of up to the whole file.
 */
function plausibleSize(view: DataView, at: number, leftBytes: number): number {
  const magic = view.getUint8(at + magicAt);
  if (magic > 2) return 0;
  const length = view.getInt32(at + 8);
  const sizeBytes = lengthEnd + length;
  if (length < shortestMessageBytes || sizeBytes > leftBytes || view.getInt8(at) < 0) return 0;

  const fieldsBytes = magic === 2 ? headerBytes : magic === 1 ? 34 : 26;
  if (sizeBytes < fieldsBytes || at + fieldsBytes > view.byteLength) return 0;
  if (magic === 2) {
    const [attributes, recordsCount] = [view.getUint16(at + 21), view.getInt32(at + 57)];
    const hasOffsets = recordsCount >= 0 && recordsCount <= view.getInt32(at + 23) + 1;
    return attributes < 0x100 && hasOffsets ? sizeBytes : 0;
  }

  const keyBytes = view.getInt32(at + fieldsBytes - 8);
  if (view.getUint8(at + 17) >= 0x10 || keyBytes < -1 || fieldsBytes + keyBytes > sizeBytes) return 0;
  // The length of the value follows the key, so it is not in the chunk after a long key.
  const valueAt = at + fieldsBytes - 4 + Math.max(0, keyBytes);
  if (valueAt + 4 > view.byteLength) return sizeBytes <= limits.batchBytes.most ? sizeBytes : 0;
  return valueAt + 4 + Math.max(0, view.getInt32(valueAt)) === at + sizeBytes ? sizeBytes : 0;
}

/** Verifies the checksum of the batch in this range, piece by piece. */
export function hasRightChecksum(window: Window, start: number, end: number): boolean {
  const head = window.bytes(start, 21);
  if (head.length < 21) return false;
  const [checksum, storedAt] = head[magicAt] === 2 ? [crc32c, 17] : [crc32, 12];
  const stored = new DataView(head.buffer, head.byteOffset).getUint32(storedAt);

  let crc = 0;
  for (let at = start + storedAt + 4; at < end; at += largestChunkBytes)
    crc = checksum(window.bytes(at, Math.min(largestChunkBytes, end - at)), crc);
  return crc === stored;
}
