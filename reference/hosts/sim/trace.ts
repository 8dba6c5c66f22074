/**
 * What happened in a simulation, as one number: the same seed gives the same hash, and so a difference is
 * found without keeping a trace.
 *
 * Shape   two 32-bit lanes over whatever numbers the simulator feeds it.
 */

/** Only this many bytes of a long message are hashed, together with its length. */
const HASHED_BYTES = 4096;

export class Trace {
  #one = 0x9e3779b9;
  #two = 0x85ebca6b;

  /** 16 hex digits over everything so far. */
  get hash(): string {
    return hex(this.#one) + hex(this.#two);
  }

  number(value: number): void {
    this.#mix(value | 0);
    this.#mix(Math.floor(value / 0x1_0000_0000) | 0);
  }

  bytes(bytes: Uint8Array): void {
    this.number(bytes.length);
    const end = Math.min(bytes.length, HASHED_BYTES);
    let one = this.#one;
    let two = this.#two;
    for (let at = 0; at < end; at++) {
      const value = bytes[at]!;
      one = Math.imul(one ^ value, 0x01000193);
      two = (Math.imul((two << 13) | (two >>> 19), 0x85ebca6b) + value) | 0;
    }
    this.#one = one;
    this.#two = two;
  }

  #mix(value: number): void {
    this.#one = Math.imul(this.#one ^ value, 0x01000193);
    this.#two = (Math.imul((this.#two << 13) | (this.#two >>> 19), 0x85ebca6b) + value) | 0;
  }
}

const hex = (lane: number): string => (lane >>> 0).toString(16).padStart(8, '0');
