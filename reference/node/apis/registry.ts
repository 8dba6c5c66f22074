/**
 * Joins the APIs of all capabilities. Each is served in the versions that Apache Kafka 4.3.1 advertises, or
 * 3.9.2 if the node was started as that release.
 *
 * Units   versions are inclusive on both ends.
 * Errors  an API that the release does not advertise is a broken invariant.
 * Source  spec/protocol/api-versions; KIP-35
 */

import { type AdvertisedBy, advertisedVersions, apiKeys } from '../../../spec/protocol/api-keys.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { coordinatorApis } from '../../coordinators/apis/coordinator-apis.ts';
import type { CoordinatorContext } from '../../coordinators/apis/coordinator-context.ts';
import { assert } from '../../core/base/assert.ts';
import { type Api, ApiRegistry } from '../../network/requests/api-registry.ts';
import type { ApiDefinition } from '../../network/requests/define-api.ts';
import { guarded } from '../../network/requests/guard.ts';
import { partitionApis } from '../../partitions/apis/partition-apis.ts';
import type { PartitionContext } from '../../partitions/apis/partition-context.ts';
import { brokerApis } from './broker-apis.ts';
import type { BrokerContext } from './broker-context.ts';

/** What the APIs of all capabilities need. */
export type NodeContext = PartitionContext & CoordinatorContext & Omit<BrokerContext, 'apis'>;

/** `administrative` are the APIs that the controller decides alone. @requirement META-002 */
export function buildRegistry(node: NodeContext, administrative: readonly ApiDefinition[]): ApiRegistry {
  const context: PartitionContext & CoordinatorContext & BrokerContext = { ...node, apis: () => registry };
  const definitions = [
    ...partitionApis(context),
    ...coordinatorApis(context),
    ...brokerApis(context),
    ...administrative,
  ];
  const registry: ApiRegistry = new ApiRegistry(
    withVersions(guarded(definitions, node.authorizer), advertisedBy(node)), // OLD-029
  );
  return registry;
}

const advertisedBy = ({ zookeeperMode, config }: NodeContext): AdvertisedBy =>
  zookeeperMode === undefined ? `${config().layers.release ?? newestRelease}-kraft` : '3.9.2-zk';

/** Each API in the versions that this node of Apache Kafka advertises. */
export function withVersions(definitions: readonly ApiDefinition[], by: AdvertisedBy): Api[] {
  const ranges = advertisedVersions(by);
  return definitions.map(({ firstServed, ...definition }) => {
    const apiKey = apiKeys[definition.name];
    const range = ranges.get(apiKey);
    assert(range !== undefined, `Apache Kafka ${by} advertises ${definition.name}`);
    const advertised = { min: range.min, max: range.max };
    return { ...definition, apiKey, advertised, served: { min: firstServed ?? range.min, max: range.max } };
  });
}
