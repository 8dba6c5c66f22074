/**
 * Stands between the client and the brokers, with one port for each broker. It records every request, and applies the faults of the case.
 *
 * Shape   as a broker does, it handles one request of a connection at a time. Answers name its ports in place of those of the brokers.
 * Errors  a frame that is no request closes its connection. An exception of a fault is kept in `failure`.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { NodeAddress } from '../../driver/operations.ts';
import { Fault, type FaultOptions } from './fault.ts';
import { Gate } from './gate.ts';
import { type Exchange, ProxyConnection, type ProxyState } from './proxy-connection.ts';

const host = '127.0.0.1';

export class BrokerProxy implements ProxyState {
  readonly nodes: readonly NodeAddress[];
  readonly exchanges: Exchange[] = [];
  readonly faults: Fault[] = [];
  readonly ports = new Map<number, number>();
  /** Otherwise brokers answer as if their cache of fetch sessions were full, so that each Fetch stands alone. */
  grantsSessions = false;
  failure: unknown;
  /** Connections to the ports of `closingAddress`. */
  closedAtOnce = 0;
  readonly #servers: Server[] = [];
  /** Each with its broker. */
  readonly #sockets = new Map<Socket, number>();
  #connections = 0;

  private constructor(nodes: readonly NodeAddress[]) {
    this.nodes = nodes;
  }

  static async open(nodes: readonly NodeAddress[]): Promise<BrokerProxy> {
    const proxy = new BrokerProxy(nodes);
    for (const { id } of nodes) await proxy.listen(id);
    return proxy;
  }

  addressOf(node: number): string {
    return `${host}:${this.ports.get(node)}`;
  }

  /** Changes what the client gets for requests of this API. */
  on(api: string, react: Fault['react'], options: FaultOptions = {}): Fault {
    const fault = new Fault(api, react, options);
    this.faults.push(fault);
    return fault;
  }

  /** Holds the requests of this API from now on, so that the case can change the cluster while one is on its way. */
  gate(api: string): Gate {
    const gate = new Gate(api);
    this.on(api, () => gate.pass(), { isOptional: true });
    return gate;
  }

  /** The requests of this API so far, in the order of their arrival. */
  sent(api: string): Exchange[] {
    return this.exchanges.filter((exchange) => exchange.api === api);
  }

  /** Gives the broker a new port. Its former port closes each connection; it stays taken, or the proxy of another case could get it. */
  async listen(node: number): Promise<void> {
    const server = createServer({ noDelay: true }, (socket) => {
      if (socket.localPort !== this.ports.get(node)) return void socket.destroy();
      this.#sockets.set(socket, node);
      socket.on('close', () => this.#sockets.delete(socket));
      new ProxyConnection(this, node, ++this.#connections, socket).serve();
    });
    this.#servers.push(server);
    await once(server.listen(0, host), 'listening');
    for (const [socket, its] of this.#sockets) if (its === node) socket.destroy();
    this.ports.set(node, (server.address() as AddressInfo).port);
  }

  /** The address of a broker that is down, behind a load balancer that still accepts connections. */
  async closingAddress(): Promise<string> {
    const server = createServer((socket) => {
      this.closedAtOnce += 1;
      socket.destroy();
    });
    this.#servers.push(server);
    await once(server.listen(0, host), 'listening');
    return `${host}:${(server.address() as AddressInfo).port}`;
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets.keys()) socket.destroy();
  }
}
