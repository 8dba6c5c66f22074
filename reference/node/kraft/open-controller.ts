/**
 * Creates the controller of a node of the metadata quorum, with its listener.
 *
 * Shape   the quorum is started afterwards, with the controller as its listener.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/ControllerServer.scala#startup
 */

import { Controller } from '../../cluster/controller/controller.ts';
import { RegularElections } from '../../cluster/controller/regular-elections.ts';
import { Membership } from '../../cluster/membership/membership.ts';
import { BROKER_RESOURCE, type MetadataRecord } from '../../cluster/metadata/records.ts';
import type { MigrationDriver } from '../../cluster/migration/migration-driver.ts';
import { MetadataFetches } from '../../cluster/quorum/metadata-fetches.ts';
import { quorumApis } from '../../cluster/quorum/quorum-apis.ts';
import type { Actor } from '../../core/base/actor.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Network } from '../../core/ports/network.ts';
import type { Channels } from '../../network/channels/channels.ts';
import type { ApiRegistry } from '../../network/requests/api-registry.ts';
import { defineApi } from '../../network/requests/define-api.ts';
import { requestPipeline } from '../../network/requests/pipeline.ts';
import type { SocketServer } from '../../network/requests/socket-server.ts';
import { onCluster } from '../../security/authorization/access-rule.ts';
import { authorizerOf } from '../../security/authorization/authorizer.ts';
import { ignoresLetterCase } from '../../storage/directories/meta-properties.ts';
import { supportedFeatures, supportedLevels } from '../apis/broker-context.ts';
import { authenticationOf } from '../broker/authentication.ts';
import { connectionRatesOf } from '../broker/connection-rates.ts';
import { CurrentConfig } from '../broker/current-config.ts';
import { directoryIdOf } from '../broker/identity.ts';
import type { KRaftNodeOptions } from '../broker/node.ts';
import { pipelineConfig } from '../broker/pipeline-config.ts';
import { controllerBody } from '../broker/registration-body.ts';
import { topicConfigs } from '../broker/topic-configs.ts';
import { ActiveOnly } from './active-only.ts';
import { controllerRegistry } from './controller-apis.ts';
import { ControllerLink } from './controller-link.ts';
import { ControllerRegistration } from './controller-registration.ts';
import { describeControllersHandler } from './describe-controllers.ts';
import { mayDecide, openMigration } from './open-migration.ts';
import type { OpenRaft } from './open-raft.ts';

export interface OpenController {
  readonly controller: Controller;
  readonly config: () => BrokerConfig;
  readonly apis: ApiRegistry;
  /** Brokers and other controllers connect to it. */
  readonly server: SocketServer | undefined;
  /** The migration, if this controller takes its cluster over from ZooKeeper. */
  readonly migration: MigrationDriver | undefined;
  readonly actors: readonly Actor[];
}

interface QuorumMember {
  readonly clusterId: string;
  /** The directory of the metadata log. */
  readonly directory: string;
  readonly raft: OpenRaft;
  readonly channels: Channels;
  /** The network of the controller's listener. A node that is the whole cluster has none. */
  readonly network: Network | undefined;
}

/** `deliver` lets a broker in the same process apply a decision before its answer leaves. */
export function openController(
  options: KRaftNodeOptions,
  { clusterId, directory, raft, channels, network }: QuorumMember,
  deliver: (answer: () => void) => void = (answer) => answer(),
): OpenController {
  const { node, bootstrap } = raft;
  const { ports, nodeId, config, listeners, explain, controllers = [] } = options;
  const current = new CurrentConfig(options);
  const features = supportedFeatures(config.layers.release);
  const migrates = options.zookeeper !== undefined;
  const controller: Controller = new Controller({
    quorum: node,
    configs: topicConfigs(() => current.config),
    defaults: { numPartitions: config.numPartitions, replicationFactor: config.defaultReplicationFactor },
    random: ports.random,
    ignoresLetterCase: ignoresLetterCase(ports.disk, directory),
    brokerId: nodeId,
    keepsEligibleLeaders: current.config.layers.release !== '3.9.2',
    bootstrap,
    migrates,
    features: supportedLevels(features),
    voters: () => node.voters.ids,
    committed: (batch) => {
      if (batch.records.some(isBrokerSetting)) current.follow(controller.image);
      migration?.committed(batch);
    },
    loaded: (snapshot) => {
      current.follow(controller.image);
      migration?.loaded(snapshot);
    },
    deliver,
    activated: (then) => {
      membership.start(then);
      elections.start(then);
      migration?.elected(node.epoch);
    },
    deposed: () => {
      migration?.resigned();
      membership.stop();
      elections.stop();
      active.deposed();
    },
  });
  const sessionTimeoutMs = (): number => current.config.number('broker.session.timeout.ms');
  const ownBrokerId = network === undefined ? nodeId : undefined;
  const membership = new Membership({ controller, clusterId, sessionTimeoutMs, migrates, ownBrokerId });
  const elections = new RegularElections({ controller, config: () => current.config });
  const active = new ActiveOnly((api) => controller.isActive && mayDecide(api, controller.image));
  const migration = openMigration(options, { controller, channels, config: () => current.config });
  /** Where the others reach this node. */
  const ownAddress = controllers.find(({ id }) => id === nodeId) ?? listeners[0];
  const fetches = new MetadataFetches({
    voter: node,
    nodeId,
    clusterId,
    address: ownAddress,
    fetches: (broker, offset) => membership.fetches(broker, offset),
  });
  const self = { id: nodeId, directoryId: directoryIdOf(ports.disk, directory) };
  const known = { clusterId, image: () => controller.image, activeId: () => node.leaderId };
  const apis = controllerRegistry({
    nodeId,
    clusterId,
    image: () => controller.image,
    controller,
    membership,
    active,
    fetches,
    quorumApis: [
      ...quorumApis({ node, self, clusterId, ownAddress, channels }),
      defineApi('DescribeCluster', onCluster('Alter'), describeControllersHandler(known)),
    ],
    kraftVersion: () => node.kraftVersion,
    ports,
    authorizer: authorizerOf(config, () => controller.loader.acls),
    areAclsLoaded: () => node.isCaughtUp,
    security: options.security,
    config: () => current.config,
  });
  const actors: Actor[] = [controller, membership, elections];
  if (migration !== undefined) actors.push(options.zookeeper!, migration);
  const opened = { controller, config: () => current.config, apis, migration };
  if (network === undefined) return { ...opened, server: undefined, actors };
  const authentication = authenticationOf(options, [options.security.controller!], () => controller.image);
  const pipeline = requestPipeline({
    authentication,
    network,
    apis,
    config: pipelineConfig(current),
    connectionRates: connectionRatesOf(options, () => controller.image, opened.config),
    explain,
  });
  const clientId = `controller-${nodeId}`;
  const link = new ControllerLink({ channels, controllers, clientId, quorum: () => node });
  const registration = new ControllerRegistration({
    channel: link.open('registration'),
    registration: { ...controllerBody(options, ownAddress, features), zkMigrationReady: migrates },
    image: () => controller.image,
  });
  actors.push(...pipeline.actors, fetches, link, registration);
  return { ...opened, server: pipeline.server, actors };
}

const isBrokerSetting = ({ type, value }: MetadataRecord): boolean =>
  type === 'ConfigRecord' && value.resourceType === BROKER_RESOURCE;
