/**
 * The responses to administrative requests that the controller has not decided: one error in every place where it can stand.
 *
 * Source  `getErrorResponse` of the requests in kafka@1eb7644:clients/src/main/java/org/apache/kafka/common/requests
 */
import type { Draft, Messages } from '../../core/protocol/codec.ts';

export interface Fault {
  readonly errorCode: number;
  readonly errorMessage: null;
}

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
  | 'RemoveRaftVoter';

export type Refused<Name extends AdministrativeApi> = (
  body: Messages[`${Name}Request`],
  fault: Fault,
) => Draft<Messages[`${Name}Response`]>;

export const refusals: { readonly [Name in AdministrativeApi]: Refused<Name> } = {
  CreateTopics: ({ topics }, fault) => ({ topics: topics.map(({ name }) => ({ name, ...fault })) }),
  /** Versions before 6 have names only. */
  DeleteTopics: ({ topics, topicNames }, fault) => ({
    responses: [
      ...topics.map(({ name, topicId }) => ({ name, topicId, ...fault })),
      ...topicNames.map((name) => ({ name, ...fault })),
    ],
  }),
  CreatePartitions: ({ topics }, fault) => ({ results: topics.map(({ name }) => ({ name, ...fault })) }),
  ElectLeaders: ({ topicPartitions }, fault) => ({
    errorCode: fault.errorCode,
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
};

const resourceWith =
  (fault: Fault) =>
  ({ resourceType, resourceName }: { readonly resourceType: number; readonly resourceName: string }) => ({
    resourceType,
    resourceName,
    ...fault,
  });
