/**
 * Lets ktck cut the network between nodes without root rights. The nodes connect to each other through
 * loopback proxies, which can hold back or delay the bytes of each direction. One direction between two nodes
 * is a link.
 *
 * Shape   a node advertises the port of its proxy to the other nodes. The client id of a connection's first
 *         request tells which node opened it, unless the proxy belongs to one node. Failing that, the replica
 *         id of its first Fetch does.
 * Units   delays are real milliseconds.
 * Errors  none. Unlike a network, a proxy accepts every connection. It connects to its node only while the
 *         link to it is not cut, and closes the connection if the node does not listen.
 */
import { createServer, type Server, Socket } from 'node:net';
import type { LinkFrame } from '../../conformance/driver/subject/operations.ts';
import { FrameSplitter } from '../../conformance/wire/frames.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import type { RequestOf } from '../../conformance/wire/messages.ts';
import { decodeRequest } from '../../conformance/wire/request.ts';
import { WireError } from '../../conformance/wire/wire-error.ts';
import { write } from '../../reference/hosts/node/ports/socket-io.ts';
import type { LosesResponse } from './lost-writes.ts';

const host = '127.0.0.1';
/** A cut link holds at most about as much as the buffers of a real connection. */
const mostHeldBytes = 4 * 1024 * 1024;
/** Four bytes of length, then API key, API version and correlation id of the request header. */
const clientIdAt = 12;
/** In another protocol no request header may ever come. */
const firstRequestMs = 2_000;

/**
 * Returns the node that a client id names. Observed on Apache Kafka 4.3.1: `1`, `broker-1-fetcher-0` or
 * `raft-client-1`.
 */
export function senderOf(clientId: string): number | undefined {
  const named = /^(\d+)$|\b(?:broker|controller|(?:raft|AddPartitionsManager)-client|node)-(\d+)/.exec(
    clientId,
  );
  return named ? Number(named[1] ?? named[2]) : undefined;
}

