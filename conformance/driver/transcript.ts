/**
 * The frames that one case sent and received, in order, for the evidence in reports.
 *
 * Shape   at most 4 MiB are kept; then the oldest frames are dropped.
 */

/** One frame (its payload, without the length prefix) or an event such as a closed connection. */
export interface TranscriptFrame {
  readonly ordinal: number;
  readonly direction: 'sent' | 'received';
  readonly connection: number;
  readonly what: 'frame' | 'bytes' | 'closed' | 'timeout';
  readonly bytes: Uint8Array;
  readonly api?: string;
  readonly version?: number;
  /** The case logs in itself on this connection, so a frame without a header may be a SASL message. */
  readonly isBeforeLogin?: boolean;
}

const budgetBytes = 4 * 1024 * 1024;

/** The frames of one case. */
export class Transcript {
  #frames: TranscriptFrame[] = [];
  #held = 0;
  #count = 0;

  note(frame: Omit<TranscriptFrame, 'ordinal'>): void {
    this.#frames.push({ ...frame, ordinal: this.#count++ });
    this.#held += frame.bytes.byteLength;
    while (this.#held > budgetBytes && this.#frames.length > 2)
      this.#held -= this.#frames.shift()!.bytes.byteLength;
  }

  /** The number of frames so far, used as a position in the transcript. */
  get position(): number {
    return this.#count;
  }

  get frames(): readonly TranscriptFrame[] {
    return this.#frames;
  }

  /** The last response before `position`, and the request before it. */
  exchangeBefore(position: number): TranscriptFrame[] {
    const earlier = this.#frames.filter((frame) => frame.ordinal < position);
    const answer = earlier.findLast((frame) => frame.direction === 'received');
    const asked = earlier.findLast(
      (frame) =>
        frame.direction === 'sent' &&
        (!answer ||
          (frame.ordinal < answer.ordinal && (frame.connection === answer.connection || !frame.api))),
    );
    return [asked, answer].filter((frame) => frame !== undefined).sort((a, b) => a.ordinal - b.ordinal);
  }
}
