/**
 * The KRaft controller: a standby follows the metadata log, and the active controller writes it.
 *
 * All metadata is the result of applying that log. Every controller applies each record when it is committed
 * (1), so a standby has the whole cluster in memory. When the quorum elects it (2), it has nothing to load,
 * and the time of a failover does not depend on the number of partitions.
 *
 *     metadata log   ■ ■ ■ ■ ■ ■ □ □        ■ committed   □ not yet
 *     standby        ──────────┘   │        has applied the committed records
 *     active         ──────────────┘        decides on all records, and responds after their commit
 *
 * The active controller decides one request after the other, each on the metadata that the previous one has
 * left (3). The invariant: no response depends on a record that is not committed. So a controller that loses
 * its leadership can simply drop its uncommitted changes (4).
 *
 * `quorum/election.ts` has the election.
 *
 * Errors  a refused request is a value. A disk that fails below the metadata log ends the node.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/QuorumController.java. OURS: Kafka
 *         also writes a NoOpRecord every 500 ms when idle; here an idle log does not grow.
 */
import type { Actor, Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import type { MonotonicMs, QuorumEpoch } from '../../core/base/ids.ts';
import type { Random } from '../../core/ports/random.ts';
import type {
  AlterConfigsCommand,
  AlteredResource,
  ControllerChannel,
  CreatedTopic,
  CreatePartitionsCommand,
  CreatePartitionsResult,
  CreateTopicsCommand,
  DeletedTopic,
  DeleteTopicsCommand,
  ElectLeadersAnswer,
  ElectLeadersRequest,
  ListReassignmentsAnswer,
  ListReassignmentsRequest,
  ProducerIdBlock,
  ReassignAnswer,
  ReassignRequest,
  UpdateFeaturesAnswer,
  UpdateFeaturesRequest,
} from '../metadata/admin.ts';
import type { LevelRange, MetadataImage } from '../metadata/image.ts';
import { type MetadataBatch, MetadataLoader } from '../metadata/loader.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { MetadataSnapshot, Quorum, QuorumListener } from '../quorum/quorum.ts';
import { activationRecords } from './activation.ts';
import { ActiveController } from './active-controller.ts';
import { decideAlterConfigs } from './alter-configs.ts';
import { ClusterView } from './cluster-view.ts';
import { decideCreatePartitions } from './create-partitions.ts';
import { decideCreateTopics } from './create-topics.ts';
import type { Decide } from './decision.ts';
import { decideDeleteTopics } from './delete-topics.ts';
import { decideElectLeaders } from './elect-leaders.ts';
import { MIN_ISR, oneMinIsrRecords } from './min-isr-changes.ts';
import { decideProducerIds } from './producer-ids.ts';
import { decideReassignments, listReassignments } from './reassignments.ts';
import type { TopicConfigs, TopicDefaults } from './topic-configs.ts';
import { decideUpdateFeatures } from './update-features.ts';

export interface ControllerOptions {
  readonly quorum: Quorum;
  readonly configs: TopicConfigs;
  readonly defaults: TopicDefaults;
  readonly random: Random;
  /** The disk of this node ignores letter case in file names. */
  readonly ignoresLetterCase?: boolean | undefined;
  /** The broker of this node, for which producer ids are allocated. */
  readonly brokerId: number;
  /** A new cluster keeps eligible leader replicas (KIP-966). */
  readonly keepsEligibleLeaders?: boolean;
  /** The records of a formatted directory, for an empty log. */
  readonly bootstrap: readonly MetadataRecord[];
  /** `zookeeper.metadata.migration.enable` */
  readonly migrates?: boolean;
  /** The levels of each feature that this node can work with. */
  readonly features: ReadonlyMap<string, LevelRange>;
  /** The voters of the metadata quorum; absent if this node is the only one. */
  readonly voters?: () => readonly number[];
  /** Called for each committed batch, in the order of the log. */
  readonly committed: (batch: MetadataBatch, now: Now) => void;
  /** Called for a snapshot, which replaces all earlier batches. */
  readonly loaded: (snapshot: MetadataSnapshot, now: Now) => void;
  /** Delivers a response to the broker, after the batches that were committed before it. */
  readonly deliver: (answer: () => void) => void;
  /** The first event of a leadership. */
  readonly activated?: (now: Now) => void;
  /** Called when this controller stops being active. Pending events get no response. */
  readonly deposed?: () => void;
}

type Event = (leadership: ActiveController, now: Now) => void;

export class Controller implements Actor, ControllerChannel, QuorumListener {
  readonly name = 'controller';
  readonly #options: ControllerOptions;
  readonly #committed = new MetadataLoader();
  /**
   * The view of the committed metadata. A leadership borrows and returns it, so that a failover does not
   * index the whole cluster.
   */
  #standbyView: ClusterView | undefined;
  #committedOffset = 0;
  #leadership: ActiveController | undefined;
  #events: Event[] = [];

  constructor(options: ControllerOptions) {
    this.#options = options;
    this.#standbyView = this.#newView();
  }

  /** Builds a view of the committed metadata with new indexes. */
  #newView(): ClusterView {
    return new ClusterView(this.#committed.image, this.#options.configs);
  }

  /** The committed metadata. */
  get image(): MetadataImage {
    return this.#committed.image;
  }

  /** The loader of the committed metadata. */
  get loader(): MetadataLoader {
    return this.#committed;
  }

  /**
   * For a decision: the metadata with the records of all earlier decisions, committed or not. Throws unless
   * this controller is active.
   */
  get decided(): MetadataLoader {
    assert(this.#leadership !== undefined, 'only the active controller decides');
    return this.#leadership.loader;
  }

  get isActive(): boolean {
    return this.#leadership !== undefined;
  }

  // ── 1. Follow the log ──

  /** Applies a committed batch, passes it on to the node, and delivers the responses that waited for it. */
  committed(batch: MetadataBatch, now: Now): void {
    const delta = this.#committed.apply(batch);
    this.#standbyView?.follow(delta);
    this.#committedOffset = batch.nextOffset;
    this.#leadership?.committed(batch.nextOffset);
    this.#options.committed(batch, now);
    this.#deliverCommittedAnswers();
  }

  /** Replaces the committed metadata with a snapshot, and passes the snapshot on to the node. */
  loaded(snapshot: MetadataSnapshot, now: Now): void {
    this.#committed.load(snapshot);
    this.#standbyView = this.#newView();
    this.#committedOffset = snapshot.id.endOffset;
    this.#options.loaded(snapshot, now);
  }

  // ── 2. Take over ──

  /**
   * Makes this controller the active one. The quorum calls it when the first record of the new epoch is
   * committed, so `committed` has already applied everything that earlier leaders have left.
   */
  elected(_epoch: QuorumEpoch, _now: Now): void {
    // Nothing is read or copied: uncommitted changes go into a layer above the committed metadata.
    const loader = this.#committed.ahead();
    const view = this.#standbyView ?? this.#newView();
    this.#leadership = new ActiveController(this.#options.quorum, loader, view.over(loader.image));
    this.#standbyView = undefined;
    this.#events = [(leadership, now) => this.#activate(leadership, now)];
  }

  /**
   * Aborts a metadata transaction that the previous leader left open, appends the activation records, and
   * calls `activated`.
   */
  #activate(leadership: ActiveController, now: Now): void {
    const { configs, keepsEligibleLeaders, bootstrap, migrates, activated } = this.#options;
    const { image } = leadership.view;
    if (leadership.loader.isInTransaction)
      leadership.append([{ type: 'AbortTransactionRecord', version: 0, value: { reason: null } }], now);
    const { release } = configs;
    const records = activationRecords(image, release, keepsEligibleLeaders, bootstrap, migrates);
    // Before the transaction ends.
    leadership.append(records.toSpliced(-1, 0, ...this.#sharedMinIsrRecords(records, image)), now);
    activated?.(now);
  }

  // ── 3. Decide ──

  /**
   * Queues a decision for the next turn. `reply` is called when its records are committed, and never if the
   * leadership ends before. Throws unless this controller is active.
   */
  submit<Result>(decide: Decide<Result>, reply: (result: Result) => void): void {
    assert(this.isActive, 'only the active controller decides');
    this.#events.push((leadership, now) => {
      const { result, records } = decide(leadership.view, now, this.#options.quorum.log.logEndOffset);
      leadership.append(records, now); // QUO-089
      leadership.whenCommitted(() => reply(result));
    });
  }

  /**
   * Decides all queued events in order, flushes their records once, and delivers the responses that are
   * committed.
   */
  turn(now: Now): void {
    const events = this.#events;
    const leadership = this.#leadership;
    if (leadership === undefined) return;
    this.#events = [];
    for (const decide of events) decide(leadership, now);
    leadership.flush(now);
    this.#deliverCommittedAnswers();
  }

  #deliverCommittedAnswers(): void {
    const answers = this.#leadership?.takeAnswers(this.#committedOffset) ?? [];
    for (const answer of answers) this.#options.deliver(answer);
  }

  // ── 4. Step down ──

  /**
   * Returns to standby, and drops the uncommitted changes, queued events and waiting responses. It then calls
   * `deposed`.
   */
  resigned(_now: Now): void {
    this.#standbyView = this.#leadership?.takenBack(this.image);
    this.#leadership = undefined;
    this.#events = [];
    this.#options.deposed?.();
  }

  // ── The requests ──

  createTopics(command: CreateTopicsCommand, reply: (created: readonly CreatedTopic[]) => void): void {
    this.submit((view) => {
      // GUA-061, TOP-059, PIPE-012
      const { results, records } = decideCreateTopics(command, { ...this.#options, view });
      return { result: results, records };
    }, reply);
  }

  deleteTopics(command: DeleteTopicsCommand, reply: (deleted: readonly DeletedTopic[]) => void): void {
    this.submit(({ image }) => {
      const { results, records } = decideDeleteTopics(command, image);
      return { result: results, records };
    }, reply);
  }

  createPartitions(
    command: CreatePartitionsCommand,
    reply: (results: readonly CreatePartitionsResult[]) => void,
  ): void {
    this.submit(({ image }) => {
      const { results, records } = decideCreatePartitions(command, image, this.#options.random);
      return { result: results, records };
    }, reply);
  }

  alterConfigs(command: AlterConfigsCommand, reply: (altered: readonly AlteredResource[]) => void): void {
    this.submit(({ image }) => {
      const { results, records } = decideAlterConfigs(command, image, this.#options.configs);
      return { result: results, records };
    }, reply);
  }

  allocateProducerIds(reply: (block: ProducerIdBlock) => void): void {
    this.submit(({ image }) => {
      const { block, records } = decideProducerIds(image, this.#options.brokerId);
      return { result: block, records };
    }, reply);
  }

  electLeaders(request: ElectLeadersRequest, reply: (answer: ElectLeadersAnswer) => void): void {
    this.submit((view) => decideElectLeaders(request, view), reply);
  }

  alterReassignments(request: ReassignRequest, reply: (answer: ReassignAnswer) => void): void {
    this.submit((view) => decideReassignments(request, view), reply);
  }

  /**
   * Lists the running reassignments: after all earlier decisions if this controller is active, and otherwise
   * at once from the committed metadata.
   */
  listReassignments(
    request: ListReassignmentsRequest,
    reply: (answer: ListReassignmentsAnswer) => void,
  ): void {
    if (!this.isActive) reply(listReassignments(request, this.image));
    else this.submit(({ image }) => ({ result: listReassignments(request, image), records: [] }), reply);
  }

  /**
   * Submits an update of feature levels. Raising kraft.version also writes the voters to the log, and
   * enabling eligible leaders also gives all brokers one min.insync.replicas.
   */
  updateFeatures(
    request: UpdateFeaturesRequest,
    apiVersion: number,
    reply: (answer: UpdateFeaturesAnswer) => void,
  ): void {
    const { features: supported, brokerId: nodeId, quorum, voters = () => [] } = this.#options;
    this.submit(({ image }, now) => {
      const context = { nodeId, supported, quorum, voters: voters() };
      const decision = decideUpdateFeatures(request, apiVersion, image, context);
      if (decision.upgradesQuorum) quorum.upgradeVersion(now);
      return {
        ...decision,
        records: [...this.#sharedMinIsrRecords(decision.records, image), ...decision.records],
      };
    }, reply);
  }

  hasMail(): boolean {
    return this.#events.length > 0;
  }

  nextDeadline(): MonotonicMs | undefined {
    return undefined;
  }

  /** The records that give all brokers one min.insync.replicas, if `records` switch eligible leaders on. */
  #sharedMinIsrRecords(records: readonly MetadataRecord[], image: MetadataImage): MetadataRecord[] {
    return oneMinIsrRecords(records, image, Number(this.#options.configs.valueOf(new Map(), MIN_ISR) ?? 1));
  }
}
