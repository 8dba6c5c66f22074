/**
 * Carries the frames of one connection of a case. It sends them, waits for them within the run's timeouts,
 * and notes each in the transcript, from which a report shows the exchange that has failed.
 *
 * Units   timeouts are milliseconds before scaling.
 * Errors  a closed connection and a timeout are values. An invalid frame length ends the case, and so does a
 *         response beyond the limits of response-limits.ts.
 */
import { encodeRequest } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';
import { CaseEnded, cutShort, OperationFailed, unexpected } from '../endings.ts';
import type { Operations } from '../subject/operations.ts';
import { perform } from '../subject/perform.ts';
import { framed, probe, type Session } from '../subject/session.ts';
import { raisedLimitOf, requireWithinLimits } from './response-limits.ts';
import type { Transcript, TranscriptFrame } from './transcript.ts';

type Received = Operations['wire.receive']['ok'];
export type Frame = { kind: 'frame'; frame: Uint8Array } | { kind: 'closed' } | { kind: 'timeout' };
type NotedFrame =
  Exclude<Frame, { kind: 'frame' }> | { kind: 'frame'; frame: Uint8Array; noted: TranscriptFrame };

/** A request whose response has not been read. */
export interface Waiting {
  readonly correlationId: number;
  readonly api: string;
  readonly version: number;
  readonly body: Tree;
  readonly sent: TranscriptFrame;
}

/** How a connection is opened; by default on the usual listener, with the login of the run. */
export type Opening = Omit<Operations['wire.open']['args'], 'node'>;

/**
 * How long `#receiveClose` waits for the broker to close the connection, before its probe and again after it.
 */
const closingMs = 2_000;
const noBytes = new Uint8Array(0);

export const correlationIdOf = (frame: Uint8Array): number | undefined =>
  frame.byteLength >= 4 ? new DataView(frame.buffer, frame.byteOffset).getInt32(0) : undefined;

export class FrameChannel {
  readonly node: number;
  readonly opening: Opening;
  /** Whether a read has found that the broker has closed the connection. */
  isClosed = false;
  /** The requests whose responses have not been read, oldest first. */
  waiting: Waiting[] = [];
  /** The last request is a Produce with acks=0. */
  expectsNoResponse = false;
  readonly #session: Session;
  readonly #transcript: Transcript;
  #handle: number;
  /** The connections that `reopen` has replaced. They stay open, so that a late response can be seen. */
  readonly #formerHandles: number[] = [];
  #isAbandoned = false;
  #correlation = 0;

  private constructor(
    session: Session,
    transcript: Transcript,
    node: number,
    handle: number,
    opening: Opening,
  ) {
    this.#session = session;
    this.#transcript = transcript;
    this.node = node;
    this.#handle = handle;
    this.opening = opening;
  }

  static async open(
    session: Session,
    transcript: Transcript,
    node: number,
    opening: Opening,
  ): Promise<FrameChannel> {
    const { connection } = await perform(session.subject, 'wire.open', { node, ...opening });
    return new FrameChannel(session, transcript, node, connection, opening);
  }

  get isAbandoned(): boolean {
    return this.#isAbandoned;
  }

  nextCorrelationId(): number {
    return ++this.#correlation;
  }

