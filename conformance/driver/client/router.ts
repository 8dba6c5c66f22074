/**
 * Sends each request of a case to the broker that serves it (destinations.ts), so that a case holds on any
 * number of brokers.
 *
 * Shape   a request about partitions without a leader goes to the first running broker. The leader of a
 *         partition is kept until it refuses a request, or a node is stopped or started. A case that has
 *         chosen the replicas may move the leader, so its leaders are kept only while it has changed nothing.
 * Errors  the case is untestable if one request, fetch session or connection needs partitions that the
 *         subject has put on different brokers by its own choice.
 */

import {
  NOT_CONTROLLER,
  NOT_COORDINATOR,
  NOT_LEADER_OR_FOLLOWER,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { Tree } from '../../wire/tree.ts';
import { untestable } from '../endings.ts';
import { firstErrorOf } from '../responses/wrong-response.ts';
import { versionUpTo } from '../subject/ranges.ts';
import { runningNodes, type Session } from '../subject/session.ts';
import { type DescribedTopic, runningLeadersOf } from '../topics/leaders.ts';
import type { Reply } from './client.ts';
import type { Connections } from './connections.ts';
import { Coordinators, type Exchange } from './coordinators.ts';
import { destinationOf, hasError, type NamedPartition } from './destinations.ts';
import { KeptLeaders, keyOfPartition } from './kept-leaders.ts';

const notLeader: ReadonlySet<unknown> = new Set([NOT_LEADER_OR_FOLLOWER]);
const notController: ReadonlySet<unknown> = new Set([NOT_CONTROLLER]);
const spreadReason =
  'the case needs partitions with one leader, and the subject has put them on several brokers';

const usesFetchSession = ({ sessionId = 0, sessionEpoch = -1 }: Tree): boolean =>
  sessionId !== 0 || sessionEpoch !== -1;

export class Router {
  readonly coordinators: Coordinators;
  /** The ids of topics by name, as far as the case has learnt them. */
  readonly topicIds = new Map<string, string>();
  /** The topics whose replicas the case has chosen. */
  readonly placedByCase = new Set<string>();
  readonly #session: Session;
  readonly #connections: Connections;
  /** The leaders of the other topics when they were created, by partition. */
  readonly #firstLeaders = new Map<string, readonly (number | undefined)[]>();
  readonly #keptLeaders = new KeptLeaders();
  /** By partition, its first leader, or the node that has served the last request about it alone. */
  readonly #serving = new Map<string, number | undefined>();
  readonly #isSteady: () => boolean;
  readonly #topicsInSessions = new Set<string>();
  #nodeOfSessions: number | undefined;
  #wasRefused = false;

  /** `isSteady` says whether the case has done nothing that can move a leader. */
  constructor(session: Session, connections: Connections, isSteady: () => boolean) {
    this.#isSteady = isSteady;
    this.#session = session;
    this.#connections = connections;
    this.coordinators = new Coordinators(session, connections);
  }

  /** Sends the request through `exchange` to the broker or brokers that serve it, and returns the reply. */
  async route(api: string, body: Tree, exchange: Exchange): Promise<Reply> {
    const destination = destinationOf(api, body);
    switch (destination.kind) {
      case 'any':
        return await (api === 'InitProducerId' ? this.#toIssuer(body, exchange) : exchange(undefined, body));
      case 'controller':
        return await this.#toController(body, exchange);
      case 'leader':
        return usesFetchSession(body)
          ? await exchange(await this.#sessionNode(destination.partitions), body)
          : await this.#toLeader(destination.partitions, body, exchange);
      case 'coordinator':
        return await this.coordinators.toCoordinator(destination.keyType, destination.key, body, exchange);
      case 'coordinators':
        return await this.coordinators.toCoordinators(destination, body, exchange);
      case 'all':
        return await this.coordinators.toAll(destination.answered, body, exchange);
    }
  }

  /**
   * Sends the InitProducerId of an idempotent producer to one running broker after the other while they
   * return NOT_COORDINATOR. Every broker must serve it (GUA-098), but one that does not should fail only the
   * case about that rule.
   */
  async #toIssuer(body: Tree, exchange: Exchange): Promise<Reply> {
    let reply = await exchange(undefined, body);
    for (const { id } of runningNodes(this.#session).slice(1))
      if (reply.kind === 'answer' && reply.body.errorCode === NOT_COORDINATOR)
        reply = await exchange(id, body);
    return reply;
  }

  /**
   * The only node that serves requests about topics: the controller in ZooKeeper mode, or after another
   * broker has refused such a request. Otherwise all of them do, and the controller that Metadata names may
   * be any broker.
   */
  async administrator(): Promise<number | undefined> {
    const { zookeeper, nodes, common } = this.#session;
    const range = common('Metadata');
    if ((zookeeper === undefined && !this.#wasRefused) || nodes.length === 1 || !range) return undefined;
    const connection = await this.#connections.shared();
    const { controllerId } = await connection.call('Metadata', versionUpTo(range, 9), { topics: [] });
    return nodes.find(({ id }) => id === controllerId)?.id;
  }

  /**
   * The running broker that leads those of the partitions that have a leader; `undefined` on one broker. With
   * several leaders the case is untestable, unless it has placed one of the topics itself: it then gets the
   * first leader.
   */
  async leaderOf(partitions: readonly NamedPartition[]): Promise<number | undefined> {
    if (this.#session.nodes.length === 1 || partitions.length === 0) return undefined;
    const named = this.#withTopicNames(partitions);
    const found = await this.#leadersOf(named);
    const [first, ...others] = new Set(found.filter((leader) => leader !== undefined));
    if (others.length === 0 || named.some(({ topic }) => this.placedByCase.has(topic))) return first;
    return untestable('declined', spreadReason);
  }

  /**
   * Forgets the leaders, the coordinators and the node of fetch sessions, because a node was stopped or
   * started.
   */
  forget(): void {
    this.coordinators.forget();
    this.#keptLeaders.forget();
    this.#serving.clear();
    this.#nodeOfSessions = undefined;
  }

  /**
   * Sends the next request about each partition of a new topic to the leader that Metadata has just named.
   */
  noteDescribed(topic: string, partitions: DescribedTopic['partitions']): void {
    for (const { partitionIndex: partition, leaderId } of partitions) {
      const leader = runningNodes(this.#session).find(({ id }) => id === leaderId)?.id;
      this.#serving.set(keyOfPartition({ topic, partition, isId: false }), leader);
    }
  }

  /**
   * Remembers where the subject has put a topic whose replicas the case did not choose. The case is
   * untestable if a leader is not the first broker despite `mustBeOnFirst`, or not the broker of the topic's
   * fetch session.
   */
  async noteCreated(topic: string, partitions: number, mustBeOnFirst: boolean): Promise<void> {
    const named = Array.from({ length: partitions }, (_, partition) => ({ topic, partition, isId: false }));
    // On shared storage several nodes can lead a partition. A further topic then prefers the leader of the
    // first.
    const wanted = this.#firstLeaders.size > 0 ? this.usualNode : undefined;
    const served = named.map((each) => this.#serving.get(keyOfPartition(each)));
    // The wait for the topic has just shown who serves it, unless the subject lacks ListOffsets.
    const isKnown =
      this.#session.common('ListOffsets') !== undefined &&
      served.every((node) => node !== undefined && node === (wanted ?? served[0]));
    this.#keptLeaders.keep(named, isKnown ? served : [wanted]);
    const leaders = isKnown ? served : await this.#leadersOf(named);
    for (const [at, each] of named.entries()) this.#serving.set(keyOfPartition(each), leaders[at]);
    this.#firstLeaders.set(topic, leaders);
    if (mustBeOnFirst && leaders.some((leader) => leader !== this.#connections.firstRunning))
      untestable(
        'declined',
        'the case reads the files of the first broker, and the subject has put its topic on another',
      );
    if (this.#topicsInSessions.has(topic) && leaders.some((leader) => leader !== this.#nodeOfSessions))
      untestable('declined', spreadReason);
  }

  /**
   * The broker of connections for which the case names none: the leader of its first topic, or else the first
   * that runs.
   */
  get usualNode(): number {
    const [[leader] = []] = this.#firstLeaders.values();
    return runningNodes(this.#session).find(({ id }) => id === leader)?.id ?? this.#connections.firstRunning;
  }

  /**
   * Ends the case if the request names partitions that the subject has put on another broker than this one.
   */
  requireOn(node: number, api: string, body: Tree): void {
    const destination = destinationOf(api, body);
    if (destination.kind !== 'leader' || api === 'DescribeConfigs') return;
    for (const { topic, partition } of this.#withTopicNames(destination.partitions))
      if ((this.#firstLeaders.get(topic)?.[partition] ?? node) !== node) untestable('declined', spreadReason);
  }

  /**
   * Chooses the broker for a Fetch in a session, and ends the case if another one leads its partitions. A
   * session exists on one broker, and most of its requests name no partition.
   */
  async #sessionNode(partitions: readonly NamedPartition[]): Promise<number> {
    const leader = await this.leaderOf(partitions);
    const named = this.#withTopicNames(partitions);
    if (named.some(({ topic }) => this.placedByCase.has(topic))) this.#nodeOfSessions = leader;
    const node = this.#nodeOfSessions ?? this.usualNode;
    this.#nodeOfSessions = node;
    for (const { topic } of named) this.#topicsInSessions.add(topic);
    return (leader ?? node) === node ? node : untestable('declined', spreadReason);
  }

  /**
   * Looks up the running leader of each partition, and prefers the leaders that Metadata has named before.
   */
  async #leadersOf(named: readonly NamedPartition[]): Promise<readonly (number | undefined)[]> {
    const read = async (): Promise<(number | undefined)[]> =>
      await runningLeadersOf(this.#session, await this.#connections.shared(), named);
    // A case that has chosen the replicas moves their leader on purpose.
    const isPlacedByCase = named.some(({ topic }) => this.placedByCase.has(topic));
    return await (isPlacedByCase ? read() : this.#keptLeaders.find(named, read));
  }

  /** Replaces the known topic ids with the names of their topics. */
  #withTopicNames(partitions: readonly NamedPartition[]): NamedPartition[] {
    if (!partitions.some(({ isId }) => isId)) return [...partitions];
    const names = new Map([...this.topicIds].map(([name, id]) => [id, name]));
    return partitions.map((each) =>
      each.isId && names.has(each.topic) ? { ...each, isId: false, topic: names.get(each.topic)! } : each,
    );
  }

  /**
   * Sends an administrative request, and after NOT_CONTROLLER once more to the controller that Metadata
   * names.
   */
  async #toController(body: Tree, exchange: Exchange): Promise<Reply> {
    const node = await this.administrator();
    const reply = await exchange(node, body);
    if (reply.kind !== 'answer' || !hasError(reply.body, notController)) return reply;
    this.#wasRefused = true;
    const next = await this.administrator();
    const isOther = next !== undefined && next !== node && !this.#session.isStopped?.(next);
    return isOther ? await exchange(next, body) : reply;
  }

  /**
   * Sends the request to the leader, and a second time if the leader of its only partition has just changed.
   * It repeats nothing where the case may have moved the leader of a topic that it has placed itself.
   */
  async #toLeader(partitions: readonly NamedPartition[], body: Tree, exchange: Exchange): Promise<Reply> {
    // With several partitions, some of a Produce may have been stored, so it cannot be repeated.
    const [only] = partitions.length === 1 ? this.#withTopicNames(partitions) : [];
    if (!only) return await exchange(await this.leaderOf(partitions), body);

    const key = keyOfPartition(only);
    const isPlacedBySubject = this.#firstLeaders.has(only.topic) && !this.placedByCase.has(only.topic);
    const mayKeep = this.#isSteady() || isPlacedBySubject;
    const kept = mayKeep ? this.#serving.get(key) : undefined;
    const leader = kept ?? (await this.leaderOf(partitions));
    const reply = await exchange(leader, body);
    const isServed = reply.kind === 'answer' && !firstErrorOf(reply.body);
    this.#serving.set(key, isServed ? leader : undefined);
    if (isServed || reply.kind !== 'answer' || !hasError(reply.body, notLeader)) return reply;

    const next = await this.leaderOf(partitions);
    const mayRepeat = kept !== undefined || !this.placedByCase.has(only.topic);
    return next !== undefined && next !== leader && mayRepeat ? await exchange(next, body) : reply;
  }
}
