/**
 * Lets all clients of `client-table.ts` act at each moment of a round: before the fault, during it, during
 * the recovery, and after it.
 *
 * A *phase* lasts from one fault or repair to the next. The *states* are partitions with special settings
 * (`log-states.ts`). The *scripted* clients change their state by one step in each round
 * (`scripts/script.ts`).
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { preparation } from '../../driver/waits.ts';
import { describedMs } from '../../testkit/cluster/broker-timers.ts';
import {
  acceptedConfigs,
  createTopic,
  durableTopicSettings,
  tryCreateTopic,
} from '../../testkit/cluster/durable-topics.ts';
import { ClientState, clientTable, type RoundClient, scriptTable, works } from './client-table.ts';
import type { WarmUps } from './scripts/script.ts';
import { StaggeredClients } from './scripts/staggered-clients.ts';
import { type RoundSession, secondTopicLimitBytes } from './session.ts';
import { oldSetting } from './topics.ts';

/**
 * After an error a client pauses so many times longer, because asking a node that is down or does not lead
 * adds no load.
 */
const intervalsAfterError = 10;

export class Clients extends ClientState {
  /** The scripted clients, grouped by their script. */
  staggered: readonly StaggeredClients[] = [];
  readonly #session: RoundSession;
  readonly #all: readonly RoundClient[];
  readonly #warmUps: WarmUps;

  constructor(session: RoundSession, warmUps: WarmUps) {
    super(session);
    this.#warmUps = warmUps;
    this.#session = session;
    this.#all = clientTable.map((kind) => kind(session, this));
  }

  /** Whether each group that takes part was served in this phase. */
  get areGroupsServed(): boolean {
    return Object.values(this.groups ?? {}).every((group) => this.served.has(group));
  }

