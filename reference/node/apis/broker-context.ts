/** What the APIs of `broker-apis.ts` need from their node, and the features of a release. */

import type { ReleaseName } from '../../../spec/protocol/api-keys.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import type { BrokerToController, ControllerChannel } from '../../cluster/metadata/admin.ts';
import { type LevelRange, liveBrokers, type MetadataImage } from '../../cluster/metadata/image.ts';
import {
  ELIGIBLE_LEADER_REPLICAS,
  GROUP_VERSION,
  METADATA_LEVELS,
  METADATA_VERSION,
  TRANSACTION_VERSION,
} from '../../cluster/metadata/metadata-version.ts';
import { KRAFT_VERSION } from '../../cluster/quorum/kraft-version.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Digest } from '../../core/ports/codecs.ts';
import type { Random } from '../../core/ports/random.ts';
import type { ApiRegistry } from '../../network/requests/api-registry.ts';
import type { NodeSecurity } from '../../security/authentication/settings/node-security.ts';
import type { Authorizer } from '../../security/authorization/authorizer.ts';

export interface BrokerContext {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly image: () => MetadataImage;
  readonly controller: BrokerToController;
  /** Whether the voters of the metadata quorum are in its log. Absent in ZooKeeper mode. */
  readonly kraftVersion?: () => number;
  /** The configuration of the broker as it is now. */
  readonly config: () => BrokerConfig;
  readonly ports: { readonly random: Random; readonly digest: Digest };
  /** Absent without `authorizer.class.name`. */
  readonly authorizer: Authorizer | undefined;
  readonly security: Pick<NodeSecurity, 'tokens' | 'cryptography'>;
  /** Absent in KRaft mode. */
  readonly zookeeperMode?: { readonly controllerId: () => number };
  /** All APIs of this broker. */
  readonly apis: () => ApiRegistry;
}

/** In KRaft mode any live broker, since each forwards to the controller. @requirement META-013 */
export function controllerForClients({ zookeeperMode, image }: BrokerContext): number {
  const [first] = liveBrokers(image());
  return zookeeperMode?.controllerId() ?? first?.id ?? -1;
}

/** What the APIs of `administrative-apis.ts` need from their node. */
export interface AdministrativeContext {
  readonly image: () => MetadataImage;
  readonly isZooKeeperMode?: boolean;
  readonly controller: ControllerChannel;
  readonly config: () => BrokerConfig;
}

export interface SupportedFeature {
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/** Apache Kafka 3.9 has them only for tests. */
const FEATURES_SINCE_4: readonly SupportedFeature[] = [
  { name: GROUP_VERSION, minVersion: 0, maxVersion: 1 },
  { name: TRANSACTION_VERSION, minVersion: 0, maxVersion: 2 },
  { name: ELIGIBLE_LEADER_REPLICAS, minVersion: 0, maxVersion: 1 },
];

/**
 * The features that this broker supports. OURS: Apache Kafka 4.3.1 has two more, for share groups and Kafka
 * Streams.
 */
export function supportedFeatures(release: ReleaseName = newestRelease): readonly SupportedFeature[] {
  const { min, max } = METADATA_LEVELS[release];
  return [
    { name: METADATA_VERSION, minVersion: min, maxVersion: max },
    { name: KRAFT_VERSION, minVersion: 0, maxVersion: 1 },
    ...(release === '3.9.2' ? [] : FEATURES_SINCE_4),
  ];
}

/** The same for the decisions of a controller. */
export const supportedLevels = (features: readonly SupportedFeature[]): ReadonlyMap<string, LevelRange> =>
  new Map(features.map(({ name, minVersion, maxVersion }) => [name, { min: minVersion, max: maxVersion }]));
