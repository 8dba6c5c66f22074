/**
 * Writes the protocol's primitive types into a growing buffer.
 *
 * Shape   `new Writer()`, any number of writes, `finish()` gives the bytes.
 * Errors  none. `encode.ts` checks the ranges of fields, so that a batch can be built with any value.
 */
import { Buffer } from 'node:buffer';

export class Writer {
  /**
   * From the pool of Node.js, because a new ArrayBuffer costs more than most messages. Only written bytes are
   * returned.
   */
  #bytes: Uint8Array = Buffer.allocUnsafe(256);
  #view = new DataView(this.#bytes.buffer, this.#bytes.byteOffset, this.#bytes.length);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  finish(): Uint8Array {
    return new Uint8Array(this.#bytes.subarray(0, this.#length));
  }

  int8(value: number): void {
    const at = this.#grow(1);
    this.#view.setInt8(at, value);
  }
  int16(value: number): void {
    const at = this.#grow(2);
    this.#view.setInt16(at, value);
  }
  int32(value: number): void {
    const at = this.#grow(4);
    this.#view.setInt32(at, value);
  }
  uint32(value: number): void {
    const at = this.#grow(4);
    this.#view.setUint32(at, value);
  }
  int64(value: bigint): void {
    const at = this.#grow(8);
    this.#view.setBigInt64(at, value);
  }
  float64(value: number): void {
    const at = this.#grow(8);
    this.#view.setFloat64(at, value);
  }
  raw(bytes: Uint8Array): void {
    const at = this.#grow(bytes.length);
    this.#bytes.set(bytes, at);
  }

  uvarint(value: number): void {
    let rest = value >>> 0;
    while (rest >= 0x80) {
      this.int8((rest & 0x7f) | 0x80);
      rest >>>= 7;
    }
    this.int8(rest);
  }

  /** Zig-zag, 32 bits. */
  varint(value: number): void {
    this.uvarint((value << 1) ^ (value >> 31));
  }

  /** Zig-zag, 64 bits. */
  varlong(value: bigint): void {
    let rest = BigInt.asUintN(64, (value << 1n) ^ (value >> 63n));
    while (rest >= 0x80n) {
      this.int8(Number(rest & 0x7fn) | 0x80);
      rest >>= 7n;
    }
    this.int8(Number(rest));
  }

  /**
   * Makes room and returns its position. May replace the buffer, so it is called before the buffer is named.
   */
  #grow(length: number): number {
    const start = this.#length;
    this.#length += length;
    if (this.#length > this.#bytes.length) {
      const larger = new Uint8Array(Math.max(this.#length, this.#bytes.length * 2));
      larger.set(this.#bytes);
      this.#bytes = larger;
      this.#view = new DataView(larger.buffer);
    }
    return start;
  }
}

export const utf8Bytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text));