  async write(bytes: Uint8Array): Promise<void> {
    this.expectsNoResponse = false;
    await perform(this.#session.subject, 'wire.send', { connection: this.#handle, bytes: bytes.toBase64() });
  }

  /** Waits for the next frame, the end of the connection or the timeout, and notes it in the transcript. */
  async nextFrame(timeoutMs: number | undefined): Promise<NotedFrame> {
    const [waiting] = this.waiting;
    const awaitsClose = this.expectsNoResponse && timeoutMs === undefined && waiting === undefined;
    const answer = await (awaitsClose ? this.#receiveClose() : this.#receiveNext(timeoutMs));
    if ('closed' in answer) {
      this.isClosed = true;
      this.note('received', 'closed', noBytes, waiting);
      return { kind: 'closed' };
    }
    if ('timedOut' in answer) {
      // A poll is no event of the transcript.
      if (timeoutMs !== 0) this.note('received', 'timeout', noBytes, waiting);
      return { kind: 'timeout' };
    }
    const frame = Uint8Array.fromBase64(answer.frame);
    // Check the size first: `note` passes the frame to the journal of acknowledged data, which decodes its
    // records.
    if (waiting) requireWithinLimits(waiting.api, waiting.version, frame);
    return { kind: 'frame', frame, noted: this.note('received', 'frame', frame, waiting) };
  }

  async close(): Promise<void> {
    for (const connection of [...this.#formerHandles.splice(0), this.#handle])
      await this.#session.subject.call('wire.close', { connection });
  }

  /** Asks for a new connection before the next request, unless a response is read before. */
  abandon(): void {
    this.#isAbandoned = true;
  }

  /**
   * Replaces an abandoned connection with a new one, and forgets its unanswered requests. It ends the case
   * instead if the case has chosen the listener.
   */
  async reopen(): Promise<void> {
    // A new connection would lack the login that the case has made itself.
    if (this.opening.listener) throw new CaseEnded({ kind: 'stopped' });
    const { connection } = await perform(this.#session.subject, 'wire.open', {
      node: this.node,
      ...this.opening,
    });
    this.#formerHandles.push(this.#handle);
    this.#handle = connection;
    this.waiting = [];
    this.isClosed = false;
    this.noteUsable();
  }

  /** Marks the connection as neither abandoned nor lacking a response. */
  noteUsable(): void {
    this.#isAbandoned = false;
    this.#session.missing?.connections.delete(this);
  }

  /** Records in the session that a response is overdue, with a way to see later whether it has arrived. */
  #noteTimeout(): void {
    const { subject, missing } = this.#session;
    const poll = { connection: this.#handle, timeoutMs: 0 };
    const wasAnswered = async (): Promise<boolean> => {
      const answer = await subject.call('wire.receive', poll);
      return 'ok' in answer && 'frame' in answer.ok;
    };
    missing?.connections.set(this, { api: this.waiting[0]?.api, wasAnswered });
  }

  /**
   * Waits for a frame within the scaled timeout. The default timeout is granted twice if the node answers on
   * another connection. A case that has already failed after a timeout gets the shorter limit
   * `missing.limitMs`, whose expiry ends it without a further failure.
   */
  async #receiveNext(timeoutMs?: number): Promise<Received> {
    const { deadlines, missing } = this.#session;
    const wait = timeoutMs === undefined ? deadlines.answerMs : deadlines.scaled(timeoutMs);
    const limit = missing?.limitMs === undefined ? wait : Math.min(wait, deadlines.scaled(missing.limitMs));
    missing?.connections.set(this, undefined);
    const first = await this.#receiveWithin(limit);
    if ('timedOut' in first && timeoutMs !== 0) this.#noteTimeout();
    if ('timedOut' in first && limit < wait) throw new CaseEnded(cutShort);
    const mayBeSlow = timeoutMs === undefined && 'timedOut' in first;
    return mayBeSlow && (await this.#isNodeAlive()) ? await this.#receiveWithin(wait) : first;
  }

  /**
   * Finds out whether the broker closes the connection after a Produce with acks=0. Requests of a connection
   * are handled in order. So the response to a further request shows that the broker has handled the last one
   * and left the connection open. Like other probes, that request is not in the transcript.
   */
  async #receiveClose(): Promise<Received> {
    const early = await this.#receiveNext(closingMs);
    if (!('timedOut' in early)) return early;
    const correlationId = this.nextCorrelationId();
    await this.write(framed(encodeRequest('ApiVersions', 0, {}, { correlationId, clientId: 'ktck' })));
    const next = await this.#receiveNext();
    const isAnswered =
      'frame' in next && correlationIdOf(Uint8Array.fromBase64(next.frame)) === correlationId;
    return isAnswered ? await this.#receiveNext(closingMs) : next;
  }

  /**
   * Waits once for a frame. An invalid frame length ends the case as an error of the subject, not of the
   * adapter.
   */
  async #receiveWithin(timeoutMs: number): Promise<Received> {
    const maxBytes = this.waiting[0] && raisedLimitOf(this.waiting[0]);
    const args = { connection: this.#handle, timeoutMs, ...(maxBytes && { maxBytes }) };
    try {
      return await perform(this.#session.subject, 'wire.receive', args);
    } catch (error) {
      if (error instanceof OperationFailed && error.error.code === 'BAD_FRAME')
        unexpected('bad-frame', error.error.message);
      throw error;
    }
  }

  /**
   * Whether the broker answers on a new connection: then it may only have been slow on this one, and gets as
   * much time again.
   */
  async #isNodeAlive(): Promise<boolean> {
    return (await probe(this.#session, this.node)).alive;
  }

  /** Adds a frame or an event to the transcript and the journal, and returns its entry. */
  note(
    direction: 'sent' | 'received',
    what: 'frame' | 'bytes' | 'closed' | 'timeout',
    bytes: Uint8Array,
    request?: Pick<Waiting, 'api' | 'version'> & Partial<Waiting>,
  ): TranscriptFrame {
    const { journal, zookeeper } = this.#session;
    const about = request ? { api: request.api, version: request.version } : {};
    const frame = this.#transcript.note({
      direction,
      what,
      bytes,
      connection: this.#handle,
      node: this.node,
      ...(journal && { atMs: journal.nowMs() }),
      ...about,
      ...(request?.sent && { answers: request.sent.ordinal }),
      ...(this.opening.listener && { isBeforeLogin: true }),
      ...(this.node === zookeeper && { isOfZooKeeper: true }),
    });

    if (direction === 'sent') journal?.sent(frame);
    if (request?.sent) journal?.exchanged(request.sent, frame);
    return frame;
  }
}
