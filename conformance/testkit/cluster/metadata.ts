/**
 * Builds Metadata requests and reads their responses. The order of topics and brokers in a response has no
 * meaning.
 */
import type { MetadataResponse } from '../../../spec/protocol/generated/message-types.ts';
import type { Client } from '../../driver/client/client.ts';
import type { RequestOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';

export type MetadataTopic = MetadataResponse.MetadataResponseTopic;
export type MetadataPartition = MetadataResponse.MetadataResponsePartition;

/** The topics of a Metadata or DescribeTopicPartitions response. */
export const topicsOf = <Topic>(body: { readonly topics: readonly Topic[] }): readonly Topic[] => body.topics;

/** The topic with this name, or `undefined`. */
export const topicNamed = <Topic extends { readonly name: string | null }>(
  body: { readonly topics: readonly Topic[] },
  name: string,
): Topic | undefined => body.topics.find((topic) => topic.name === name);

/** A Metadata request for topics by name. From version 4 on it disables auto-creation. */
export function metadataRequest(version: number, names: readonly string[]): RequestOf<'Metadata'> {
  const topics = names.map((name) => ({ name }));
  return version >= 4 ? { topics, allowAutoTopicCreation: false } : { topics };
}

/**
 * A Metadata request about topics that may not exist. It asks for all topics where a request by name would
 * create them: before version 4, and on a broker that violates META-006.
 */
export function metadataWithoutCreation(
  { preconditions }: Pick<Client, 'preconditions'>,
  version: number,
  names: readonly string[],
): RequestOf<'Metadata'> {
  if (version >= 4 && !preconditions.learnt.createsNamedTopics) return metadataRequest(version, names);
  return { topics: version === 0 ? [] : null };
}

/**
 * Removes from a Metadata response what can change between requests: throttle time, controller, placement and
 * order.
 */
export function stablePartOfMetadata({
  throttleTimeMs: _throttle,
  controllerId: _controller,
  ...rest
}: Tree): Tree {
  const body = rest as MetadataResponse;
  const topics = body.topics
    .toSorted((a, b) => String(a.name).localeCompare(String(b.name)))
    .map((topic) => ({ ...topic, partitions: withoutPlacement(topic) }));
  return { ...rest, brokers: brokersOf(body), topics };
}

/** Reduces the partitions of a topic to their indexes and error codes, sorted. */
const withoutPlacement = ({ partitions }: MetadataTopic): Tree[] =>
  partitions
    .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
    .map(({ partitionIndex, errorCode }) => ({ partitionIndex, errorCode }));

/** The brokers of a response, sorted by node id. */
export const brokersOf = ({ brokers }: Pick<MetadataResponse, 'brokers'>): MetadataResponse['brokers'] =>
  brokers.toSorted((a, b) => a.nodeId - b.nodeId);

/**
 * Repeats the request until `isDone` accepts the response. After 20 seconds it returns the last one for the
 * check that follows.
 */
export const metadataUntil = async (
  client: Client,
  version: number,
  body: RequestOf<'Metadata'>,
  isDone: (answer: MetadataResponse) => boolean,
): Promise<MetadataResponse> =>
  await client.eventually(async () => await client.call('Metadata', version, body), isDone, {
    timeoutMs: 20_000,
    intervalMs: 50,
  });
