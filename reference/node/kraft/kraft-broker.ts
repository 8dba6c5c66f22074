/**
 * A broker in KRaft mode. It may be one of the controllers, too; a node that is the whole cluster is both,
 * and the only voter.
 *
 *     const node = KRaftBroker.start({ nodeId: 2, controllers: [{ id: 4, host, port }], … }, now);
 *     // … turns, until node.state is 'running' …
 *     node.stop(now);
 *     // … turns, until it is 'stopped' …
 *     node.close(now);
 *
 * Shape   `start` opens the directories and connects the actors; everything else happens in turns, since the
 *         controller answers in later ones. Clients may connect from `running` on, other nodes to
 *         `controllerListener` at once.
 * Errors  a refusal to start is a value. What makes it impossible to go on is thrown and ends the node.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/KafkaRaftServer.scala, BrokerServer.scala#startup,
 *         #shutdown
 */

import type { QuorumListener } from '../../cluster/quorum/quorum.ts';
import type { GroupCoordinator } from '../../coordinators/groups/group-coordinator.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { Channels } from '../../network/channels/channels.ts';
import type { SocketServer } from '../../network/requests/socket-server.ts';
import type { ReplicaManager } from '../../partitions/replication/replica-manager.ts';
import { authorizerOf } from '../../security/authorization/authorizer.ts';
import type { Refused } from '../../storage/directories/claimed-directories.ts';
import type { LogDirectory } from '../../storage/log/log-directory.ts';
import type { RemoteMetadata } from '../../storage/tiered/remote-metadata.ts';
import { BrokerMetadata, type DeleteReplica, inOrder } from '../apis/broker-metadata.ts';
import { forwardedApis } from '../apis/forwarded-apis.ts';
import { RemoteController } from '../apis/remote-controller.ts';
import { CurrentConfig } from '../broker/current-config.ts';
import { IsrChanges } from '../broker/isr-changes.ts';
import { failureOf, type KRaftNodeOptions, type Lifecycle } from '../broker/node.ts';
import { type Broker, type BrokerParts, openBroker } from '../broker/open-broker.ts';
import { lastCleanEpoch, registrationOf } from '../broker/registration-body.ts';
import { checkStoredMetadata } from '../broker/stored-state.ts';
import { BrokerLifecycle } from './broker-lifecycle.ts';
import { type ControllerChannels, ControllerLink, ownController } from './controller-link.ts';
import { type OpenDirectories, openDirectories } from './directories.ts';
import { DirectoryAssignments } from './directory-assignments.ts';
import { DirectoryFailureTimeout } from './directory-failure-timeout.ts';
import { leavesAfter } from './leave-quorum.ts';
import { loadLogs } from './load-logs.ts';
import { snapshotUpkeep } from './metadata-snapshots.ts';
import { type OpenController, openController } from './open-controller.ts';
import { joinQuorum, type OpenRaft } from './open-raft.ts';

export class KRaftBroker implements Lifecycle {
  readonly clusterId: string;
  readonly actors: readonly Actor[];
  readonly #parts: BrokerParts & { readonly options: KRaftNodeOptions };
  readonly #raft: OpenRaft;
  readonly #metadata: BrokerMetadata;
  readonly #controller: OpenController | undefined;
  readonly #broker: Broker;
  readonly #lifecycle: BrokerLifecycle;
  readonly #assignments: DirectoryAssignments;
  readonly #failureTimeout: DirectoryFailureTimeout;

  static start(options: KRaftNodeOptions, now: Now): KRaftBroker | Refused {
    const directories = openDirectories(options);
    if ('refused' in directories) return directories;
    const { logs, metadataDirectory: directory, clusterId } = directories;
    const channels = new Channels(options.ports.network, options.security);
    const replicaEpoch = (): number => node.#lifecycle.epoch;
    const foreignCluster = (): void => node.#lifecycle.foreignCluster();
    const raft = joinQuorum(options, { directory, clusterId, channels, replicaEpoch, foreignCluster }, now);
    if ('refused' in raft) {
      logs.abandon();
      return raft;
    }
    const node = new KRaftBroker(options, directories, { raft, channels }, now);
    return node;
  }

