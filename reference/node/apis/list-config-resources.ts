/**
 * ListConfigResources: the names that DescribeConfigs can be asked for. KRaft mode only.
 *
 * Shape   version 0, ListClientMetricsResources in Apache Kafka 3.9, lists only subscriptions to client
 *         metrics.
 * Errors  UNSUPPORTED_VERSION for an unknown resource type.
 * Source  KIP-1142; kafka 4.3.1: core/src/main/scala/kafka/server/KafkaApis.scala#handleListConfigResources
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import { GROUP_RESOURCE } from '../../core/config/group-config.ts';
import { BROKER, BROKER_LOGGER, TOPIC } from '../../core/config/resource.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import type { BrokerContext } from './broker-context.ts';

const CLIENT_METRICS = 16;
const TYPES: readonly number[] = [GROUP_RESOURCE, CLIENT_METRICS, BROKER_LOGGER, BROKER, TOPIC];

/** @requirement CFG-036 */
export const listConfigResourcesHandler =
  ({ image }: BrokerContext): ApiHandler<'ListConfigResources'> =>
  ({ body, apiVersion }, respond) => {
    const asked = apiVersion === 0 ? [CLIENT_METRICS] : body.resourceTypes;
    if (!asked.every((type) => TYPES.includes(type))) {
      respond.answer({ errorCode: errorCodes.UNSUPPORTED_VERSION, configResources: [] }); // CFG-037
      return;
    }
    const types = TYPES.filter((type) => asked.length === 0 || asked.includes(type));
    const configResources = types.flatMap((resourceType) =>
      namesOf(resourceType, image()).map((resourceName) => ({ resourceName, resourceType })),
    );
    respond.answer({ errorCode: errorCodes.NONE, configResources });
  };

/** Groups and subscriptions are listed while something is set for them. @requirement CFG-044 */
function namesOf(type: number, image: MetadataImage): string[] {
  if (type === TOPIC) return [...image.topics.keys()];
  if (type === BROKER || type === BROKER_LOGGER) return Array.from(image.brokers.keys(), String);
  const prefix = `${type}:`;
  return [...image.configs.keys()]
    .filter((key) => key.startsWith(prefix))
    .map((key) => key.slice(prefix.length));
}
