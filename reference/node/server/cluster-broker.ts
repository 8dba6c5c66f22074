/**
 * A broker of a cluster with several nodes. It may be one of the controllers, too.
 *
 *     const node = ClusterBroker.start({ nodeId: 2, controllers: [{ id: 4, host, port }], … }, now);
 *     … turns, until node.state is 'running' …   node.stop(now); … turns, until it is 'stopped' …   node.close();
 *
 * Shape   `start` opens the directories and connects the actors; everything else happens in turns, since the controller answers in
 *         later ones. Clients may connect from `running` on, other nodes to `controllerListener` at once.
 * Errors  a refusal to start is a value. What makes it impossible to go on is thrown and ends the node.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/server/BrokerServer.scala#startup, #shutdown
 */

import { type BrokerImage, liveBrokers, type MetadataImage } from '../../cluster/metadata/image.ts';
import { MetadataFault } from '../../cluster/metadata/record-framing.ts';
import type { QuorumListener } from '../../cluster/quorum/quorum.ts';
import type { RaftNode } from '../../cluster/quorum/raft-node.ts';
import type { GroupCoordinator } from '../../coordinators/groups/group-coordinator.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { Channels } from '../../network/channels/channels.ts';
import type { SocketServer } from '../../network/requests/socket-server.ts';
import { Fetchers } from '../../partitions/followers/fetchers.ts';
import type { ReplicaManager } from '../../partitions/replication/replica-manager.ts';
import { LogCleaner } from '../../storage/compaction/log-cleaner.ts';
import type { LogManager } from '../../storage/directories/log-manager.ts';
import { clusterFeatures } from '../broker/broker-context.ts';
import { BrokerMetadata, inOrder } from '../broker/broker-metadata.ts';
import { forwardedApis } from '../broker/forwarded-apis.ts';
import { RemoteController } from '../broker/remote-controller.ts';
import { BrokerLifecycle } from './broker-lifecycle.ts';
import { ControllerLink } from './controller-link.ts';
import { CurrentConfig } from './current-config.ts';
import { openDirectories } from './directories.ts';
import { IsrChanges } from './isr-changes.ts';
import { LogMaintenance } from './log-maintenance.ts';
import { snapshotUpkeep } from './metadata-snapshots.ts';
import type { ClusterNodeOptions, Lifecycle, Refused } from './node.ts';
import { type OpenController, openController } from './open-controller.ts';
import { openCoordinators } from './open-coordinators.ts';
import { openPipeline } from './open-pipeline.ts';
import { joinQuorum, type OpenRaft } from './open-raft.ts';
import { loadLogs, newReplicas } from './open-replicas.ts';
import { channelTo, coordinatorChannelTo } from './peer-channels.ts';
import { lastCleanEpoch, registrationOf } from './registration-body.ts';
import { metadataFault } from './stored-state.ts';

interface Parts {
  readonly clusterId: string;
  readonly lifecycle: BrokerLifecycle;
  readonly channels: Channels;
  readonly raft: OpenRaft;
  readonly cleaner: LogCleaner;
  readonly groups: GroupCoordinator;
  readonly replicas: ReplicaManager;
  readonly logs: LogManager;
  readonly metadataDirectory: string;
  readonly listener: SocketServer;
  readonly controllerListener: SocketServer | undefined;
  readonly actors: readonly Actor[];
}

export class ClusterBroker implements Lifecycle {
  readonly #parts: Parts;

  private constructor(parts: Parts) {
    this.#parts = parts;
  }

  get clusterId(): string {
    return this.#parts.clusterId;
  }

  get actors(): readonly Actor[] {
    return this.#parts.actors;
  }

  get listener(): SocketServer {
    return this.#parts.listener;
  }

  /** That of the controller in this process, if there is one. */
  get controllerListener(): SocketServer | undefined {
    return this.#parts.controllerListener;
  }

  get replicas(): ReplicaManager {
    return this.#parts.replicas;
  }

  get groups(): GroupCoordinator {
    return this.#parts.groups;
  }

  get state(): Lifecycle['state'] {
    const { lifecycle, raft } = this.#parts;
    const { state } = lifecycle;
    if (state === 'running') return state;
    if (state === 'stopped') return raft.node.hasLeft ? state : 'stopping';
    return state === 'leaving' ? 'stopping' : 'starting';
  }

