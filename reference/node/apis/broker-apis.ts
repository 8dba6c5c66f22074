/**
 * The APIs about the cluster, its topics and its configurations. A new API is a file in `apis/` and a line
 * here.
 */

import { type ApiDefinition, defineApi } from '../../network/requests/define-api.ts';
import { NO_PERMISSION, onCluster, onEach } from '../../security/authorization/access-rule.ts';
import { alterConfigsHandler } from './alter-configs.ts';
import { apiVersionsHandler, unsupportedApiVersionsHandler } from './api-versions.ts';
import type { BrokerContext } from './broker-context.ts';
import { describeBrokersHandler } from './describe-cluster.ts';
import { describeConfigsHandler } from './describe-configs.ts';
import { describeTopicPartitionsHandler } from './describe-topic-partitions.ts';
import { incrementalAlterConfigsHandler } from './incremental-alter-configs.ts';
import { listConfigResourcesHandler } from './list-config-resources.ts';
import { metadataHandler } from './metadata.ts';
import { SECURITY_APIS } from './security-apis.ts';

export const brokerApis = (context: BrokerContext): readonly ApiDefinition[] => [
  defineApi('ApiVersions', NO_PERMISSION, apiVersionsHandler(context), {
    unsupported: unsupportedApiVersionsHandler(context),
  }),
  defineApi('Metadata', onEach('Describe', 'Topic'), metadataHandler(context)),
  defineApi('DescribeCluster', NO_PERMISSION, describeBrokersHandler(context)),
  defineApi('DescribeConfigs', onEach('DescribeConfigs', 'resource'), describeConfigsHandler(context)),
  defineApi('AlterConfigs', onEach('AlterConfigs', 'resource'), alterConfigsHandler(context)),
  defineApi(
    'IncrementalAlterConfigs',
    onEach('AlterConfigs', 'resource'),
    incrementalAlterConfigsHandler(context),
  ),
  ...SECURITY_APIS.flatMap((group) => group.onBroker(context)),
  ...(context.zookeeperMode === undefined ? kraftApis(context) : []),
];

const kraftApis = (context: BrokerContext): readonly ApiDefinition[] => [
  defineApi('DescribeTopicPartitions', onEach('Describe', 'Topic'), describeTopicPartitionsHandler(context)),
  defineApi('ListConfigResources', onCluster('DescribeConfigs'), listConfigResourcesHandler(context)),
];