  private constructor(
    options: KRaftNodeOptions,
    { clusterId, logs, metadataDirectory: directory }: OpenDirectories,
    { raft, channels }: { readonly raft: OpenRaft; readonly channels: Channels },
    now: Now,
  ) {
    const { nodeId, controllers, controllerNetwork } = options;
    const { node, snapshots } = raft;
    const metadata = new BrokerMetadata(nodeId, controllers === undefined);
    this.#metadata = metadata;
    const current = new CurrentConfig(options);
    this.clusterId = clusterId;
    this.#parts = { options, clusterId, logs, current, channels };
    this.#raft = raft;
    const member = { clusterId, directory, raft, channels, network: controllerNetwork };
    if (controllers === undefined || controllerNetwork !== undefined)
      this.#controller = openController(options, member, (answer) => metadata.afterwards(answer));
    const link =
      controllers === undefined
        ? ownController(this.#controller!.apis)
        : new ControllerLink({ channels, controllers, clientId: `broker-${nodeId}`, quorum: () => node });
    this.#broker = this.#openBroker(link, directory, now);
    this.#lifecycle = this.#newLifecycle(link);
    this.#assignments = new DirectoryAssignments({
      controller: link.open('directory-assignments'),
      brokerId: nodeId,
      brokerEpoch: () => this.#lifecycle.epoch,
      logs,
      image: () => metadata.image,
    });
    const timeoutMs = options.config.number('log.dir.failure.timeout.ms');
    this.#failureTimeout = new DirectoryFailureTimeout(timeoutMs, () => metadata.image.brokers.get(nodeId));
    const config = () => current.config;
    const upkeep = snapshotUpkeep({ log: node.log, snapshots, config, loader: () => metadata.loader }, now);
    this.actors = [...this.#broker.actors, node, link.actor, metadata, ...upkeep.actors, this.#lifecycle]
      .concat(this.#assignments, this.#failureTimeout)
      .concat(this.#controller?.actors ?? [])
      .concat(leavesAfter(this.#lifecycle, node, nodeId, this.#controller?.controller));
    node.start(upkeep.listener(this.#quorumListener()), now);
  }

  get listener(): SocketServer {
    return this.#broker.server;
  }

  /** The listener of the controller in this process, if other nodes can reach one. */
  get controllerListener(): SocketServer | undefined {
    return this.#controller?.server;
  }

  get replicas(): ReplicaManager {
    return this.#broker.replicas;
  }

  get groups(): GroupCoordinator {
    return this.#broker.groups;
  }

  /** Absent without tiered storage. */
  get remoteMetadata(): RemoteMetadata | undefined {
    return this.#broker.tier?.metadata;
  }

  get state(): Lifecycle['state'] {
    const { state } = this.#lifecycle;
    if (state === 'RUNNING') return 'running';
    if (state === 'SHUTTING_DOWN') return this.#raft.node.hasLeft ? 'stopped' : 'stopping';
    return state === 'PENDING_CONTROLLED_SHUTDOWN' ? 'stopping' : 'starting';
  }

  stop(now: Now): void {
    this.#lifecycle.stop(now);
  }

  close(now: Now): void {
    this.#raft.close();
    this.#broker.close(this.#lifecycle.epoch, now);
  }

  #openBroker(link: ControllerChannels, directory: string, now: Now): Broker {
    const { options } = this.#parts;
    const brokerEpoch = (): number => this.#lifecycle.epoch;
    const isrChanges = new IsrChanges({
      controller: link.open('isr'),
      brokerId: options.nodeId,
      brokerEpoch,
      answered: (proposal, answer, then) => this.replicas.isrAnswered(proposal, answer, then),
    });
    // A request that is sent again may be carried out twice, so a slow controller gets as much time as in
    // Kafka.
    const forwarding = link.open('forwarding', options.config.number('request.timeout.ms')); // QUO-071
    const controller = new RemoteController(forwarding, { id: options.nodeId, epoch: brokerEpoch });
    // Clients are accepted only after the metadata log has been read (ACL-026).
    const authorizer = authorizerOf(options.config, () => this.#metadata.loader.acls);
    return openBroker(
      this.#parts,
      {
        directory,
        authorizer,
        image: () => this.#metadata.image,
        kraftVersion: () => this.#raft.node.kraftVersion,
      },
      {
        brokerEpoch,
        controller,
        isrChanges,
        apis: () => forwardedApis(controller),
        directoryFailed: (failed, then) => this.#directoryFailed(failed, then),
      },
      now,
    );
  }

  #directoryFailed(directory: LogDirectory, now: Now): void {
    const id = this.#parts.logs.idOf(directory);
    if (id === undefined) return; // It is not in the registration either.
    this.#lifecycle.directoryFailed(id, now);
    // Before its registration the broker leads nothing, and its first heartbeat has the directory.
    if (this.#lifecycle.epoch >= 0) this.#failureTimeout.failed(id, directory.path, now);
  }

  #newLifecycle(link: ControllerChannels): BrokerLifecycle {
    const { options, clusterId, logs, current } = this.#parts;
    const { node } = this.#raft;
    // The controller of a node that is the whole cluster answers at once, and needs no heartbeats to know
    // that the broker is there.
    const limitMs = (name: string): number =>
      options.controllers === undefined ? Number.POSITIVE_INFINITY : current.config.number(name);
    return new BrokerLifecycle({
      controller: link.open('heartbeat'),
      brokerId: options.nodeId,
      registration: { ...registrationOf(options, logs), clusterId },
      heartbeatIntervalMs: () => limitMs('broker.heartbeat.interval.ms'),
      registrationTimeoutMs: limitMs('initial.broker.registration.timeout.ms'),
      isCaughtUp: () => node.isCaughtUp,
      isMajorityUnreachable: () => node.isMajorityUnreachable,
      metadataOffset: () => this.#metadata.image.nextOffset - 1,
      load: (now) => this.#load(now),
      follow: (now) => this.#follow(now),
      isReportingDirectories: () => this.#assignments.isReporting,
      warn: options.config.layers.warn,
    });
  }

  /** Returns the epoch in which the logs were closed cleanly. */
  #load(now: Now): number {
    const { options } = this.#parts;
    const lastEpoch = lastCleanEpoch(options.ports.disk, options.directories);
    this.#applyStoredSettings();
    // The controllers may have more than the log of this node had at its start.
    const refused =
      checkStoredMetadata(this.#metadata.image, options) ?? loadLogs(this.#parts, this.#metadata, now);
    if (refused !== undefined) throw failureOf(refused);
    return lastEpoch;
  }

  #follow(now: Now): void {
    const { replicas, fetchers, coordinators } = this.#broker;
    this.#applyStoredSettings(); // They may have changed while the broker registered.
    const deleteReplica: DeleteReplica = (topic, partition, then) => {
      fetchers.stop(topic, partition);
      replicas.announceDeletion(topic, partition);
      replicas.drop(topic, partition, then);
    };
    this.#metadata.start(
      inOrder(this.#parts.current.before(replicas), fetchers, coordinators, this.#assignments),
      deleteReplica,
      now,
    );
    // The logs still have the settings with which they were loaded.
    replicas.reconfigure();
  }

  #applyStoredSettings(): void {
    this.#parts.current.follow(this.#metadata.image);
  }

  /** The controller in this process, then the broker. */
  #quorumListener(): QuorumListener {
    const controller = this.#controller?.controller;
    return {
      committed: (batch, now) => {
        controller?.committed(batch, now);
        this.#metadata.committed(batch);
      },
      loaded: (snapshot, now) => {
        controller?.loaded(snapshot, now);
        this.#metadata.loaded(snapshot, now);
      },
      elected: (epoch, now) => controller?.elected(epoch, now),
      resigned: (now) => controller?.resigned(now),
    };
  }
}
