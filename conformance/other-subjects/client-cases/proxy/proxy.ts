/**
 * Stands between the client and the brokers, with one port for each broker. It records every request, and
 * applies the faults of the case.
 *
 * Shape   as a broker does, it handles one request of a connection at a time. Answers name its ports in place
 *         of those of the brokers.
 * Errors  a frame that is no request closes its connection. An exception of a fault is kept in `failure`.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import type { NodeAddress } from '../../../driver/subject/operations.ts';
import type { RunnerDelay } from '../runner-delay.ts';
import { Fault, type FaultOptions } from './fault.ts';
import { Gate } from './gate.ts';
import { Hold, type Message } from './hold.ts';
import { type Exchange, type Outage, ProxyConnection, type ProxyState } from './proxy-connection.ts';
import { Situation, type SituationFacts } from './situation.ts';

const host = '127.0.0.1';

/** A proxy between the client under test and the brokers, which records requests and applies faults. */
export class BrokerProxy implements ProxyState {
  readonly nodes: readonly NodeAddress[];
  readonly delay: RunnerDelay;
  readonly exchanges: Exchange[] = [];
  readonly ignored: Exchange[] = [];
  readonly notes: { readonly atMs: number; readonly text: string }[] = [];
  readonly holds: Hold[] = [];
  readonly faults: Fault[] = [];
  readonly situations: Situation[] = [];
  readonly ports = new Map<number, number>();
  /**
   * Whether the client may get fetch sessions. Otherwise brokers answer as if their cache of fetch sessions
   * were full, so that each Fetch stands alone.
   */
  grantsSessions = false;
  failure: unknown;
  outage: Outage | undefined;
  /** The brokers that stay down. */
  readonly #down = new Map<number, Outage>();
  /** Connections that keep the ports of stopped listeners taken. */
  readonly #portHolders: Socket[] = [];
  readonly #servers: Server[] = [];
  readonly #open = new Set<ProxyConnection>();
  #connections = 0;
  /** Records that the client has tried an address from `closingAddress`. */
  #closing: Situation | undefined;

  private constructor(nodes: readonly NodeAddress[], delay: RunnerDelay) {
    this.nodes = nodes;
    this.delay = delay;
  }

  /** Starts a proxy with one local port for each broker. */
  static async open(nodes: readonly NodeAddress[], delay: RunnerDelay): Promise<BrokerProxy> {
    const proxy = new BrokerProxy(nodes, delay);
    for (const { id } of nodes) await proxy.#listen(id);
    return proxy;
  }

  /** The `host:port` at which the client reaches this broker through the proxy. */
  addressOf(node: number): string {
    return `${host}:${this.ports.get(node)}`;
  }

  /** Changes what the client gets for requests of this API. */
  on(api: string, react: Fault['react'], options: FaultOptions = {}): Fault {
    const fault = new Fault(api, react, options);
    const fallback = this.faults.findIndex(({ isFallback, isActive }) => isFallback && isActive);
    this.faults.splice(fallback < 0 ? this.faults.length : fallback, 0, fault);
    if (!options.isOptional) this.situations.push(fault.situation);
    return fault;
  }

  /** Registers something that the client has to receive from now on, or the case gets no verdict. */
  situation(facts: SituationFacts): Situation {
    const situation = new Situation(facts);
    this.situations.push(situation);
    return situation;
  }

  /**
   * Holds the requests of this API from now on, so that the case can change the cluster while one is on its
   * way.
   */
  gate(api: string): Gate {
    const gate = new Gate(api);
    this.on(api, () => gate.pass(), { isOptional: true });
    return gate;
  }

  /** Delays these messages until `release`, whatever the faults make of them. */
  hold(message: Message): Hold {
    const hold = new Hold(message);
    this.holds.push(hold);
    return hold;
  }

  /** Adds a change of the cluster to the timeline of a failure. */
  note(text: string): void {
    this.notes.push({ atMs: performance.now(), text });
  }

