/**
 * Sends each request of a case to the broker that serves it (destinations.ts), so that a case holds on any number of brokers.
 *
 * Shape   a request about partitions without a leader goes to the first running broker.
 * Errors  the case is untestable if one request names partitions that the subject has placed on different brokers by its own choice.
 */
import type { Tree } from '../wire/tree.ts';
import type { Reply } from './client.ts';
import type { Connections } from './connections.ts';
import { Coordinators, type Exchange } from './coordinators.ts';
import { destinationOf, hasError, type NamedPartition } from './destinations.ts';
import { untestable } from './endings.ts';
import { runningLeadersOf } from './leaders.ts';
import { versionUpTo } from './ranges.ts';
import type { Session } from './session.ts';

/** NOT_LEADER_OR_FOLLOWER. */
const notLeader: ReadonlySet<unknown> = new Set([6]);

export class Router {
  readonly coordinators: Coordinators;
  /** The ids of topics by name, as far as the case has learnt them. */
  readonly topicIds = new Map<string, string>();
  /** The topics whose replicas the case has chosen. */
  readonly placedByCase = new Set<string>();
  readonly #session: Session;
  readonly #connections: Connections;

  constructor(session: Session, connections: Connections) {
    this.#session = session;
    this.#connections = connections;
    this.coordinators = new Coordinators(session, connections);
  }

  async route(api: string, body: Tree, exchange: Exchange): Promise<Reply> {
    const destination = destinationOf(api, body);
    switch (destination.kind) {
      case 'any':
        return await exchange(undefined, body);
      case 'controller':
        return await exchange(await this.administrator(), body);
      case 'leader':
        return await this.#toLeader(destination.partitions, body, exchange);
      case 'coordinator':
        return await this.coordinators.toCoordinator(destination.keyType, destination.key, body, exchange);
      case 'coordinators':
        return await this.coordinators.toCoordinators(destination, body, exchange);
      case 'all':
        return await this.coordinators.toAll(destination.answered, body, exchange);
    }
  }

  /** The only node that serves requests about topics: the controller in ZooKeeper mode. Otherwise all of them do. */
  async administrator(): Promise<number | undefined> {
    const { zookeeper, nodes, common } = this.#session;
    const range = common('Metadata');
    if (zookeeper === undefined || nodes.length === 1 || !range) return undefined;
    const connection = await this.#connections.shared();
    const { controllerId } = await connection.request('Metadata', versionUpTo(range, 9), { topics: [] });
    return nodes.find(({ id }) => id === controllerId)?.id;
  }

  /** The running broker that leads those of the partitions that have a leader; `undefined` on one broker. */
  async leaderOf(partitions: readonly NamedPartition[]): Promise<number | undefined> {
    if (this.#session.nodes.length === 1 || partitions.length === 0) return undefined;
    const names = new Map([...this.topicIds].map(([name, id]) => [id, name]));
    const named = partitions.map((each) =>
      each.isId && names.has(each.topic) ? { ...each, isId: false, topic: names.get(each.topic)! } : each,
    );
    const found = await runningLeadersOf(this.#session, await this.#connections.shared(), named);
    const [first, ...others] = new Set(found.filter((leader) => leader !== undefined));
    if (others.length === 0 || named.some(({ topic }) => this.placedByCase.has(topic))) return first;
    return untestable('declined', 'the case needs partitions with one leader; the subject has spread them');
  }

  /** Sends the request a second time if the leader has changed between Metadata and the request. */
  async #toLeader(partitions: readonly NamedPartition[], body: Tree, exchange: Exchange): Promise<Reply> {
    const leader = await this.leaderOf(partitions);
    const reply = await exchange(leader, body);
    // With several partitions, some of a Produce may have been stored.
    if (reply.kind !== 'answer' || partitions.length > 1 || !hasError(reply.body, notLeader)) return reply;
    const next = await this.leaderOf(partitions);
    return next === undefined || next === leader || this.placedByCase.has(partitions[0]!.topic)
      ? reply
      : await exchange(next, body);
  }
}
