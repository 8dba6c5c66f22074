/**
 * Creates the actors of a broker and connects them: replicas, fetchers, coordinators, request pipeline and
 * cleaner. Every broker is made here. The modes differ in where its metadata come from, and in how it reaches
 * the controller.
 *
 * Shape   the logs are loaded by the caller, before or afterwards. The caller also publishes metadata to the
 *         replicas and coordinators.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/BrokerServer.scala#startup
 */

import type { BrokerToController } from '../../cluster/metadata/admin.ts';
import { GroupCoordinator } from '../../coordinators/groups/group-coordinator.ts';
import { TransactionCoordinator } from '../../coordinators/transactions/transaction-coordinator.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { nodeId as asNodeId } from '../../core/base/ids.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { Purgatory } from '../../core/purgatory/purgatory.ts';
import type { Channels } from '../../network/channels/channels.ts';
import { LocalChannel } from '../../network/channels/local-channel.ts';
import type { ApiRegistry } from '../../network/requests/api-registry.ts';
import type { ApiDefinition } from '../../network/requests/define-api.ts';
import { requestPipeline } from '../../network/requests/pipeline.ts';
import type { SocketServer } from '../../network/requests/socket-server.ts';
import { throttling } from '../../network/requests/throttling.ts';
import { Fetchers } from '../../partitions/followers/fetchers.ts';
import type { IsrPort } from '../../partitions/isr/isr-port.ts';
import { ReplicaManager } from '../../partitions/replication/replica-manager.ts';
import { ClientQuotas } from '../../security/quotas/client-quotas.ts';
import { LogCleaner } from '../../storage/compaction/log-cleaner.ts';
import type { LogManager } from '../../storage/directories/log-manager.ts';
import type { LogDirectory } from '../../storage/log/log-directory.ts';
import { inOrder, type MetadataPublisher } from '../apis/broker-metadata.ts';
import { creatableTopic } from '../apis/creatable-topic.ts';
import { buildRegistry, type NodeContext } from '../apis/registry.ts';
import { authenticationOf } from './authentication.ts';
import { BrokerLinks } from './broker-links.ts';
import { connectionRatesOf } from './connection-rates.ts';
import type { CurrentConfig } from './current-config.ts';
import { LogMaintenance } from './log-maintenance.ts';
import type { NodeOptions } from './node.ts';
import { openRemoteTier, type RemoteTier } from './open-remote-tier.ts';
import { channelTo, clientChannelTo } from './peer-channels.ts';
import { pipelineConfig } from './pipeline-config.ts';

/** What a node has opened before its broker. */
export interface BrokerParts {
  readonly options: NodeOptions;
  readonly clusterId: string;
  readonly logs: LogManager;
  readonly current: CurrentConfig;
  readonly channels: Channels;
}

/** The metadata log in KRaft mode; the UpdateMetadata requests of the controller in ZooKeeper mode. */
export interface MetadataSource
  extends Pick<NodeContext, 'image' | 'authorizer' | 'kraftVersion' | 'zookeeperMode'> {
  /** The directory of the metadata log. The node ends if it fails. */
  readonly directory?: string;
}

/** How a broker reaches the controller. */
export interface ControllerAccess {
  readonly brokerEpoch: () => number;
  /** Decides what the broker asks for itself: internal topics, settings and producer ids. */
  readonly controller: BrokerToController;
  readonly isrChanges: IsrPort & Actor;
  /** Reports a failed log directory in KRaft mode. */
  readonly directoryFailed?: (directory: LogDirectory, now: Now) => void;
  /** The APIs that the controller decides, and those by which it directs the broker. */
  readonly apis: (partitions: Pick<Broker, 'replicas' | 'fetchers'>) => readonly ApiDefinition[];
}

export interface Broker {
  /** The host delivers connections and bytes to it. */
  readonly server: SocketServer;
  readonly replicas: ReplicaManager;
  readonly fetchers: Fetchers;
  readonly groups: GroupCoordinator;
  /** Absent without tiered storage. */
  readonly tier: RemoteTier | undefined;
  /** Both coordinators, and the reader of remote metadata: they use topics of their own. */
  readonly coordinators: MetadataPublisher;
  readonly actors: readonly Actor[];
  /** Flushes the logs, writes checkpoints and the marker of a clean stop. */
  close(brokerEpoch: number, now: Now): void;
}

