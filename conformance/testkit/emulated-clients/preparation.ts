/**
 * Prepares the topic for the application of a client library, emulated or real, and reads what it has stored.
 */
import type { Client } from '../../driver/client/client.ts';
import { CaseEnded, hasCause } from '../../driver/endings.ts';
import { contents } from '../records/batches.ts';
import type { ClientFeature } from './client-features.ts';
import { storeLetters } from './records.ts';

/** Each letter is the value of a record. */
const batches = ['ab', 'c'];
export const preparedValues: string = batches.join('');

/** The number of partitions, and the batches of the first one. */
const topics: Readonly<
  Partial<Record<ClientFeature, readonly [partitions: number, batches?: readonly string[]]>>
> = {
  produce: [3],
  compression: [3],
  idempotence: [3],
  consume: [1, batches],
  groups: [2, batches],
  transactions: [1],
  admin: [1],
};

/** Creates a topic. A broker without CreateTopics chooses the number of partitions itself. */
export async function createTopic(client: Client, topic: string, partitions: number): Promise<void> {
  await client.createTopic(topic, client.versions('CreateTopics') ? { partitions } : { mayHaveMore: true });
}

/** A request of the runner has ended the case, which says nothing about the client. */
export class Unprepared extends CaseEnded {}

/**
 * Creates the topic that the feature needs, with its records. For `admin` a group of the same name commits an
 * offset.
 */
export async function prepareTopic(client: Client, feature: ClientFeature, topic: string): Promise<void> {
  await createWithRecords(client, feature, topic).catch((error: unknown) => {
    throw error instanceof CaseEnded ? new Unprepared(error.ending) : error;
  });
}

async function createWithRecords(client: Client, feature: ClientFeature, topic: string): Promise<void> {
  const [partitions, records = []] = topics[feature] ?? [];
  if (partitions) await createTopic(client, topic, partitions);
  for (const batch of records)
    await storeLetters(client, topic, batch).catch(async (error: unknown) => {
      if (!hasCause(error, 'refused') || batch.length === 1) throw error;
      // Consumers may work on a broker that takes only single records.
      for (const value of batch) await storeLetters(client, topic, value);
    });
  if (feature !== 'admin' || !client.versions('OffsetCommit')) return;
  await client.call('OffsetCommit', client.version('OffsetCommit', 8), {
    groupId: topic,
    topics: [{ name: topic, partitions: [{ partitionIndex: 0, committedOffset: 0n }] }],
  });
}

export async function partitionCount(client: Client, name: string): Promise<number> {
  const { topics: listed } = await client.call('Metadata', client.version('Metadata', 9), {
    topics: [{ name }],
  });
  return listed[0]?.partitions.length ?? 0;
}

/**
 * The values in each partition. There are none if Fetch does not work, for which a producer is not to blame.
 */
export async function storedValues(client: Client, topic: string): Promise<string[][] | undefined> {
  const logs: string[][] = [];
  try {
    for (let count = await partitionCount(client, topic); logs.length < count;)
      logs.push(contents(await client.fetchAll(topic, logs.length)).map(({ value }) => value ?? ''));
  } catch (error) {
    if (error instanceof CaseEnded && ['unexpected', 'inapplicable'].includes(error.ending.kind))
      return undefined;
    throw error;
  }
  return logs;
}

/** Returns the committed offset of the group that has the name of the topic. */
export async function committedOffset(client: Client, name: string, partition: number): Promise<bigint> {
  const { topics: listed } = await client.call('OffsetFetch', client.version('OffsetFetch', 7), {
    groupId: name,
    topics: [{ name, partitionIndexes: [partition] }],
  });
  return listed?.[0]?.partitions[0]?.committedOffset ?? -1n;
}
