/**
 * Two topics with two partitions each, for requests that name several of them. No two partitions have the
 * same number of records.
 */

import type { CaseContext } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { isRetriable } from '../../driver/client/retriable-errors.ts';
import type { Tree } from '../../wire/tree.ts';
import { wallClock } from './appends.ts';
import { batch, records } from './batches.ts';

export interface Place {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** The name of the partition in messages. */
  readonly label: string;
  readonly count: number;
  /** A batch of `count` records. */
  readonly bytes: Uint8Array;
}

type Context = Pick<CaseContext, 'client' | 'topicName'>;

/**
 * Creates the topics, and returns their partitions, in descending order and with one list for each leader.
 */
async function emptyTopics({ client, topicName }: Context): Promise<Place[][]> {
  const now = await wallClock(client);
  const byLeader = new Map<number, Place[]>();
  let count = 1;
  for (const name of ['one', 'other']) {
    const topic = topicName(name);
    const { topicId } = await client.createTopic(topic, { partitions: 2, mayHaveMore: true });
    for (const partition of [1, 0]) {
      count += 1;
      const label = `${name}-${partition}`;
      const place = { topic, topicId, partition, label, count, bytes: batch(records(count, now, label)) };
      const leader = await client.leaderOf(topic, partition);
      byLeader.set(leader, [...(byLeader.get(leader) ?? []), place]);
    }
  }
  return [...byLeader.values()];
}

/** Creates the topics of `emptyTopics`, and stores the batch of each partition. */
export async function createFilledTopics(context: Context): Promise<Place[][]> {
  const lists = await emptyTopics(context);
  for (const { topic, partition, bytes } of lists.flat()) await context.client.store(topic, partition, bytes);
  return lists;
}

/** The names of the fields for a topic, its list of partitions and the number of a partition. */
export interface Layout {
  readonly topic: 'name' | 'topic' | 'topicId';
  readonly list: string;
  readonly number: string;
}

/** Returns the id or the name of the topic, as the API's layout wants it. */
const nameOf = (place: Place, layout: Layout): string =>
  layout.topic === 'topicId' ? place.topicId : place.topic;

/** Builds the topics of a request from these partitions, in the layout of its API. */
export function requestTopicsFor(
  places: readonly Place[],
  layout: Layout,
  fieldsOf: (place: Place) => Tree,
): Tree[] {
  return [...new Set(places.map((place) => nameOf(place, layout)))].map((name) => ({
    [layout.topic]: name,
    [layout.list]: places
      .filter((place) => nameOf(place, layout) === name)
      .map((place) => ({ [layout.number]: place.partition, ...fieldsOf(place) })),
  }));
}

/** All results for one partition in the topics of a response. */
export const resultsForPartition = (place: Place, layout: Layout, topics: unknown): Tree[] =>
  asList(topics)
    .filter((topic) => topic[layout.topic] === nameOf(place, layout))
    .flatMap((topic) => asList(topic[layout.list]))
    .filter((row) => row[layout.number] === place.partition);

/** Whether a client would send the request again. */
export const hasRetriable = (places: readonly Place[], layout: Layout, topics: unknown): boolean =>
  places.some((place) =>
    resultsForPartition(place, layout, topics).some(({ errorCode }) => isRetriable(Number(errorCode))),
  );