export function openBroker(
  { options, clusterId, logs, current, channels }: BrokerParts,
  { directory, ...metadata }: MetadataSource,
  { brokerEpoch, controller, isrChanges, directoryFailed, apis: controllerApis }: ControllerAccess,
  now: Now,
): Broker {
  const { nodeId, ports, intercept, explain } = options;
  const { image } = metadata;
  const config = (): BrokerConfig => current.config;
  const peers = { channels, nodeId, image, config };

  const isZooKeeperMode = metadata.zookeeperMode !== undefined;
  const replicas = new ReplicaManager({
    nodeId: asNodeId(nodeId),
    logs,
    configOf: (topic) => current.logConfig(image(), topic),
    produces: new Purgatory('produce-purgatory', now.monotonicMs),
    fetches: new Purgatory('fetch-purgatory', now.monotonicMs),
    lagTimeMaxMs: () => config().number('replica.lag.time.max.ms'),
    isr: isrChanges,
    isKRaftMode: !isZooKeeperMode,
  });
  const toItself = new LocalChannel(() => apis);
  const tier = openRemoteTier({ options, peers, replicas, controller, toItself, isZooKeeperMode }, now);
  const remoteReader = tier?.reader;
  const fetchers = new Fetchers({
    nodeId,
    replicas,
    config,
    brokerEpoch,
    channelTo: channelTo(peers),
    remoteReader,
  });
  const cleaner = new LogCleaner({ logs, config, ports });
  const moved = replicas.moved.bind(replicas);
  const failed = (logDir: LogDirectory, then: Now): void => {
    fetchers.follow(
      [...logs.logs()].filter(({ offline }) => offline),
      then,
    );
    directoryFailed?.(logDir, then);
  };
  const maintenance = new LogMaintenance({ logs, metadataDirectory: directory, moved, failed });

  const link = new BrokerLinks((id) =>
    id === nodeId ? toItself : clientChannelTo(peers, id, `broker-${nodeId}-transactions`),
  );
  const shared = { nodeId, replicas, config, image, controller };
  const groups = new GroupCoordinator({ ...shared, ports }, now);
  const transactions = new TransactionCoordinator({ ...shared, ports, link }, now);

  const quotas = new ClientQuotas(() => image().quotas, config());
  const context: NodeContext = {
    ...shared,
    ...metadata,
    clusterId,
    groups,
    transactions,
    admission: transactions.gate,
    quotas,
    remoteReader,
    internalTopic: (name) => creatableTopic(name, config(), image().brokers.size),
    compression: ports.compression,
    expressions: ports.expressions,
    random: ports.random,
    ports,
    security: options.security,
  };
  const apis: ApiRegistry = buildRegistry(context, controllerApis({ replicas, fetchers }));
  const counted = apis.withHandlers(throttling(quotas));
  const { server, actors } = requestPipeline({
    network: ports.network,
    apis:
      intercept === undefined
        ? counted
        : counted.withHandlers((api) => intercept(api, (id) => image().topicsById.get(id)?.name)),
    connectionRates: connectionRatesOf(options, image, config),
    config: pipelineConfig(current),
    authentication: authenticationOf(options, options.security.listeners, image),
    explain,
  });

  const ofPartitions = [replicas.produces, replicas.fetches, replicas.isr, isrChanges, fetchers];
  return {
    server,
    replicas,
    fetchers,
    groups,
    tier,
    coordinators: inOrder(groups, transactions, ...(tier === undefined ? [] : [tier.metadata])),
    actors: [
      ...actors,
      channels,
      ...ofPartitions,
      groups,
      transactions,
      toItself,
      cleaner,
      maintenance,
    ].concat(tier?.actors ?? []),
    close(lastEpoch, then) {
      channels.closeAll();
      tier?.close();
      cleaner.close();
      logs.close({ brokerEpoch: lastEpoch }, then);
    },
  };
}
