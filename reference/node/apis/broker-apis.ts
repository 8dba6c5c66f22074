/** The APIs about the cluster, its topics and its configurations. A new API is a file in `apis/` and a line here. */
import { type ApiDefinition, defineApi } from '../../network/requests/define-api.ts';
import { alterConfigsHandler } from './alter-configs.ts';
import { apiVersionsHandler, unsupportedApiVersionsHandler } from './api-versions.ts';
import type { BrokerContext } from './broker-context.ts';
import { describeBrokersHandler } from './describe-cluster.ts';
import { describeConfigsHandler } from './describe-configs.ts';
import { describeTopicPartitionsHandler } from './describe-topic-partitions.ts';
import { incrementalAlterConfigsHandler } from './incremental-alter-configs.ts';
import { listConfigResourcesHandler } from './list-config-resources.ts';
import { metadataHandler } from './metadata.ts';

export const brokerApis = (context: BrokerContext): readonly ApiDefinition[] => [
  defineApi('ApiVersions', apiVersionsHandler(context), {
    unsupported: unsupportedApiVersionsHandler(context),
  }),
  defineApi('Metadata', metadataHandler(context)),
  defineApi('DescribeCluster', describeBrokersHandler(context)),
  defineApi('DescribeConfigs', describeConfigsHandler(context)),
  defineApi('AlterConfigs', alterConfigsHandler(context)),
  defineApi('IncrementalAlterConfigs', incrementalAlterConfigsHandler(context)),
  ...(context.zookeeperMode === undefined ? kraftApis(context) : []),
];

const kraftApis = (context: BrokerContext): readonly ApiDefinition[] => [
  defineApi('DescribeTopicPartitions', describeTopicPartitionsHandler(context)),
  defineApi('ListConfigResources', listConfigResourcesHandler(context)),
];
