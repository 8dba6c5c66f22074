/**
 * One connection of the client under test to the proxy. Each request is recorded, and then gets the response
 * of a fault, or else that of the broker.
 *
 * Units   times are those of `performance.now()`.
 */
import type { Socket } from 'node:net';
import { asList } from '../../../driver/client/destinations.ts';
import type { NodeAddress } from '../../../driver/subject/operations.ts';
import { framed } from '../../../driver/subject/session.ts';
import { FrameSplitter } from '../../../wire/frames.ts';
import { RawClient } from '../../../wire/raw-client.ts';
import {
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
  writtenVersion,
} from '../../../wire/request.ts';
import type { Tree } from '../../../wire/tree.ts';
import { WireError } from '../../../wire/wire-error.ts';
import type { RunnerDelay } from '../runner-delay.ts';
import type { Call, Fault, Reaction } from './fault.ts';
import type { Hold } from './hold.ts';
import type { Situation } from './situation.ts';

const UNSUPPORTED_VERSION = 35;
/** No case makes a client send more in one request. */
const mostFrameBytes = 16 * 1024 * 1024;
/**
 * A client that repeats a request without a pause is slowed down from this many requests on, so that memory
 * stays bounded.
 */
const manyExchanges = 5_000;

/** One request of the client, and what it got. */
export interface Exchange {
  readonly api: string;
  readonly version: number;
  readonly node: number;
  readonly connection: number;
  readonly request: Tree;
  readonly requestBytes: Uint8Array;
  /** Where the body begins in them. */
  readonly bodyStart: number;
  readonly arrivedMs: number;
  outcome?: Exclude<Reaction, undefined>;
  responseBytes?: Uint8Array;
  answeredMs?: number;
  /** A fault has decided the outcome. */
  isChanged?: boolean;
  held?: 'request' | 'response';
}

/** Connections are closed, or get no answer. */
export type Outage = 'close' | 'silence';

/** What all connections of a proxy share. */
export interface ProxyState {
  readonly nodes: readonly NodeAddress[];
  readonly delay: RunnerDelay;
  readonly ports: ReadonlyMap<number, number>;
  readonly faults: readonly Fault[];
  /** What the client must have received before the case has a verdict. */
  readonly situations: readonly Situation[];
  readonly exchanges: Exchange[];
  /** Requests on a silent connection. They reach neither a fault nor a broker. */
  readonly ignored: Exchange[];
  readonly holds: readonly Hold[];
  readonly grantsSessions: boolean;
  failure: unknown;
  outageOf(node: number): Outage | undefined;
}

/** The broker has closed the connection, so the proxy does too. */
class BrokerClosed extends Error {}

export class ProxyConnection {
  readonly node: number;
  readonly #proxy: ProxyState;
  readonly #number: number;
  readonly #socket: Socket;
  readonly #brokers = new Map<number, RawClient>();
  /** The end of the queue of requests, which are handled one at a time. */
  #turn: Promise<void> = Promise.resolve();
  /** The API of a request that gets no answer. */
  #unanswered: string | undefined;
  #isSilent = false;

  constructor(proxy: ProxyState, node: number, number: number, socket: Socket) {
    this.#proxy = proxy;
    this.node = node;
    this.#number = number;
    this.#socket = socket;
  }

  /** Handles the client's requests one after the other, until the socket closes. */
  serve(): void {
    const frames = new FrameSplitter(mostFrameBytes);
    this.#socket.on('error', () => this.#socket.destroy());
    this.#socket.on('close', () => {
      for (const broker of this.#brokers.values()) broker.close();
    });
    this.#socket.on('data', (bytes: Buffer) => {
      const arrivedMs = performance.now();
      // After a silent outage, act as a rebooted host does: it does not know the connection, and resets it.
      if (this.#isSilent && this.#proxy.outageOf(this.node) === undefined) this.#socket.destroy();
      for (const frame of frames.take(bytes))
        this.#turn = this.#turn
          .then(() => this.#handle(frame, arrivedMs))
          .catch((error) => this.#failed(error));
      if (frames.isBroken) this.#socket.destroy();
    });
  }

  /** Closes the connection, or gives no answer on it any more. */
  lose(kind: Outage): void {
    if (kind === 'close') this.#socket.destroy();
    else this.#isSilent = true;
  }

