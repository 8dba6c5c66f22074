/**
 * Sends CreateTopics and DeleteTopics requests, and reads their responses.
 *
 * Shape   `newTopic(name)` is a topic with one partition; `createTopics` returns results by name, because
 *         their order has no meaning.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type {
  CreateTopicsRequest,
  CreateTopicsResponse,
  DeleteTopicsResponse,
} from '../../../spec/protocol/generated/message-types.ts';
import type { Client } from '../../driver/client/client.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { promised } from '../../driver/waits.ts';
import type { Draft, RequestOf } from '../../wire/messages.ts';

export type NewTopic = Draft<CreateTopicsRequest.CreatableTopic>;

/** Builds a topic for CreateTopics, by default with one partition and one replica. */
export function newTopic(name: string, fields: NewTopic = {}): NewTopic {
  return { name, numPartitions: 1, replicationFactor: 1, ...fields };
}

/** A topic with a manual assignment of replicas for each partition. */
export function assignedTopic(
  name: string,
  replicas: readonly (readonly [number, readonly number[]])[],
  fields: NewTopic = {},
): NewTopic {
  const assignments = replicas.map(([partitionIndex, brokerIds]) => ({ partitionIndex, brokerIds }));
  return { name, numPartitions: -1, replicationFactor: -1, assignments, ...fields };
}

/** Sends CreateTopics, and returns the results in the order of the response. */
export async function sendCreateTopics(
  client: Client,
  version: number,
  topics: readonly NewTopic[],
  fields: RequestOf<'CreateTopics'> = {},
): Promise<CreateTopicsResponse['topics']> {
  const answer = await client.call('CreateTopics', version, { topics, timeoutMs: 15_000, ...fields });
  return answer.topics;
}

/** Sends CreateTopics, and returns the results by name. */
export async function createTopics(
  client: Client,
  version: number,
  topics: readonly NewTopic[],
  fields: RequestOf<'CreateTopics'> = {},
): Promise<ReadonlyMap<string, CreateTopicsResponse.CreatableTopicResult>> {
  const results = await sendCreateTopics(client, version, topics, fields);
  return new Map(results.map((result) => [result.name, result]));
}

/** Deletes topics by name with any version of DeleteTopics, and returns the results. */
export async function deleteTopics(
  client: Client,
  version: number,
  names: readonly string[],
): Promise<DeleteTopicsResponse['responses']> {
  const body = version >= 6 ? { topics: names.map((name) => ({ name })) } : { topicNames: names };
  const answer = await client.call('DeleteTopics', version, { ...body, timeoutMs: 15_000 });
  return answer.responses;
}

/** Returns those of the topics that Metadata lists without an error. */
async function listed(client: Client, names: readonly string[]): Promise<readonly string[]> {
  const version = client.version('Metadata', 8);
  const { topics } = await client.call('Metadata', version, { topics: version === 0 ? [] : null });
  return names.filter((name) => topics.some((topic) => topic.name === name && topic.errorCode === NONE));
}

const limits = { timeoutMs: 20_000, intervalMs: 50 };

/** Waits until Metadata lists `wanted` of these topics or the time is up, and returns those that it lists. */
export const existingTopics = (
  client: Client,
  names: readonly string[],
  wanted: number,
): Promise<readonly string[]> =>
  client.eventually(
    () => listed(client, names),
    ({ length }) => length === wanted,
    limits,
  );

/** Waits until Metadata no longer lists a deleted topic. A timeout fails TOP-010. */
export async function waitForDeletion(client: Client, topic: string): Promise<void> {
  const awaited = promised('TOP-010', `the deleted topic ${topic} to disappear from Metadata`);
  await client.waitFor(
    awaited,
    () => listed(client, [topic]),
    ({ length }) => length === 0,
    limits,
  );
}

/** Ends the case as inapplicable on a broker in ZooKeeper mode, which advertises ControlledShutdown. */
export function needsKRaft(client: Client): void {
  if (client.versions('ControlledShutdown') === undefined) return;
  throw new CaseEnded({ kind: 'inapplicable', reason: 'the subject runs in ZooKeeper mode' });
}
