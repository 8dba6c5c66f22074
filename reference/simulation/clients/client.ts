/**
 * What all simulated clients share: connections to the brokers, and the leaders as the metadata show them.
 *
 * Shape   a client sends one request at a time and is called again at `wakeAtMs`. It believes the highest
 *         leader epoch that it has seen.
 * Units   virtual milliseconds.
 * Errors  a request without an answer is `undefined`.
 */

import type { MetadataImage } from '../../cluster/metadata/image.ts';
import type { Now } from '../../core/base/actor.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import { type NodePorts, SIM_HOST, simPort } from '../../hosts/sim/sim-node.ts';
import type { Channel, PeerApi } from '../../network/channels/channel.ts';
import type { Channels } from '../../network/channels/channels.ts';
import { isDisconnected } from '../../network/channels/disconnected.ts';
import { REMOTE_METADATA_TOPIC } from '../../partitions/remote-metadata/metadata-topic.ts';
import type { Histories } from '../checks/histories.ts';
import type { Counts } from '../counts.ts';
import { UNCLEAN_TOPIC } from '../tiered-run.ts';

export interface ClientContext {
  readonly channels: Channels;
  readonly ports: NodePorts;
  readonly brokers: number;
  readonly histories: Histories;
  readonly counts: Counts;
  /** The metadata as they really are: only for checks. */
  readonly image: () => MetadataImage;
  /**
   * Produce has no topic ids before release 4.0, so that a new topic could get the records of a deleted one.
   */
  readonly isZk: boolean;
  /** The brokers have a remote tier. */
  readonly isTiered: boolean;
}

export interface KnownPartition {
  readonly topicId: string;
  readonly topic: string;
  readonly partition: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
}

/** Requests that name a topic and not its id are only sent for this one: other names are given again. */
export const LASTING_TOPIC = 'orders';
export const SHORT_LIVED_TOPICS = ['invoices', 'payments', 'returns'];

const REQUEST_TIMEOUT_MS = 2_000;
const BACKOFF_MS = { first: 20, most: 200 };
const METADATA_VERSION = 12;

export abstract class Client {
  readonly name: string;
  readonly context: ClientContext;
  readonly #channels = new Map<number, Channel>();
  #partitions = new Map<string, KnownPartition>();
  #controllerId = -1;
  /** As the last metadata have shown them. */
  protected liveBrokers: readonly number[] = [];
  /** `undefined` while an answer is awaited. */
  wakeAtMs: number | undefined = 0;
  /** Changes nothing any more. */
  isFinishing = false;

  constructor(name: string, context: ClientContext) {
    this.name = name;
    this.context = context;
  }

  /** Sends the next request. */
  abstract act(now: Now): void;

  /** After `isFinishing`: what has not become true yet. */
  get unfinished(): string | undefined {
    return undefined;
  }

  get partitions(): readonly KnownPartition[] {
    return [...this.#partitions.values()];
  }

  /** The partition as it is known now; `undefined` once its topic is gone. */
  current({ topicId, partition }: KnownPartition): KnownPartition | undefined {
    return this.#partitions.get(`${topicId}-${partition}`);
  }

  /** The client knows only the topics that it may use. */
  protected uses(topic: string): boolean {
    return topic !== REMOTE_METADATA_TOPIC && topic !== UNCLEAN_TOPIC;
  }

  protected draw(what: string, bound: number): number {
    return this.context.ports.random.draw(`${this.name} ${what}`, bound);
  }

  protected pick<T>(what: string, among: readonly T[]): T | undefined {
    return among[this.draw(what, Math.max(1, among.length))];
  }

  protected ask<Name extends PeerApi>(
    broker: number,
    name: Name,
    version: number,
    body: Draft<Messages[`${Name}Request`]>,
    answered: (answer: Messages[`${Name}Response`] | undefined, now: Now) => void,
  ): void {
    this.wakeAtMs = undefined;
    this.#channelTo(broker).send(name, version, body, (reply, now) =>
      answered(isDisconnected(reply) ? undefined : reply, now),
    );
  }

  protected anyBroker(): number {
    return 1 + this.draw('broker', this.context.brokers);
  }

  protected someBrokers(length: number): number[] {
    const left = Array.from({ length: this.context.brokers }, (_, at) => at + 1);
    return Array.from({ length }, () => left.splice(this.draw('replica', left.length), 1)[0]!);
  }

  /** In ZooKeeper mode only the controller changes topics. */
  protected anyAdministrator(): number {
    return this.context.isZk && this.#controllerId > 0 ? this.#controllerId : this.anyBroker();
  }

  /** Asks some broker for the metadata, and goes on after a pause. */
  protected learn(pauseMs: number): void {
    this.ask(this.anyBroker(), 'Metadata', METADATA_VERSION, { topics: null }, (answer, now) => {
      if (answer !== undefined) this.#learned(answer);
      this.wakeAtMs = now.monotonicMs + pauseMs;
    });
  }

  #learned({ topics, brokers, controllerId }: Messages['MetadataResponse']): void {
    this.#controllerId = controllerId;
    this.liveBrokers = brokers.map(({ nodeId }) => nodeId);
    const partitions = new Map<string, KnownPartition>();
    for (const { name, topicId, isInternal, partitions: shown } of topics) {
      if (isInternal || !this.uses(name!)) continue;
      for (const { partitionIndex: partition, leaderId: leader, leaderEpoch, isrNodes: isr } of shown) {
        const key = `${topicId}-${partition}`;
        const known = this.#partitions.get(key);
        const isOlder = known !== undefined && known.leaderEpoch > leaderEpoch;
        partitions.set(key, isOlder ? known : { topicId, topic: name!, partition, leader, leaderEpoch, isr });
      }
    }
    this.#partitions = partitions;
  }

  #channelTo(broker: number): Channel {
    const known = this.#channels.get(broker);
    if (known !== undefined) return known;
    const channel = this.context.channels.open({
      clientId: this.name,
      address: () => ({ host: SIM_HOST, port: simPort(broker) }),
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      backoffMs: BACKOFF_MS,
    });
    this.#channels.set(broker, channel);
    return channel;
  }
}
