/**
 * DescribeTopicPartitions: the partitions of topics, in pages. KRaft mode only.
 *
 * Shape   topics in the order of their names, partitions by index; a cursor is the first partition of a page.
 * Units   the limit counts partitions.
 * Errors  per topic: UNKNOWN_TOPIC_OR_PARTITION, INVALID_TOPIC_EXCEPTION; INVALID_REQUEST for all topics if
 *         the cursor is invalid.
 * Source  KIP-966; kafka 4.3.1:
 *         core/src/main/java/kafka/server/handlers/DescribeTopicPartitionsRequestHandler.java,
 *         metadata/src/main/java/org/apache/kafka/metadata/KRaftMetadataCache.java#describeTopicResponse
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { PartitionImage, TopicImage } from '../../cluster/metadata/image.ts';
import { checkTopicName, isInternalTopic } from '../../cluster/metadata/topic-name.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { Cursor } from '../../core/protocol/generated/DescribeTopicPartitionsRequest.ts';
import type {
  DescribeTopicPartitionsResponsePartition,
  DescribeTopicPartitionsResponseTopic,
} from '../../core/protocol/generated/DescribeTopicPartitionsResponse.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { accessOf } from '../../security/authorization/access.ts';
import { authorizedOperations } from '../../security/authorization/authorized-operations.ts';
import type { BrokerContext } from './broker-context.ts';
import { type ClientView, partitionAnswer } from './metadata.ts';

type Answer = Draft<Messages['DescribeTopicPartitionsResponse']>;
type TopicAnswer = Draft<DescribeTopicPartitionsResponseTopic>;

const BEGINNING: Cursor = { topicName: '', partitionIndex: 0 };

export const describeTopicPartitionsHandler =
  ({ image, config }: BrokerContext): ApiHandler<'DescribeTopicPartitions'> =>
  (request, respond) => {
    const { body, listenerName, apiVersion } = request;
    const asked = body.topics.map(({ name }) => name);
    if (body.cursor !== null && !isValidCursor(body.cursor, asked)) {
      const topics = asked.map((name) => ({ name, errorCode: errorCodes.INVALID_REQUEST }));
      respond.answer({ topics, nextCursor: null });
      return;
    }
    const cursor = body.cursor ?? BEGINNING;
    const names = asked.length === 0 ? image().topics.keys() : new Set(asked); // META-023, META-032
    const ahead = [...names].filter((name) => name >= cursor.topicName).sort(); // META-024
    const limit = Math.min(body.responsePartitionLimit, config().number('max.request.partition.size.limit'));
    const access = accessOf(request);
    const mayDescribe = (name: string): boolean => access.allows('Describe', 'Topic', name);
    const view = { image: image(), listenerName, apiVersion, access };
    const { topics = [], nextCursor } = page(ahead.filter(mayDescribe), cursor, Math.max(1, limit), view);
    const forbidden = asked.length === 0 ? [] : ahead.filter((name) => !mayDescribe(name)); // ACL-012
    const refused = forbidden.map((name) => ({ name, errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED }));
    respond.answer({ topics: [...topics, ...refused], nextCursor });
  };

/** @requirement META-025 */
const isValidCursor = ({ topicName, partitionIndex }: Cursor, asked: readonly string[]): boolean =>
  partitionIndex >= 0 && (asked.length === 0 || asked.includes(topicName));

function page(names: readonly string[], cursor: Cursor, limit: number, view: ClientView): Answer {
  const topics: TopicAnswer[] = [];
  let room = limit;
  for (const name of names) {
    if (room === 0) return { topics, nextCursor: { topicName: name, partitionIndex: 0 } };
    const topic = view.image.topics.get(name);
    if (topic === undefined) {
      topics.push(missingTopic(name, view));
      continue;
    }
    const first = name === cursor.topicName ? cursor.partitionIndex : 0; // META-031
    const count = Math.min(room, Math.max(0, topic.partitions.size - first));
    topics.push(topicAnswer(topic, first, count, view));
    const next = first + count;
    if (next < topic.partitions.size)
      return { topics, nextCursor: { topicName: name, partitionIndex: next } };
    room -= count;
  }
  return { topics, nextCursor: null };
}

const missingTopic = (name: string, { access }: ClientView): TopicAnswer => ({
  errorCode:
    checkTopicName(name) === undefined
      ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION
      : errorCodes.INVALID_TOPIC_EXCEPTION,
  name,
  isInternal: isInternalTopic(name),
  topicAuthorizedOperations: authorizedOperations(access, 'Topic', name),
});

const topicAnswer = (topic: TopicImage, first: number, count: number, view: ClientView): TopicAnswer => ({
  name: topic.name,
  topicId: topic.id,
  isInternal: isInternalTopic(topic.name),
  partitions: Array.from({ length: count }, (_, at) => described(topic.partitions.get(first + at)!, view)),
  topicAuthorizedOperations: authorizedOperations(view.access, 'Topic', topic.name), // RSP-016
});

/** As in Metadata, but a partition without a leader is no error. */
const described = (
  partition: PartitionImage,
  view: ClientView,
): Draft<DescribeTopicPartitionsResponsePartition> => ({
  ...partitionAnswer(partition, view),
  errorCode: errorCodes.NONE,
  eligibleLeaderReplicas: partition.eligibleLeaders ?? [], // RSP-005
  lastKnownElr: partition.lastKnownLeaders ?? [],
});
