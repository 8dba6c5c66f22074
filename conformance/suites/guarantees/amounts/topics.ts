/**
 * Topics for the cases that create or delete hundreds. `add` does that for the one with a given number, and
 * `served` returns the numbers for which the Metadata of every broker is right.
 */
import {
  NONE,
  TOPIC_ALREADY_EXISTS,
  UNKNOWN_TOPIC_OR_PARTITION,
} from '../../../../spec/protocol/generated/error-codes.ts';
import { thresholds } from '../../../driver/thresholds.ts';
import { newTopic } from '../../../testkit/admin/topics.ts';
import type { OpenResources } from './resources.ts';
import type { Sender } from './sender.ts';

export interface Place {
  readonly topic: string;
  readonly partition: number;
}

const timeoutMs = thresholds.responseMs;
const partitionsPerTopic = 10;

async function create(sender: Sender, name: string, numPartitions = 1): Promise<void> {
  const body = { topics: [newTopic(name, { numPartitions })], timeoutMs };
  await sender.call('CreateTopics', 7, body, { alreadyDone: TOPIC_ALREADY_EXISTS });
}

/** Asks each broker for all topics, and returns the names in each response. */
async function namesByBroker(sender: Sender): Promise<Set<string | null>[]> {
  const lists: Set<string | null>[] = [];
  for (const node of sender.context.cluster.nodes) {
    // The error of a single topic does not make the request fail.
    const response = await sender.call(
      'Metadata',
      9,
      { topics: null },
      { node, handled: { has: () => true } },
    );
    lists.push(
      new Set(response.topics.filter(({ errorCode }) => errorCode === NONE).map(({ name }) => name)),
    );
  }
  return lists;
}

export const topics: OpenResources = async (sender) => {
  const nameOf = (number: number): string => sender.context.topicName(`kept-${number}`);
  return {
    add: (number) => create(sender, nameOf(number)),
    async served(numbers) {
      const lists = await namesByBroker(sender);
      return numbers.filter((number) => lists.every((names) => names.has(nameOf(number))));
    },
  };
};

export const deletedTopics: OpenResources = async (sender) => {
  const nameOf = (number: number): string => sender.context.topicName(`deleted-${number}`);
  return {
    async add(number) {
      await create(sender, nameOf(number));
      const body = { topicNames: [nameOf(number)], timeoutMs };
      await sender.call('DeleteTopics', 5, body, { alreadyDone: UNKNOWN_TOPIC_OR_PARTITION });
    },
    async served(numbers) {
      const lists = await namesByBroker(sender);
      return numbers.filter((number) => !lists.some((names) => names.has(nameOf(number))));
    },
  };
};

/** Creates a topic with Kafka's defaults, and returns its only partition. */
export async function newPartition({ context }: Sender, suffix: string): Promise<Place> {
  const topic = context.topicName(suffix);
  await context.client.createTopic(topic);
  return { topic, partition: 0 };
}

const creations = new WeakMap<Sender, Map<string, Promise<void>>>();

/** Numbers the partitions of a series of topics, which all kinds of resources share. */
export const numberedPartition = ({ context }: Sender, number: number): Place => ({
  topic: context.topicName(`wide-${Math.floor(number / partitionsPerTopic)}`),
  partition: number % partitionsPerTopic,
});

/** Like `numberedPartition`, after creating its topic if no task has done that. */
export async function createdPartition(sender: Sender, number: number): Promise<Place> {
  const place = numberedPartition(sender, number);
  const begun = creations.get(sender) ?? new Map<string, Promise<void>>();
  creations.set(sender, begun);

  if (!begun.has(place.topic)) begun.set(place.topic, create(sender, place.topic, partitionsPerTopic));
  await begun.get(place.topic);
  return place;
}
