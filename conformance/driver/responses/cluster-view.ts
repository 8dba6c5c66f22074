/**
 * Checks the responses to Metadata and FindCoordinator in every case, because a client that gets a wrong
 * leader or coordinator fails later for no visible reason. Each response must be consistent in itself, and
 * agree with what CreateTopics and Metadata have returned. A call `wrong(rule, field, expected)` reports a
 * field of a response with the requirement that it violates. A finding with `needsFailure` could also be a
 * race, and counts only if the case fails afterwards.
 */
import { sameValue, type Tree, type Value } from '../../wire/tree.ts';
import { show } from '../checks/values.ts';
import { asList } from '../client/destinations.ts';
import { zeroTopicId } from '../topics/topics.ts';
import {
  detail,
  type Exchange,
  type Report,
  reporterOf,
  type SentRequest,
  type WrongResponse,
} from './wrong-response.ts';

/** The key of the check that finds the zero id for a topic that exists. */
export const noTopicId = 'no-topic-id';

const stall = { consequence: 'stall', reach: 'state' } as const;

const stallIfCaseFails = { ...stall, needsFailure: true } as const;

export class ClusterView {
  /** The subject has returned the zero id for a topic that exists. */
  lacksTopicIds = false;
  readonly #report: Report;
  readonly #names = new Map<Value | undefined, string>();
  readonly #created = new Map<Value | undefined, Tree>();
  #brokers: readonly Tree[] = [];
  #zeroId: WrongResponse | undefined;
  #coordinator: readonly [Exchange, Tree] | undefined;

  /**
   * By partition, a finding about the leader epoch in the last Metadata. It is reported only if the leader
   * later refuses that epoch.
   */
  readonly #epochs = new Map<string, WrongResponse>();
  readonly #nodes: readonly Value[];

  constructor(report: Report, nodes: readonly number[]) {
    this.#nodes = nodes;
    this.#report = report;
  }

