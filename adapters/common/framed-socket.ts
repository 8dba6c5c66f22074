/**
 * Splits the byte stream of a socket into Kafka's frames, each of which begins with its length. A faulty
 * broker may announce any length or send without end, so the memory for its frames is limited.
 *
 * Shape   it reads ahead of the case only up to a limit. A frame above the usual size is read only after a
 *         `receive` that allows this size has asked for it.
 * Units   frames are payloads without their four bytes of length.
 * Errors  `BAD_FRAME` for an invalid frame length, `FRAME_TOO_LARGE` for one above the limit of the call. A
 *         closed connection is a value.
 */

import type { Socket } from 'node:net';
import { setImmediate as immediate } from 'node:timers/promises';
import { usualFrameBytes } from '../../conformance/driver/subject/operations.ts';
import { write } from '../../reference/hosts/node/ports/socket-io.ts';
import type { Frames } from './login.ts';
import { Refused } from './subject.ts';

/** The largest accepted frame. No response is longer, so a larger length is invalid. */
const largestFrameBytes = 256 * 1024 * 1024;
const lengthBytes = 4;
/** Reading stops at this many frames that the case has not read yet, or at `usualFrameBytes` in all. */
const mostFrames = 10_000;

export interface Channel extends Frames {
  close(): void;
}

/** One connection and what has arrived on it. */
export class FramedSocket implements Channel {
  readonly #socket: Socket;
  readonly #frames: Buffer[] = [];
  #pieces: Buffer[] = [];
  #held = 0;
  /** The number of bytes that the next frame needs. */
  #wanted = lengthBytes;
  /** The size of the frames that were not read yet. */
  #bytes = 0;
  /** The limit of the last `receive`. */
  #maxBytes = usualFrameBytes;
  #closed = false;
  #bad: number | undefined;
  #wake: (() => void) | undefined;

  constructor(socket: Socket) {
    this.#socket = socket;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#take(chunk));
    const closed = (): void => {
      this.#closed = true;
      this.#wake?.();
    };
    socket.on('end', closed);
    socket.on('close', closed);
    socket.on('error', closed);
  }

  send(bytes: Uint8Array): void {
    if (!this.#closed && this.#socket.writable) write(this.#socket, bytes);
  }

  async receive(
    timeoutMs: number,
    maxBytes = usualFrameBytes,
  ): Promise<{ frame: string } | { closed: true } | { timedOut: true }> {
    const deadline = performance.now() + timeoutMs;
    this.#maxBytes = maxBytes;
    for (;;) {
      const frame = this.#next();
      if (frame) return { frame: frame.toString('base64') };
      if (this.#bad !== undefined) throw new Refused('BAD_FRAME', `a frame announces ${this.#bad} bytes`);
      if (this.#isNextTooLarge) throw this.#tooLarge();
      if (this.#closed) return { closed: true };
      const left = deadline - performance.now();
      if (left > 0) await this.#somethingWithin(left);
      else if (!(await this.#readsMore())) return { timedOut: true };
    }
  }

  close(): void {
    this.#socket.destroy();
  }

  /**
   * Polls the socket: after a blocked event loop, timers fire before the bytes that came in time are read.
   */
  async #readsMore(): Promise<boolean> {
    const before = this.#socket.bytesRead;
    // Only between two immediates is there always a whole poll phase.
    await immediate();
    await immediate();
    return this.#closed || this.#socket.bytesRead > before;
  }

  #somethingWithin(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(done, ms);
      const self = this;
      function done(): void {
        clearTimeout(timer);
        self.#wake = undefined;
        resolve();
      }
      this.#wake = done;
    });
  }

  #take(chunk: Buffer): void {
    if (this.#bad !== undefined) return;
    this.#pieces.push(chunk);
    this.#held += chunk.byteLength;
    if (this.#held < this.#wanted) return;
    this.#cut(this.#pieces.length === 1 ? chunk : Buffer.concat(this.#pieces, this.#held));
    if (!this.#hasRoom) this.#socket.pause();
    this.#wake?.();
  }

  /** Takes all complete frames from the buffer. */
  #cut(whole: Buffer): void {
    let at = 0;
    this.#wanted = lengthBytes;
    while (whole.byteLength - at >= lengthBytes) {
      const length = whole.readInt32BE(at);
      if (length < 0 || length > largestFrameBytes) {
        this.#bad = length;
        this.#pieces = [];
        return;
      }
      this.#wanted = lengthBytes + length;
      if (whole.byteLength - at < this.#wanted) break;
      this.#frames.push(whole.subarray(at + lengthBytes, at + this.#wanted));
      this.#bytes += length;
      at += this.#wanted;
      this.#wanted = lengthBytes;
    }
    this.#held = whole.byteLength - at;
    // A view would keep the frames before it in memory.
    this.#pieces = this.#held === 0 ? [] : [at === 0 ? whole : Buffer.from(whole.subarray(at))];
  }

  /** Takes the oldest frame. Reading goes on when all are taken. */
  #next(): Buffer | undefined {
    const frame = this.#frames.shift();
    this.#bytes -= frame?.byteLength ?? 0;
    if (this.#frames.length === 0 && this.#socket.isPaused() && this.#hasRoom) this.#socket.resume();
    return frame;
  }

  get #isNextTooLarge(): boolean {
    return this.#wanted - lengthBytes > this.#maxBytes;
  }

  get #hasRoom(): boolean {
    return this.#frames.length <= mostFrames && this.#bytes <= usualFrameBytes && !this.#isNextTooLarge;
  }

  #tooLarge(): Refused {
    const [announced, limit] = [this.#wanted - lengthBytes, this.#maxBytes].map((bytes) =>
      bytes.toLocaleString('en'),
    );
    return new Refused(
      'FRAME_TOO_LARGE',
      `a response announces ${announced} bytes, and ktck reads at most ${limit} for this request`,
    );
  }
}