  static start(options: ClusterNodeOptions, now: Now): ClusterBroker | Refused {
    const directories = openDirectories(options);
    if ('refused' in directories) return directories;
    const { logs, metadataDirectory, clusterId } = directories;
    const channels = new Channels(options.ports.network);
    const directory = metadataDirectory;
    const replicaEpoch = (): number => broker.#parts.lifecycle.epoch;
    const foreignCluster = (): void => broker.#parts.lifecycle.foreignCluster();
    const raft = joinQuorum(options, { directory, clusterId, channels, replicaEpoch, foreignCluster }, now);
    if ('refused' in raft) {
      logs.abandon();
      return raft;
    }
    const opened = { clusterId, channels, raft, logs, metadataDirectory };
    const { quorumListener, ...parts } = connected(options, opened, now);
    const controller = controllerBeside(options, opened);
    /** Another broker is about to stop, and asks the active controller for it. */
    const isNeeded = (): boolean =>
      controller !== undefined &&
      !raft.node.isDeserted &&
      othersOf(options.nodeId, controller.controller.image).some(leaves);
    const broker = new ClusterBroker({
      ...opened,
      ...parts,
      controllerListener: controller?.server,
      actors: [
        ...parts.actors,
        ...(controller?.actors ?? []),
        leavesAfter(parts.lifecycle, raft.node, isNeeded),
      ],
    });
    raft.node.start(
      controller === undefined ? quorumListener : both(controller.controller, quorumListener),
      now,
    );
    return broker;
  }

  stop(now: Now): void {
    this.#parts.lifecycle.stop(now);
  }

  /** Flushes the logs, writes checkpoints and the marker of a clean stop. */
  close(now: Now): void {
    const { channels, raft, cleaner, logs, lifecycle } = this.#parts;
    channels.closeAll();
    raft.close();
    cleaner.close();
    logs.close({ brokerEpoch: lifecycle.epoch }, now);
  }
}

type Opened = Pick<Parts, 'clusterId' | 'channels' | 'raft' | 'logs' | 'metadataDirectory'>;

