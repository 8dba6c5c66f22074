/**
 * Opens the logs of a broker in ZooKeeper mode, and creates everything that serves requests.
 *
 * Shape   called once the cluster id, the broker id and the stored settings are known.
 * Errors  a refusal to start is a value.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/KafkaServer.scala#startup
 */

import { isAtLeast } from '../../cluster/control-requests/request-versions.ts';
import type { BrokerToController } from '../../cluster/metadata/admin.ts';
import { MetadataDelta } from '../../cluster/metadata/delta.ts';
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import { ZkAdministrator } from '../../cluster/zk-controller/zk-administrator.ts';
import { ZkController } from '../../cluster/zk-controller/zk-controller.ts';
import type { GroupCoordinator } from '../../coordinators/groups/group-coordinator.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { storedValue } from '../../core/config/topic-config.ts';
import type { PeerNetwork } from '../../core/ports/network.ts';
import type { Channel } from '../../network/channels/channel.ts';
import { Channels } from '../../network/channels/channels.ts';
import type { SocketServer } from '../../network/requests/socket-server.ts';
import { Fetchers } from '../../partitions/followers/fetchers.ts';
import { ControlFence } from '../../partitions/leader-and-isr/control-fence.ts';
import type { MetadataCache } from '../../partitions/leader-and-isr/metadata-cache.ts';
import type { ReplicaManager } from '../../partitions/replication/replica-manager.ts';
import { LogCleaner } from '../../storage/compaction/log-cleaner.ts';
import { LogManager } from '../../storage/directories/log-manager.ts';
import type { ZkConnection } from '../../zookeeper/api/zookeeper.ts';
import { RemoteController } from '../broker/remote-controller.ts';
import { CurrentConfig } from '../server/current-config.ts';
import { IsrChanges, type IsrChangesOptions } from '../server/isr-changes.ts';
import { LogMaintenance } from '../server/log-maintenance.ts';
import type { BrokerServerOptions, ControllerAddress, NodePorts, Refused } from '../server/node.ts';
import { type Coordinators, openCoordinators } from '../server/open-coordinators.ts';
import { openPipeline } from '../server/open-pipeline.ts';
import { newReplicas } from '../server/open-replicas.ts';
import { channelTo, coordinatorChannelTo, peerAddress } from '../server/peer-channels.ts';
import { topicConfigs } from '../server/topic-configs.ts';
import type { BrokerIdentity } from './broker-identity.ts';
import { ControlledShutdown } from './controlled-shutdown.ts';
import { eitherApis, eitherController, eitherShutdown, type ShutdownRequest } from './either-controller.ts';
import { FailedDirectories } from './failed-directories.ts';
import { type KRaftLink, openKRaftLink } from './kraft-link.ts';
import { StoredSettings } from './stored-settings.ts';
import { zkBrokerApis } from './zk-broker-apis.ts';
import { ZnodeIsrChanges } from './znode-isr-changes.ts';

export interface ZkBrokerOptions extends BrokerServerOptions {
  /** −1: the log directories or ZooKeeper have it. */
  readonly nodeId: number;
  readonly ports: NodePorts & { readonly network: PeerNetwork };
  readonly zookeeper: ZkConnection;
  /** `controller.quorum.voters` of a broker that migrates to KRaft (`zookeeper.metadata.migration.enable`). */
  readonly kraftControllers?: readonly ControllerAddress[];
}

/** What is known before the logs are opened. */
export interface PreparedBroker extends BrokerIdentity {
  readonly cache: MetadataCache;
  readonly brokerEpoch: () => number;
  readonly isStopping: () => boolean;
}

export interface OpenBroker {
  readonly clusterId: string;
  readonly brokerId: number;
  readonly server: SocketServer;
  readonly replicas: ReplicaManager;
  readonly groups: GroupCoordinator;
  readonly controller: ZkController;
  readonly shutdown: ShutdownRequest;
  readonly actors: readonly Actor[];
  /** Flushes the logs, writes checkpoints and the marker of a clean stop. */
  close(now: Now): void;
}

const THIS_BROKER = { correlationId: 0, clientId: '' };
const BACKOFF_MS = { first: 20, most: 500 };

export function openBroker(given: ZkBrokerOptions, prepared: PreparedBroker, now: Now): OpenBroker | Refused {
  const { clusterId, nodeId, cache } = prepared;
  const options = { ...given, nodeId };
  const { ports, directories, kraftControllers, config: brokerConfig } = options;
  const migrates = kraftControllers !== undefined;
  const owner = { ports, clusterId, nodeId, isZooKeeperMode: true, migrates };
  const logs = LogManager.open({ ...owner, brokerConfig, directories });
  if ('refused' in logs) return logs;
  const current = new CurrentConfig(options);
  current.follow(cache.image);
  logs.reconfigure(current.config);
  const refused = logs.load((topic) => current.logConfig(cache.image, topic), now);
  const channels = new Channels(ports.network);
  const parts = { clusterId, logs, channels };
  const kraft =
    refused === undefined && migrates
      ? openKRaftLink({ ...options, controllers: kraftControllers }, parts, now)
      : refused;
  if (kraft === undefined || !('refused' in kraft))
    return connected(options, prepared, { logs, current, channels, kraft }, now);
  logs.abandon();
  return kraft;
}

interface OpenParts {
  readonly logs: LogManager;
  readonly current: CurrentConfig;
  readonly channels: Channels;
  readonly kraft: KRaftLink | undefined;
}

