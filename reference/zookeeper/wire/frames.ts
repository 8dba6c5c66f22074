/**
 * Cuts whole frames out of the bytes of one connection.
 *
 * Shape   each frame has bytes of its own, as a chunk is valid only while it is delivered.
 * Errors  a frame that is too large, or has a negative size, is the value `'refused'`. Nothing can be read
 *         after it.
 */
import { allocate } from '../../core/protocol/writer.ts';
import { FramePool, FrameReader } from '../../network/requests/frames.ts';

export class FrameCutter {
  readonly #pool = new FramePool();
  readonly #reader: FrameReader;

  constructor(maxBytes: number) {
    this.#reader = new FrameReader(maxBytes, this.#pool);
  }

  *cut(chunk: Uint8Array): Iterable<Uint8Array | 'refused'> {
    for (let from = 0; ; from = this.#reader.position) {
      const taken = this.#reader.take(chunk, from);
      if (taken === 'incomplete') return;
      if (taken === 'refused') {
        yield taken;
        return;
      }
      const frame = allocate(taken.bytes.length);
      frame.set(taken.bytes);
      yield frame;
      if (taken.pooled !== undefined) this.#pool.release(taken.pooled);
    }
  }

  /** Where the host should read the rest of a large frame. */
  wants(): Uint8Array | undefined {
    return this.#reader.wants();
  }
}