  /** Returns the name of a row's topic, which it looks up if the row has only an id. */
  nameOf({ name, topic, topicId }: Tree): string | undefined {
    return (name ?? topic ?? this.#names.get(topicId)) as string | undefined;
  }

  /** Reports an earlier zero topic id as misleading if this request names a topic by it. */
  sent({ api, body }: SentRequest): void {
    const isById = ({ name, topicId }: Tree): boolean =>
      topicId === zeroTopicId && (!name || api === 'Metadata');
    if (this.#zeroId && asList(body.topics).some(isById)) this.#report({ ...this.#zeroId, reach: 'data' });
  }

  /**
   * Checks a response to Metadata or FindCoordinator, and remembers the topics of CreateTopics. `isSteady`
   * means that the case has changed neither the brokers nor the replicas, and has deleted no topic.
   */
  check(exchange: Exchange, isSteady: boolean): void {
    const { api, body, response } = exchange;
    if (api === 'Metadata' && !response.errorCode) this.#checkMetadata(exchange, isSteady);
    if (api === 'FindCoordinator')
      for (const row of response.coordinators ? asList(response.coordinators) : [response])
        if (row.errorCode === 0) this.#checkCoordinator(exchange, row, isSteady);
        else this.#checkNoCoordinator(exchange, row);
    if (api !== 'CreateTopics' || body.validateOnly) return;
    for (const topic of asList(response.topics).filter(({ errorCode }) => errorCode === 0)) {
      this.#created.set(topic.name, topic);
      this.#noteId(exchange, topic);
    }
  }

  /**
   * Reports the leader epoch of the last Metadata as wrong if the same node has now refused it. A leader may
   * learn its epoch later than another broker, so only its own Metadata counts.
   */
  epochRefused({ api, sent }: Exchange, partition: string, epoch: Value | undefined, error: string): void {
    const wrong = this.#epochs.get(partition);
    if (wrong && wrong.actual === epoch && wrong.exchange.sent.node === sent.node)
      this.#report({ ...wrong, expected: `an epoch that ${api} does not refuse with ${error}` });
  }

  /**
   * Remembers the name for a topic's id, or reports the zero id. A zero id in Metadata sets `lacksTopicIds`.
   */
  #noteId(exchange: Exchange, topic: Tree): void {
    const { name, topicId } = topic;
    if (topicId !== zeroTopicId) return void (topicId && this.#names.set(topicId, String(name)));
    this.lacksTopicIds ||= exchange.api === 'Metadata';

    this.#zeroId = {
      exchange,
      rule: 'TOP-020',
      field: 'topicId',
      actual: topicId,
      expected: 'an id other than zero',
      key: noTopicId,
      // ZooKeeper mode has no ids below inter.broker.protocol.version 2.8.
      ...stallIfCaseFails,
      consequence: 'state',
      reach: 'value',
    };
    this.#report(this.#zeroId);
  }

  /**
   * Checks the brokers, topics, cluster id and controller id of a Metadata response, and remembers the
   * brokers.
   */
  #checkMetadata(exchange: Exchange, isSteady: boolean): void {
    const { response } = exchange;
    const wrong = reporterOf(this.#report, exchange, response, stall);
    const brokers = asList(response.brokers);
    const ids = brokers.map(({ nodeId }) => nodeId);
    this.#brokers = brokers;
    if (this.#coordinator && isSteady) this.#compareCoordinator(...this.#coordinator);
    // A broker that is still fenced lists none.
    if (brokers.length === 0 && isSteady) wrong('META-017', 'brokers', 'a broker', { needsFailure: true });
    for (const broker of brokers) this.#checkAddress(exchange, broker, 'META-017');

    for (const topic of asList(response.topics).filter(({ errorCode }) => errorCode === 0)) {
      this.#noteId(exchange, topic);
      // A list of all topics also has those of other cases, which may have been created by invalid requests.
      const isOwn = asList(exchange.body.topics).length > 0 || this.#created.has(topic.name);
      if (isSteady && isOwn) this.#checkTopic(exchange, topic, ids);
    }

    if (response.clusterId === '') wrong('META-014', 'clusterId', 'an id', { ...detail, needsFailure: true });
    const { controllerId = -1 } = response;
    if (controllerId !== -1 && !ids.includes(controllerId))
      wrong('META-013', 'controllerId', `-1 or one of ${show(ids)}`, { reach: 'value', needsFailure: true });
  }

  /** Checks a topic's id, partition numbers and replicas in Metadata, and remembers its leader epochs. */
  #checkTopic(exchange: Exchange, topic: Tree, brokers: readonly (Value | undefined)[]): void {
    const partitions = asList(topic.partitions);
    const wrongInTopic = reporterOf(this.#report, exchange, topic, stall);
    const created = this.#created.get(topic.name);
    if (partitions.length === 0)
      wrongInTopic('META-017.3', 'partitions', 'a partition', { needsFailure: true });
    const ids = [topic.topicId, created?.topicId];
    if (ids.every((id) => id && id !== zeroTopicId) && !sameValue(ids[0]!, ids[1]!))
      wrongInTopic('TOP-020', 'topicId', `${show(ids[1])}, as in CreateTopics`);

    const seen = new Set<Value | undefined>();
    for (const row of partitions) {
      const wrong = reporterOf(this.#report, exchange, row, stall);
      const index = Number(row.partitionIndex);
      if (index < 0 || index >= partitions.length || seen.has(index))
        wrong('META-017.3', 'partitionIndex', 'the numbers from 0, each once', { needsFailure: true });
      seen.add(index);
      if (row.errorCode !== 0) continue;
      this.#checkReplicas(exchange, row, brokers);

      const epoch = { exchange, field: 'leaderEpoch', actual: row.leaderEpoch, expected: '' };
      this.#epochs.set(`${topic.name}-${index}`, {
        ...epoch,
        rule: 'META-008.1',
        ...stall,
        needsFailure: true,
      });
    }
  }

  /**
   * Checks that a partition's leader is a listed broker and in the ISR, and that the ISR has only replicas.
   */
  #checkReplicas(exchange: Exchange, row: Tree, brokers: readonly (Value | undefined)[]): void {
    const wrong = reporterOf(this.#report, exchange, row, stall);
    const { leaderId } = row;
    const replicas = row.replicaNodes as Value[];
    const isr = row.isrNodes as Value[];
    const race = { needsFailure: true };
    if (leaderId === -1) wrong('META-017.1', 'leaderId', 'a leader, or an error for the partition', race);
    else if (!brokers.includes(leaderId) && replicas.includes(leaderId!) && brokers.length > 0)
      wrong('META-017.1', 'nodeId', `a broker with the id of the leader, ${leaderId}`, {
        ...race,
        actual: brokers[0],
      });
    else if (!brokers.includes(leaderId)) wrong('META-017.1', 'leaderId', `one of ${show(brokers)}`, race);
    else if (!isr.every((id) => replicas.includes(id)))
      wrong('META-017.2', 'replicaNodes', `a list with the in-sync replicas ${show(isr)}`, race);
    else if (!isr.includes(leaderId!))
      wrong('TOP-007', 'isrNodes', `a list with the leader ${leaderId}`, race);
  }

  /**
   * Checks that FindCoordinator names a valid address and, in a steady cluster, a broker as Metadata lists
   * it.
   */
  #checkCoordinator(exchange: Exchange, row: Tree, isSteady: boolean): void {
    this.#checkAddress(exchange, row, 'TOP-026.1');
    if (!isSteady) return;
    this.#coordinator = [exchange, row];
    const known = new Set([...this.#nodes, ...this.#brokers.map(({ nodeId }) => nodeId)]);
    if (!known.has(row.nodeId))
      reporterOf(
        this.#report,
        exchange,
        row,
        stallIfCaseFails,
      )('TOP-026.1', 'nodeId', `one of ${show([...known])}`);
    this.#compareCoordinator(exchange, row);
  }

  /** Reports a coordinator whose host or port differs from that in the last Metadata. */
  #compareCoordinator(exchange: Exchange, row: Tree): void {
    const wrong = reporterOf(this.#report, exchange, row, { ...stallIfCaseFails, reach: 'value' });
    const listed = this.#brokers.find(
      ({ nodeId, host, port }) => nodeId === row.nodeId && host && Number(port) > 0,
    );
    for (const field of ['host', 'port'].filter((name) => listed && listed[name] !== row[name]))
      wrong('TOP-026.1', field, `${show(listed![field])}, as in Metadata`);
  }

  /** Checks that a FindCoordinator result with an error has the node −1, an empty host and the port −1. */
  #checkNoCoordinator(exchange: Exchange, row: Tree): void {
    const wrong = reporterOf(this.#report, exchange, row, detail);
    for (const [field, value] of Object.entries({ nodeId: -1, host: '', port: -1 }))
      if (row[field] !== value) wrong('WIRE-021', field, `${show(value)} with an error`);
  }

  /**
   * Reports a negative node id, an empty host or a port below 1. The runner connects by id, so a wrong
   * address misleads no case.
   */
  #checkAddress(exchange: Exchange, row: Tree, rule: 'META-017' | 'TOP-026.1'): void {
    const wrong = reporterOf(this.#report, exchange, row, { ...detail, consequence: 'stall' });
    if (Number(row.nodeId) < 0) wrong(rule, 'nodeId', 'the id of a broker', { reach: 'state' });
    if (row.host === '') wrong(rule, 'host', 'a host');
    if (Number(row.port) <= 0) wrong(rule, 'port', 'a port');
  }
}
