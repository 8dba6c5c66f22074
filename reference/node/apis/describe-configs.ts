/**
 * DescribeConfigs: all or selected configuration values of topics, of groups and of this node.
 *
 * Shape   a translation of `config/describe-config.ts`; what a version does not have is dropped by its codec.
 * Errors  per resource: UNKNOWN_TOPIC_OR_PARTITION, INVALID_TOPIC_EXCEPTION, and INVALID_REQUEST for another
 *         broker or an unknown resource type. One unknown type fails all resources of the request.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/ConfigHelper.scala#describeConfigs
 */

import { checkTopicName } from '../../cluster/metadata/topic-name.ts';
import {
  type DescribedConfig,
  describeBroker,
  describeClusterDefault,
  describeTopic,
} from '../../core/config/describe-config.ts';
import { describeGroup, GROUP_RESOURCE, hasGroupSettings } from '../../core/config/group-config.ts';
import { BROKER, BROKER_LOGGER, TOPIC } from '../../core/config/resource.ts';
import { type ApiError, apiError, isApiError } from '../../core/protocol/api-error.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { accessOf } from '../../security/authorization/access.ts';
import type { BrokerContext } from './broker-context.ts';
import { configRefusal } from './config-permissions.ts';

type DescribeRequest = Messages['DescribeConfigsRequest'];
type Resource = DescribeRequest['resources'][number];

export function describeConfigsHandler(context: BrokerContext): ApiHandler<'DescribeConfigs'> {
  return (request, respond) => {
    const { body } = request;
    const hasUnknownType = body.resources.some(({ resourceType }) => !isKnown(resourceType, context));
    const results = body.resources.map((resource) => {
      const { resourceType, resourceName } = resource;
      const refusal = configRefusal(accessOf(request), 'DescribeConfigs', {
        type: resourceType,
        name: resourceName,
      });
      const described = hasUnknownType
        ? apiError(42, 'One of the resources has an unknown type.')
        : (refusal ?? describe(resource, context));
      if (isApiError(described)) return { ...described, resourceType, resourceName, configs: [] };
      const configs = selected(described, resource).map((entry) => shown(entry, body));
      return { errorCode: 0, errorMessage: '', resourceType, resourceName, configs };
    });
    respond.answer({ results });
  };
}

const isKnown = (type: number, { config }: BrokerContext): boolean =>
  type === GROUP_RESOURCE ? hasGroupSettings(config()) : [TOPIC, BROKER, BROKER_LOGGER].includes(type);

function describe(
  { resourceType, resourceName }: Resource,
  context: BrokerContext,
): readonly DescribedConfig[] | ApiError {
  if (resourceType === TOPIC) return describeNamedTopic(resourceName, context);
  if (resourceType === GROUP_RESOURCE) return describeNamedGroup(resourceName, context);
  if (resourceType === BROKER && resourceName === '') return describeClusterDefault(context.config());
  if (resourceType === BROKER_LOGGER && resourceName === '')
    return apiError(42, 'Broker id must not be empty');
  if (!/^[+-]?\d+$/.test(resourceName)) {
    return apiError(42, `Broker id must be an integer, but it is: ${resourceName}`); // CFG-051
  }
  if (Number(resourceName) !== context.nodeId) {
    const or = resourceType === BROKER ? ' or empty string,' : '';
    // CFG-051
    return apiError(42, `Unexpected broker id, expected ${context.nodeId}${or} but received ${resourceName}`);
  }
  // OURS: this broker has no loggers.
  return resourceType === BROKER ? describeBroker(context.config()) : [];
}

function describeNamedTopic(
  name: string,
  { image, config }: BrokerContext,
): readonly DescribedConfig[] | ApiError {
  const nameError = checkTopicName(name);
  if (nameError !== undefined) return apiError(17, `Topic name is invalid: ${nameError}`);
  if (!image().topics.has(name)) return apiError(3, ''); // CFG-020
  return describeTopic(image().topicConfig(name), config());
}

const describeNamedGroup = (
  name: string,
  { image, config }: BrokerContext,
): readonly DescribedConfig[] | ApiError =>
  name === ''
    ? apiError(42, 'Group name must not be empty')
    : describeGroup(image().configOf(GROUP_RESOURCE, name), config());

/** Null and an empty list select all. */
function selected(
  described: readonly DescribedConfig[],
  { configurationKeys }: Resource,
): readonly DescribedConfig[] {
  if (configurationKeys === null || configurationKeys.length === 0) return described;
  const wanted = new Set(configurationKeys);
  return described.filter(({ name }) => wanted.has(name)); // CFG-016
}

function shown(entry: DescribedConfig, { includeSynonyms, includeDocumentation }: DescribeRequest) {
  return {
    ...entry,
    synonyms: includeSynonyms ? entry.synonyms : [], // CFG-018, CFG-052
    documentation: includeDocumentation ? entry.documentation : null, // CFG-019
  };
}
