/**
 * How an emulated client finds its topic, in Metadata and in other responses.
 *
 * These functions throw `Broken` where the real client library would fail.
 */
import { asList } from '../../driver/client/destinations.ts';
import { zeroTopicId } from '../../driver/topics/topics.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import type { ClientApi } from './clients.ts';
import { Broken, type Emulator } from './emulator.ts';
import type { Purpose } from './sent-values.ts';
import { ignoringNames } from './strictness.ts';

/** A topic as the client knows it from Metadata. */
export interface Topic {
  readonly name: string;
  readonly topicId: string;
  /** The leader epoch of partition 0. */
  readonly leaderEpoch: number;
  /** The partitions that the leader of partition 0 leads, in order. */
  readonly partitions: readonly number[];
}

/** The last versions of Produce and Fetch, and of OffsetCommit and OffsetFetch, that name a topic. */
const lastByName = { records: 12, offsets: 9 } as const;

/** Returns the highest usable version. A topic without an id needs one that names topics. */
export const versionLimit = ({ topicId }: Topic, of: keyof typeof lastByName): number =>
  topicId === zeroTopicId ? lastByName[of] : Number.POSITIVE_INFINITY;

/**
 * Asks for Metadata as the client does for this purpose. The response keeps only the named topic, because the
 * errors of others do not count.
 */
export async function requestMetadata(emulator: Emulator, purpose: Purpose, name?: string): Promise<Tree> {
  const { asksAllTopicsFor, allowsCreationFor } = emulator.sends;
  const all = emulator.version('Metadata') === 0 ? [] : null;
  const named = name === undefined ? [] : [{ name }];
  const body = {
    topics: asksAllTopicsFor.includes(purpose) ? all : named,
    allowAutoTopicCreation: allowsCreationFor.includes(purpose),
  };
  const response = await emulator.ask('Metadata', body, {
    reads: (whole) => ({ ...whole, topics: asList(whole.topics).filter((topic) => topic.name === name) }),
  });
  if (asList(response.brokers).length === 0) throw new Broken('Metadata lists no broker', 'META-017');
  return response;
}

export async function findTopic(emulator: Emulator, purpose: Purpose, name: string): Promise<Topic> {
  return await emulator.until(async () => {
    const { topics, brokers } = await requestMetadata(emulator, purpose, name);
    const [topic] = asList(topics);
    // A producer or consumer then asks for the topic by name.
    if (!topic && emulator.sends.asksAllTopicsFor.includes(purpose))
      return purpose === 'list'
        ? new Broken('Metadata for all topics does not list a new topic', 'META-005')
        : await findTopic(emulator, 'assign', name);
    const partition = asList(topic?.partitions).find(({ partitionIndex }) => partitionIndex === 0);
    if (!asList(brokers).some(({ nodeId }) => nodeId === partition?.leaderId))
      return new Broken('Metadata names none of its brokers as the leader of a partition', 'META-017');
    const leaderEpoch = Number(partition!.leaderEpoch ?? -1);
    const partitions = asList(topic!.partitions)
      .flatMap(({ leaderId, partitionIndex }) =>
        leaderId === partition!.leaderId ? Number(partitionIndex) : [],
      )
      .sort((a, b) => a - b);
    return { name, topicId: String(topic!.topicId ?? zeroTopicId), leaderEpoch, partitions };
  });
}

/**
 * Throws `Broken` unless these entries of a response have the topic, and the partition if they list
 * partitions.
 */
export function requireEntry(
  emulator: Emulator,
  api: ClientApi,
  entries: Value | undefined,
  topic: Partial<Topic>,
  partition = 0,
): void {
  const isOurs = (entry: Tree): boolean => {
    const name = entry.name ?? entry.topic;
    const partitions = entry.partitions ?? entry.partitionResponses ?? entry.resultsByPartition;
    const hasPartition = asList(partitions).some((row) => (row.partitionIndex ?? row.index) === partition);
    return (
      (name === undefined ? entry.topicId === topic.topicId : name === topic.name) &&
      (!partitions || hasPartition)
    );
  };
  if (!asList(entries).some(isOurs) && !ignoringNames[api]?.includes(emulator.facts.key))
    throw new Broken(`${api} has no result for the requested topic or partition`, 'RSP-001');
}

export async function findController(emulator: Emulator): Promise<void> {
  await emulator.until(async () => {
    const { brokers, controllerId } = await requestMetadata(emulator, 'brokers');
    const isListed =
      controllerId === undefined || asList(brokers).some(({ nodeId }) => nodeId === controllerId);
    return isListed || new Broken('Metadata names none of its brokers as the controller', 'META-013');
  });
}
