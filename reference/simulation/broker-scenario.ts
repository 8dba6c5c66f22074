/**
 * Brokers with their clients, in KRaft mode, in ZooKeeper mode, or on the way from one to the other.
 *
 * Shape   joins the members, the clients and the checks. Each change of the metadata is checked before
 *         anything follows from it, and the replicas are checked after each tick.
 * Errors  `Violation`.
 */
import { type MetadataImage, MutableImage } from '../cluster/metadata/image.ts';
import { nodeCompression } from '../hosts/node/ports/compression.ts';
import type { AnyNodeMaker } from '../hosts/sim/sim-node.ts';
import { DeletionChecks } from './checks/deletion-checks.ts';
import { DirectoryChecks } from './checks/directory-checks.ts';
import { checkLogs, notInSync } from './checks/end-checks.ts';
import { Histories } from './checks/histories.ts';
import { MetadataChecks } from './checks/metadata-checks.ts';
import { ReplicaChecks } from './checks/replica-checks.ts';
import { SettingChecks } from './checks/setting-checks.ts';
import { TierChecks } from './checks/tier-checks.ts';
import { ClientNode } from './clients/client-node.ts';
import { type Layout, layoutOf } from './layout.ts';
import { Members } from './members.ts';
import { Migration } from './migration.ts';
import type { Scenario, ScenarioContext } from './scenario.ts';
import { hasRemoteTier } from './tiered-run.ts';

/** So often the histories of deleted topics are dropped. */
const CLEAN_UP_TICKS = 6_000;

export class BrokerScenario implements Scenario {
  image: MetadataImage = new MutableImage();
  readonly #context: ScenarioContext;
  readonly #layout: Layout;
  readonly #members: Members;
  readonly #histories = new Histories(nodeCompression());
  readonly #replicas = new ReplicaChecks(this.#histories);
  readonly #directories = new DirectoryChecks();
  readonly #metadata: MetadataChecks;
  readonly #settings: SettingChecks;
  readonly #tiers: TierChecks | undefined;
  readonly #deletions: DeletionChecks | undefined;
  readonly #migration: Migration | undefined;
  #clients: ClientNode | undefined;
  #ticks = 0;

  constructor(context: ScenarioContext) {
    const { plan, cluster, journal } = context;
    this.#context = context;
    this.#layout = layoutOf(plan);
    this.#members = new Members({
      size: plan,
      isAlive: (node) => cluster.node(node).alive,
      opened: (node, replicas) => this.#replicas.started(node, replicas),
    });
    this.#metadata = new MetadataChecks(journal);
    this.#settings = new SettingChecks(plan.config);
    if (hasRemoteTier(plan.config)) {
      this.#tiers = new TierChecks(cluster.remote, this.#histories, context.counts);
      this.#deletions = this.#watchDeletions();
    }
    if (plan.mode === 'migration') this.#migration = new Migration(context, this.#members);
  }

  readonly make: AnyNodeMaker = (node, ports, config, now) => {
    if (node !== this.#layout.clients) return this.#members.make(node, ports, config, now);
    const { plan, counts } = this.#context;
    const { brokers, mode, clients } = plan;
    const histories = this.#histories;
    const image = (): MetadataImage => this.image;
    this.#clients = new ClientNode(
      {
        ports,
        brokers,
        histories,
        counts,
        image,
        isZk: mode !== 'kraft',
        isTiered: hasRemoteTier(plan.config),
      },
      clients,
    );
    return this.#clients;
  };

  get isBusy(): boolean {
    return this.#migration?.isOver === false;
  }

  start(): void {
    const { cluster, faults } = this.#context;
    const { servers, brokers, controllers, clients } = this.#layout;
    const started = new Set<number>();
    for (const node of servers.toReversed())
      if ((this.#migration === undefined || !controllers.includes(node)) && faults.start(node))
        started.add(node);
    for (const node of brokers) if (started.has(node)) cluster.awaitRunning(node);
    faults.start(clients!);
    this.#migration?.startControllers();
  }

  watch(): void {
    const image = this.#members.changed();
    if (image !== undefined) {
      this.image = image;
      this.#metadata.check(image, this.#members.isInZooKeeper);
      this.#settings.stored(image);
      this.#checkElectable();
    }
    this.#migration?.watch();
  }

  tick(): void {
    const { counts, cluster, faults } = this.#context;
    for (const [node, replicas] of this.#members.replicas) {
      this.#replicas.check(node, replicas);
      this.#directories.check(replicas, this.image, faults.begun, cluster.now().monotonicMs);
      this.#settings.checkNotInherited(node, replicas, this.image);
    }
    this.#checkElectable();
    for (const broker of this.#tiers === undefined ? [] : this.#members.tieredBrokers) {
      this.#deletions!.checkLogStarts(broker);
      this.#tiers!.check(broker, this.image);
    }
    this.#migration?.tick();
    counts.remoteReads = cluster.remote.calls.get;
    counts.remoteRemovals = cluster.remote.calls.remove;
    counts.uncleanElections = this.#metadata.uncleanElections;
    counts.elections = this.#metadata.elections;
    counts.isrShrinks = this.#metadata.isrShrinks;
    counts.isrExpands = this.#metadata.isrExpands;
    counts.truncations = this.#replicas.truncations;
    if (++this.#ticks % CLEAN_UP_TICKS === 0) this.#histories.keepOnly(this.#topicIds());
  }

  finish(): void {
    this.#clients!.finish();
  }

  /** Time passes while the brokers describe their settings, so that the replicas are compared after that. */
  unfinished(): string | undefined {
    const outOfSync = (): string | undefined => notInSync(this.image, this.#members.replicas);
    return (
      outOfSync() ??
      this.#clients!.unfinished ??
      this.#members.tieredBrokers
        .map((broker) => this.#tiers?.unfinished(broker, this.image))
        .find(Boolean) ??
      this.#settings.notInForce(this.image, this.#members.replicas) ??
      this.#settings.notDescribed(this.image, this.#context.cluster, this.#layout.brokers) ??
      outOfSync()
    );
  }

  checkEnd(): void {
    checkLogs(this.#context.cluster, this.image, this.#members.replicas, this.#histories);
  }

  #watchDeletions(): DeletionChecks {
    const { cluster, faults } = this.#context;
    const checks = new DeletionChecks({
      store: cluster.remote,
      histories: this.#histories,
      image: () => this.image,
      brokers: () => this.#members.tieredBrokers,
      hasLostLogStarts: (node) =>
        faults.begun.some(
          (one) => one.kind === 'files' && one.node === node && one.files.includes('log-starts'),
        ),
    });
    cluster.remote.removing = (node, key) => checks.removing(node, key);
    return checks;
  }

  #checkElectable(): void {
    const { survivors } = this.#context;
    const electable = [...this.#members.replicas].filter(([node]) => survivors.hasAll(node));
    this.#replicas.checkElectable(this.image, new Map(electable));
  }

  /** Returns the ids of the topics that the controller or any broker knows. */
  #topicIds(): ReadonlySet<string> {
    const ids = new Set(this.image.topicsById.keys());
    for (const replicas of this.#members.replicas.values())
      for (const { topicId } of replicas.partitions()) ids.add(topicId);
    return ids;
  }
}
