/**
 * A client for a cluster in which brokers fail. The usual client ends the case when a request gets no
 * response, but during a failover that is normal. This one returns `undefined`, and opens a new connection
 * for the next request.
 *
 * Units   milliseconds. A wait counts its pauses and its unanswered requests, not the clock, so that a busy
 *         machine gets more time.
 * Errors  a refused or closed connection and a missing response are `undefined`: during a failover clients
 *         see all three.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Api, RequestOf, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { OperationFailed } from '../endings.ts';
import { firstErrorOf } from '../responses/wrong-response.ts';
import { thresholds } from '../thresholds.ts';
import type { Awaited, WaitLimits } from '../waits.ts';
import type { Client, Connection, Reply } from './client.ts';
import type { KeyType } from './destinations.ts';
import { protocolRetriableErrors } from './retriable-errors.ts';

export interface FailoverLimits {
  readonly responseTimeoutMs: number;
  /** The timeout of `waitFor` and `eventually`. */
  readonly recoveryTimeoutMs: number;
  readonly intervalMs: number;
}

type Read<Value> = () => Promise<Value | undefined>;

export abstract class FailoverClient {
  readonly client: Client;
  readonly #limits: FailoverLimits;
  readonly #connections = new Map<number, Connection>();
  #waitedMs = 0;
  #turn = 0;
  #lastBody: Tree | undefined;

  constructor(client: Client, limits: FailoverLimits) {
    this.client = client;
    this.#limits = limits;
  }

  /** The brokers that are neither stopped nor paused. */
  abstract get running(): number[];

