/**
 * The offsets that a later record has replaced in the offset map. Their records are removed without hashing
 * their keys again.
 *
 * Shape   one bit for each offset, from the first one of the map on. For offsets beyond the last bit the map
 *         decides.
 * Source  OURS.
 */
export class ReplacedOffsets {
  #bits: Uint8Array;
  #first = -1;
  #last = -1;

  constructor(memoryBytes: number) {
    this.#bits = new Uint8Array(memoryBytes);
  }

  /**
   * Notes that the record at `offset` replaces the one at `replaced`, which is −1 for a new key. An offset
   * that does not ascend discards all notes, including later ones.
   */
  note(offset: number, replaced: number): void {
    // In a damaged log, an offset may belong to two records.
    if (offset <= this.#last) this.#bits = new Uint8Array(0);
    if (this.#first < 0) this.#first = offset;
    this.#last = offset;
    const bit = replaced - this.#first;
    if (this.#covers(bit)) this.#bits[bit >> 3]! |= 1 << (bit & 7);
  }

  /**
   * Whether the offset is known to be replaced. False does not mean that its record is the last of its key.
   */
  has(offset: number): boolean {
    const bit = offset - this.#first;
    return this.#covers(bit) && (this.#bits[bit >> 3]! & (1 << (bit & 7))) !== 0;
  }

  #covers(bit: number): boolean {
    return bit >= 0 && bit < this.#bits.length * 8;
  }
}