/** Returns the follower that has sent this request, if it is a follower's Fetch. */
function fetcherOf(request: Buffer): number | undefined {
  try {
    const { api, body } = decodeRequest(request);
    const { replicaId = -1, replicaState } = body as RequestOf<'Fetch'>;
    const id = Math.max(replicaId, replicaState?.replicaId ?? -1);
    return api === 'Fetch' && id >= 0 ? id : undefined;
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

/**
 * A piece of the stream. After `end` its source sends nothing more; after `close` it does not read either.
 */
interface Piece {
  readonly content: Buffer | 'end' | 'close';
  readonly atMs: number;
}

/** Gets the bytes of one connection as they arrive at either end. */
export type Tap = (direction: 'request' | 'response', bytes: Buffer) => void;

/** The state of one direction between two nodes, and the streams on it. */
class Link {
  isCut = false;
  delayMs = 0;
  /** If it is set, a cut holds back only the responses of this API. */
  apiKey: number | undefined;
  losesResponse: LosesResponse | undefined;
  /** Creates the tap of each new connection whose requests go this way. */
  newTap: (() => Tap) | undefined;
  readonly streams = new Set<Stream>();

  set(isCut: boolean, delayMs: number, apiKey?: number): void {
    this.apiKey = apiKey;
    this.isCut = isCut;
    this.delayMs = delayMs;
    for (const stream of this.streams) stream.deliver();
  }
}

/** One direction of one connection. */
export class Stream {
  /** In a stream of responses: the API key of the last request. */
  apiKey: number | undefined;
  /** When its source has last sent something, by `performance.now()`. */
  lastUsedMs = 0;
  #isHeldAlone = false;
  #link: Link;
  readonly #source: Socket;
  readonly #target: Socket;
  readonly #delivered: (bytes: Buffer) => void;
  readonly #pieces: Piece[] = [];
  #heldBytes = 0;
  #timer: NodeJS.Timeout | undefined;
  #connect: (() => void) | undefined;

  constructor(link: Link, source: Socket, target: Socket, delivered: (bytes: Buffer) => void) {
    this.#link = link;
    this.#source = source;
    this.#target = target;
    this.#delivered = delivered;
    link.streams.add(this);
    target.on('drain', () => this.deliver());
    target.on('close', () => {
      clearTimeout(this.#timer);
      this.#link.streams.delete(this);
    });
  }

  get #isHeld(): boolean {
    const { isCut, apiKey = this.apiKey } = this.#link;
    return this.#isHeldAlone || (isCut && apiKey === this.apiKey);
  }

  /** Whether its source has ended the connection, and this news is still held. */
  get holdsEnd(): boolean {
    return this.#pieces.some(({ content }) => !Buffer.isBuffer(content));
  }

  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** Holds back this stream whatever the state of its link is, or ends that. */
  hold(isHeld: boolean): void {
    this.#isHeldAlone = isHeld;
    this.deliver();
  }

  /** Connects the target as soon as the link is not cut. */
  connectTo(port: number): void {
    this.#connect = () => this.#target.connect({ host, port }).setNoDelay();
    this.deliver();
  }

  moveTo(link: Link): void {
    if (this.#link.streams.delete(this)) link.streams.add(this);
    this.#link = link;
  }

  take(content: Piece['content']): void {
    this.lastUsedMs = performance.now();
    this.#pieces.push({ content, atMs: this.lastUsedMs });
    if (Buffer.isBuffer(content)) this.#heldBytes += content.byteLength;
    this.deliver();
  }

  /** Forwards what is due, in order. */
  deliver(): void {
    clearTimeout(this.#timer);
    if (!this.#isHeld && !this.#target.destroyed) {
      this.#connect?.();
      this.#connect = undefined;
    }
    while (this.#pieces.length > 0 && !this.#isHeld && !this.#target.writableNeedDrain) {
      const { content, atMs } = this.#pieces[0]!;
      const leftMs = atMs + this.#link.delayMs - performance.now();
      if (leftMs > 0) {
        this.#timer = setTimeout(() => this.deliver(), leftMs);
        break;
      }
      this.#pieces.shift();
      if (content === 'end') this.#target.end();
      else if (content === 'close') this.#target.destroySoon();
      else {
        this.#heldBytes -= content.byteLength;
        write(this.#target, content);
        this.#delivered(content);
      }
    }
    if (this.#heldBytes > mostHeldBytes) this.#source.pause();
    else if (this.#source.isPaused()) this.#source.resume();
  }
}

/** An open connection through a proxy. */
export interface ProxiedConnection {
  /** The node that has opened it, if that is known. */
  sender(): number | undefined;
  readonly receiver: number;
  readonly requests: Stream;
  readonly responses: Stream;
  /** Closes both ends, and drops the held bytes. */
  close(): void;
}

/** The node that has opened a connection, if that is known, and the node that has accepted it. */
export interface Ends {
  readonly sender: number | undefined;
  readonly receiver: number;
}

/** The links between the nodes of one cluster. */
export class Links {
  /** A message arrives only if each filter lets it pass. Otherwise its connection is closed. */
  readonly filters = new Set<(message: 'request' | 'response', connection: Ends) => boolean>();
  readonly #open = new Set<ProxiedConnection>();
  readonly #isKafka: boolean;
  /** The first connection that could not be attributed to a sender. */
  #unattributed: { readonly node: number; readonly clientId: string | undefined } | undefined;
  readonly #links = new Map<string, Link>();
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();
  #connections = 0;

  /** The frames that have arrived since they were last taken. It is absent until a recording begins. */
  #recorded: LinkFrame[] | undefined;
  #recordedFromMs = 0;

  /**
   * Creates the links, without a proxy yet. With `any protocol` the bytes need not be Kafka's frames, and
   * nothing can be recorded.
   */
  constructor(protocol: 'kafka' | 'any protocol' = 'kafka') {
    this.#isKafka = protocol === 'kafka';
  }

  /** Says why a cut would not hold back everything that the nodes send to each other, if that is so. */
  whyIneffective(): string | undefined {
    if (this.#connections === 0)
      return 'no node has connected to another one through the proxies of the runner';
    if (this.#unattributed === undefined) return undefined;
    const { node, clientId } = this.#unattributed;
    const named = clientId
      ? `: its client id is "${harmless(clientId.slice(0, 100))}", not one with broker-<id>`
      : '';
    return `a connection to the advertised port of node ${node} does not name the node that opened it${named}`;
  }

  /** The frames that have arrived since the last call. The first call begins the recording. */
  takeRecorded(): LinkFrame[] {
    if (!this.#recorded) this.#recordedFromMs = performance.now();
    const frames = this.#recorded ?? [];
    this.#recorded = [];
    return frames;
  }

  /**
   * Opens the proxy before a node that listens on `port`, and returns the port that the node must advertise.
   * With `sender` only this node uses it.
   */
  async before(node: number, port: number, sender?: number): Promise<number> {
    const server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => {
      if (sender === undefined) return this.#accept(node, port, socket);
      this.#keep(socket);
      this.#join(sender, node, port, socket);
    });
    this.#servers.push(server);
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject).listen(0, host, resolve);
    });
    return (server.address() as { port: number }).port;
  }

  /**
   * Cuts, delays or restores the direction from one node to another. With `apiKey` a cut holds back only the
   * responses of that API.
   */
  set(
    from: number,
    to: number,
    { isCut = false, delayMs = 0, apiKey }: { isCut?: boolean; delayMs?: number; apiKey?: number },
  ): void {
    this.#link(from, to).set(isCut, delayMs, apiKey);
  }

  /**
   * Delivers the requests of one node to another, and closes the connection in place of the response to those
   * that `losesResponse` chooses. `undefined` ends that.
   */
  loseResponses(from: number, to: number, losesResponse: LosesResponse | undefined): void {
    this.#link(from, to).losesResponse = losesResponse;
  }

  /** Gives each connection that one node opens to another from now on a tap. `undefined` ends that. */
  tap(from: number, to: number, newTap: (() => Tap) | undefined): void {
    this.#link(from, to).newTap = newTap;
  }

  /** Whether a node has ever connected through a proxy. */
  get isUsed(): boolean {
    return this.#connections > 0;
  }

  /** The open connections between this node and others. */
  connectionsOf(node: number): ProxiedConnection[] {
    return [...this.#open].filter(({ sender, receiver }) => (sender() === node) !== (receiver === node));
  }

  /** Ends all cuts and delays. */
  open(): void {
    for (const link of this.#links.values()) link.set(false, 0);
  }

  /** Closes all proxies and their connections. */
  close(): void {
    for (const server of this.#servers.splice(0)) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Adds a frame to the recording, if one has begun. */
  #record(origin: Omit<LinkFrame, 'atMs' | 'frame'>, frame: Buffer): void {
    const atMs = performance.now() - this.#recordedFromMs;
    this.#recorded?.push({ ...origin, atMs, frame: frame.toString('base64') });
  }

  /** The state of one direction, which is created on first use. */
  #link(from: number, to: number): Link {
    const key = `${from}→${to}`;
    const link = this.#links.get(key) ?? new Link();
    this.#links.set(key, link);
    return link;
  }

  /** Tracks a socket until it closes, so that `close` can destroy it. */
  #keep(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on('close', () => this.#sockets.delete(socket));
    socket.on('error', () => socket.destroy());
  }

  /** Waits for the first request, which names its sender, and then forwards in both directions. */
  #accept(node: number, port: number, socket: Socket): void {
    this.#keep(socket);
    let first = Buffer.alloc(0);
    const join = (sender: number | undefined): void => {
      clearTimeout(timer);
      socket.off('data', take).off('end', ended);
      if (socket.destroyed) return;
      if (sender === undefined) this.#unattributed ??= { node, clientId: clientIdOf(first) };
      const stream = this.#join(sender, node, port, socket);
      stream.take(first);
      if (socket.readableEnded) stream.take('end');
    };
    const ended = (): void => {
      if (this.#isKafka || first.byteLength === 0) socket.destroy();
      else join(undefined);
    };
    const take = (chunk: Buffer): void => {
      first = Buffer.concat([first, chunk]);
      const clientId = clientIdOf(first);
      if (clientId !== undefined) join(senderOf(clientId));
    };
    const timer = this.#isKafka ? undefined : setTimeout(() => join(undefined), firstRequestMs).unref();
    socket.on('data', take).on('end', ended);
  }

  /**
   * Connects an accepted socket to its node, and forwards both directions over their links. Returns the
   * stream from the sender to the node.
   */
  #join(named: number | undefined, node: number, port: number, socket: Socket): Stream {
    const connection = ++this.#connections;
    const behind = new Socket({ allowHalfOpen: true });
    this.#keep(behind);
    let sender = named;
    let losesNextResponse = false;
    const tap = this.#link(sender ?? 0, node).newTap?.();
    const attribute = (request: Buffer): void => {
      sender = fetcherOf(request);
      if (sender === undefined) return;
      requests.moveTo(this.#link(sender, node));
      responses.moveTo(this.#link(node, sender));
    };

    const close = (): void => {
      socket.destroy();
      behind.destroy();
    };
    // In any protocol, a message begins where the direction of the bytes changes.
    const isLost = (isRequest: boolean): boolean => {
      if (!isRequest && losesNextResponse) return true;
      const awaitsResponse = requests.lastUsedMs > responses.lastUsedMs;
      if (isRequest === awaitsResponse) return false;
      const message = isRequest ? 'request' : 'response';
      return this.filters.values().some((passes) => !passes(message, { sender, receiver: node }));
    };

    const pass = (source: Socket, target: Socket): Stream => {
      const frames = new FrameSplitter();
      const isRequest = source === socket;
      // A sender that is no node of the cluster has links of its own, which are never cut.
      const ends = (): [number, number] => (isRequest ? [sender ?? 0, node] : [node, sender ?? 0]);
      const stream = new Stream(this.#link(...ends()), source, target, (bytes) => {
        tap?.(isRequest ? 'request' : 'response', bytes);
        if (!this.#isKafka) return;
        for (const frame of frames.take(bytes)) {
          if (isRequest && sender === undefined) attribute(frame);
          if (isRequest && frame.byteLength >= 2) responses.apiKey = frame.readInt16BE(0);
          const [from, to] = ends();
          if (isRequest && this.#link(from, to).losesResponse?.(frame)) losesNextResponse = true;
          this.#record({ from, to, connection, isRequest }, frame);
        }
      });
      source.on('data', (bytes: Buffer) => (isLost(isRequest) ? close() : stream.take(bytes)));
      source.on('end', () => stream.take('end'));
      source.on('close', () => stream.take('close'));
      return stream;
    };
    const [responses, requests] = [pass(behind, socket), pass(socket, behind)];

    const proxied = { sender: () => sender, receiver: node, requests, responses, close };
    this.#open.add(proxied);
    behind.on('close', () => this.#open.delete(proxied));
    requests.connectTo(port);
    return requests;
  }
}

/**
 * Reads the client id of the request at the start of a stream. It returns `undefined` while that is not
 * complete.
 */
function clientIdOf(bytes: Buffer): string | undefined {
  const textAt = clientIdAt + 2;
  if (bytes.byteLength < textAt) return undefined;
  const length = Math.max(0, bytes.readInt16BE(clientIdAt));
  return bytes.byteLength < textAt + length ? undefined : bytes.toString('utf8', textAt, textAt + length);
}
