/** Error responses to requests that read, write or describe partitions. */
import { errorCodes } from '../../../../spec/protocol/errors.ts';
import type { Refusals } from './refusal.ts';

type PartitionApi =
  | 'AlterReplicaLogDirs'
  | 'DeleteRecords'
  | 'DescribeProducers'
  | 'DescribeTopicPartitions'
  | 'Fetch'
  | 'ListOffsets'
  | 'Metadata'
  | 'OffsetForLeaderEpoch'
  | 'Produce'
  | 'WriteTxnMarkers';

export const partitionRefusals: Refusals<PartitionApi> = {
  AlterReplicaLogDirs: ({ dirs }, { errorCode }) => ({
    results: dirs
      .flatMap(({ topics }) => topics)
      .map(({ name, partitions }) => ({
        topicName: name,
        partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode })),
      })),
  }),
  DeleteRecords: ({ topics }, { errorCode }) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode, lowWatermark: -1 })),
    })),
  }),
  DescribeProducers: ({ topics }, error) => ({
    topics: topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, ...error })),
    })),
  }),
  DescribeTopicPartitions: ({ topics }, { errorCode }) => ({
    topics: topics.map(({ name }) => ({ name, errorCode })),
    nextCursor: null,
  }),
  Fetch: ({ topics }, { errorCode }) => ({
    // A controller refuses the whole request; a broker has this code for no partition.
    ...(errorCode === errorCodes.CLUSTER_AUTHORIZATION_FAILED ? { errorCode } : {}),
    responses: topics.map(({ topic, topicId, partitions }) => ({
      topic,
      topicId,
      partitions: partitions.map(({ partition }) => ({
        partitionIndex: partition,
        errorCode,
        highWatermark: -1,
        lastStableOffset: -1,
        logStartOffset: -1,
        abortedTransactions: null,
        records: NO_RECORDS,
      })),
    })),
  }),
  ListOffsets: ({ topics }, { errorCode }) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode,
        timestamp: -1,
        offset: -1,
      })),
    })),
  }),
  Metadata: ({ topics }, { errorCode }) => ({
    errorCode,
    topics: (topics ?? []).map(({ name, topicId }) => ({ name: name ?? '', topicId, errorCode })),
  }),
  OffsetForLeaderEpoch: ({ topics }, { errorCode }) => ({
    topics: topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition }) => ({
        partition,
        errorCode,
        leaderEpoch: -1,
        endOffset: -1,
      })),
    })),
  }),
  Produce: ({ topicData }, { errorCode }) => ({
    responses: topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) => ({
        index,
        errorCode,
        baseOffset: -1,
        logAppendTimeMs: -1,
        logStartOffset: -1,
      })),
    })),
  }),
  WriteTxnMarkers: ({ markers }, { errorCode }) => ({
    markers: markers.map(({ producerId, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode })),
      })),
    })),
  }),
};

const NO_RECORDS = new Uint8Array(0);
