/**
 * Implements the `client` of a case, whose methods client.ts documents. It builds the common requests, lets
 * router.ts choose the broker for each, and repeats a read that has met an election. Each attempt of a test
 * has its own instance.
 *
 * Shape   `dispose()` closes all connections.
 * Errors  see connection.ts; a missing API ends the case as inapplicable.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';
import { CaseEnded, untestable } from '../endings.ts';
import { responsesOf } from '../responses/response-checks.ts';
import type { Sent } from '../security/refusals.ts';
import type { Restrictions } from '../security/restrictions.ts';
import type { ListenerChoice } from '../subject/operations.ts';
import { perform } from '../subject/perform.ts';
import { type VersionRange, versionUpTo, withoutTopicIds } from '../subject/ranges.ts';
import { goneEnding, probe, probeAll, runningNodes, type Session } from '../subject/session.ts';
import { thresholds } from '../thresholds.ts';
import { CaseTopics, intervalMs, whenLed } from '../topics/case-topics.ts';
import { isFailoverOverdue } from '../topics/leaders.ts';
import { Preconditions } from '../topics/preconditions.ts';
import { hasZeroTopicId, topicIdOf } from '../topics/topics.ts';
import { CaseWaits, clockOf, endAfterTimeout, preparation, promised } from '../waits.ts';
import type {
  Answered,
  Client,
  Connection,
  CreatedTopic,
  FetchResult,
  Listener,
  ProduceOptions,
  ProduceResult,
  Reply,
  RequestOptions,
  TopicOptions,
} from './client.ts';
import { WireConnection } from './connection.ts';
import { Connections } from './connections.ts';
import {
  fetchBody,
  listOffsetsBody,
  produceBody,
  readFetch,
  readListOffset,
  readProduce,
} from './data-requests.ts';
import { asList, hasError, type KeyType } from './destinations.ts';
import { agreedEnd, readToEnd } from './end-of-log.ts';
import { CaseListener } from './listener.ts';
import {
  electionErrors,
  leaderErrors,
  type RetriableErrors,
  startingCoordinatorErrors,
} from './retriable-errors.ts';
import { Router } from './router.ts';
import type { RecentExchanges, Transcript } from './transcript.ts';
import { highestVersion, typedCall } from './typed-calls.ts';

type FetchOptions = NonNullable<Parameters<Client['fetch']>[3]>;
type ListOffsetOptions = NonNullable<Parameters<Client['listOffset']>[3]>;
type OffsetAnswer = Awaited<ReturnType<Client['listOffset']>>;

const shortWaitMs = 100;
/** All reads of one case share this limit, so that an error that lasts costs it only five seconds. */
const mostRepeatedReads = 50;

export class KafkaClient implements Client {
  readonly #session: Session;
  readonly #transcript: Transcript;
  readonly #connections: Connections;
  readonly #router: Router;
  readonly #listeners: Listener[] = [];
  readonly #accountClients: KafkaClient[] = [];
  readonly #topics: CaseTopics;
  #repeatedReads = 0;
  /** Set for a case that looks for its partitions in the files of the first broker. */
  readsFiles = false;
  preconditions: Preconditions;
  readonly waits: CaseWaits;
  readonly call = typedCall(this.request.bind(this), (api) => this.version(api));
  readonly waitFor: Client['waitFor'] = (...args) => this.waits.waitFor(...args);
  readonly waitOrReport: Client['waitOrReport'] = (...args) => this.waits.waitOrReport(...args);
  readonly eventually: Client['eventually'] = (...args) => this.waits.eventually(...args);
  readonly within: Client['within'] = (...args) => this.waits.within(...args);