  /** Whether the client can no longer get a response on this connection. */
  get #isLost(): boolean {
    return this.#socket.destroyed || this.#isSilent;
  }

  /**
   * Closes the connection after an error. Unless a broker has closed its side, that is a failure of the
   * proxy.
   */
  #failed(error: unknown): void {
    if (!(error instanceof BrokerClosed)) this.#proxy.failure ??= error;
    this.#socket.destroy();
  }

  /** Records one request, applies outages, holds and faults, and sends its response. */
  async #handle(requestBytes: Uint8Array, arrivedMs: number): Promise<void> {
    if (this.#socket.destroyed) return;
    if (this.#proxy.exchanges.length + this.#proxy.ignored.length > manyExchanges)
      await new Promise((resolve) => setTimeout(resolve, 20));
    const decoded = decodedOrNot(requestBytes);
    const isIgnored = this.#isSilent || this.#unanswered !== undefined;
    if (decoded === undefined && isIgnored) return;
    if (decoded === undefined)
      return void this.#socket.write(framed(await this.#ask(this.node, requestBytes)));
    const { api, version, header, body: request, bodyStart } = decoded;
    const exchange: Exchange = {
      api,
      version,
      node: this.node,
      connection: this.#number,
      request,
      requestBytes,
      bodyStart,
      arrivedMs,
    };
    if (isIgnored) return this.#ignore(exchange);
    this.#proxy.exchanges.push(exchange);
    await this.#hold(exchange, 'request');
    const reaction = await this.#outcomeOf(exchange);
    await this.#hold(exchange, 'response', reaction);
    const outcome = this.#isSilent ? 'silence' : reaction;
    exchange.outcome = outcome;
    exchange.answeredMs = performance.now();
    if (outcome === 'close') this.#socket.destroy();
    else if (outcome === 'silence') this.#unanswered = api;
    else {
      const written = api === 'ApiVersions' && outcome.errorCode === UNSUPPORTED_VERSION ? 0 : version;
      const correlationId = header.correlationId as number;
      exchange.responseBytes = encodeResponse(api, written, this.#withOwnPorts(outcome), { correlationId });
      this.#socket.write(framed(exchange.responseBytes));
      const answered = { api, version, node: this.node, request, answer: outcome };
      for (const situation of this.#isLost ? [] : this.#proxy.situations)
        if (!situation.isReceived && situation.facts.isIn?.(answered)) situation.receive();
    }
  }

  /**
   * Records a request that gets no response, and closes the connection if the client repeats it after the
   * outage.
   */
  #ignore(exchange: Exchange): void {
    this.#proxy.ignored.push(exchange);
    // The client has given up waiting and repeats its request. Act as a rebooted host does, which resets the
    // connection.
    if (!this.#isSilent && exchange.api === this.#unanswered) this.#socket.destroy();
  }

  /** Delays a request or response while a hold applies to it. */
  async #hold(exchange: Exchange, side: 'request' | 'response', response?: Reaction): Promise<void> {
    const hold = this.#proxy.holds.find((each) => each.applies(`${exchange.api}-${side}`, response));
    if (hold === undefined) return;
    exchange.held = side;
    await hold.pass();
  }

  /** Returns the reaction of the first fault that applies to a request, or else the broker's response. */
  async #outcomeOf(exchange: Exchange): Promise<Exclude<Reaction, undefined>> {
    const { api, version, node, request } = exchange;
    let forwarded: Promise<Tree> | undefined;
    const forward = (to = node, body = request): Promise<Tree> => {
      forwarded ??= this.#forward(exchange, to, body);
      return forwarded;
    };
    const call: Call = { api, version, node, request, forward };
    for (const fault of this.#proxy.faults) {
      const reaction = fault.api === api && fault.isActive ? await fault.react(call) : undefined;
      if (reaction === undefined) continue;
      if (!this.#isLost) {
        fault.count += 1;
        fault.situation.receive();
      }
      exchange.isChanged = true;
      return reaction;
    }
    return await forward();
  }

  /**
   * Passes a request to a broker, and decodes its response. Unless the case grants fetch sessions, it asks
   * for none.
   */
  async #forward({ api, version, request, requestBytes }: Exchange, node: number, body: Tree): Promise<Tree> {
    const isDeclined = api === 'Fetch' && request.sessionEpoch === 0 && !this.#proxy.grantsSessions;
    const sent = isDeclined ? { ...body, sessionEpoch: -1 } : body;
    const bytes =
      sent === request
        ? requestBytes
        : encodeRequest(api, version, sent, { correlationId: 0, clientId: null });
    const waitsForGroup = api === 'JoinGroup' || api === 'SyncGroup';
    const allowedMs = waitsForGroup ? Number.POSITIVE_INFINITY : Number(request.maxWaitMs ?? 0);
    const answer = await this.#proxy.delay.during(allowedMs, this.#ask(node, bytes));
    return decodeResponse(api, writtenVersion({ api, version }, answer), answer).body;
  }

  /** Exchanges one frame with a broker, on this connection's own socket to it. */
  async #ask(node: number, bytes: Uint8Array): Promise<Uint8Array> {
    const { host, port } = this.#proxy.nodes.find(({ id }) => id === node)!;
    const broker = this.#brokers.get(node) ?? (await RawClient.connect(`${host}:${port}`));
    this.#brokers.set(node, broker);
    if (this.#socket.destroyed) broker.close();
    return await broker.exchange(bytes).catch(() => {
      throw new BrokerClosed();
    });
  }

  /**
   * Replaces the ports of the brokers in a response by those of the proxy. Brokers are named in Metadata,
   * FindCoordinator, DescribeCluster and the leader hints of Produce and Fetch.
   */
  #withOwnPorts(answer: Tree): Tree {
    const moved = (row: Tree): Tree => {
      const port = 'port' in row ? this.#proxy.ports.get((row.nodeId ?? row.brokerId) as number) : undefined;
      return port === undefined ? row : { ...row, port };
    };
    const lists = ['brokers', 'coordinators', 'nodeEndpoints'].filter((name) => name in answer);
    return {
      ...moved(answer),
      ...Object.fromEntries(lists.map((name) => [name, asList(answer[name]).map(moved)])),
    };
  }
}

/**
 * Decodes a request, or returns `undefined`. What the runner cannot read goes to the broker as it is: a newer
 * ApiVersions gets its error there, and anything else is closed.
 */
function decodedOrNot(bytes: Uint8Array): ReturnType<typeof decodeRequest> | undefined {
  try {
    return decodeRequest(bytes);
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}
