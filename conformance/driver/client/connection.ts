/**
 * One connection of a case to a broker. It encodes requests, matches responses to them, and tells a slow
 * broker from one that does not answer. frame-channel.ts carries the frames, and received-responses.ts
 * decodes and checks the responses.
 *
 * Shape   each response belongs to the oldest unanswered request, because Kafka answers in order. Another
 *         correlation id ends the case.
 * Units   timeouts are milliseconds before scaling.
 * Errors  `request` reports a missing response only if the broker answers on another connection and a second,
 *         equal wait has also passed.
 */

import { encodeRequest } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';
import { CaseEnded, type Ending, unexpected } from '../endings.ts';
import { responsesOf } from '../responses/response-checks.ts';
import type { Sent } from '../security/refusals.ts';
import type { Restrictions } from '../security/restrictions.ts';
import { avoidsKnownBug, hasKnownBug } from '../subject/known-bugs.ts';
import { perform } from '../subject/perform.ts';
import { apiNameOf } from '../subject/ranges.ts';
import { framed, goneEnding, probe, runningNodes, type Session } from '../subject/session.ts';
import type { Answered, Connection, Reply, RequestOptions } from './client.ts';
import { correlationIdOf, type Frame, FrameChannel, type Opening, type Waiting } from './frame-channel.ts';
import { runnerClientId } from './ids.ts';
import { checkedReply, decodedResponse } from './received-responses.ts';
import { noteProduced } from './response-limits.ts';
import { StuckCoordinator } from './stuck-coordinator.ts';
import { repetitionOf } from './throttling.ts';
import type { Transcript, TranscriptFrame } from './transcript.ts';
import { highestVersion, typedCall } from './typed-calls.ts';

/** How often a request is sent again that a quota has held back. */
const mostRepetitions = 30;

const answeredAcksZero: Ending = {
  kind: 'unexpected',
  diagnosis: 'wrong-correlation',
  message: 'a Produce with acks=0 was answered',
  requirement: 'PRD-001',
};

/** A connection over `wire.*` operations. */
export class WireConnection implements Connection {
  readonly #session: Session;
  readonly #transcript: Transcript;
  readonly #channel: FrameChannel;
  /** May end the case instead of sending a request. */
  beforeSend: ((api: string, body: Tree) => void) | undefined;
  /** Like `beforeSend`, but all connections of a client share it. */
  beforeEachSend: ((request: Sent) => void) | undefined;
  restrictions: Restrictions | undefined;
  readonly #stuck: StuckCoordinator | undefined;
  /** How long the broker wants no request after its last response. */
  #throttleMs = 0;
  /** The correlation ids of Produce requests with acks=0. */
  readonly #withoutAcks = new Set<number | undefined>();
  readonly call = typedCall(this.request.bind(this), (api) => highestVersion(this.#session, api));

  private constructor(session: Session, transcript: Transcript, channel: FrameChannel) {
    this.#session = session;
    this.#transcript = transcript;
    this.#channel = channel;
    this.#stuck = hasKnownBug(session, 'FAULT-30') ? new StuckCoordinator() : undefined;
  }

  static async open(
    session: Session,
    transcript: Transcript,
    node: number,
    opening: Opening = {},
  ): Promise<WireConnection> {
    return new WireConnection(
      session,
      transcript,
      await FrameChannel.open(session, transcript, node, opening),
    );
  }

  /** Whether a read has found that the broker has closed the connection. */
  get isClosed(): boolean {
    return this.#channel.isClosed;
  }

  /**
   * Sends one request, and returns the body of its response. A closed connection or a timeout ends the case.
   */
  async request(api: string, version: number, body: Tree, options?: RequestOptions): Promise<Tree> {
    return (await this.exchange(api, version, body, options)).body;
  }

  /** Like `request`, with the whole response. */
  async exchange(api: string, version: number, body: Tree, options?: RequestOptions): Promise<Answered> {
    const reply = await this.#ask(api, body, async (request) => {
      await this.send(api, version, request, options);
      return await this.#receivePatiently(api, version, options?.timeoutMs);
    });
    if (reply.kind === 'answer') return reply;
    this.#requireAdvertised(api, version);
    if (reply.kind === 'closed') await this.#endAfterClose(api, version);
    return unexpected(
      'no-answer',
      `${api} v${version} was not answered, though another connection was served meanwhile`,
    );
  }

