/**
 * Owns the proxies and the client processes that one attempt of a client case starts, and ends them all
 * afterwards.
 */

import { KafkaClient } from '../../driver/client/kafka-client.ts';
import { Transcript } from '../../driver/client/transcript.ts';
import type { ClientSubject } from '../../driver/subject/client-adapter.ts';
import type { Session } from '../../driver/subject/session.ts';
import { BrokerProxy } from './proxy/proxy.ts';
import { RunnerDelay } from './runner-delay.ts';
import { RunningClient } from './running-client.ts';

export class TestBed {
  readonly delay = new RunnerDelay();
  readonly clients: RunningClient[] = [];
  readonly library: ClientSubject;
  /** The client whose requests and events a report shows, if it is not the first one with a request. */
  blamed: RunningClient | undefined;
  /** The client to show for each key of a failed check, in a case with several clients. */
  readonly blamedFor = new Map<string | undefined, RunningClient>();
  /** Checks that run at the end of a case, if it has only one client. */
  readonly finalChecks: (() => void)[] = [];
  /** The run has ended before all parts of a long case had run. */
  isCutShort = false;
  /** The parts of a long case that have failed, by name. */
  readonly failedParts = new Set<string>();
  readonly #proxies: BrokerProxy[] = [];
  readonly #runnerClients: KafkaClient[] = [];
  readonly #session: Session;
  readonly #timeoutScale: number;
  #isClosed = false;

  constructor(library: ClientSubject, session: Session, timeoutScale: number) {
    this.library = library;
    this.#session = session;
    this.#timeoutScale = timeoutScale;
  }

  /** The client that a report shows: the one that has failed, or else the first with requests. */
  get shownClient(): RunningClient {
    return this.blamed ?? this.clients.find(({ proxy }) => proxy.exchanges.length > 0) ?? this.clients[0]!;
  }

  /** Opens another proxy in front of the brokers. */
  async newProxy(): Promise<BrokerProxy> {
    if (this.#isClosed) throw new Error('the case has ended');
    const proxy = await BrokerProxy.open(this.#session.nodes, this.delay);
    this.#proxies.push(proxy);
    return proxy;
  }

  /** One more process of the adapter, for one consumer or producer. It starts with its first operation. */
  newClient(proxy: BrokerProxy): RunningClient {
    const client = new RunningClient(this.library, proxy, this.#timeoutScale);
    this.clients.push(client);
    return client;
  }

  /** Makes another client of the runner, since each serves one caller at a time. */
  newRunnerClient(): KafkaClient {
    const client = new KafkaClient(this.#session, new Transcript());
    this.#runnerClients.push(client);
    return client;
  }

  /** Ends all that has been started so far. What the proxies and clients have recorded stays. */
  async clear(): Promise<void> {
    await Promise.all(this.clients.map((client) => client.kill()));
    for (const proxy of this.#proxies.splice(0)) proxy.close();
    await Promise.allSettled(this.#runnerClients.splice(0).map((client) => client.dispose()));
  }

  /**
   * Ends all clients and proxies, and refuses new ones. A case that has reached its time limit is still
   * running, and must start nothing more.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.delay.stop();
    await this.clear();
  }
}
