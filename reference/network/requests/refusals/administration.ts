/** Error responses to the administrative requests that the controller handles. */

import type { Refusals, RequestError } from './refusal.ts';
import { type SecurityChange, securityChangeRefusals } from './security.ts';

export type AdministrativeApi =
  | 'CreateTopics'
  | 'DeleteTopics'
  | 'CreatePartitions'
  | 'ElectLeaders'
  | 'AlterPartitionReassignments'
  | 'ListPartitionReassignments'
  | 'AlterConfigs'
  | 'IncrementalAlterConfigs'
  | 'UpdateFeatures'
  | 'UnregisterBroker'
  | 'DescribeQuorum'
  | 'AddRaftVoter'
  | 'RemoveRaftVoter'
  | SecurityChange;

export const administrativeRefusals: Refusals<AdministrativeApi> = {
  CreateTopics: ({ topics }, error) => ({ topics: topics.map(({ name }) => ({ name, ...error })) }),
  /** Versions before 6 have names only. */
  DeleteTopics: ({ topics, topicNames }, error) => ({
    responses: [
      ...topics.map(({ name, topicId }) => ({ name, topicId, ...error })),
      ...topicNames.map((name) => ({ name, ...error })),
    ],
  }),
  CreatePartitions: ({ topics }, error) => ({ results: topics.map(({ name }) => ({ name, ...error })) }),
  ElectLeaders: ({ topicPartitions }, error, version) => ({
    ...(version === 0 ? {} : { errorCode: error.errorCode }),
    replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map((partitionId) => ({ partitionId, ...error })),
    })),
  }),
  AlterPartitionReassignments: ({ topics }, error) => ({
    ...error,
    responses: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...error })),
    })),
  }),
  ListPartitionReassignments: ({ topics }, error) => ({
    ...error,
    topics: (topics ?? []).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex })),
    })),
  }),
  AlterConfigs: ({ resources }, error) => ({ responses: resources.map(resourceWith(error)) }),
  IncrementalAlterConfigs: ({ resources }, error) => ({ responses: resources.map(resourceWith(error)) }),
  UpdateFeatures: (_body, error) => error,
  UnregisterBroker: (_body, error) => error,
  DescribeQuorum: (_body, error) => error,
  AddRaftVoter: (_body, error) => error,
  RemoveRaftVoter: (_body, error) => error,
  ...securityChangeRefusals,
};

/** Returns a function that builds the response entry of a config resource, with this error. */
const resourceWith =
  (error: RequestError) =>
  ({ resourceType, resourceName }: { readonly resourceType: number; readonly resourceName: string }) => ({
    resourceType,
    resourceName,
    ...error,
  });
