/**
 * Keeps the frames that one case has sent and received, in order, so that a report can show the request and
 * the response behind a failure.
 *
 * Shape   at most 4 MiB are kept; then the oldest frames are dropped.
 */

/** One frame (its payload, without the length prefix) or an event such as a closed connection. */
export interface TranscriptFrame {
  readonly ordinal: number;
  readonly direction: 'sent' | 'received';
  readonly connection: number;
  readonly node?: number;
  /** When the case sent or read it, in milliseconds since the case began. */
  readonly atMs?: number;
  readonly what: 'frame' | 'bytes' | 'closed' | 'timeout';
  readonly bytes: Uint8Array;
  readonly api?: string;
  readonly version?: number;
  /** The ordinal of the request, if this frame is a response. */
  readonly answers?: number;
  /** The case logs in itself on this connection, so a frame without a header may be a SASL message. */
  readonly isBeforeLogin?: boolean;
  /** It belongs to the protocol of ZooKeeper, and so has no API. */
  readonly isOfZooKeeper?: boolean;
}

/** The last responses, each after its request. The newest comes first. */
export type RecentExchanges = readonly (readonly TranscriptFrame[])[];

/**
 * Is given each request when it is sent, and again with its response, or with the closed connection or
 * timeout in its place.
 */
export interface ExchangeObserver {
  nowMs(): number;
  sent(request: TranscriptFrame): void;
  exchanged(request: TranscriptFrame, response: TranscriptFrame): void;
}

const budgetBytes = 4 * 1024 * 1024;
const recentCount = 12;

/** The frames of one case. */
export class Transcript {
  #frames: TranscriptFrame[] = [];
  #heldBytes = 0;
  #count = 0;

  /** Appends a frame with the next ordinal and returns it. Above 4 MiB the oldest frames are dropped. */
  note(frame: Omit<TranscriptFrame, 'ordinal'>): TranscriptFrame {
    this.#frames.push({ ...frame, ordinal: this.#count++ });
    this.#heldBytes += frame.bytes.byteLength;
    if (this.#heldBytes > budgetBytes) this.#dropOldest();
    return this.#frames.at(-1)!;
  }

  /** Drops an eighth of the budget at once, because removing a frame moves all the later ones. */
  #dropOldest(): void {
    let count = 0;
    while (this.#heldBytes > (budgetBytes * 7) / 8 && this.#frames.length - count > 2)
      this.#heldBytes -= this.#frames[count++]!.bytes.byteLength;
    this.#frames.splice(0, count);
  }

  /** The number of frames so far, used as a position in the transcript. */
  get position(): number {
    return this.#count;
  }

  get frames(): readonly TranscriptFrame[] {
    return this.#frames;
  }

  /**
   * Returns the last 12 responses with their requests, newest first. Without any, it returns the last frame.
   */
  recent(): RecentExchanges {
    const exchanges: TranscriptFrame[][] = [];
    for (let at = this.#frames.length - 1; at >= 0 && exchanges.length < recentCount; at--) {
      const frame = this.#frames[at]!;
      if (frame.direction === 'received') exchanges.push([this.#requestOf(frame) ?? [], frame].flat());
    }
    return exchanges.length > 0 ? exchanges : [this.#frames.slice(-1)];
  }

  /**
   * Finds the request that a frame answers. A response to raw bytes belongs to the last ones on its
   * connection.
   */
  #requestOf({ answers, ordinal, connection }: TranscriptFrame): TranscriptFrame | undefined {
    if (answers !== undefined) return this.#frames[answers - this.#frames[0]!.ordinal];
    return this.#frames.findLast(
      (frame) => frame.direction === 'sent' && frame.ordinal < ordinal && frame.connection === connection,
    );
  }
}