/** Creates the actors of the broker and connects them. */
function connected(
  options: ZkBrokerOptions,
  prepared: PreparedBroker,
  { logs, current, channels, kraft }: OpenParts,
  now: Now,
): OpenBroker {
  const { ports, nodeId, zookeeper } = options;
  const { clusterId, cache, isStopping } = prepared;
  const isKRaft = (): boolean => kraft !== undefined && cache.isKRaftController;
  const brokerEpoch = (): number => (isKRaft() ? kraft!.epoch() : prepared.brokerEpoch());
  const image = (): MetadataImage => cache.image;
  const config = (): BrokerConfig => current.config;
  const toController = (purpose: string): Channel =>
    channels.open({
      clientId: `broker-${nodeId}-${purpose}`,
      address: () => (isKRaft() ? kraft!.address() : peerAddress(cache.image, cache.controllerId)),
      requestTimeoutMs: config().number('controller.socket.timeout.ms'),
      backoffMs: BACKOFF_MS,
    });
  const fence = new ControlFence(prepared.brokerEpoch, kraft?.epoch);
  const answered: IsrChangesOptions['answered'] = (...answer) => replicas.isrAnswered(...answer);
  const isrChanges = isAtLeast(config().text('inter.broker.protocol.version') ?? '', '2.7-IV2')
    ? new IsrChanges({ controller: toController('isr'), brokerId: nodeId, brokerEpoch, answered })
    : new ZnodeIsrChanges({
        ...{ zookeeper, brokerId: nodeId, answered },
        controllerEpoch: () => fence.controllerEpoch,
      });
  const replicas: ReplicaManager = newReplicas({ options, logs, metadata: cache, current }, now, isrChanges);
  replicas.publish(new MetadataDelta(), cache.image, now);
  const fetchers = new Fetchers({
    ...{ nodeId, replicas, config, brokerEpoch },
    channelTo: channelTo({ channels, nodeId, image, config }),
  });
  const controller = new ZkController({
    brokerId: nodeId,
    zookeeper,
    channels,
    config,
    random: ports.random,
  });
  zookeeper.listen(controller);
  const applySettings = current.before(replicas);
  const settings: StoredSettings = new StoredSettings({
    zookeeper,
    image: cache.image,
    brokerId: nodeId,
    changed: (delta, then) => {
      const before = config().boolean('unclean.leader.election.enable');
      applySettings.publish(delta, cache.image, then);
      if (!before && config().boolean('unclean.leader.election.enable')) controller.uncleanElectionEnabled();
      for (const topic of delta.changedTopicConfigs)
        if (storedValue(cache.image.topicConfig(topic), 'unclean.leader.election.enable', config()) === true)
          controller.uncleanElectionEnabled(topic);
    },
  });
  const control = {
    ...{ nodeId, cache, replicas, fetchers, isStopping, fence },
    changed: (delta: MetadataDelta, then: Now): void => {
      for (const { name } of delta.deletedTopics) settings.forget(name);
      coordinators.publisher.publish(delta, cache.image, then);
    },
  };
  const remote = new RemoteController(toController('producer-ids'), { id: nodeId, epoch: brokerEpoch });
  const configs = topicConfigs(config);
  const administrator = new ZkAdministrator({
    ...{ controller, zookeeper, image, config, configs, random: ports.random },
  });
  const ownController: BrokerToController = {
    // Any broker creates the topics that it needs itself.
    createTopics: (command, reply) => administrator.createTopics({ client: THIS_BROKER, ...command }, reply),
    alterConfigs: administrator.alterConfigs.bind(administrator),
    allocateProducerIds: remote.allocateProducerIds.bind(remote),
  };
  const ownApis = zkBrokerApis({ control, settings, controller, administrator, config });
  const shutdown = new ControlledShutdown({
    ...{ controller: toController('shutdown'), brokerId: nodeId, brokerEpoch, config },
  });
  const side = kraft && { link: kraft, remote, isInCharge: isKRaft };
  const eitherOne = side ? eitherController(ownController, side) : ownController;
  const coordinators: Coordinators = openCoordinators(
    {
      ...{ nodeId, replicas, ports, config, image, controller: eitherOne },
      channelTo: coordinatorChannelTo({ channels, nodeId, image, config }),
    },
    now,
  );
  const pipeline = openPipeline({
    ...{ options, clusterId, metadata: cache, replicas, coordinators, current },
    controller: eitherOne,
    administrative: side ? eitherApis(ownApis, side) : ownApis,
    // Any broker forwards to the KRaft controllers, whom no client can ask.
    zookeeperMode: { controllerId: () => (isKRaft() ? nodeId : cache.controllerId) },
  });
  const cleaner = new LogCleaner({ logs, config, ports });
  const actors = [
    ...pipeline.actors,
    ...[channels, settings, controller, administrator, shutdown, isrChanges],
    ...[replicas.produces, replicas.fetches, replicas.isr, fetchers, ...coordinators.actors, cleaner],
    new LogMaintenance({ logs, moved: replicas.moved.bind(replicas) }),
    new FailedDirectories(logs, zookeeper, nodeId),
    ...(kraft?.actors ?? []),
  ];
  const close = (then: Now): void => {
    controller.close();
    channels.closeAll();
    kraft?.close();
    cleaner.close();
    logs.close({ brokerEpoch: -1 }, then);
  };
  const { server } = pipeline;
  const shutdownOfEither = side ? eitherShutdown(shutdown, side) : shutdown;
  return {
    clusterId,
    brokerId: nodeId,
    server,
    replicas,
    groups: coordinators.groups,
    controller,
    shutdown: shutdownOfEither,
    actors,
    close,
  };
}
