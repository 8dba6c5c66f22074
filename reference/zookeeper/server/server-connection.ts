/**
 * One connection to the ZooKeeper server: it cuts frames out of the bytes that come, and keeps the answers
 * until the data behind them is synced.
 *
 * Shape   the bytes of a connection begin with a frame or with one of the four-letter words.
 * Errors  a frame that is too large is the value `'refused'`.
 */
import type { MonotonicMs } from '../../core/base/ids.ts';
import type { ConnectionId } from '../../core/ports/network.ts';
import type { ZkEvent } from '../api/zookeeper.ts';
import { FrameCutter } from '../wire/frames.ts';
import * as messages from '../wire/messages.ts';
import { isAdminWord } from './admin-words.ts';

const WORD_BYTES = 4;

export type Received = { readonly frame: Uint8Array } | { readonly word: string } | 'refused';

export class ServerConnection {
  readonly id: ConnectionId;
  readonly #frames: FrameCutter;
  /** The first bytes, as characters. */
  #beginning = '';
  sessionId: bigint | undefined;
  /** The connection is closed then: it has no session, or is ending. */
  deadline: MonotonicMs | undefined;
  output: Uint8Array[] = [];
  unsentBytes = 0;
  /** Nothing more is read; the connection is closed when everything is sent. */
  isEnding = false;

  constructor(id: ConnectionId, maxFrameBytes: number) {
    this.id = id;
    this.#frames = new FrameCutter(maxFrameBytes);
  }

  *take(chunk: Uint8Array): Iterable<Received> {
    const missing = WORD_BYTES - this.#beginning.length;
    if (missing > 0) this.#beginning += String.fromCharCode(...chunk.subarray(0, missing));
    for (const cut of this.#frames.cut(chunk)) {
      if (cut !== 'refused') yield { frame: cut };
      else yield isAdminWord(this.#beginning) ? { word: this.#beginning } : 'refused';
    }
  }

  /** Where the host should read the rest of a large frame. */
  wants(): Uint8Array | undefined {
    return this.#frames.wants();
  }

  readonly watcher = (event: ZkEvent): void => {
    this.output.push(
      messages.frame((output) => {
        messages.replyHeader.write(output, { xid: messages.xids.event, zxid: -1, errorCode: 0 });
        messages.event.write(output, event);
      }),
    );
  };
}
