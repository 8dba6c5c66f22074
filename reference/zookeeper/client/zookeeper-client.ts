/**
 * A client of ZooKeeper, of this project's server as well as of Apache's.
 *
 *     const options = { name: 'zookeeper', network, random, sessionTimeoutMs: 18_000 };
 *     const client = new ZooKeeperClient({ ...options, ...parseConnectString(text)! });
 *     client.listen(listener);
 *     client.ask({ op: 'getChildren', path: '/brokers/ids', watch: true }, (answer) => …);
 *
 * Shape   the states below. After a lost connection the client tries the servers in turn, with the same
 *         session, and sets its watches again. The chroot is created when it is missing.
 * Units   monotonic milliseconds.
 * Errors  as in the API. Bytes that are no answer end the connection.
 * Source  zookeeper@release-3.8.4:zookeeper-server/src/main/java/org/apache/zookeeper/ClientCnxn.java
 */
import type { Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import type { ConnectionId, PeerListener, PeerNetwork } from '../../core/ports/network.ts';
import type { Random } from '../../core/ports/random.ts';
import { MalformedMessage } from '../../core/protocol/malformed.ts';
import { Reader } from '../../core/protocol/reader.ts';
import {
  isZkFailure,
  type ZkAnswer,
  type ZkConnection,
  type ZkErrorName,
  type ZkFailure,
  type ZkRequest,
  type ZkSessionListener,
} from '../api/zookeeper.ts';
import { errorOf } from '../wire/error-codes.ts';
import { FrameCutter } from '../wire/frames.ts';
import * as messages from '../wire/messages.ts';
import { belowChroot, frameOf, isRead, readAnswer, requestFrame, withoutChroot } from './client-codec.ts';
import { ClientWatches } from './client-watches.ts';
import type { ZkServers } from './connect-string.ts';

export interface ZooKeeperClientOptions extends ZkServers {
  /** The name of the actor. */
  readonly name: string;
  readonly network: PeerNetwork;
  readonly random: Random;
  /** The server may choose another one. */
  readonly sessionTimeoutMs: number;
}

/**
 * `idle`: no connection; the next attempt follows after a wait. `opening`: the host connects. `greeting`: the
 * server is asked for a session. `ending`: the server is asked to end the session.
 */
type State = 'idle' | 'opening' | 'greeting' | 'connected' | 'ending' | 'closed';

/** A request as the server gets it. */
interface Question {
  readonly request: ZkRequest;
  readonly answered: (answer: never, now: Now) => void;
}

const RETRY_MS = { first: 50, most: 1_000 };
const LAST_XID = 0x7fff_ffff;
const xidAfter = (xid: number): number => (xid === LAST_XID ? 1 : xid + 1);
const MAX_FRAME_BYTES = 2 ** 31 - 1;

export class ZooKeeperClient implements ZkConnection, PeerListener {
  readonly name: string;
  readonly #options: ZooKeeperClientOptions;
  readonly #listeners: ZkSessionListener[] = [];
  readonly #watches = new ClientWatches();
  #state: State = 'idle';
  #connection: ConnectionId | undefined;
  #frames = new FrameCutter(MAX_FRAME_BYTES);
  #received: Uint8Array[] = [];
  #isOpened = false;
  #isLost = false;
  #session: { readonly id: bigint; readonly password: Uint8Array } | undefined;
  #timeoutMs: number;
  /** The server has answered the creation of the chroot in this session. */
  #hasChroot = false;
  #lastZxid = 0;
  #server: number;
  #failures = 0;
  /** Not sent yet. */
  #questions: Question[] = [];
  /** By their xids, which count up. They are answered in this order. */
  readonly #sent = new Map<number, Question>();
  #lastXid = 0;
  #answeredXid = 0;
  #heardAt: MonotonicMs | undefined;
  #sentAt: MonotonicMs | undefined;
  /** The end of the wait in the states without a session. */
  #deadline: MonotonicMs | undefined;
  #closed: ((now: Now) => void) | undefined;

  constructor(options: ZooKeeperClientOptions) {
    this.name = options.name;
    this.#options = options;
    this.#timeoutMs = options.sessionTimeoutMs;
    this.#server = options.random.draw('zookeeper-server', options.servers.length);
  }

  get sessionId(): bigint | undefined {
    return this.#session?.id;
  }

  listen(listener: ZkSessionListener): void {
    this.#listeners.push(listener);
  }

  ask<Request extends ZkRequest>(
    request: Request,
    answered: (answer: ZkAnswer<Request> | ZkFailure, now: Now) => void,
  ): void {
    this.#questions.push({ request: belowChroot(request, this.#options.chroot), answered });
  }

  close(closed: (now: Now) => void): void {
    this.#closed = closed;
  }

  opened(connection: ConnectionId): void {
    if (connection === this.#connection) this.#isOpened = true;
  }

  readInto(connection: ConnectionId): Uint8Array | undefined {
    return connection === this.#connection ? this.#frames.wants() : undefined;
  }

  received(connection: ConnectionId, bytes: Uint8Array): void {
    if (connection !== this.#connection) return;
    for (const frame of this.#frames.cut(bytes)) {
      if (frame === 'refused') this.#isLost = true;
      else this.#received.push(frame);
    }
  }

  expire(): void {
    // No view is kept: frames are copies.
  }

  sent(): void {
    // Answers are awaited, not this.
  }

  closed(connection: ConnectionId): void {
    if (connection === this.#connection) this.#isLost = true;
  }

  hasMail(): boolean {
    if (this.#state === 'closed') return false;
    if (this.#isOpened || this.#isLost || this.#received.length > 0) return true;
    if (this.#closed !== undefined && this.#state !== 'ending')
      return this.#state !== 'connected' || this.#questions.length > 0 || this.#sent.size === 0;
    return this.#state === 'connected' ? this.#questions.length > 0 : this.#isDueToConnect;
  }

  nextDeadline(): MonotonicMs | undefined {
    if (this.#state === 'closed') return undefined;
    if (this.#state !== 'connected') return this.#deadline;
    const [ping, silence] = [later(this.#sentAt!, this.#pingMs), later(this.#heardAt!, 2 * this.#pingMs)];
    return ping < silence ? ping : silence;
  }

  turn(now: Now): void {
    if (this.#isOpened) this.#greet(now);
    for (const frame of this.#received.splice(0))
      if (this.#connection !== undefined && !this.#isLost) this.#receive(frame, now);
    if (this.#isLost) this.#disconnect(now);
    const deadline = this.nextDeadline();
    if (deadline !== undefined && deadline <= now.monotonicMs) this.#timeUp(now);
    if (this.#closed !== undefined) this.#end(now);
    else if (this.#isDueToConnect) this.#connect(now);
    if (this.#state === 'connected') this.#sendQuestions(now);
  }

  get #isDueToConnect(): boolean {
    return this.#state === 'idle' && this.#deadline === undefined;
  }

  /**
   * After so long without a request the client sends a ping; after twice as long without an answer it gives
   * up the connection.
   */
  get #pingMs(): number {
    return Math.floor(this.#timeoutMs / 3);
  }

  #timeUp(now: Now): void {
    if (this.#state === 'idle') this.#deadline = undefined;
    else if (this.#state !== 'connected' || now.monotonicMs >= later(this.#heardAt!, 2 * this.#pingMs))
      this.#disconnect(now);
    else this.#send([frameOf(messages.xids.ping, messages.opCodes.ping, () => undefined)], now);
  }

  #connect(now: Now): void {
    const { servers, network } = this.#options;
    this.#state = 'opening';
    this.#deadline = later(now.monotonicMs, Math.ceil(this.#timeoutMs / servers.length));
    this.#frames = new FrameCutter(MAX_FRAME_BYTES);
    this.#connection = network.connect(servers[this.#server]!, this);
  }

  #greet(now: Now): void {
    this.#isOpened = false;
    this.#state = 'greeting';
    const { id: sessionId = 0n, password = new Uint8Array(16) } = this.#session ?? {};
    const request = {
      protocolVersion: 0,
      lastZxidSeen: this.#lastZxid,
      timeoutMs: this.#options.sessionTimeoutMs,
      sessionId,
      password,
    };
    this.#send([messages.frame((output) => messages.connectRequest.write(output, request))], now);
  }

  #receive(frame: Uint8Array, now: Now): void {
    this.#heardAt = now.monotonicMs;
    try {
      if (this.#state === 'greeting') this.#welcomed(new Reader(frame), now);
      else if (this.#state === 'ending') this.#isLost = messages.replyHeader.read(new Reader(frame)).xid > 0;
      else this.#answered(new Reader(frame), now);
    } catch (error) {
      if (!(error instanceof MalformedMessage)) throw error;
      this.#isLost = true;
    }
  }

  #welcomed(reader: Reader, now: Now): void {
    const { sessionId: id, timeoutMs, password } = messages.connectResponse.read(reader);
    if (timeoutMs <= 0) {
      this.#expired(now);
      return;
    }
    const isNew = this.#session === undefined;
    this.#session = { id, password: password ?? new Uint8Array(0) };
    this.#timeoutMs = timeoutMs;
    this.#state = 'connected';
    this.#deadline = undefined;
    this.#failures = 0;
    if (isNew || !this.#hasChroot) this.#createChroot();
    const { opCodes, setWatchesRequest, xids } = messages;
    // ZKT-011
    const frames = Array.from(this.#watches.lists(this.#lastZxid), (lost) =>
      frameOf(xids.setWatches, opCodes.setWatches, (output) => setWatchesRequest.write(output, lost)),
    );
    if (frames.length > 0) this.#send(frames, now);
    for (const listener of this.#listeners) listener.connected(isNew, now);
  }

  /** Creates the parents of all paths, before any other request. Those that exist stay as they are. */
  #createChroot(): void {
    const names = this.#options.chroot.split('/').slice(1);
    const answered = (answer: ZkAnswer<ZkRequest> | ZkFailure): void => {
      this.#hasChroot = !isZkFailure(answer) || answer.failed !== 'connection-loss';
    };
    const creations = names.map((_, at): Question => {
      const path = `/${names.slice(0, at + 1).join('/')}`;
      return { request: { op: 'create', path, data: null, mode: 'persistent' }, answered };
    });
    this.#questions.unshift(...creations);
  }

  #expired(now: Now): void {
    this.#hangUp();
    this.#deadline = undefined;
    this.#session = undefined;
    this.#lastZxid = 0;
    this.#watches.clear();
    this.#failAll('session-expired', now);
    for (const listener of this.#listeners) listener.expired(now);
  }

  #answered(reader: Reader, now: Now): void {
    const { xid, zxid, errorCode } = messages.replyHeader.read(reader);
    if (zxid > 0) this.#lastZxid = zxid;
    if (xid === messages.xids.event) {
      const event = messages.event.read(reader);
      this.#watches.fired(event);
      const path = withoutChroot(event.path, this.#options.chroot);
      for (const listener of this.#listeners) listener.watched({ ...event, path }, now);
    } else if (xid > 0) {
      const question = this.#sent.get(xid);
      if (question === undefined || xid !== xidAfter(this.#answeredXid))
        reader.malformed(`an answer to request ${xid} is not expected`);
      const { request, answered } = question;
      const answer =
        errorCode === 0 ? readAnswer(request, reader, this.#options.chroot) : { failed: errorOf(errorCode) };
      this.#sent.delete(xid);
      this.#answeredXid = xid;
      if (isRead(request) && request.watch === true)
        this.#watches.answered(request, isZkFailure(answer) ? answer.failed : undefined);
      answered(answer as never, now);
    }
  }

  #sendQuestions(now: Now): void {
    const frames = this.#questions.splice(0).map((question) => {
      this.#lastXid = xidAfter(this.#lastXid);
      this.#sent.set(this.#lastXid, question);
      return requestFrame(this.#lastXid, question.request);
    });
    if (frames.length > 0) this.#send(frames, now);
  }

  #send(frames: readonly Uint8Array[], now: Now): void {
    this.#sentAt = now.monotonicMs;
    this.#options.network.send(this.#connection!, frames);
  }

  /** The connection is lost, or none came about. */
  #disconnect(now: Now): void {
    const wasConnected = this.#state === 'connected';
    const { servers } = this.#options;
    this.#hangUp();
    this.#server = (this.#server + 1) % servers.length;
    const waitMs = RETRY_MS.first * 2 ** Math.min(Math.floor(this.#failures / servers.length), 10);
    this.#failures += 1;
    this.#deadline = later(now.monotonicMs, Math.min(waitMs, RETRY_MS.most));
    if (!wasConnected) return;
    this.#failAll('connection-loss', now);
    for (const listener of this.#listeners) listener.disconnected(now);
  }

  #hangUp(): void {
    const connection = this.#connection;
    this.#connection = undefined;
    this.#state = 'idle';
    this.#isOpened = false;
    this.#isLost = false;
    this.#received = [];
    if (connection !== undefined) this.#options.network.close(connection);
  }

  /**
   * Ends the session when everything is answered. Without a connection the server ends it when its timeout is
   * over.
   */
  #end(now: Now): void {
    if (this.#state === 'ending') return;
    if (this.#state === 'connected') {
      if (this.#questions.length + this.#sent.size > 0) return;
      this.#state = 'ending';
      this.#deadline = later(now.monotonicMs, this.#timeoutMs);
      this.#send([frameOf(LAST_XID, messages.opCodes.closeSession, () => undefined)], now);
      return;
    }
    this.#hangUp();
    this.#state = 'closed';
    this.#session = undefined;
    this.#failAll('connection-loss', now);
    this.#closed?.(now);
  }

  #failAll(failed: ZkErrorName, now: Now): void {
    const lost = [...this.#sent.values(), ...this.#questions.splice(0)];
    this.#sent.clear();
    this.#answeredXid = this.#lastXid;
    for (const { answered } of lost) answered({ failed } as never, now);
  }
}
