/** Error responses to the administrative requests that the controller handles. */

import type { Fault, Refusals } from './refusal.ts';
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
  CreateTopics: ({ topics }, fault) => ({ topics: topics.map(({ name }) => ({ name, ...fault })) }),
  /** Versions before 6 have names only. */
  DeleteTopics: ({ topics, topicNames }, fault) => ({
    responses: [
      ...topics.map(({ name, topicId }) => ({ name, topicId, ...fault })),
      ...topicNames.map((name) => ({ name, ...fault })),
    ],
  }),
  CreatePartitions: ({ topics }, fault) => ({ results: topics.map(({ name }) => ({ name, ...fault })) }),
  ElectLeaders: ({ topicPartitions }, fault, version) => ({
    ...(version === 0 ? {} : { errorCode: fault.errorCode }),
    replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map((partitionId) => ({ partitionId, ...fault })),
    })),
  }),
  AlterPartitionReassignments: ({ topics }, fault) => ({
    ...fault,
    responses: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...fault })),
    })),
  }),
  ListPartitionReassignments: ({ topics }, fault) => ({
    ...fault,
    topics: (topics ?? []).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex })),
    })),
  }),
  AlterConfigs: ({ resources }, fault) => ({ responses: resources.map(resourceWith(fault)) }),
  IncrementalAlterConfigs: ({ resources }, fault) => ({ responses: resources.map(resourceWith(fault)) }),
  UpdateFeatures: (_body, fault) => fault,
  UnregisterBroker: (_body, fault) => fault,
  DescribeQuorum: (_body, fault) => fault,
  AddRaftVoter: (_body, fault) => fault,
  RemoveRaftVoter: (_body, fault) => fault,
  ...securityChangeRefusals,
};

/** Returns a function that builds the response entry of a config resource, with this error. */
const resourceWith =
  (fault: Fault) =>
  ({ resourceType, resourceName }: { readonly resourceType: number; readonly resourceName: string }) => ({
    resourceType,
    resourceName,
    ...fault,
  });
