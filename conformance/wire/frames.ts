/** Splits a stream of bytes into frames: four bytes of length and as many bytes of payload. */
const lengthBytes = 4;

export class FrameSplitter {
  #pieces: Buffer[] = [];
  #heldBytes = 0;
  #wantedBytes = lengthBytes;
  readonly #mostBytes: number;
  /** A length was negative or too large; nothing after it is a frame. */
  isBroken = false;

  constructor(mostBytes = Number.POSITIVE_INFINITY) {
    this.#mostBytes = mostBytes;
  }

  /** Adds bytes, and returns the payloads that are complete now. */
  take(bytes: Buffer): Buffer[] {
    if (this.isBroken) return [];
    this.#pieces.push(bytes);
    this.#heldBytes += bytes.byteLength;
    if (this.#heldBytes < this.#wantedBytes) return [];
    const whole = Buffer.concat(this.#pieces, this.#heldBytes);
    const frames: Buffer[] = [];
    let at = 0;
    this.#wantedBytes = lengthBytes;
    while (whole.byteLength - at >= lengthBytes) {
      const length = whole.readInt32BE(at);
      this.isBroken = length < 0 || length > this.#mostBytes;
      this.#wantedBytes = lengthBytes + length;
      if (this.isBroken || whole.byteLength - at < this.#wantedBytes) break;
      frames.push(whole.subarray(at + lengthBytes, at + this.#wantedBytes));
      at += this.#wantedBytes;
      this.#wantedBytes = lengthBytes;
    }
    this.#pieces = [whole.subarray(at)];
    this.#heldBytes = whole.byteLength - at;
    return frames;
  }
}
