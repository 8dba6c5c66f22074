/**
 * The coordinator of a group or of a transactional id, which a client looks for again after each error.
 *
 * Errors  a cluster that keeps the state of its coordinators on one broker has promised no failover: the case is untestable.
 */

import type { CaseContext } from '../../case.ts';
import { untestable } from '../../driver/endings.ts';
import { coordinatorFailoverErrors } from '../../driver/retriable-errors.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Brokers } from './brokers.ts';
import { isInSync, viewOf } from './durable-topics.ts';
import type { Request } from './partition-requests.ts';

const kinds = {
  group: { keyType: 0, topic: '__consumer_offsets', setting: 'offsets.topic.replication.factor' },
  transaction: {
    keyType: 1,
    topic: '__transaction_state',
    setting: 'transaction.state.log.replication.factor',
  },
} as const;
type Kind = keyof typeof kinds;

/** The errors after which a client looks for the coordinator again. */
export const elsewhere = [
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
] as const;

/** With three brokers, all of so many keys have other coordinators only if a broker coordinates nothing. */
const mostKeys = 40;

export type ErrorOf = (answer: Tree) => unknown;

export class Coordinator {
  readonly brokers: Brokers;
  readonly key: string;
  readonly #kind: (typeof kinds)[Kind];

  constructor(brokers: Brokers, kind: Kind, key: string) {
    this.brokers = brokers;
    this.key = key;
    this.#kind = kinds[kind];
  }

  /** The coordinator of a new key: on this broker, if it coordinates any. */
  static async on(
    node: number,
    brokers: Brokers,
    kind: Kind,
    topicName: CaseContext['topicName'],
    name: string,
  ): Promise<Coordinator> {
    for (let attempt = 1; ; attempt++) {
      const coordinator = new Coordinator(brokers, kind, `${topicName()}-${name}-${attempt}`);
      if ((await coordinator.node()) === node || attempt === mostKeys) return coordinator;
    }
  }

  /** The broker that FindCoordinator names, if it runs. */
  async find(): Promise<number | undefined> {
    const version = this.brokers.client.version('FindCoordinator', 3);
    const body = { key: this.key, ...(version >= 1 ? { keyType: this.#kind.keyType } : {}) };
    const answer = await this.brokers.askAny('FindCoordinator', version, body);
    return this.brokers.running.find((node) => answer?.errorCode === 0 && node === answer.nodeId);
  }

  /** Waits until there is one. */
  async node(): Promise<number> {
    return await this.brokers.needed(`a coordinator of ${this.key}`, async () => await this.find());
  }

  /** One request; `undefined` also for an error that passes. */
  async tryAsk(request: Request, errorOf: ErrorOf = ({ errorCode }) => errorCode): Promise<Tree | undefined> {
    const node = await this.find();
    const answer = node === undefined ? undefined : await this.brokers.ask(node, ...request);
    return answer && !coordinatorFailoverErrors.has(errorOf(answer)) ? answer : undefined;
  }

  /** Repeats the request until it succeeds or gets an error that does not pass. */
  async ask(request: Request, errorOf?: ErrorOf): Promise<Tree> {
    const what = `a coordinator that answers ${request[0]}`;
    return await this.brokers.needed(what, async () => await this.tryAsk(request, errorOf));
  }

  /** Where the state is in a topic of Kafka's name, waits until its replicas are in sync. */
  async untilReplicated(): Promise<void> {
    await this.brokers.needed(`all replicas of ${this.#kind.topic} in sync`, async () => {
      const view = await viewOf(this.brokers, this.#kind.topic);
      return view && (view.partitions.length === 0 || isInSync(view)) ? view : undefined;
    });
  }

  /** Waits for a coordinator after the loss of the last one. On shared storage one replica is enough for that, so it is no reason not to wait. */
  async successor(): Promise<number | undefined> {
    const node = await this.brokers.until(async () => await this.find());
    if (node !== undefined) return node;
    const { topic, setting } = this.#kind;
    const view = await viewOf(this.brokers, topic);
    if (view?.partitions.some(({ replicas }) => replicas.length < 3))
      untestable('declined', `${topic} has fewer than three replicas; set ${setting} to 3`);
    return undefined;
  }
}
