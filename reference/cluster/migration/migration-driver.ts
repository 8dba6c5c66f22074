/**
 * The migration of a cluster from ZooKeeper: the active KRaft controller copies the metadata, directs the
 * brokers that still run in ZooKeeper mode, and keeps ZooKeeper up to date, so that the cluster can go back.
 *
 * Shape   an actor beside the controller. `driver-states.ts` has its states; each has one method here that
 *         works until an event happens.
 * Units   offsets are those of metadata records.
 * Errors  work that fails is begun again after a while: the session has expired, or another controller owns
 *         the cluster. A cluster with ACLs and no authorizer is a `MetadataError`.
 * Source  kafka@3.9:metadata/src/main/java/org/apache/kafka/metadata/migration/KRaftMigrationDriver.java;
 *         KIP-866. OURS: the copy is one decision of the controller, and a controller that ends between the
 *         copy and its mark in ZooKeeper is continued by the next one.
 */

import type { Actor, Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import { AUTHORIZER_CLASSES, authorizerSettings } from '../../core/config/authorizer-settings.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Random } from '../../core/ports/random.ts';
import type { ZooKeeper } from '../../zookeeper/api/zookeeper.ts';
import { type MigrationProgress, NO_PROGRESS } from '../../zookeeper/znodes/migration.ts';
import type { ControlChannels } from '../control-requests/control-channel.ts';
import type { Controller } from '../controller/controller.ts';
import { withoutBroker } from '../controller/partition-changes.ts';
import { MetadataDelta } from '../metadata/delta.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { type MetadataBatch, MetadataLoader } from '../metadata/loader.ts';
import { METADATA_VERSION } from '../metadata/metadata-version.ts';
import { migrationStateOf, migrationStateRecord, migrationStates } from '../metadata/migration-state.ts';
import { MetadataError } from '../metadata/record-framing.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { MetadataSnapshot } from '../metadata/snapshot.ts';
import { awaitCondition, call, giveUp, StepRunner, type Steps } from '../zk-controller/steps.ts';
import { BrokerRequests } from './broker-requests.ts';
import { claimCluster } from './claim-cluster.ts';
import { type DriverEvent, type DriverState, nextDriverState } from './driver-states.ts';
import { type Guard, readProgress, takeOverProgress, writeProgress } from './guarded-writes.ts';
import { readAclRecords } from './migrate-acls.ts';
import { readBrokers, readCluster } from './read-cluster.ts';
import { findAcl, findOversizedSetting } from './uncopied.ts';
import { writeChanges, writeEverything } from './write-cluster.ts';

export interface MigrationDriverOptions {
  readonly controllerId: number;
  readonly zookeeper: ZooKeeper;
  readonly channels: ControlChannels;
  readonly config: () => BrokerConfig;
  readonly random: Random;
  readonly controller: Pick<Controller, 'submit'>;
  /** The ids of all controllers. */
  readonly voters: () => readonly number[];
  readonly entered?: (state: DriverState) => void;
}

/** Between two looks at ZooKeeper, and before work that failed is begun again. */
const POLL_MS = 500;
/** The log may be silent for so long. */
const IDLE_MS = 60_000;

export class MigrationDriver implements Actor {
  readonly name = 'migration-driver';
  readonly #options: MigrationDriverOptions;
  readonly #steps: StepRunner;
  readonly #loader = new MetadataLoader();
  #state: DriverState = 'UNINITIALIZED';
  /** While this controller is active. */
  #quorumEpoch: number | undefined;
  #isElected = false;
  #isBusy = false;
  #retryAt: MonotonicMs | undefined;
  #now: Now | undefined;
  #progress: MigrationProgress = NO_PROGRESS;
  #guard: Guard | undefined;
  #requests: BrokerRequests | undefined;
  /** What has changed since ZooKeeper was written; `undefined` while it is not. */
  #delta: MetadataDelta | undefined;
  /** At least so far ZooKeeper has been told which producer ids are taken. */
  #nextProducerId = 0;

  constructor(options: MigrationDriverOptions) {
    this.#options = options;
    this.#steps = new StepRunner(options.zookeeper);
  }

  get state(): DriverState {
    return this.#state;
  }

  get #image(): MetadataImage {
    return this.#loader.image;
  }

  committed(batch: MetadataBatch): void {
    this.#loader.apply(batch, this.#delta);
  }

  /** Only a controller that is not active loads a snapshot. */
  loaded(snapshot: MetadataSnapshot): void {
    this.#loader.load(snapshot);
  }

  elected(quorumEpoch: number): void {
    this.#quorumEpoch = quorumEpoch;
    this.#isElected = true;
  }

  resigned(): void {
    this.#quorumEpoch = undefined;
    this.#isElected = false;
    this.#steps.forgetAll();
    this.#isBusy = false;
    this.#requests?.close();
    this.#requests = undefined;
    this.#delta = undefined;
    if (this.#state !== 'UNINITIALIZED' && this.#state !== 'INACTIVE') this.#enter('resigned');
  }

  hasMail(): boolean {
    return this.#steps.hasMail() || (!this.#isBusy && this.#retryAt === undefined);
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#retryAt ?? this.#steps.nextDeadline();
  }

  turn(now: Now): void {
    this.#now = now;
    if (this.#retryAt !== undefined && now.monotonicMs >= this.#retryAt) this.#retryAt = undefined;
    if (!this.#isBusy && this.#retryAt === undefined) this.#work();
    this.#steps.turn(now);
  }

  #work(): void {
    this.#isBusy = true;
    const done = (event: DriverEvent | undefined): void => {
      this.#isBusy = false;
      if (event !== undefined) this.#enter(event);
    };
    this.#steps.run(this.#methods[this.#state](), done, (now) => {
      this.#isBusy = false;
      this.#delta = undefined; // ZooKeeper is compared with everything.
      this.#retryAt = later(now.monotonicMs, POLL_MS);
    });
  }

  #enter(event: DriverEvent): void {
    this.#state = nextDriverState(this.#state, event);
    this.#options.entered?.(this.#state);
  }

  readonly #methods: Readonly<Record<DriverState, () => Steps<DriverEvent | undefined>>> = {
    UNINITIALIZED: () => this.#initialize(),
    INACTIVE: () => this.#awaitElection(),
    WAIT_FOR_CONTROLLER_QUORUM: () => this.#awaitControllers(),
    WAIT_FOR_BROKERS: () => this.#awaitBrokers(),
    BECOME_CONTROLLER: () => this.#claim(),
    ZK_MIGRATION: () => this.#copy(),
    SYNC_KRAFT_TO_ZK: () => this.#synchronize(),
    KRAFT_CONTROLLER_TO_BROKER_COMM: () => this.#informBrokers(),
    DUAL_WRITE: () => this.#writeNext(),
  };

  *#initialize(): Steps<DriverEvent> {
    this.#progress = (yield* readProgress()).progress;
    return '/migration is read';
  }

  *#awaitElection(): Steps<DriverEvent | undefined> {
    yield* awaitCondition(() => this.#isElected, IDLE_MS);
    if (!this.#isElected) return undefined;
    this.#isElected = false;
    this.#progress = (yield* readProgress()).progress; // Another controller may have written it.
    return 'elected';
  }

  /** @requirement MIG-002 */
  *#awaitControllers(): Steps<DriverEvent | undefined> {
    const { features, kept } = this.#image;
    if (!features.has(METADATA_VERSION)) return yield* this.#awaitChange();
    const state = migrationStateOf(this.#image);
    // Without a claim in /migration the cluster has gone back to ZooKeeper mode, and the log is outdated.
    if (state === migrationStates.migration && this.#progress.controllerEpoch >= 0)
      return 'copied by an earlier leader';
    if (state !== migrationStates.preMigration) return 'nothing to migrate';
    const isReady = this.#options.voters().every((id) => {
      const registered = kept.get(`RegisterControllerRecord:${id}`);
      return registered?.type === 'RegisterControllerRecord' && registered.value.zkMigrationReady;
    });
    return isReady ? 'controllers are ready' : yield* this.#awaitChange();
  }

  /** @requirement MIG-003 */
  *#awaitBrokers(): Steps<DriverEvent | undefined> {
    const acl = authorizerSettings(this.#options.config()) === undefined ? yield* findAcl() : undefined;
    if (acl !== undefined)
      throw new MetadataError(
        `ZooKeeper has ${acl}, which this controller would not enforce. Start it with authorizer.class.name=${AUTHORIZER_CLASSES.kraft}`,
      );
    const brokers = [...(yield* readBrokers())];
    const isReady = brokers.every((id) => this.#image.brokers.get(id)?.isMigrating === true);
    if (brokers.length === 0 || !isReady) return yield* this.#awaitChange();
    const oversized = yield* findOversizedSetting(); // The cluster still has its controller.
    if (oversized !== undefined) throw new MetadataError(oversized);
    return 'brokers are ready'; // MIG-023
  }

  *#claim(): Steps<DriverEvent | undefined> {
    const claimant = { controllerId: this.#options.controllerId, quorumEpoch: this.#quorumEpoch! };
    const claim = yield* claimCluster(claimant, this.#now!.wallMs);
    if (claim === undefined) return yield* this.#awaitChange();
    const { progress } = yield* readProgress();
    this.#progress = {
      ...progress,
      controllerId: claimant.controllerId,
      controllerEpoch: claimant.quorumEpoch,
    };
    this.#guard = yield* takeOverProgress(claim, this.#progress);
    const isCopied = migrationStateOf(this.#image) === migrationStates.migration;
    return isCopied ? '/controller is claimed' : '/controller is claimed, nothing copied';
  }

  /** @requirement MIG-007 */
  *#copy(): Steps<DriverEvent> {
    if (migrationStateOf(this.#image) === migrationStates.migration) return 'metadata are copied';
    const { controller } = this.#options;
    const records: MetadataRecord[] = [
      { type: 'BeginTransactionRecord', version: 0, value: { name: 'ZK Migration' } },
      ...(yield* readCluster(this.#image)),
      ...(yield* readAclRecords(this.#options.random)),
      migrationStateRecord(migrationStates.migration),
      { type: 'EndTransactionRecord', version: 0, value: {} },
    ];
    yield* call<void>((answered) =>
      controller.submit(
        () => ({ result: undefined, records }),
        () => answered(),
      ),
    );
    // A broker may have been lost while the cluster had no controller.
    for (const { id } of [...this.#image.brokers.values()])
      controller.submit(
        (view) => ({ result: undefined, records: view.isActive(id) ? [] : withoutBroker(view, id) }),
        () => undefined,
      );
    return 'metadata are copied';
  }

  *#synchronize(): Steps<DriverEvent> {
    yield* this.#writeAll();
    return 'ZooKeeper is up to date';
  }

  *#informBrokers(): Steps<DriverEvent> {
    yield* this.#sendAll();
    return 'brokers are informed';
  }

  /** @requirement MIG-010 */
  *#writeNext(): Steps<undefined> {
    if (this.#delta === undefined) {
      yield* this.#writeAll();
      yield* this.#sendAll();
    }
    const image = this.#image;
    const hasChanged = (): boolean =>
      this.#delta?.isEmpty === false || image.nextProducerId !== this.#nextProducerId;
    yield* awaitCondition(hasChanged, IDLE_MS);
    if (!hasChanged()) return undefined;
    const delta = this.#delta!;
    const { nextOffset } = image;
    this.#follow();
    const names = [...delta.changedPartitions.keys()].flatMap((id) => image.topicsById.get(id)?.name ?? []);
    yield* writeChanges(
      { guard: this.#guard!, image, acls: this.#loader.acls },
      {
        topics: [...names, ...delta.deletedTopics.map(({ name }) => name)],
        topicConfigs: delta.changedTopicConfigs,
        brokerConfigs: delta.changedBrokerConfigs,
        quotas: delta.changedQuotas,
        users: delta.changedUsers,
        tokens: delta.changedTokens,
        acls: delta.changedAcls,
      },
    );
    yield* this.#note(nextOffset - 1);
    this.#requests?.sendChanges(delta, image);
    return undefined;
  }

  /** What changes meanwhile is written afterwards. */
  *#writeAll(): Steps<void> {
    this.#follow();
    const { nextOffset } = this.#image;
    yield* writeEverything({ guard: this.#guard!, image: this.#image, acls: this.#loader.acls });
    yield* this.#note(nextOffset - 1);
  }

  #follow(): void {
    this.#delta = new MetadataDelta();
    this.#nextProducerId = this.#image.nextProducerId;
  }

  *#note(metadataOffset: number): Steps<void> {
    this.#progress = { ...this.#progress, metadataOffset, metadataEpoch: this.#quorumEpoch! };
    this.#guard = yield* writeProgress(this.#guard!, this.#progress);
  }

  *#sendAll(): Steps<void> {
    const { controllerId, channels, config } = this.#options;
    const { epoch: controllerEpoch, migrationVersion } = this.#guard!;
    if ((yield* readProgress()).version !== migrationVersion) yield* giveUp();
    this.#requests?.close();
    this.#requests = new BrokerRequests({ controllerId, controllerEpoch, channels, config });
    this.#requests.sendEverything(this.#image);
  }

  *#awaitChange(): Steps<undefined> {
    const { nextOffset } = this.#image;
    yield* awaitCondition(() => this.#image.nextOffset !== nextOffset, POLL_MS);
    return undefined;
  }
}
