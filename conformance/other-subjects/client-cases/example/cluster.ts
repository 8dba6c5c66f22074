/**
 * What the example client knows of the cluster: brokers, the leaders of one topic, and one coordinator. An id
 * such as `CLT-014` names the requirement for clients that its line meets.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { asList } from '../../../driver/client/destinations.ts';
import type { Tree } from '../../../wire/tree.ts';
import { Broker } from './broker.ts';
import { Retriable, throwIfError } from './errors.ts';

export interface ClusterSettings {
  readonly bootstrap: string;
  readonly retryBackoffMs: number;
  readonly metadataMaxAgeMs: number;
  readonly requestTimeoutMs?: number;
}

export interface Leader {
  /** −1: none. */
  readonly id: number;
  readonly epoch: number;
}

const addressOf = ({ host, port }: Tree): string => `${host}:${port}`;

export class Cluster {
  /** By partition. */
  leaders = new Map<number, Leader>();
  readonly #settings: ClusterSettings;
  readonly #connections = new Map<string, Broker>();
  /** By node id. Until the first Metadata response it has the bootstrap addresses, with negative ids. */
  #addresses: Map<number, string>;
  #coordinator: string | undefined;
  #renewAtMs = 0;
  #attempts = 0;

  constructor(settings: ClusterSettings) {
    this.#settings = settings;
    this.#addresses = new Map(settings.bootstrap.split(',').map((address, at) => [-1 - at, address]));
  }

  /** Repeats a step after each retriable error, until the deadline. */
  async retrying<Result>(
    step: () => Promise<Result>,
    deadlineMs = Number.POSITIVE_INFINITY,
  ): Promise<Result> {
    for (;;) {
      try {
        return await step();
      } catch (error) {
        if (!(error instanceof Retriable)) throw error; // CLT-001, CLT-002, CLT-093
        if (performance.now() > deadlineMs) throw error; // CLT-029
        this.#renewAtMs = 0; // CLT-016, CLT-013, CLT-086, CLT-095
        this.#coordinator = undefined; // CLT-023, CLT-096
        this.#attempts += 1; // CLT-006
        await sleep(this.#settings.retryBackoffMs); // CLT-025, CLT-026
      }
    }
  }

  /** Asks for Metadata if the last answer is too old, or an error has made it doubtful. */
  async renew(topic: string): Promise<void> {
    if (performance.now() < this.#renewAtMs) return; // CLT-014
    const answer = await (await this.any()).ask('Metadata', {
      topics: [{ name: topic }],
      allowAutoTopicCreation: false,
    });
    const brokers = asList(answer.brokers);
    if (brokers.length === 0) throw new Retriable('Metadata names no broker'); // CLT-007
    this.#addresses = new Map(brokers.map((row) => [row.nodeId as number, addressOf(row)])); // CLT-011
    const [described] = asList(answer.topics);
    throwIfError(described!.errorCode);
    const partitions = asList(described!.partitions);
    const leaderIn = (row: Tree): Leader => ({
      id: row.leaderId as number,
      epoch: (row.leaderEpoch ?? -1) as number,
    }); // CLT-018
    this.leaders = new Map(partitions.map((row) => [row.partitionIndex as number, leaderIn(row)])); // CLT-012
    this.#renewAtMs = performance.now() + this.#settings.metadataMaxAgeMs;
  }

  /** Returns a connection to some known broker. */
  async any(): Promise<Broker> {
    const addresses = [...this.#addresses.values()];
    return await this.#connection(addresses[this.#attempts % addresses.length] ?? '');
  }

  /** Returns a connection to the broker with this id. */
  async broker(id: number): Promise<Broker> {
    const address = this.#addresses.get(id);
    if (address === undefined) throw new Retriable('a partition has no leader'); // CLT-010
    return await this.#connection(address);
  }

  /** Returns a connection to the coordinator of a group, or with the key type 1 of a transactional id. */
  async coordinator(key: string, keyType: 0 | 1): Promise<Broker> {
    if (this.#coordinator === undefined) {
      const found = await (await this.any()).ask('FindCoordinator', { key, keyType });
      throwIfError(found.errorCode); // CLT-022
      this.#coordinator = addressOf(found);
    }
    return await this.#connection(this.#coordinator);
  }

  /** Returns the open connection to an address, or makes a new one. */
  async #connection(address: string): Promise<Broker> {
    const open = this.#connections.get(address);
    if (open?.isClosed === false) return open;
    const broker = await Broker.connect(address, this.#settings.requestTimeoutMs ?? 30_000);
    this.#connections.set(address, broker);
    return broker;
  }
}