  constructor(session: Session, transcript: Transcript, other?: { client: KafkaClient; account: string }) {
    this.#session = session;
    this.#transcript = transcript;
    this.preconditions = other?.client.preconditions ?? new Preconditions(session.learnt);
    this.#connections = new Connections(
      session,
      transcript,
      other && { account: other.account },
      other?.client.restrictions,
    );
    this.#connections.beforeEachSend = (request) => this.#requireTopicIds(request);
    const isSteady = (): boolean => responsesOf(transcript)?.isSteady ?? false;
    this.#router = other ? other.client.#router : new Router(session, this.#connections, isSteady);
    this.#topics = new CaseTopics(this, session, this.#connections, this.#router);
    this.waits = other?.client.waits ?? new CaseWaits(clockOf(session.subject, session.deadlines));
  }

  get restrictions(): Restrictions {
    return this.#connections.restrictions;
  }

  get writesText(): boolean {
    return this.#session.writesText ?? false;
  }

  get replicationFactor(): number {
    return this.#session.limits?.replicationFactor ?? 1;
  }

  /**
   * Creates a client whose connections are logged in as the account. It shares the router, because the
   * account may not be allowed to find leaders.
   */
  loggedInAs(account: string): KafkaClient {
    const client = new KafkaClient(this.#session, this.#transcript, { client: this, account });
    this.#accountClients.push(client);
    return client;
  }

  /** Opens a connection to a secured listener, without a SASL login. */
  async connectTo(listener: ListenerChoice, node = this.#router.usualNode): Promise<Connection> {
    return await this.#connections.open(node, { listener });
  }

  /**
   * Sends a request to the controller if only it takes such requests, as in ZooKeeper mode, or else to any
   * broker.
   */
  async requestToController(api: string, version: number, body: Tree): Promise<Tree> {
    return await (await this.#connections.shared(await this.administrator())).request(api, version, body);
  }

  async connect(node?: number): Promise<Connection> {
    if (node !== undefined) return await this.#connections.open(node);
    const { usualNode } = this.#router;
    const connection = await this.#connections.open(usualNode);
    connection.beforeSend = (api, body) => this.#router.requireOn(usualNode, api, body);
    return connection;
  }

  async leaderOf(topic: string, partition = 0): Promise<number> {
    if (this.#session.nodes.length === 1) return this.#connections.firstRunning;
    const read = async (): Promise<number | undefined> =>
      await this.#router.leaderOf([{ topic, partition, isId: false }]);
    const leader = await this.within(thresholds.recoveryMs, read, (found) => found !== undefined, {
      intervalMs,
    });
    return (
      leader ??
      (await this.#endWithoutFailover('GUA-013', `a leader of ${topic}-${partition}`, topic, partition))
    );
  }

  /** Returns the coordinator's node, or ends the case if none is found in time. */
  async coordinatorOf(keyType: KeyType, id: string): Promise<number> {
    const node = await this.#router.coordinators.find(keyType, id);
    if (node !== undefined) return node;
    return await (keyType === 'group'
      ? this.#endWithoutFailover('GUA-029', 'a group coordinator', '__consumer_offsets')
      : this.#endWithoutFailover('GUA-013', 'a transaction coordinator', '__transaction_state'));
  }

  /** The only node that serves requests about topics, if there is such a node. */
  async administrator(): Promise<number | undefined> {
    return await this.#router.administrator();
  }

  async listen(): Promise<Listener> {
    const listener = await CaseListener.open(this.#session.subject, this.#transcript);
    this.#listeners.push(listener);
    return listener;
  }

  versions(api: string): VersionRange | undefined {
    const range = this.#session.common(api);
    return this.preconditions.learnt.lacksTopicIds ? withoutTopicIds(api, range) : range;
  }

  advertised(api: string): VersionRange | undefined {
    return this.#session.advertised.get(api);
  }

  version(api: string, atMost?: number): number {
    const { advertised, release } = this.#session;
    return highestVersion({ advertised, release, common: (name) => this.versions(name) }, api, atMost);
  }

  /**
   * Sends a request to the broker that serves it, and returns the response. FindCoordinator, and Metadata for
   * the case's own topics, are repeated while a coordinator or a leader is starting.
   */
  async request(api: string, version: number, body: Tree, options?: RequestOptions): Promise<Tree> {
    const send = async (): Promise<Tree> => {
      const reply = await this.#router.route(api, body, async (node, part) => {
        return await (await this.#connections.shared(node)).exchange(api, version, part, options);
      });
      return (reply as Answered).body;
    };
    if (api === 'FindCoordinator') return await this.#readUntilSettled(send, startingCoordinatorErrors);

    // A topic that Metadata itself creates has no leader at first, and cases check that.
    const named = api === 'Metadata' ? asList(body.topics) : [];
    const describesOwnTopics = named.length > 0 && named.every(({ name }) => this.hasCreated(String(name)));
    return await (describesOwnTopics ? this.#readUntilSettled(send, electionErrors) : send());
  }

  /**
   * Sends a request to the broker that serves it, and returns the response, the closed connection or the
   * timeout. Without a response it drops the shared connection, because a late response would be taken for
   * the next one.
   */
  async tryRequest(api: string, version: number, body: Tree, options?: RequestOptions): Promise<Reply> {
    return await this.#router.route(api, body, async (node, part) => {
      const reply = await (await this.#connections.shared(node)).tryRequest(api, version, part, options);
      if (reply.kind !== 'answer') await this.#connections.drop(node);
      return reply;
    });
  }

  async createTopic(name: string, options: TopicOptions = {}): Promise<CreatedTopic> {
    if (name !== this.#session.existingTopic?.name) responsesOf(this.#transcript)?.creating(name);
    return await this.#crossChecking(async () => await this.#topics.create(name, options));
  }

  async deleteTopic(name: string): Promise<void> {
    await this.#topics.delete(name);
  }

  recentExchanges(): RecentExchanges {
    return this.#transcript.recent();
  }

  /** Whether `createTopic` has created the topic, and `deleteTopic` has not deleted it. */
  hasCreated(name: string): boolean {
    return this.#topics.has(name);
  }

  async topicId(name: string): Promise<string> {
    const { topicIds } = this.#router;
    const known =
      topicIds.get(name) ?? (await topicIdOf(this.#session, await this.#connections.shared(), name));
    topicIds.set(name, known);
    return known;
  }

  /**
   * Produces to one partition, and returns its result. With acks=0 it only sends, and returns no error and
   * the offset −1.
   */
  async produce(
    topic: string,
    partition: number,
    records: Uint8Array | null,
    options: ProduceOptions = {},
  ): Promise<ProduceResult> {
    const version = options.version ?? this.#versionWithTopicNames('Produce');
    const id = version >= 13 ? await this.topicId(topic) : '';
    const body = produceBody(version, { topic, id, partition, records, ...options });
    if (options.acks !== 0)
      return readProduce(await (options.connection ?? this).call('Produce', version, body));
    const connection = options.connection ?? (await this.#connectionToLeader(topic, partition));
    await connection.send('Produce', version, body);
    return { errorCode: 0, baseOffset: -1n, logAppendTimeMs: -1n, logStartOffset: -1n, partition: {} };
  }

  /**
   * Produces records, again while the partition has no leader. Any other error makes the case inconclusive.
   */
  async store(
    topic: string,
    partition: number,
    records: Uint8Array,
    options: ProduceOptions = {},
  ): Promise<ProduceResult> {
    return await whenLed(
      this,
      'refused',
      `the records that the case needs were not stored in ${topic}-${partition}`,
      async () => await this.produce(topic, partition, records, options),
      leaderErrors,
    );
  }

  /**
   * Fetches from one partition. It may repeat the request during an election, or with a short wait if a Fetch
   * with `maxWaitMs: 0` returns no topic.
   */
  async fetch(
    topic: string,
    partition: number,
    offset: bigint,
    options: FetchOptions = {},
  ): Promise<FetchResult> {
    const version = options.version ?? this.#versionWithTopicNames('Fetch');
    const id = version >= 13 ? await this.topicId(topic) : '';
    const body = fetchBody(version, { topic, id, partition, offset, ...options });
    const timeoutMs = 15_000 + (options.maxWaitMs ?? 0);
    const response = await (options.connection?.call('Fetch', version, body, { timeoutMs }) ??
      this.#readUntilSettled(() => this.call('Fetch', version, body, { timeoutMs }), electionErrors));

    // Some brokers read nothing without a time to wait. `fetch/ends-agree` reports that; other cases go on as
    // a consumer would.
    const isEmptyWithoutWait =
      options.maxWaitMs === 0 && !response.errorCode && response.responses.length === 0;
    if (isEmptyWithoutWait && !options.isOnce)
      return await this.fetch(topic, partition, offset, { ...options, maxWaitMs: shortWaitMs });
    return readFetch(response);
  }

  async fetchAll(topic: string, partition: number, offset = 0n): Promise<ParsedBatch[]> {
    return await readToEnd(this, topic, partition, offset);
  }

  async endOffset(topic: string, partition: number): Promise<bigint> {
    return await this.#crossChecking(async () => await agreedEnd(this, topic, partition));
  }

  async listOffset(
    topic: string,
    partition: number,
    timestamp: bigint,
    options: ListOffsetOptions = {},
  ): Promise<OffsetAnswer> {
    const version = options.version ?? this.version('ListOffsets');
    const body = listOffsetsBody(version, { topic, partition, timestamp, ...options });
    const response = await this.#readUntilSettled(
      () => this.call('ListOffsets', version, body),
      electionErrors,
    );
    return readListOffset(response, version);
  }

  async initProducerId(): Promise<{ producerId: bigint; producerEpoch: number }> {
    const version = this.version('InitProducerId', 5);
    const body = { transactionalId: null, transactionTimeoutMs: 60_000 };
    const { errorCode, producerId, producerEpoch } = await this.within(
      10_000,
      async () => await this.call('InitProducerId', version, body),
      (response) => !startingCoordinatorErrors.has(response.errorCode),
    );
    if (errorCode === NONE) return { producerId, producerEpoch };
    throw new CaseEnded({
      kind: 'inconclusive',
      cause: 'refused',
      reason: `InitProducerId returned ${errorName(errorCode) ?? `error ${errorCode}`}`,
    });
  }

  /**
   * Ends the case unless all running brokers answer ApiVersions, and one answers Metadata. It uses new
   * connections, because the broker may have closed the shared one.
   */
  async expectAlive(): Promise<void> {
    const node = this.#connections.firstRunning;
    // If the case has stopped all nodes, the first one is probed.
    const running = runningNodes(this.#session).length > 0;
    const liveness = running ? await probeAll(this.#session) : await probe(this.#session, node);
    if (!liveness.alive) {
      throw new CaseEnded(goneEnding(liveness, `at the end of the case ${liveness.message}`));
    }

    const range = this.#session.common('Metadata');
    if (!range) return;
    const connection = await WireConnection.open(this.#session, this.#transcript, node);
    try {
      await connection.call('Metadata', versionUpTo(range, 9), { topics: [] });
    } finally {
      await connection.close();
    }
  }

  get clock(): 'virtual' | 'real' {
    return this.#session.subject.clock;
  }

  async sleep(ms: number): Promise<void> {
    await perform(this.#session.subject, 'time.advance', { ms });
  }

  async now(): Promise<{ monotonicMs: number; wallMs: number }> {
    return await perform(this.#session.subject, 'time.now', {});
  }

  /**
   * Forgets the shared connections without closing them, and the known leaders and coordinators. The next
   * request opens a new connection.
   */
  forgetConnections(): void {
    this.#connections.forget();
    this.#router.forget();
    for (const client of this.#accountClients) client.forgetConnections();
  }

  /** Reads the responses that have arrived for requests which the case believes to wait in a rebalance. */
  async pollRebalances(): Promise<void> {
    await this.#connections.pollRebalances();
  }

  /** Closes all connections of the case. */
  async dispose(): Promise<void> {
    for (const listener of this.#listeners.splice(0)) await listener.close();
    for (const client of this.#accountClients) await client.dispose();
    await this.#connections.closeAll();
  }

  /**
   * Repeats a read while it gets one of these errors, unless the case may have caused them on purpose. All
   * reads of the client share one limit of repetitions, after which the error is returned.
   */
  async #readUntilSettled<Response extends Tree>(
    read: () => Promise<Response>,
    errors: RetriableErrors,
  ): Promise<Response> {
    for (;;) {
      const response = await read();
      const mayRepeat = responsesOf(this.#transcript)?.isSteady && this.#repeatedReads < mostRepeatedReads;
      if (!mayRepeat || !hasError(response, errors)) return response;

      this.#repeatedReads++;
      await this.sleep(shortWaitMs);
    }
  }

  /**
   * Runs work that does not rely on a single offset, because it compares several responses. A wrong offset in
   * them is then not reported as the cause of a later failure.
   */
  async #crossChecking<Result>(work: () => Promise<Result>): Promise<Result> {
    return await (responsesOf(this.#transcript)?.crossChecking(work) ?? work());
  }

  /**
   * Keeps the zero id of a subject without topic ids from being sent, which no client does. The case starts
   * again with the versions that name topics, or is untestable if it has already done so.
   */
  #requireTopicIds({ api, version, body }: Sent): void {
    if (!responsesOf(this.#transcript)?.lacksTopicIds || !hasZeroTopicId(api, version, body)) return;
    const reason = `${api} v${version} needs a topic id, and Metadata returns the zero id`;
    if (this.preconditions.learnt.lacksTopicIds) untestable('declined', reason);
    this.preconditions.learn({ lacksTopicIds: true });
    this.preconditions.startAgain(reason);
  }

  /**
   * Returns the highest version that names topics, or else the lowest one. Versions from 13 on use topic ids.
   */
  #versionWithTopicNames(api: 'Produce' | 'Fetch'): number {
    return this.version(api, Math.max(12, this.versions(api)?.min ?? 0));
  }

  async #connectionToLeader(topic: string, partition: number): Promise<WireConnection> {
    return await this.#connections.shared(await this.#router.leaderOf([{ topic, partition, isId: false }]));
  }

  /**
   * Ends the case after a leader or coordinator has not come. It fails only if Metadata shows that a failover
   * was promised.
   */
  async #endWithoutFailover(
    requirement: RequirementId,
    what: string,
    topic: string,
    partition?: number,
  ): Promise<never> {
    const isOverdue = await isFailoverOverdue(this.#session, this, topic, partition);
    return endAfterTimeout(
      isOverdue ? promised(requirement, what) : preparation(what),
      'on a running broker',
    );
  }
}
