/**
 * The state of one connection: whether it is muted, and the bytes that were received and not yet processed.
 *
 * Shape   the transition table below, and the bytes that are buffered while the connection is muted.
 * Units   times are monotonic milliseconds.
 * Errors  a transition that is not in the table is a broken invariant.
 * Source  kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/network/KafkaChannel.java#ChannelMuteState.
 *         OURS: the throttle time begins when the response was sent, so one throttled state is enough.
 */
import type { Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import { type MonotonicMs, monotonicMs } from '../../core/base/ids.ts';
import { ANONYMOUS, type Principal } from '../../core/base/principal.ts';
import type { ConnectionId } from '../../core/ports/network.ts';
import type { Frame, FrameReader } from './frames.ts';

/**
 * `reading`: not muted. `queued`: a whole request waits for a handler. `processing`: a handler has taken it.
 * `answering`: its response is being sent. `throttled`: muted for a quota. `closed`: gone, or going.
 */
export type ConnectionState = 'reading' | 'queued' | 'processing' | 'answering' | 'throttled' | 'closed';
export type ConnectionInput =
  'mute' | 'handle' | 'respond' | 'skip response' | 'response sent' | 'throttle' | 'end throttle' | 'close';

/** (state, input) → state. Other transitions cannot happen. */
export const CONNECTION_TRANSITIONS: Readonly<
  Record<ConnectionState, Partial<Record<ConnectionInput, ConnectionState>>>
> = {
  reading: { mute: 'queued', throttle: 'throttled', close: 'closed' },
  queued: { handle: 'processing', close: 'closed' },
  processing: { respond: 'answering', 'skip response': 'reading', close: 'closed' },
  answering: { 'response sent': 'reading', close: 'closed' },
  throttled: { 'end throttle': 'reading', close: 'closed' },
  closed: { close: 'closed' },
};

/** The address of the client, and the listener that it has connected to. */
export interface Origin {
  readonly address: string;
  readonly listenerName: string | undefined;
}

/** Whether a frame may go to a handler. If not, it was part of a login, or the connection is being closed. */
export type Login = (frame: Uint8Array, now: Now) => boolean;

export class Connection implements Origin {
  readonly id: ConnectionId;
  readonly address: string;
  readonly listenerName: string | undefined;
  readonly reader: FrameReader;
  state: ConnectionState = 'reading';
  principal: Principal = ANONYMOUS;
  /** Absent on a PLAINTEXT listener. */
  login: Login | undefined = undefined;
  /** Set if the connection is to be closed once the current response is sent. */
  closeReason: string | undefined = undefined;
  /** How long the connection stays muted once the current response is sent. */
  throttleMs = 0;
  /** Received bytes that were not yet split into frames: those after the request in progress. */
  rest: Uint8Array | undefined = undefined;
  restPosition = 0;
  /** True while `rest` is a view into the host's read buffer. */
  restBorrowed = false;
  /** True while the host was asked to deliver nothing. */
  paused = false;
  /**
   * True while the connection is in the server's list of connections that were active since its last turn.
   */
  touched = false;
  lastActiveAt: MonotonicMs = monotonicMs(0);

  constructor(id: ConnectionId, { address, listenerName }: Origin, reader: FrameReader) {
    this.id = id;
    this.address = address;
    this.listenerName = listenerName;
    this.reader = reader;
  }

  /** Whether no request is read from this connection now. */
  get isMuted(): boolean {
    return this.state !== 'reading';
  }

  /** Stops reading requests, until the one that was just read has its response. */
  mute(): void {
    this.transition('mute');
  }

  /** Takes the state transition for this input, and asserts that the table has it. */
  transition(input: ConnectionInput): void {
    const next = CONNECTION_TRANSITIONS[this.state][input];
    if (next === undefined) assert(false, `a connection that is ${this.state} does not expect "${input}"`);
    this.state = next; // PIPE-001, WIRE-005: no second request before the response to the first was sent.
  }

  /** Appends received bytes. They are copied only if earlier ones are still buffered. */
  add(bytes: Uint8Array): void {
    if (this.rest === undefined) {
      this.rest = bytes;
      this.restPosition = 0;
      this.restBorrowed = true;
      return;
    }
    const waiting = this.rest.subarray(this.restPosition);
    const joined = new Uint8Array(waiting.length + bytes.length);
    joined.set(waiting);
    joined.set(bytes, waiting.length);
    this.rest = joined;
    this.restPosition = 0;
    this.restBorrowed = false;
  }

  /** Takes the next frame from the buffered bytes. Those of an incomplete frame stay with the reader. */
  takeFrame(): Frame | 'incomplete' | 'refused' {
    const chunk = this.rest!;
    const taken = this.reader.take(chunk, this.restPosition);
    this.restPosition = this.reader.position;
    if (this.restPosition === chunk.length) {
      this.rest = undefined;
      this.restBorrowed = false;
    }
    return taken;
  }

  /** Copies borrowed bytes, which the host is about to overwrite. */
  keepRest(): void {
    if (this.rest === undefined || !this.restBorrowed) return;
    this.rest = new Uint8Array(this.rest.subarray(this.restPosition));
    this.restPosition = 0;
    this.restBorrowed = false;
  }
}