/** Creates the actors of the broker and connects them. */
function connected(
  options: ClusterNodeOptions,
  opened: Opened,
  now: Now,
): Omit<Parts, keyof Opened | 'controllerListener'> & { readonly quorumListener: QuorumListener } {
  const { ports, nodeId } = options;
  const { clusterId, channels, raft, logs, metadataDirectory } = opened;
  const { controllers } = options;
  const link = new ControllerLink({
    ...{ channels, controllers, clientId: `broker-${nodeId}` },
    quorum: () => raft.node,
  });
  const metadata = new BrokerMetadata();
  const current = new CurrentConfig(options);
  const isrChanges: IsrChanges = new IsrChanges({
    controller: link.open('isr'),
    brokerId: nodeId,
    brokerEpoch: () => lifecycle.epoch,
    answered: (proposal, answer, then) => replicas.isrAnswered(proposal, answer, then),
  });
  const replicas = newReplicas({ options, logs, metadata, current }, now, isrChanges);
  const image = (): MetadataImage => metadata.image;
  const config = (): BrokerConfig => current.config;
  const fetchers = new Fetchers({
    nodeId,
    replicas,
    config,
    brokerEpoch: () => lifecycle.epoch,
    channelTo: channelTo({ channels, nodeId, image, config }),
  });
  // A request that is sent again may be carried out twice, so a slow controller gets as much time as in Kafka.
  const forwarding = link.open('forwarding', options.config.number('request.timeout.ms')); // QUO-071
  const controller = new RemoteController(forwarding, {
    id: nodeId,
    epoch: () => lifecycle.epoch,
  });
  const peers = { channels, nodeId, image, config };
  const coordinators = openCoordinators(
    { nodeId, replicas, ports, config, image, controller, channelTo: coordinatorChannelTo(peers) },
    now,
  );
  const features = clusterFeatures(options.config.layers.release);
  const { endPoints, ...registration } = registrationOf(options, logs, features);
  const lifecycle: BrokerLifecycle = new BrokerLifecycle({
    controller: link.open('heartbeat'),
    brokerId: nodeId,
    registration: { ...registration, clusterId, listeners: endPoints },
    heartbeatIntervalMs: () => current.config.number('broker.heartbeat.interval.ms'),
    registrationTimeoutMs: options.config.number('initial.broker.registration.timeout.ms'),
    hasLearned: () => raft.node.isCaughtUp,
    metadataOffset: () => metadata.image.nextOffset - 1,
    load: (then) => {
      const lastEpoch = lastCleanEpoch(ports.disk, options.directories);
      current.follow(metadata.image);
      // The controllers may have more than the log of this node had at its start.
      const refused =
        metadataFault(metadata.image, options) ??
        loadLogs({ options, logs, metadata, current }, metadata.deleted, then);
      if (refused !== undefined) throw new MetadataFault(refused.refused);
      return lastEpoch;
    },
    isDeserted: () => raft.node.isDeserted,
    follow: (then) =>
      metadata.start(inOrder(current.before(replicas), fetchers, coordinators.publisher), then),
  });
  const kraftVersion = () => raft.node.kraftVersion;
  const shared = { options, clusterId, metadata, controller, replicas, coordinators, current, kraftVersion };
  const pipeline = openPipeline({ ...shared, administrative: forwardedApis(controller) });
  const cleaner = new LogCleaner({ logs, config: () => current.config, ports });
  const { node, snapshots } = raft;
  const upkeep = snapshotUpkeep({ log: node.log, snapshots, config, loader: () => metadata.loader }, now);
  const quorumListener = upkeep.listener({
    committed: (batch) => metadata.committed(batch),
    loaded: (snapshot, then) => metadata.loaded(snapshot, then),
    elected: () => undefined,
    resigned: () => undefined,
  });
  const actors = [
    ...pipeline.actors,
    channels,
    node,
    link,
    metadata,
    ...upkeep.actors,
    lifecycle,
    replicas.produces,
    replicas.fetches,
    replicas.isr,
    isrChanges,
    fetchers,
    ...coordinators.actors,
    cleaner,
    new LogMaintenance({ logs, metadataDirectory, moved: replicas.moved.bind(replicas) }),
  ];
  const { groups } = coordinators;
  return { lifecycle, cleaner, groups, replicas, quorumListener, listener: pipeline.server, actors };
}

/** The controller in the process of this broker, with a listener of its own. */
function controllerBeside(
  options: ClusterNodeOptions,
  { clusterId, channels, raft, metadataDirectory: directory }: Opened,
): OpenController | undefined {
  const { controllerNetwork: network, ports } = options;
  if (network === undefined) return undefined;
  const member = { clusterId, directory, raft, channels };
  return openController({ ...options, ports: { ...ports, network } }, member);
}

const both = (first: QuorumListener, second: QuorumListener): QuorumListener => ({
  committed(batch, now) {
    first.committed(batch, now);
    second.committed(batch, now);
  },
  loaded(snapshot, now) {
    first.loaded(snapshot, now);
    second.loaded(snapshot, now);
  },
  elected: (epoch, now) => first.elected(epoch, now),
  resigned: (now) => first.resigned(now),
});

const othersOf = (nodeId: number, image: MetadataImage): readonly BrokerImage[] =>
  [...liveBrokers(image)].filter(({ id }) => id !== nodeId);
const leaves = ({ inControlledShutdown }: BrokerImage): boolean => inControlledShutdown;

/** The longest time that a node without its broker is there for others. */
const NEEDED_FOR_MS = 3_000;

/** The node takes part in the quorum until its broker has stopped, and those that stop at the same time. */
function leavesAfter(lifecycle: BrokerLifecycle, node: RaftNode, isNeeded: () => boolean): Actor {
  let endsAt: MonotonicMs | undefined;
  let hasLeft = false;
  return {
    name: 'departure',
    hasMail: () => !hasLeft && lifecycle.state === 'stopped' && (endsAt === undefined || !isNeeded()),
    nextDeadline: () => (hasLeft ? undefined : endsAt),
    turn(now) {
      endsAt ??= later(now.monotonicMs, NEEDED_FOR_MS);
      if (isNeeded() && now.monotonicMs < endsAt) return;
      hasLeft = true;
      node.leave(now);
    },
  };
}
