/** The proxies and the processes of the client that one execution of a case has started. */
import type { ClientSubject } from '../driver/client-adapter.ts';
import type { NodeAddress } from '../driver/operations.ts';
import { BrokerProxy } from './proxy/proxy.ts';
import { RunnerDelay } from './runner-delay.ts';
import { RunningClient } from './running-client.ts';

export class TestBed {
  readonly delay = new RunnerDelay();
  readonly clients: RunningClient[] = [];
  readonly library: ClientSubject;
  /** The client whose requests and events a report shows, if it is not the first one. */
  blamed: RunningClient | undefined;
  readonly #proxies: BrokerProxy[] = [];
  readonly #nodes: readonly NodeAddress[];
  readonly #timeoutScale: number;

  constructor(library: ClientSubject, nodes: readonly NodeAddress[], timeoutScale: number) {
    this.library = library;
    this.#nodes = nodes;
    this.#timeoutScale = timeoutScale;
  }

  async newProxy(): Promise<BrokerProxy> {
    const proxy = await BrokerProxy.open(this.#nodes, this.delay);
    this.#proxies.push(proxy);
    return proxy;
  }

  /** One more process of the adapter, for one consumer or producer. It starts with its first operation. */
  newClient(proxy: BrokerProxy): RunningClient {
    const client = new RunningClient(this.library, proxy, this.#timeoutScale);
    this.clients.push(client);
    return client;
  }

  /** Ends all that has been started so far. What the proxies and clients have recorded stays. */
  async clear(): Promise<void> {
    await Promise.all(this.clients.map(({ process }) => process.kill()));
    for (const proxy of this.#proxies.splice(0)) proxy.close();
  }
}
