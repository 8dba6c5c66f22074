/**
 * Numbers of known size, packed into 32-bit words, so that a state of a model is a few words of a large
 * table.
 *
 * Shape   `put` and `take` are called with the same sizes in the same order. A number never lies in two
 *         words.
 * Errors  a number that is not below its size throws: the model has left its bounds.
 */
const bitsOf = (size: number): number => 32 - Math.clz32(size - 1);

export class Packer {
  readonly words: Uint32Array;
  #word = 0;
  #bits = 0;

  constructor(words: Uint32Array) {
    this.words = words;
  }

  /** The number of words used so far. */
  get length(): number {
    return this.#word + 1;
  }

  clear(): void {
    this.words.fill(0);
    this.#word = 0;
    this.#bits = 0;
  }

  put(value: number, size: number): void {
    if (!(value >= 0 && value < size)) throw new RangeError(`${value} is not below ${size}`);
    const bits = bitsOf(size);
    this.#reserve(bits);
    this.words[this.#word]! |= value << (this.#bits - bits);
  }

  take(size: number): number {
    const bits = bitsOf(size);
    this.#reserve(bits);
    return (this.words[this.#word]! >>> (this.#bits - bits)) & ((1 << bits) - 1);
  }

  #reserve(bits: number): void {
    if (this.#bits + bits > 32) {
      this.#word++;
      this.#bits = 0;
    }
    this.#bits += bits;
  }
}
