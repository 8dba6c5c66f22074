/**
 * The brokers of a cluster in which some are lost: faults, requests that may stay without an answer, and waiting for a recovery.
 *
 *     const brokers = new Brokers(context);
 *     await brokers.kill(2);
 *     const answer = await brokers.until(async () => await brokers.askAny('Metadata', 4, body));
 *
 * Units   milliseconds. A wait counts its pauses and its unanswered requests, not the clock, so that a busy machine gets more time.
 * Errors  a refused or closed connection and a missing response are `undefined`: during a failover clients see all three.
 */
import { errorName } from '../../../spec/protocol/errors.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, Connection } from '../../driver/client.ts';
import type { Cluster } from '../../driver/cluster.ts';
import { CaseEnded, OperationFailed } from '../../driver/endings.ts';
import type { Tree } from '../../wire/tree.ts';

const answerMs = 6_000;
const betweenLooksMs = 200;
/** For a subject that does not state how long its failover takes. */
const usualFailoverMs = 15_000;
const leastPatienceMs = 60_000;

type Look<Value> = () => Promise<Value | undefined>;

export class Brokers {
  readonly client: Client;
  readonly #cluster: Cluster;
  readonly #lost = new Set<number>();
  readonly #connections = new Map<number, Connection>();
  #waitedMs = 0;
  #turn = 0;

  constructor({ client, cluster }: Pick<CaseContext, 'client' | 'cluster'>) {
    this.client = client;
    this.#cluster = cluster;
  }

  /** The brokers that the case has neither killed nor paused. */
  get running(): number[] {
    return this.#cluster.nodes.filter((node) => !this.#lost.has(node));
  }

  /** How long to wait for a failover that does not have to happen. */
  get failoverMs(): number {
    return this.#cluster.waits.failoverMs ?? usualFailoverMs;
  }

  others(node: number): number[] {
    return this.running.filter((other) => other !== node);
  }

  async kill(...nodes: readonly number[]): Promise<void> {
    await this.#lose(nodes, async (node) => await this.#cluster.stop(node, 'kill'));
  }

  async pause(...nodes: readonly number[]): Promise<void> {
    await this.#lose(nodes, async (node) => await this.#cluster.pause(node));
  }

  /** All at once: where brokers are also controllers, none of them serves before a majority runs. */
  async start(...nodes: readonly number[]): Promise<void> {
    await this.#regain(nodes, async (node) => await this.#cluster.start(node));
  }

  async resume(...nodes: readonly number[]): Promise<void> {
    await this.#regain(nodes, async (node) => await this.#cluster.resume(node));
  }

  /** One request to one broker. */
  async ask(node: number, api: string, version: number, body: Tree): Promise<Tree | undefined> {
    const connection = this.#connections.get(node) ?? (await this.connect(node));
    if (connection === undefined) return undefined;
    this.#connections.set(node, connection);
    await connection.send(api, version, body);
    const answer = await this.answerOn(connection);
    if (answer === undefined) this.#connections.delete(node);
    return answer;
  }

  /** One request to a running broker. As with clients it stays the same one, until a look has been in vain. */
  async askAny(api: string, version: number, body: Tree): Promise<Tree | undefined> {
    const { running } = this;
    return await this.ask(running[this.#turn % running.length]!, api, version, body);
  }

  /** A connection of the caller's own. */
  async connect(node: number): Promise<Connection | undefined> {
    try {
      return await this.client.connect(node);
    } catch (error) {
      if (error instanceof OperationFailed && error.error.code.startsWith('CONNECTION_')) return undefined;
      throw error;
    }
  }

  /** Connections that the broker has accepted, so that it finds their requests at once after a pause. */
  async acceptedConnections(node: number, count: number): Promise<Connection[]> {
    const connections: Connection[] = [];
    while (connections.length < count) {
      const connection = await this.client.connect(node);
      await connection.call('ApiVersions', 0, {});
      connections.push(connection);
    }
    return connections;
  }

  /** The next response on the connection, which is closed if there is none. */
  async answerOn(connection: Connection, timeoutMs = answerMs): Promise<Tree | undefined> {
    const reply = await connection.receive(timeoutMs);
    if (reply.kind === 'answer') return reply.body;
    if (reply.kind === 'timeout') this.#waitedMs += timeoutMs;
    await connection.close();
    return undefined;
  }

  /** Looks until there is a value, for at most this time. */
  async within<Value>(limitMs: number, look: Look<Value>): Promise<Value | undefined> {
    const endMs = this.#waitedMs + limitMs;
    for (;;) {
      const value = await look();
      if (value !== undefined || this.#waitedMs >= endMs) return value;
      await this.client.sleep(betweenLooksMs);
      this.#waitedMs += betweenLooksMs;
      this.#turn += 1;
    }
  }

  /** Looks until there is a value, for several times as long as a failover takes. A broker that has ended meanwhile ends the case. */
  async until<Value>(look: Look<Value>): Promise<Value | undefined> {
    const value = await this.within(Math.max(leastPatienceMs, 2 * this.failoverMs), look);
    if (value === undefined) await this.client.expectAlive();
    return value;
  }

  /** Like `until`, and returns the last value that was seen if none is as wanted. */
  async settled<Value>(look: Look<Value>, isWanted: (value: Value) => boolean): Promise<Value | undefined> {
    let last: Value | undefined;
    await this.until(async () => {
      last = (await look()) ?? last;
      return last !== undefined && isWanted(last) ? last : undefined;
    });
    return last;
  }

  /** Like `until`, for a value without which the case has no verdict. */
  async needed<Value>(what: string, look: Look<Value>): Promise<Value> {
    const value = await this.until(look);
    if (value !== undefined) return value;
    throw new CaseEnded({ kind: 'inconclusive', reason: `the case waited in vain for ${what}` });
  }

  async #lose(nodes: readonly number[], fault: (node: number) => Promise<unknown>): Promise<void> {
    for (const node of nodes) this.#lost.add(node);
    await Promise.all(nodes.map(fault));
  }

  async #regain(nodes: readonly number[], repair: (node: number) => Promise<void>): Promise<void> {
    await Promise.all(nodes.map(repair));
    for (const node of nodes) {
      this.#lost.delete(node);
      await this.#connections.get(node)?.close();
      this.#connections.delete(node);
    }
  }
}

/** The elements of a list in a response; none if the list or the response is missing. */
export const rowsOf = (list: unknown): readonly Tree[] => (Array.isArray(list) ? list : []);

/** The first element of the inner list of the first element: the only partition of the only topic. */
export const onlyRow = (topics: unknown, partitions = 'partitions'): Tree | undefined =>
  rowsOf(rowsOf(topics)[0]?.[partitions])[0];

/** For a step that prepares the case: other cases test it. */
export function mustSucceed(api: string, errorCode: unknown): void {
  if (errorCode === 0) return;
  const reason = `${api}, which the case needs, was answered with ${errorName(Number(errorCode)) ?? errorCode}`;
  throw new CaseEnded({ kind: 'inconclusive', reason });
}
