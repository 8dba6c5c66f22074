/** Error responses to requests about groups, committed offsets and transactions. */
import type { Refusals } from './refusal.ts';

type CoordinatorApi =
  | 'AddPartitionsToTxn'
  | 'ConsumerGroupDescribe'
  | 'DeleteGroups'
  | 'DescribeGroups'
  | 'DescribeTransactions'
  | 'FindCoordinator'
  | 'InitProducerId'
  | 'JoinGroup'
  | 'OffsetCommit'
  | 'OffsetFetch'
  | 'TxnOffsetCommit';

export const coordinatorRefusals: Refusals<CoordinatorApi> = {
  /** Clients send the versions up to 3, brokers the later ones. */
  AddPartitionsToTxn: ({ v3AndBelowTopics }, { errorCode }, version) => {
    if (version > 3) return { errorCode };
    const resultsByTopicV3AndBelow = v3AndBelowTopics.map(({ name, partitions }) => ({
      name,
      resultsByPartition: partitions.map((partitionIndex) => ({
        partitionIndex,
        partitionErrorCode: errorCode,
      })),
    }));
    return { resultsByTopicV3AndBelow };
  },
  ConsumerGroupDescribe: ({ groupIds }, error) => ({
    groups: groupIds.map((groupId) => ({ groupId, ...error })),
  }),
  DeleteGroups: ({ groupsNames }, { errorCode }) => ({
    results: groupsNames.map((groupId) => ({ groupId, errorCode })),
  }),
  DescribeGroups: ({ groups }, { errorCode }) => ({
    groups: groups.map((groupId) => ({ groupId, errorCode })),
  }),
  DescribeTransactions: ({ transactionalIds }, { errorCode }) => ({
    transactionStates: transactionalIds.map((transactionalId) => ({ transactionalId, errorCode })),
  }),
  FindCoordinator: ({ coordinatorKeys }, { errorCode }, version) => {
    const failed = { errorCode, nodeId: -1, host: '', port: -1 };
    return version < 4 ? failed : { coordinators: coordinatorKeys.map((key) => ({ key, ...failed })) };
  },
  InitProducerId: (_body, { errorCode }) => ({ errorCode, producerId: -1, producerEpoch: -1 }),
  JoinGroup: (_body, { errorCode }) => ({
    errorCode,
    generationId: -1,
    protocolName: '',
    leader: '',
    memberId: '',
  }),
  OffsetCommit: ({ topics }, { errorCode }) => ({
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  }),
  /** Version 1 has no code for the group. */
  OffsetFetch: ({ groups, topics }, { errorCode }, version) => {
    if (version >= 8) return { groups: groups.map(({ groupId }) => ({ groupId, errorCode, topics: [] })) };
    const failed = (partitionIndex: number) => ({
      partitionIndex,
      errorCode,
      committedOffset: -1,
      metadata: '',
    });
    return {
      ...(version < 2 ? {} : { errorCode }),
      topics: (topics ?? []).map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map(failed),
      })),
    };
  },
  TxnOffsetCommit: ({ topics }, { errorCode }) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  }),
};