  /** Sends one request to one broker, and returns its response; `undefined` if there is none. */
  async ask<Name extends Api>(
    node: number,
    api: Name,
    version: number,
    body: RequestOf<Name>,
  ): Promise<ResponseOf<Name> | undefined> {
    const connection = this.#connections.get(node) ?? (await this.connect(node));
    if (connection === undefined) return undefined;
    this.#connections.set(node, connection);
    const timeoutMs = this.#limits.responseTimeoutMs;
    const reply = await connection.tryRequest(api, version, body as Tree, { timeoutMs });
    if (reply.kind !== 'answer') this.#connections.delete(node);
    return (await this.#bodyOf(reply, connection, timeoutMs)) as ResponseOf<Name> | undefined;
  }

  /** Sends one request to a running broker. It stays the same broker until a wait has to read again. */
  async askAny<Name extends Api>(
    api: Name,
    version: number,
    body: RequestOf<Name>,
  ): Promise<ResponseOf<Name> | undefined> {
    const { running } = this;
    const node = running[this.#turn % running.length];
    return node === undefined ? undefined : await this.ask(node, api, version, body);
  }

  /** Sends one request in the highest common version up to `atMost`, to this broker or else to any. */
  async call<Name extends Api>(
    node: number | undefined,
    api: Name,
    body: RequestOf<Name>,
    atMost?: number,
  ): Promise<ResponseOf<Name> | undefined> {
    const version = this.client.version(api, atMost);
    return await (node === undefined ? this.askAny(api, version, body) : this.ask(node, api, version, body));
  }

  /** The broker that one FindCoordinator names, if it runs. */
  async findCoordinator(keyType: KeyType, key: string): Promise<number | undefined> {
    const version = this.client.version('FindCoordinator', 3);
    const body = { key, ...(version >= 1 ? { keyType: keyType === 'group' ? 0 : 1 } : {}) };
    const response = await this.askAny('FindCoordinator', version, body);
    return this.running.find((node) => response?.errorCode === NONE && node === response.nodeId);
  }

  /** Opens a connection for the caller's own use; `undefined` if the node cannot be reached. */
  async connect(node: number): Promise<Connection | undefined> {
    try {
      return await this.client.connect(node);
    } catch (error) {
      if (error instanceof OperationFailed && error.error.code.startsWith('CONNECTION_')) return undefined;
      throw error;
    }
  }

  /** The next response on the connection, which is closed if there is none. */
  async answerOn(
    connection: Connection,
    timeoutMs = this.#limits.responseTimeoutMs,
  ): Promise<Tree | undefined> {
    return await this.#bodyOf(await connection.receive(timeoutMs), connection, timeoutMs);
  }

  /** Like `client.waitFor`, for as long as a recovery may take. */
  async waitFor<Value>(
    awaited: Awaited,
    read: Read<Value>,
    isDone?: (value: Value) => boolean,
  ): Promise<Value> {
    const [next, limits] = this.polling(read);
    return await this.client.waitFor(awaited, next, isDone, limits);
  }

  /**
   * Like `client.eventually`: returns the last value that was read. A broker that has crashed meanwhile ends
   * the case.
   */
  async eventually<Value>(
    read: Read<Value>,
    isDone: (value: Value) => boolean = () => true,
  ): Promise<Value | undefined> {
    let last: Value | undefined;
    const [next, limits] = this.polling(async () => {
      last = (await read()) ?? last;
      return last;
    });
    const isReached = (value: Value | undefined): boolean => value !== undefined && isDone(value);
    if (!isReached(await this.client.eventually(next, isReached, limits))) await this.client.expectAlive();
    return last;
  }

  /** Reads until there is a value, and returns `undefined` after this time. A timeout fails nothing. */
  async within<Value>(timeoutMs: number, read: Read<Value>): Promise<Value | undefined> {
    return await this.lastWithin(timeoutMs, read, (value) => value !== undefined);
  }

  /**
   * Reads until `isDone` accepts a value or the time is over, and returns the last value. A timeout fails
   * nothing.
   */
  async lastWithin<Value>(
    timeoutMs: number,
    read: () => Promise<Value>,
    isDone: (value: Value) => boolean,
  ): Promise<Value> {
    const [next, limits] = this.polling(read);
    return await this.client.within(timeoutMs, next, isDone, limits);
  }

  /**
   * Waits briefly for the first result of a feature that the subject may lack; `undefined` if none comes.
   * After a retriable error it waits longer, because that error does not say that the feature is missing.
   */
  async firstUse<Value>(read: Read<Value>): Promise<Value | undefined> {
    const value = await this.within(thresholds.settleMs, read);
    const isStarting = protocolRetriableErrors.has(firstErrorOf(this.#lastBody ?? {}));
    return value ?? (isStarting ? await this.within(thresholds.firstUseMs, read) : undefined);
  }

  /** Closes the connections to these nodes, by default all. */
  protected async disconnect(nodes: readonly number[] = [...this.#connections.keys()]): Promise<void> {
    for (const node of nodes) {
      await this.#connections.get(node)?.close();
      this.#connections.delete(node);
    }
  }

  /** Makes `askAny` use the next running broker. */
  protected nextBroker(): void {
    this.#turn += 1;
  }

  /**
   * The read and the limits of one wait. Each further read goes to the next broker, and the pauses of nested
   * waits count too.
   */
  protected polling<Value>(read: () => Promise<Value>): [() => Promise<Value>, WaitLimits] {
    const { recoveryTimeoutMs: timeoutMs, intervalMs } = this.#limits;
    let pauses = 0;
    let isFirst = true;
    const next = async (): Promise<Value> => {
      if (!isFirst) {
        pauses += 1;
        this.#waitedMs += intervalMs;
        this.nextBroker();
      }
      isFirst = false;
      return await read();
    };
    return [next, { timeoutMs, intervalMs, spentMs: () => this.#waitedMs - pauses * intervalMs }];
  }

  /**
   * Returns the body of a response. Without one it closes the connection, and counts a timeout as waiting
   * time.
   */
  async #bodyOf(reply: Reply, connection: Connection, timeoutMs: number): Promise<Tree | undefined> {
    this.#lastBody = reply.kind === 'answer' ? reply.body : undefined;
    if (reply.kind === 'answer') return reply.body;
    if (reply.kind === 'timeout') this.#waitedMs += timeoutMs;
    await connection.close();
    return undefined;
  }
}
