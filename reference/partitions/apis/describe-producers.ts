/**
 * DescribeProducers: the producer state of partitions, with open transactions.
 *
 * Shape   a handler made for the replicas of one node.
 * Units   offsets count records; timestamps are wall milliseconds; −1 is "none".
 * Errors  per partition: INVALID_TOPIC_EXCEPTION, UNKNOWN_TOPIC_OR_PARTITION, and NOT_LEADER_OR_FOLLOWER
 *         without a local replica.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/KafkaApis.scala#handleDescribeProducersRequest,
 *         core/src/main/scala/kafka/cluster/Partition.scala#activeProducerState; KIP-664
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import { checkTopicName } from '../../cluster/metadata/topic-name.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { type Access, accessOf } from '../../security/authorization/access.ts';
import type { ProducerEntry } from '../../storage/idempotence/producer-entry.ts';
import { Partition } from '../replication/partition.ts';
import type { ReplicaManager } from '../replication/replica-manager.ts';
import type { PartitionContext } from './partition-context.ts';

type Answer = Draft<Messages['DescribeProducersResponse']>;
type PartitionAnswer = NonNullable<NonNullable<Answer['topics']>[number]['partitions']>[number];

export function describeProducersHandler({ replicas }: PartitionContext): ApiHandler<'DescribeProducers'> {
  return (request, respond) => {
    const topics = request.body.topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((index) =>
        describePartition(replicas, accessOf(request), name, index),
      ),
    }));
    respond.answer({ throttleTimeMs: 0, topics });
  };
}

/** Lists the active producers of one partition, or returns its error. */
function describePartition(
  replicas: ReplicaManager,
  access: Access,
  topic: string,
  partitionIndex: number,
): PartitionAnswer {
  const error = checkTopicName(topic);
  if (error !== undefined) {
    const errorCode = errorCodes.INVALID_TOPIC_EXCEPTION; // MARK-022
    return { partitionIndex, errorCode, errorMessage: error, activeProducers: [] };
  }
  if (!access.allows('Read', 'Topic', topic))
    return { partitionIndex, errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED };

  const partition = replicas.find(topic, partitionIndex);
  if (!(partition instanceof Partition))
    return { partitionIndex, errorCode: partition, errorMessage: null, activeProducers: [] };
  // MARK-028: also of a follower.
  const activeProducers = partition.log.producers.entries().map(producerStateOf);
  return { partitionIndex, errorCode: errorCodes.NONE, errorMessage: null, activeProducers };
}

/** Converts the state of a producer to its entry in the response. */
const producerStateOf = (entry: ProducerEntry) => ({
  producerId: entry.producerId,
  producerEpoch: entry.producerEpoch,
  lastSequence: entry.batches.at(-1)?.lastSequence ?? -1,
  lastTimestamp: entry.lastTimestampMs,
  coordinatorEpoch: entry.coordinatorEpoch,
  currentTxnStartOffset: entry.currentTxnFirstOffset ?? -1, // MARK-021
});