  /** Sends one request, and returns its response, the closed connection or the timeout. */
  async tryRequest(api: string, version: number, body: Tree, options?: RequestOptions): Promise<Reply> {
    return await this.#ask(api, body, async (request) => {
      await this.send(api, version, request, options);
      return await this.receive(options?.timeoutMs);
    });
  }

  /**
   * Encodes and sends a request after any throttle time, and returns its correlation id without a response.
   * The restrictions of the cluster may change the request, and they or a hook may end the case instead.
   */
  async send(api: string, version: number, wanted: Tree, options: RequestOptions = {}): Promise<number> {
    this.beforeSend?.(api, wanted);
    this.beforeEachSend?.({ api, version, body: wanted });
    const body = this.restrictions?.beforeSend(api, wanted) ?? wanted;
    if (this.#channel.isAbandoned) await this.#channel.reopen();
    if (this.#throttleMs > 0) await this.#awaitThrottle();

    const correlationId = options.correlationId ?? this.#channel.nextCorrelationId();
    const payload = encodeRequest(api, version, body, {
      correlationId,
      clientId: options.clientId === undefined ? runnerClientId : options.clientId,
      ...(options.unknownTags ? { unknownTags: options.unknownTags } : {}),
    });
    if (api === 'Produce') noteProduced(payload.length);
    const sent = this.#channel.note('sent', 'frame', payload, { api, version });
    responsesOf(this.#transcript)?.sent({ api, version, body, sent });

    // A Produce with acks=0 is never answered; waiting for it would shift every later answer by one.
    const isAnswered = !(api === 'Produce' && body.acks === 0);
    if (isAnswered) this.#channel.waiting.push({ correlationId, api, version, body, sent });
    else this.#withoutAcks.add(correlationId);
    await this.#channel.write(framed(payload));
    this.#channel.expectsNoResponse = !isAnswered;
    return correlationId;
  }

  /** Reads and decodes the response to the oldest unanswered request. Any other frame ends the case. */
  async receive(timeoutMs?: number): Promise<Reply> {
    const waiting = this.#channel.waiting[0];
    const frame = await this.#channel.nextFrame(timeoutMs);
    if (frame.kind !== 'frame') return frame;
    if (correlationIdOf(frame.frame) !== waiting?.correlationId && this.#answersAcksZero(frame.frame))
      throw new CaseEnded(answeredAcksZero);
    if (!waiting)
      return unexpected('unasked-answer', 'a frame arrived though no request was waiting for one');
    this.#channel.waiting.shift();
    const reply = this.#replyOf(waiting, frame.noted);
    this.#channel.noteUsable();
    return reply;
  }

  /** The API of the oldest request whose response has not been read. */
  get awaitedApi(): string | undefined {
    return this.#channel.waiting[0]?.api;
  }

  /**
   * Sends raw bytes. They may change anything in the cluster, so later responses are no longer compared with
   * earlier ones.
   */
  async sendBytes(bytes: Uint8Array): Promise<void> {
    if (this.#channel.isAbandoned) await this.#channel.reopen();
    this.#channel.note('sent', 'bytes', bytes);
    responsesOf(this.#transcript)?.sentBytes();
    await this.#channel.write(bytes);
  }

  /**
   * Sends the payload with its length prefix. Unless it is ApiVersions, it has the same effect on the checks
   * of responses as `sendBytes`.
   */
  async sendFrame(payload: Uint8Array): Promise<void> {
    if (this.#channel.isAbandoned) await this.#channel.reopen();
    this.#channel.note('sent', 'frame', payload);
    // Emulated clients encode ApiVersions themselves, which changes nothing.
    if (payload[0] !== 0 || apiNameOf(payload[1] ?? -1) !== 'ApiVersions')
      responsesOf(this.#transcript)?.sentBytes();
    await this.#channel.write(framed(payload));
  }

  /**
   * Returns the next frame without decoding it, and counts it as the response to the oldest waiting request.
   */
  async receiveFrame(timeoutMs?: number): Promise<Frame> {
    const frame = await this.#channel.nextFrame(timeoutMs);
    if (frame.kind !== 'frame') return frame;
    this.#channel.waiting.shift();
    this.#channel.noteUsable();
    return { kind: 'frame', frame: frame.frame };
  }

  async close(): Promise<void> {
    await this.#channel.close();
  }

  /**
   * Gets the reply to one request. A group coordinator with the known bug FAULT-30 can be stuck until its
   * next write, so a request that causes one may be sent first (stuck-coordinator.ts).
   */
  async #ask(api: string, body: Tree, ask: (request: Tree) => Promise<Reply>): Promise<Reply> {
    const write = this.#stuck?.writeBefore(api, body);
    if (write)
      avoidsKnownBug(this.#session, 'FAULT-30', 'the wait for a group coordinator that gets no write');
    const written = write && (await this.tryRequest(write[0], write[1], write[2] as Tree));
    if (written && written.kind !== 'answer') return written;

    const reply = await this.#askUntilUnthrottled(api, body, ask);
    if (reply.kind === 'answer') this.#stuck?.note(api, body, reply.body);
    return reply;
  }

  /**
   * Whether the connection uses ktck's usual login, and not an account or listener with which a case tests a
   * refusal.
   */
  get #hasLoginOfRun(): boolean {
    return this.#channel.opening.account === undefined && this.#channel.opening.listener === undefined;
  }

  async #awaitThrottle(): Promise<void> {
    const ms = this.#throttleMs;
    this.#throttleMs = 0;
    await perform(this.#session.subject, 'time.advance', { ms });
  }

  /** Sends the request, and repeats the parts that a quota has held back. Returns the joined response. */
  async #askUntilUnthrottled(
    api: string,
    body: Tree,
    ask: (request: Tree) => Promise<Reply>,
    repetitions = 0,
  ): Promise<Reply> {
    const reply = await ask(body);
    if (reply.kind !== 'answer' || this.#throttleMs === 0 || repetitions === mostRepetitions) return reply;
    const repetition = repetitionOf(api, body, reply.body);
    if (!repetition) return reply;
    const second = await this.#askUntilUnthrottled(api, repetition.request, ask, repetitions + 1);
    return second.kind === 'answer' ? { ...second, body: repetition.join(second.body) } : second;
  }

  /** Whether the frame answers a Produce with acks=0. */
  #answersAcksZero(frame: Uint8Array): boolean {
    return this.#withoutAcks.has(correlationIdOf(frame));
  }

  /**
   * Receives the reply to a request. After a timeout the case ends if the broker fails a probe; otherwise it
   * waits once more if `timeoutMs` is given or a broker is away. The result can still be a timeout.
   */
  async #receivePatiently(api: string, version: number, timeoutMs: number | undefined): Promise<Reply> {
    const reply = await this.receive(timeoutMs);
    if (reply.kind !== 'timeout') return reply;
    const liveness = await probe(this.#session, this.#channel.node);
    if (!liveness.alive) {
      const message = `${api} v${version} was not answered, and ${liveness.message}`;
      throw new CaseEnded(goneEnding(liveness, message));
    }
    // The broker may have passed the request on to a node that the case has paused, and must give that up
    // first.
    const isOneAway = runningNodes(this.#session).length < this.#session.nodes.length;
    return timeoutMs === undefined && !isOneAway ? reply : await this.receive(timeoutMs);
  }

  /**
   * Ends the case as inapplicable if the broker does not advertise this version. A broker need not answer a
   * version that a case has chosen without looking at ApiVersions. It does nothing for a controller, or with
   * another login than that of the run.
   */
  #requireAdvertised(api: string, version: number): void {
    const { advertised, nodes } = this.#session;
    const { min = 0, max = -1 } = advertised.get(api) ?? {};
    const isAdvertised = version >= min && version <= max;
    const isBroker = nodes.some(({ id }) => id === this.#channel.node);
    if (!isAdvertised && this.#hasLoginOfRun && isBroker)
      throw new CaseEnded({ kind: 'inapplicable', reason: `the subject does not offer ${api} v${version}` });
  }

  /**
   * Ends the case after a closed connection: as `gone` if the node fails a probe, and otherwise as
   * `unexpected`.
   */
  async #endAfterClose(api: string, version: number): Promise<never> {
    const liveness = await probe(this.#session, this.#channel.node);
    if (!liveness.alive) {
      const message = `the connection was closed after ${api} v${version}, and ${liveness.message}`;
      throw new CaseEnded(goneEnding(liveness, message));
    }
    return unexpected('closed', `the connection was closed instead of answering ${api} v${version}`);
  }

  /**
   * Decodes and checks a response, and notes its throttle time. A refusal by a permission or policy ends the
   * case.
   */
  #replyOf(waiting: Waiting, received: TranscriptFrame): Reply {
    const decoded = decodedResponse(waiting, received.bytes);
    this.restrictions?.noteTopics(decoded.body);
    if (this.#hasLoginOfRun) this.#throttleMs = this.restrictions?.afterResponse(waiting, decoded.body) ?? 0;
    return checkedReply(this.#session, this.#transcript, waiting, received, decoded);
  }
}
