/**
 * ZooKeeper in memory, for tests: the same znodes, sessions and watches as the server has, without bytes.
 *
 *     const zookeeper = new MemoryZooKeeper();
 *     const client = zookeeper.client('broker-1');    // a `ZooKeeper` and an actor
 *     client.listen(listener);
 *     client.ask({ op: 'exists', path: '/controller', watch: true }, (answer) => …);
 *     zookeeper.settle(now); // turns of all clients, until none has mail; answers and events come here
 *
 *     client.cut(1);       // the connection is lost; the server still carries out the first waiting request
 *     client.restore();    // the client may connect again, with the same session
 *     client.expire();     // the server ends the session now; the client learns it when it is connected
 *
 * Shape   a client without a connection keeps its requests until it has one. Every client gets its turns from
 *         `settle`, or as an actor.
 * Errors  as in the API.
 */
import type { Now } from '../core/base/actor.ts';
import { assert } from '../core/base/assert.ts';
import type { MonotonicMs } from '../core/base/ids.ts';
import {
  isZkFailure,
  type ZkAnswer,
  type ZkConnection,
  type ZkErrorName,
  type ZkEvent,
  type ZkFailure,
  type ZkRead,
  type ZkRequest,
  type ZkSessionListener,
} from '../zookeeper/api/zookeeper.ts';
import { ZkDatabase } from '../zookeeper/tree/zk-database.ts';

/** Clients that answer each other for so many rounds do not come to an end. */
const MOST_ROUNDS = 10_000;

export class MemoryZooKeeper {
  readonly database: ZkDatabase = new ZkDatabase();
  readonly #clients: MemoryClient[] = [];

  client(name: string): MemoryClient {
    const client = new MemoryClient(name, this.database);
    this.#clients.push(client);
    return client;
  }

  settle(now: Now): void {
    for (let round = 0; this.#clients.some((client) => client.hasMail()); round++) {
      assert(round < MOST_ROUNDS, 'the clients of ZooKeeper come to an end');
      for (const client of this.#clients) if (client.hasMail()) client.turn(now);
    }
  }
}

interface Question {
  readonly request: ZkRequest;
  readonly answered: (answer: never, now: Now) => void;
}

export class MemoryClient implements ZkConnection {
  readonly name: string;
  readonly #database: ZkDatabase;
  readonly #listeners: ZkSessionListener[] = [];
  #questions: Question[] = [];
  #events: ZkEvent[] = [];
  #sessionId: bigint | undefined;
  #isConnected = false;
  /** The client may connect. */
  #isReachable = true;
  /** How many requests the server has carried out of those that a cut has lost; `undefined` without a cut. */
  #carriedOut: number | undefined;
  #closed: ((now: Now) => void) | undefined;
  #isClosed = false;

  constructor(name: string, database: ZkDatabase) {
    this.name = name;
    this.#database = database;
  }

  get sessionId(): bigint | undefined {
    return this.#sessionId;
  }

  listen(listener: ZkSessionListener): void {
    this.#listeners.push(listener);
  }

  ask<Request extends ZkRequest>(
    request: Request,
    answered: (answer: ZkAnswer<Request> | ZkFailure, now: Now) => void,
  ): void {
    this.#questions.push({ request, answered });
  }

  close(closed: (now: Now) => void): void {
    this.#closed = closed;
  }

  /**
   * Loses the connection, and with it the answers to all waiting requests. The server carries out the first
   * `carriedOut` of them.
   */
  cut(carriedOut = 0): void {
    this.#isReachable = false;
    if (this.#isConnected) this.#carriedOut = carriedOut;
  }

  restore(): void {
    this.#isReachable = true;
  }

  /** Ends the session, as the server does when it hears nothing for the session's timeout. */
  expire(timeMs = 0): void {
    if (this.#sessionId !== undefined) this.#database.closeSession(this.#sessionId, timeMs);
  }

  hasMail(): boolean {
    if (this.#isClosed) return false;
    if (this.#carriedOut !== undefined || this.#closed !== undefined) return true;
    if (!this.#isReachable) return false;
    return !this.#isConnected || this.#isExpired || this.#events.length > 0 || this.#questions.length > 0;
  }

  nextDeadline(): MonotonicMs | undefined {
    return undefined;
  }

  /** One step of the connection, or the answers to all requests that were asked before. */
  turn(now: Now): void {
    if (this.#carriedOut !== undefined) this.#disconnect(now);
    else if (this.#isReachable) this.#step(now);
    if (this.#closed !== undefined && (this.#questions.length === 0 || !this.#isConnected)) this.#end(now);
  }

  #step(now: Now): void {
    if (this.#isConnected) {
      if (this.#isExpired) this.#disconnect(now);
      else this.#answerAll(now);
    } else if (this.#isExpired) this.#forgetSession(now);
    else if (this.#closed === undefined) this.#connect(now);
  }

  get #isExpired(): boolean {
    return this.#sessionId !== undefined && !this.#database.sessions.has(this.#sessionId);
  }

  #connect(now: Now): void {
    const isNew = this.#sessionId === undefined;
    this.#sessionId ??= this.#database.openSession(0, new Uint8Array(0), now.wallMs).id;
    this.#isConnected = true;
    for (const listener of this.#listeners) listener.connected(isNew, now);
  }

  #disconnect(now: Now): void {
    for (const { request } of this.#questions.slice(0, this.#carriedOut ?? 0))
      if (!isRead(request)) this.#carryOut(request, now);
    this.#carriedOut = undefined;
    this.#isConnected = false;
    this.#failAll('connection-loss', now);
    for (const listener of this.#listeners) listener.disconnected(now);
  }

  #forgetSession(now: Now): void {
    this.#sessionId = undefined;
    this.#database.removeWatches(this.#watched);
    this.#events = [];
    this.#failAll('session-expired', now);
    for (const listener of this.#listeners) listener.expired(now);
  }

  #answerAll(now: Now): void {
    this.#deliverEvents(now);
    const waiting = this.#questions.length;
    for (
      let answered = 0;
      answered < waiting && this.#carriedOut === undefined && !this.#isExpired;
      answered++
    ) {
      const question = this.#questions.shift()!;
      const answer = this.#carryOut(question.request, now);
      this.#deliverEvents(now);
      question.answered(answer as never, now);
    }
  }

  #carryOut(request: ZkRequest, now: Now): ZkAnswer<ZkRequest> | ZkFailure {
    if (!isRead(request)) return this.#database.write(request, this.#sessionId!, now.wallMs);
    const answer = this.#database.read(request, request.watch === true ? this.#watched : undefined);
    if (isZkFailure(answer) || answer.data !== null) return answer as ZkAnswer<ZkRequest> | ZkFailure;
    return { ...answer, data: new Uint8Array(0) };
  }

  readonly #watched = (event: ZkEvent): void => void this.#events.push(event);

  #deliverEvents(now: Now): void {
    for (const event of this.#events.splice(0))
      for (const listener of this.#listeners) listener.watched(event, now);
  }

  #failAll(failed: ZkErrorName, now: Now): void {
    for (const { answered } of this.#questions.splice(0)) answered({ failed } as never, now);
  }

  #end(now: Now): void {
    this.#failAll('connection-loss', now);
    if (this.#isConnected) this.#database.closeSession(this.#sessionId!, now.wallMs);
    this.#sessionId = undefined;
    this.#isClosed = true;
    this.#closed?.(now);
  }
}

const isRead = (request: ZkRequest): request is ZkRead =>
  request.op === 'exists' || request.op === 'getData' || request.op === 'getChildren';
