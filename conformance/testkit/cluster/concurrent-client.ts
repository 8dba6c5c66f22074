/**
 * A client for many tasks that wait at the same time, on a real or a virtual clock.
 *
 * Shape   each request has a connection to itself. Any wait advances a virtual clock, so there one loop waits
 *         for all tasks.
 * Errors  a request without a response gives `undefined`. The first exception of a task is thrown by every
 *         later `sleep`.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Client, Connection, Reply } from '../../driver/client/client.ts';
import { CaseEnded, OperationFailed } from '../../driver/endings.ts';
import type { Api, Request, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';

interface VirtualWait {
  readonly timeoutMs: number;
  waitedMs: number;
  /** When it is looked at next. */
  dueMs: number;
  readonly connection: Connection | undefined;
  end(reply: Reply): void;
}

const responseTimeoutMs = 6_000;
const longestPollMs = 1_000;
const timedOut: Reply = { kind: 'timeout' };

export class ConcurrentClient {
  /** The pause between two looks at a condition. */
  readonly intervalMs: number;
  onResponse: ((node: number, api: Api, response: Tree) => void) | undefined;
  /** A new connection first asks for ApiVersions, as that of a client library does. */
  asksForVersions = false;
  readonly #client: Client;
  readonly #idle = new Map<number, Connection[]>();
  readonly #waits = new Set<VirtualWait>();
  #isTicking = false;
  #end: { readonly error: unknown } | undefined;

  constructor(client: Client) {
    this.#client = client;
    this.intervalMs = client.clock === 'real' ? 20 : 100;
  }

  /** Runs the task in the background. The returned function says whether it has ended. */
  spawn(task: () => Promise<unknown>): () => boolean {
    let isDone = false;
    task().then(
      () => {
        isDone = true;
      },
      (error: unknown) => {
        this.#end ??= { error };
      },
    );
    return () => isDone;
  }

  /** Sends a request to a node on an idle or new connection. Returns `undefined` if no response arrives. */
  async ask<Name extends Api>(
    node: number,
    [api, version, body]: Request<Name>,
    timeoutMs = responseTimeoutMs,
  ): Promise<ResponseOf<Name> | undefined> {
    this.#throwIfEnded();
    const idle = this.#idle.get(node) ?? [];
    this.#idle.set(node, idle);
    const connection = idle.pop() ?? (await this.connect(node, timeoutMs));
    if (connection === undefined) return undefined;
    await connection.send(api, version, body as Tree);
    const reply = await this.#receive(connection, timeoutMs);
    if (reply.kind === 'answer' && this.#idle.get(node) === idle) idle.push(connection);
    else await connection.close();
    this.#throwIfEnded();
    if (reply.kind !== 'answer') return undefined;
    this.onResponse?.(node, api, reply.body);
    return reply.body as ResponseOf<Name>;
  }

  readonly sleep = async (ms: number): Promise<void> => {
    this.#throwIfEnded();
    await (this.#client.clock === 'real' ? this.#client.sleep(ms) : this.#wait(ms));
    this.#throwIfEnded();
  };

  /** Whether the condition comes to hold. Only the pauses count, so a busy machine gets more time. */
  async within(timeoutMs: number, holds: () => boolean): Promise<boolean> {
    const limits = { intervalMs: this.intervalMs, pause: this.sleep };
    return await this.#client.within(timeoutMs, async () => holds(), Boolean, limits);
  }

  /** Closes the idle connections to a node, so that later requests use new ones. */
  async disconnect(node: number): Promise<void> {
    const idle = this.#idle.get(node) ?? [];
    this.#idle.delete(node);
    for (const connection of idle) await connection.close();
  }

  /** Ends each task at its next request or pause, and closes the connections. */
  async close(): Promise<void> {
    this.#end ??= { error: new CaseEnded({ kind: 'stopped' }) };
    while (this.#isTicking) await nextTurn();
    for (const node of [...this.#idle.keys()]) await this.disconnect(node);
  }

  /** Opens a connection. Returns `undefined` if that fails, or if its ApiVersions request does. */
  protected async connect(node: number, timeoutMs: number): Promise<Connection | undefined> {
    const connection = await this.#client.connect(node).catch(withoutConnection);
    if (connection === undefined || !this.asksForVersions) return connection;

    await connection.send('ApiVersions', this.#client.version('ApiVersions', 2), {});
    const reply = await this.#receive(connection, timeoutMs);
    if (reply.kind === 'answer' && reply.body.errorCode === NONE) return connection;
    await connection.close();
    return undefined;
  }

  #receive(connection: Connection, timeoutMs: number): Promise<Reply> {
    return this.#client.clock === 'real' ? connection.receive(timeoutMs) : this.#wait(timeoutMs, connection);
  }

  #throwIfEnded(): void {
    if (this.#end) throw this.#end.error;
  }

  /** Waits for the next reply on the connection, or without one for the whole time. */
  #wait(timeoutMs: number, connection?: Connection): Promise<Reply> {
    return new Promise((end) => {
      this.#waits.add({ timeoutMs, waitedMs: 0, dueMs: connection ? 0 : timeoutMs, connection, end });
      if (!this.#isTicking) void this.#tick();
    });
  }

  /**
   * Advances the time and polls the connections until no wait is left. Time passes only while all tasks wait.
   */
  async #tick(): Promise<void> {
    this.#isTicking = true;
    await nextTurn();
    try {
      while (this.#waits.size > 0 && !this.#end) {
        const waits = [...this.#waits];
        const ms = Math.min(...waits.map(({ dueMs, waitedMs }) => dueMs - waitedMs));
        if (ms > 0) await this.#client.sleep(ms);
        for (const wait of waits) await this.#advance(wait, ms);
        await nextTurn();
      }
    } catch (error) {
      this.#end ??= { error };
    }
    for (const { end } of this.#waits) end(timedOut);
    this.#waits.clear();
    this.#isTicking = false;
  }

  /** Adds time to a wait, polls its connection when that is due, and ends it on a reply or timeout. */
  async #advance(wait: VirtualWait, ms: number): Promise<void> {
    wait.waitedMs += ms;
    if (wait.waitedMs < wait.dueMs) return;
    const reply = (await wait.connection?.receive(0)) ?? timedOut;
    wait.dueMs += Math.min(2 * wait.waitedMs + 5, longestPollMs);
    if (reply.kind === 'timeout' && wait.waitedMs < wait.timeoutMs) return;
    this.#waits.delete(wait);
    wait.end(reply);
  }
}

/** Turns the error of a failed connection into `undefined`, and throws any other. */
function withoutConnection(error: unknown): undefined {
  if (error instanceof OperationFailed && error.error.code.startsWith('CONNECTION_')) return undefined;
  throw error;
}
