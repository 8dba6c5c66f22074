/**
 * The partitions of a request that commits offsets, and their records.
 *
 * Shape   each partition has a verdict, which is part of the answer; those that exist are entries that can
 *         still be stored.
 * Units   offsets count records; times are wall milliseconds.
 * Errors  TOPIC_AUTHORIZATION_FAILED without Read on the topic, UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID,
 *         OFFSET_METADATA_TOO_LARGE.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/KafkaApis.scala#handleOffsetCommitRequest,
 *         #handleTxnOffsetCommitRequest
 */

import type { ReleaseName } from '../../../spec/protocol/api-keys.ts';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { MetadataImage, TopicImage } from '../../cluster/metadata/image.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import type { Access } from '../../security/authorization/access.ts';
import { offsetKey, offsetValue } from '../committed-offsets/offset-records.ts';
import type { CommittedPartition } from '../consumer-groups/offset-rules.ts';
import type { CoordinatorRecord } from '../log/partition-writer.ts';

interface PartitionAsked {
  readonly partitionIndex: number;
  readonly committedOffset: Int64;
  readonly committedLeaderEpoch: number;
  readonly committedMetadata: string | null;
}

interface TopicAsked {
  readonly name: string;
  /** Absent where the version names topics. */
  readonly topicId?: string;
  readonly partitions: readonly PartitionAsked[];
}

/** One partition of the answer; the code is filled in at the end. */
interface Verdict {
  readonly partitionIndex: number;
  errorCode: number;
}

/** A partition that exists. */
export interface Entry {
  readonly topic: TopicImage;
  readonly partition: PartitionAsked;
  readonly verdict: Verdict;
}

/** Every partition has a verdict; those that exist may still get a better one. */
export function entriesOf(asked: readonly TopicAsked[], image: MetadataImage, access: Access, byId = false) {
  const known: Entry[] = [];
  const topics = asked.map(({ name, topicId = '', partitions }) => {
    const topic = byId ? image.topicsById.get(topicId) : image.topics.get(name);
    const isUnknownId = byId && topic === undefined;
    const isForbidden = !isUnknownId && !access.allows('Read', 'Topic', topic?.name ?? name);
    // GOF-007
    const unknown = isUnknownId ? errorCodes.UNKNOWN_TOPIC_ID : errorCodes.UNKNOWN_TOPIC_OR_PARTITION;
    const errorCode = isForbidden ? errorCodes.TOPIC_AUTHORIZATION_FAILED : unknown;
    const verdicts = partitions.map((partition) => {
      const { partitionIndex } = partition;
      const verdict: Verdict = { partitionIndex, errorCode };
      if (!isForbidden && topic?.partitions.has(partitionIndex)) known.push({ topic, partition, verdict });
      return verdict;
    });
    return { name, ...(byId ? { topicId } : {}), partitions: verdicts };
  });
  return { topics, known };
}

/** Those whose metadata can be stored; the others have their verdict. */
export const fittingIn = (known: readonly Entry[], longestMetadata: number): Entry[] =>
  known.filter(({ partition, verdict }) => {
    verdict.errorCode = errorCodes.OFFSET_METADATA_TOO_LARGE; // GOF-008
    return (partition.committedMetadata ?? '').length <= longestMetadata;
  });

/** The partitions by topic id. */
export const placesOf = (entries: readonly Entry[]): CommittedPartition[] =>
  entries.map(({ topic, partition }) => ({ topicId: topic.id, partition: partition.partitionIndex }));

interface CommitTimes {
  readonly committedAtMs: number;
  readonly expiresAtMs: number;
}

/** One after the other: with a long group id they may be much larger than the request. */
export function* recordsOf(
  group: string,
  entries: readonly Entry[],
  times: CommitTimes,
  release: ReleaseName | undefined,
): Iterable<CoordinatorRecord> {
  for (const { topic, partition } of entries) {
    const committed = {
      offset: partition.committedOffset, // GOF-026
      leaderEpoch: partition.committedLeaderEpoch,
      metadata: partition.committedMetadata ?? '',
      ...times,
    };
    yield {
      key: offsetKey({ group, topic: topic.name, partition: partition.partitionIndex }),
      value: offsetValue(committed, topic.id, release),
    };
  }
}
