/**
 * One node: broker and controller in one process. Creates its actors and connects them.
 *
 *     const node = BrokerServer.start({ nodeId: 1, ports, config, host, port, directories: ['/data'] }, now);
 *     if ('refused' in node) …                 // the reason, as a sentence
 *     host.attach(node.listener); … each actor of node.actors gets its turns … node.close(now);
 *
 * `start` loads the data directories, replays the metadata log and registers the broker. When it returns, the
 * node can answer requests; only then the host accepts connections.
 *
 * Errors  a refusal to start is a value. A `DiskFault` of the metadata log, a `MetadataFault` and a broken
 *         invariant are thrown and end the node.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/server/KafkaRaftServer.scala, BrokerServer.scala#startup
 */

import { fenceRecords, leavingRecords } from '../../cluster/controller/registration.ts';
import { describeQuorumHandler } from '../../cluster/quorum/describe-quorum.ts';
import type { GroupCoordinator } from '../../coordinators/groups/group-coordinator.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { defineApi } from '../../network/requests/define-api.ts';
import type { SocketServer } from '../../network/requests/socket-server.ts';
import { LogCleaner } from '../../storage/compaction/log-cleaner.ts';
import type { LogManager } from '../../storage/directories/log-manager.ts';
import { administrativeApis } from '../broker/administrative-apis.ts';
import { unregisterBrokerApi } from '../broker/apis/unregister-broker.ts';
import { updateFeaturesApi } from '../broker/apis/update-features.ts';
import { BrokerMetadata, inOrder } from '../broker/broker-metadata.ts';
import { CurrentConfig } from './current-config.ts';
import { openDirectories } from './directories.ts';
import { LogMaintenance } from './log-maintenance.ts';
import type { BrokerServerOptions, Refused } from './node.ts';
import { openCoordinators } from './open-coordinators.ts';
import { openPipeline } from './open-pipeline.ts';
import { type OpenRaft, openOwnQuorum } from './open-raft.ts';
import { loadLogs, newReplicas } from './open-replicas.ts';
import { type StartedController, startController } from './start-controller.ts';

interface Parts extends StartedController {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly logs: LogManager;
  readonly raft: OpenRaft;
  readonly cleaner: LogCleaner;
  readonly groups: GroupCoordinator;
  readonly listener: SocketServer;
  readonly actors: readonly Actor[];
}

export class BrokerServer {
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

  /** The host delivers connections and bytes to it. */
  get listener(): SocketServer {
    return this.#parts.listener;
  }

  get groups(): GroupCoordinator {
    return this.#parts.groups;
  }

  static start(options: BrokerServerOptions, now: Now): BrokerServer | Refused {
    const directories = openDirectories(options);
    if ('refused' in directories) return directories;
    const { clusterId, logs, metadataDirectory } = directories;
    const raft = openOwnQuorum(options, { directory: metadataDirectory, clusterId }, now);
    if ('refused' in raft) {
      logs.abandon();
      return raft;
    }
    const metadata = new BrokerMetadata();
    const current = new CurrentConfig(options);
    const started = startController({ options, raft, metadata, current, logs }, now);
    current.follow(metadata.image);
    const replicaParts = { options, logs, metadata, current };
    const unreadable = loadLogs(replicaParts, metadata.deleted, now);
    if (unreadable !== undefined) {
      raft.close();
      logs.abandon();
      return unreadable;
    }
    const replicas = newReplicas(replicaParts, now);
    const { controller } = started;
    const { nodeId, ports } = options;
    const shared = { replicas, controller, config: () => current.config, image: () => metadata.image };
    const coordinators = openCoordinators({ ...shared, nodeId, ports }, now);
    metadata.start(inOrder(current.before(replicas), coordinators.publisher), now);
    const kraftVersion = () => raft.node.kraftVersion;
    const administrative = [
      ...administrativeApis({ controller, config: () => current.config }),
      updateFeaturesApi(controller),
      unregisterBrokerApi(controller),
      defineApi('DescribeQuorum', describeQuorumHandler(raft.node, raft.self)),
    ];
    const pipeline = openPipeline({
      ...{ options, clusterId, metadata, controller, replicas, coordinators, current, kraftVersion },
      administrative,
    });
    const cleaner = new LogCleaner({ logs, config: () => current.config, ports });
    const moved = replicas.moved.bind(replicas);
    const actors = [
      ...pipeline.actors,
      controller,
      metadata,
      ...started.upkeep,
      replicas.produces,
      replicas.fetches,
      ...coordinators.actors,
      cleaner,
      new LogMaintenance({ logs, metadataDirectory, moved }),
    ];
    const listener = pipeline.server;
    return new BrokerServer({
      nodeId,
      clusterId,
      logs,
      raft,
      ...started,
      cleaner,
      groups: coordinators.groups,
      listener,
      actors,
    });
  }

  /** A clean stop: hands over leadership, flushes the logs, writes checkpoints and the marker of a clean stop. */
  close(now: Now): void {
    const { nodeId, controller, raft, cleaner, logs, brokerEpoch } = this.#parts;
    for (const records of [leavingRecords, fenceRecords])
      controller.submit(
        (view) => ({ result: undefined, records: records(view, nodeId) }),
        () => undefined,
      );
    controller.turn(now);
    raft.close();
    cleaner.close();
    logs.close({ brokerEpoch }, now);
  }
}
