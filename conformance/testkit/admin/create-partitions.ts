/**
 * Sends CreatePartitions requests, and reads their responses.
 *
 * Shape   a topic, its new number of partitions, and for manual assignments the brokers of each new
 *         partition.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type {
  CreatePartitionsResponse,
  MetadataResponse,
} from '../../../spec/protocol/generated/message-types.ts';
import type { Client } from '../../driver/client/client.ts';
import type { Tree } from '../../wire/tree.ts';
import { metadataUntil, topicNamed } from '../cluster/metadata.ts';

export type Growth = readonly [name: string, count: number, assignments?: readonly (readonly number[])[]];

/** Sends CreatePartitions, and returns the results of the response. */
export async function sendCreatePartitions(
  client: Client,
  topics: readonly Growth[],
  options: { version?: number; validateOnly?: boolean; timeoutMs?: number } = {},
): Promise<CreatePartitionsResponse['results']> {
  const version = options.version ?? client.version('CreatePartitions');
  const answer = await client.call('CreatePartitions', version, {
    topics: topics.map(([name, count, assignments]) => ({
      name,
      count,
      assignments: assignments?.map((brokerIds) => ({ brokerIds })) ?? null,
    })),
    timeoutMs: options.timeoutMs ?? 15_000,
    validateOnly: options.validateOnly ?? false,
  });
  return answer.results;
}

/** Sends CreatePartitions, and returns the error codes by topic. */
export async function createPartitions(
  client: Client,
  topics: readonly Growth[],
  options: { version?: number; validateOnly?: boolean; timeoutMs?: number } = {},
): Promise<ReadonlyMap<string, number>> {
  const results = await sendCreatePartitions(client, topics, options);
  return new Map(results.map((row) => [row.name, row.errorCode]));
}

/**
 * Waits some seconds until the topic has this many partitions, all with a leader. Returns its row of
 * Metadata.
 */
export async function untilPartitionCount(
  client: Client,
  name: string,
  partitions: number,
): Promise<Tree | undefined> {
  const version = client.version('Metadata', 12);
  const whole = (body: MetadataResponse): boolean => {
    const rows = (topicNamed(body, name)?.partitions ?? []) as readonly Tree[];
    return rows.length === partitions && rows.every((row) => row.errorCode === NONE);
  };
  return topicNamed(await metadataUntil(client, version, { topics: [{ name }] }, whole), name);
}

/** The number of partitions in Metadata. */
export async function partitionCountOf(client: Client, name: string): Promise<number> {
  const body = await client.call('Metadata', client.version('Metadata', 8), { topics: [{ name }] });
  return body.topics.find((topic) => topic.name === name)?.partitions.length ?? 0;
}