  /**
   * Creates the topics, and lets each client write the state that must survive all rounds. Features that fail
   * even without a fault are left out.
   */
  async begin(hasFailover: boolean): Promise<void> {
    const { partition, context, replicationFactor } = this.#session;
    const { brokers, topic: name } = partition;
    const { nodes } = context.cluster;
    const optionalConfigs = { ...(replicationFactor === 3 && durableTopicSettings), ...oldSetting };
    await createTopic(brokers, { name, partitions: 1, replicationFactor, optionalConfigs });
    const leader = await brokers.waitFor(preparation('the first acknowledged record'), () =>
      partition.atLeader(async (node) => ((await this.producers.write(node)) ? node : undefined)),
    );

    this.#session.durableTopics.push(name);
    await this.states.begin(hasFailover);
    if (hasFailover) await this.small.begin();
    for (const client of this.#all) await client.begin?.(leader);
    if (context.client.versions('ConsumerGroupHeartbeat'))
      this.#session.consumerSessionMs = await describedMs(
        brokers,
        leader,
        'group.consumer.session.timeout.ms',
      );
    await this.#beginScripts();
    await this.work(leader, nodes);
    for (const node of nodes) await works(this.#session, async () => !(await this.topics.differenceAt(node)));
  }

  /** Creates the second topic, and starts the scripted clients of each kind that the subject offers. */
  async #beginScripts(): Promise<void> {
    const session = this.#session;
    const { context, partition, replicationFactor, secondTopic: name } = session;
    const working = {
      commits: this.groups,
      producers: this.hasProducers,
      transactions: this.hasTransactions,
    };
    this.staggered = scriptTable
      .filter(({ needs, apis = {} }) => (!needs || working[needs]) && session.offers(apis))
      .filter(({ name, knownBug }) => !knownBug || !context.cluster.avoidsKnownBug(knownBug, name))
      .map((kind) => new StaggeredClients(session, kind, this.#warmUps));

    // Groups commit offsets for two partitions.
    const partitions = Math.max(2, session.secondTopicPartitions);
    const limit = { 'max.message.bytes': `${secondTopicLimitBytes}` };
    const accepted = await acceptedConfigs(partition.brokers, {
      name,
      partitions,
      replicationFactor,
      configs: limit,
    });
    session.secondTopicHasLimit = 'max.message.bytes' in accepted;
    const optionalConfigs = { ...(replicationFactor === 3 && durableTopicSettings), ...accepted };
    if (
      (await tryCreateTopic(partition.brokers, { name, partitions, replicationFactor, optionalConfigs })) !==
      NONE
    )
      return context.noteGap(
        'not-offered',
        'the clients that take one step in each round, whose topic was not created',
        [],
      );

    session.durableTopics.push(name);
    await Promise.all(this.staggered.map((kind) => kind.begin()));
  }

  /**
   * Begins a phase, in which the clients keep polling each of `nodes`. They also write to the nodes of
   * `serving` until one acknowledges a record.
   */
  watch(nodes: readonly number[], serving: readonly number[]): void {
    const phase = ++this.#session.phase;
    this.#session.brokers.serving = serving;
    this.writer = undefined;
    this.views = new Map();
    this.served = new Set();

    for (const node of nodes) {
      const mayServe = (): boolean => this.#session.phase === phase && serving.includes(node);
      for (const client of this.#all) client.watch?.(node, mayServe);
    }
  }

  /** Sends writes without waiting. Their responses count whenever they arrive. */
  send(node: number, writes: number, isController = false): void {
    for (const client of this.#all) client.send?.(node, writes, isController);
  }

  /** Keeps the nodes at work until the next phase, and returns after so many responses. */
  async keepBusy(leader: number, responses: number): Promise<void> {
    const session = this.#session;
    const { phase } = session;
    let count = 0;
    const keep = (send: () => Promise<unknown>): void =>
      void session.spawn(async () => {
        while (session.phase === phase && count < 10 * responses && (await send())) count++;
      });

    for (const client of this.#all) client.keepBusy?.(leader, keep);
    await session.within(500, () => count >= responses);
  }

  /**
   * Runs the action while the clients send requests, and returns its result. A burst also writes enough for
   * snapshots and new segments. The clients go on after errors, at whichever node takes writes.
   */
  async during<Result>(
    load: 'requests' | 'burst',
    leader: number,
    action: () => Promise<Result>,
  ): Promise<Result> {
    const session = this.#session;
    const { nodes } = session.context.cluster;
    let node = leader;
    let isActing = true;
    const keep = (send: () => Promise<unknown>): void =>
      void session.spawn(async () => {
        while (isActing) await session.sleep(((await send()) ? 1 : intervalsAfterError) * session.intervalMs);
      });

    keep(async () => {
      const isAcknowledged = await this.producers.write(node);
      if (!isAcknowledged) node = nodes[(nodes.indexOf(node) + 1) % nodes.length]!;
      else if (load === 'burst') await this.producers.burst(node, () => isActing);
      return isAcknowledged;
    });
    for (const client of this.#all) client.keepBusy?.(leader, keep);

    try {
      return await action();
    } finally {
      isActing = false;
    }
  }

  /**
   * Ends the phase, and aborts the open transactions in the states, so that these can be read and checked.
   */
  async rest(): Promise<void> {
    this.#session.phase++;
    for (const client of this.#all) await client.rest?.();
  }

  /** Stops comparing the groups unless they were served in this phase. Their only copy may have been lost. */
  releaseUnservedGroups(): void {
    if (this.areGroupsServed) return;
    this.groups = undefined;
    this.#session.keepsCoordinatedState = false;
  }

  /** Creates a topic, the smallest change that a later controller can lose, and waits briefly for it. */
  async addTopic(nodes: readonly number[]): Promise<void> {
    const isDone = this.#session.spawn(() => this.topics.create(nodes));
    await this.#session.within(thresholds.stallMs, isDone);
  }

  /** Lets each client read back its earlier state and add new state. `nodes` must reach each other. */
  async work(leader: number, nodes: readonly number[]): Promise<void> {
    const session = this.#session;
    const tasks = this.#all.flatMap(({ work, mayLag }) =>
      work ? [{ isDone: session.spawn(() => work(leader, nodes)), mayLag }] : [],
    );
    const hasCaughtUp = (): boolean =>
      tasks.every(({ isDone, mayLag }) => !mayLag || isDone()) &&
      (session.phase === 0 || this.areGroupsServed);

    await session.within(thresholds.probeMs, () => tasks.every(({ isDone, mayLag }) => mayLag || isDone()));
    await session.within(1_000, hasCaughtUp);
  }
}
