/**
 * The coordinator of a group or of a transactional id, which a client looks for again after each error.
 *
 * Errors  a cluster that is set up to keep the state of its coordinators on one broker has promised no
 *         failover: the case is untestable.
 */

import type { CaseContext } from '../../case.ts';
import { groupIdFor } from '../../driver/client/ids.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { coordinatorFailoverErrors } from '../../driver/client/retriable-errors.ts';
import { untestable } from '../../driver/endings.ts';
import { type Awaited, endAfterTimeout, promised } from '../../driver/waits.ts';
import type { Api, Request, ResponseOf } from '../../wire/messages.ts';
import { BROKER } from '../admin/configs.ts';
import type { Brokers } from './brokers.ts';
import { hasAllLeaders, isInSync, readTopicView, survivesOneLoss, viewInSync } from './durable-topics.ts';

const kinds = {
  group: { topic: '__consumer_offsets', setting: 'offsets.topic.replication.factor' },
  transaction: {
    topic: '__transaction_state',
    setting: 'transaction.state.log.replication.factor',
  },
} as const;
type Kind = keyof typeof kinds;

/** The errors after which a client looks for the coordinator again. */
export const coordinatorMovedErrors = [
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
] as const;

/** The most keys to try. If none of them is on one of three brokers, that broker coordinates nothing. */
const mostKeys = 40;
const mostKeysOfOneBroker = 12;

export class Coordinator {
  readonly brokers: Brokers;
  readonly key: string;
  /** Whether the coordinator has an open transaction. Another requirement promises the failover then. */
  hasOpenTransaction = false;
  readonly #kind: Kind;

  constructor(brokers: Brokers, kind: Kind, key: string) {
    this.brokers = brokers;
    this.key = key;
    this.#kind = kind;
  }

  /**
   * Draws new keys until this broker coordinates one, and returns that coordinator. It takes any after
   * `mostKeys`, or as soon as one broker seems to coordinate all keys.
   */
  static async on(
    node: number,
    brokers: Brokers,
    kind: Kind,
    topicName: CaseContext['topicName'],
    name: string,
  ): Promise<Coordinator> {
    const seen = new Set<number>();
    for (let attempt = 1; ; attempt++) {
      const key = `${topicName()}-${name}-${attempt}`;
      const coordinator = new Coordinator(brokers, kind, kind === 'group' ? groupIdFor(key) : key);
      seen.add(await coordinator.node());
      if (seen.has(node) || attempt >= (seen.size === 1 ? mostKeysOfOneBroker : mostKeys)) return coordinator;
    }
  }

  /** The broker that FindCoordinator names, if it runs. */
  async find(): Promise<number | undefined> {
    const { brokers } = this;
    const node = await brokers.findCoordinator(this.#kind, this.key);
    if (brokers.replicatedTopics.has(kinds[this.#kind].topic)) brokers.noteHolder(this.#role, node);
    return node;
  }

  /** Describes a wait for the coordinator, with the requirement that its timeout violates now. */
  awaited(what: string): Awaited {
    if (this.#kind === 'group') return this.brokers.failoverOf(this.#role, 'GUA-029', what);
    return this.brokers.failoverOf(this.#role, this.hasOpenTransaction ? 'GUA-035' : 'GUA-060', what);
  }

  /** Waits until FindCoordinator names a running broker, and returns it. */
  async node(): Promise<number> {
    return await this.brokers.waitFor(
      this.awaited(`a coordinator of ${this.key}`),
      async () => await this.find(),
    );
  }

  /**
   * Sends one request to the coordinator. Returns `undefined` without a coordinator or response, and for a
   * retriable error.
   */
  async tryAsk<Name extends Api>(request: Request<Name>): Promise<ResponseOf<Name> | undefined> {
    const node = await this.find();
    const response = node === undefined ? undefined : await this.brokers.ask(node, ...request);
    return response && !coordinatorFailoverErrors.has(errorCodeOf(request[0], response))
      ? response
      : undefined;
  }

  /** Repeats the request until it succeeds or gets an error that is not retriable. */
  async ask<Name extends Api>(request: Request<Name>): Promise<ResponseOf<Name>> {
    const awaited = this.awaited(`a coordinator that answers ${request[0]}`);
    return await this.brokers.waitFor(awaited, async () => await this.tryAsk(request));
  }

  /** Waits until the replicas of the coordinator's internal topic are in sync, if that topic exists. */
  async untilReplicated(): Promise<void> {
    const { brokers } = this;
    const { topic } = kinds[this.#kind];
    const { partitions } = await brokers.waitForIsr(
      viewInSync(brokers, topic),
      async () => await readTopicView(brokers, topic),
      (view) => view.partitions.length === 0 || isInSync(view),
      (view) => view.partitions.length === 0 || hasAllLeaders(view),
    );
    if (partitions.every(survivesOneLoss)) brokers.replicatedTopics.add(topic);
  }

  /** Waits for a coordinator after the loss of the last one. */
  async successor(): Promise<number> {
    const awaited = this.awaited(`a new coordinator of ${this.key}`);
    return (await this.trySuccessor()) ?? endAfterTimeout(awaited, 'in FindCoordinator');
  }

  /**
   * Waits for a new coordinator after a failover, for a case that checks the result. It also waits with one
   * replica, which is enough on shared storage.
   */
  async trySuccessor(): Promise<number | undefined> {
    const node = await this.brokers.afterFailover(async () => await this.find());
    if (node !== undefined) return node;
    const cause = await this.#lackOfReplicas();
    if (cause === undefined) return undefined;
    return endAfterTimeout(
      promised('GUA-029', 'a new group coordinator'),
      `in FindCoordinator: ${cause}, so groups do not survive the loss of this broker`,
    );
  }

  /** Waits for a successor, and then until it serves this read. */
  async tryAtSuccessor<Value>(read: () => Promise<Value | undefined>): Promise<Value | undefined> {
    if ((await this.trySuccessor()) === undefined) return undefined;
    const value = await this.brokers.afterFailover(read);
    // One replica of two can lead, but not write.
    if (value === undefined) await this.#lackOfReplicas();
    return value;
  }

  /**
   * Returns a text if the coordinator's internal topic has fewer than three replicas. It ends the case as
   * untestable if no failover is promised then: for transactions, or if the operator has chosen that number.
   */
  async #lackOfReplicas(): Promise<string | undefined> {
    const { topic, setting } = kinds[this.#kind];
    const view = await readTopicView(this.brokers, topic);
    if (!view?.partitions.some(({ replicas }) => replicas.length < 3)) return undefined;
    const cause = `${topic} has fewer than three replicas`;
    if (this.#kind !== 'group' || (await this.#isSetToFewReplicas()))
      untestable('declined', `${cause}; set ${setting} to 3`);
    return cause;
  }

  /** Whether DescribeConfigs shows that the operator has chosen fewer than three replicas. */
  async #isSetToFewReplicas(): Promise<boolean> {
    const { client, running } = this.brokers;
    if (!client.versions('DescribeConfigs')) return false;
    const { setting } = kinds[this.#kind];
    const resources = [{ resourceType: BROKER, resourceName: `${running[0]}`, configurationKeys: [setting] }];
    const version = client.version('DescribeConfigs');
    const response = await this.brokers.ask(running[0]!, 'DescribeConfigs', version, { resources });
    return Number(response?.results[0]?.configs.find(({ name }) => name === setting)?.value ?? 3) < 3;
  }

  /** The name under which `Brokers` notes who holds this role. */
  get #role(): string {
    return `${this.#kind} coordinator of ${this.key}`;
  }
}