  /** The requests of this API so far, in the order of their arrival. */
  sent(api: string): Exchange[] {
    return this.exchanges.filter((exchange) => exchange.api === api);
  }

  /**
   * Gives the broker a new port. Its former port closes each connection; it stays taken, or the proxy of
   * another case could get it.
   */
  async listen(node: number): Promise<void> {
    await this.#listen(node);
    this.note(`broker ${node} has a new port`);
    this.#affect(
      [...this.#open].filter((each) => each.node === node),
      'close',
    );
  }

  /**
   * Makes all brokers unreachable until the returned function is called: connections are closed, or get no
   * answer ever again.
   */
  beginOutage(kind: Outage): () => void {
    this.note('no broker can be reached');
    this.outage = kind;
    this.#affect([...this.#open], kind);
    return () => {
      this.note('the brokers are back');
      this.outage = undefined;
    };
  }

  /** Makes one broker unreachable for good: its port refuses connections, or they get no answer. */
  async takeDown(node: number, kind: Outage): Promise<void> {
    this.note(`broker ${node} ${kind === 'close' ? 'refuses connections' : 'falls silent'}`);
    this.#down.set(node, kind);
    this.situation({ what: 'a broker that is down' }).receive();
    for (const connection of this.#open) if (connection.node === node) connection.lose(kind);
    if (kind === 'close') await this.#stopListening(this.ports.get(node)!);
  }

  /** How this broker is unreachable, or `undefined` if it can be reached. */
  outageOf(node: number): Outage | undefined {
    return this.#down.get(node) ?? this.outage;
  }

  /**
   * Makes the port refuse connections. A connection to itself keeps the port taken, or the proxy of another
   * case could get it.
   */
  async #stopListening(port: number): Promise<void> {
    const server = this.#servers.find((each) => (each.address() as AddressInfo | null)?.port === port)!;
    const holder = connect(port, host);
    this.#portHolders.push(holder);
    server.removeAllListeners('connection');
    await new Promise<void>((resolve, reject) => {
      holder.on('error', reject);
      server.on('connection', (socket) => {
        if (socket.remotePort !== holder.localPort) return void socket.destroy();
        this.#portHolders.push(socket);
        resolve();
      });
    });
    server.close();
  }

  /** Closes or silences these connections, and notes that the client has lost one. */
  #affect(connections: readonly ProxyConnection[], kind: Outage): void {
    const lost = this.situation({ what: 'a lost connection' });
    if (connections.length > 0) lost.receive();
    for (const connection of connections) connection.lose(kind);
  }

  /** Opens a new port for the broker, and serves its connections. */
  async #listen(node: number): Promise<void> {
    const server = createServer({ noDelay: true }, (socket) => {
      if (socket.localPort !== this.ports.get(node)) return void socket.destroy();
      const connection = new ProxyConnection(this, node, ++this.#connections, socket);
      this.#open.add(connection);
      socket.on('close', () => this.#open.delete(connection));
      connection.serve();
      const outage = this.outageOf(node);
      if (outage !== undefined) connection.lose(outage);
    });
    this.#servers.push(server);
    await once(server.listen(0, host), 'listening');
    this.ports.set(node, (server.address() as AddressInfo).port);
  }

  /**
   * Opens a port that closes each connection at once, and returns its address. It stands for a broker that is
   * down, behind a load balancer that still accepts connections.
   */
  async closingAddress(): Promise<string> {
    this.#closing ??= this.situation({
      what: 'a closed connection',
      unless: 'the client chose the address that serves first',
    });
    const server = createServer((socket) => {
      this.#closing!.receive();
      socket.destroy();
    });
    this.#servers.push(server);
    await once(server.listen(0, host), 'listening');
    return `${host}:${(server.address() as AddressInfo).port}`;
  }

  /** Closes the open connections of the client, which can connect again. */
  closeConnections(): void {
    this.note('all connections are closed');
    for (const connection of this.#open) connection.lose('close');
  }

  /** Closes all ports and connections. */
  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#portHolders) socket.destroy();
    for (const connection of this.#open) connection.lose('close');
  }
}
