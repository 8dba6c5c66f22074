/**
 * Creates the migration driver of a controller that takes its cluster over from ZooKeeper.
 *
 * Source  kafka@3.9:core/src/main/scala/kafka/server/ControllerServer.scala#startup
 */
import type { ApiName } from '../../../spec/protocol/api-keys.ts';
import type { Controller } from '../../cluster/controller/controller.ts';
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import { migrationStateOf, migrationStates } from '../../cluster/metadata/migration-state.ts';
import { MigrationDriver } from '../../cluster/migration/migration-driver.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Channels } from '../../network/channels/channels.ts';
import type { KRaftNodeOptions } from '../broker/node.ts';

interface ControllerParts {
  readonly controller: Controller;
  readonly channels: Channels;
  readonly config: () => BrokerConfig;
}

/** `undefined` for a controller that does not migrate. */
export function openMigration(
  { nodeId, controllers = [], zookeeper, ports, migrationEntered: entered }: KRaftNodeOptions,
  { controller, channels, config }: ControllerParts,
): MigrationDriver | undefined {
  if (zookeeper === undefined) return undefined;
  const voters = (): readonly number[] => controllers.map(({ id }) => id);
  const cluster = {
    controllerId: nodeId,
    zookeeper,
    controller,
    channels,
    config,
    voters,
    random: ports.random,
  };
  return new MigrationDriver(entered === undefined ? cluster : { ...cluster, entered });
}

const REGISTRATIONS: ReadonlySet<ApiName> = new Set([
  'BrokerRegistration',
  'BrokerHeartbeat',
  'ControllerRegistration',
]);

/** Before the metadata are copied the controller decides only who is there. @requirement MIG-004 */
export const mayDecide = (api: ApiName, image: MetadataImage): boolean =>
  REGISTRATIONS.has(api) || migrationStateOf(image) !== migrationStates.preMigration;
