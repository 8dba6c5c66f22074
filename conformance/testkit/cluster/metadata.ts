/**
 * Builds Metadata requests and reads their responses. The order of topics and brokers in a response has no meaning.
 */
import type { Client } from '../../driver/client.ts';
import type { Tree } from '../../wire/tree.ts';

/** The topics of a Metadata response. */
export const topicsOf = (body: Tree): readonly Tree[] => (body.topics ?? []) as readonly Tree[];

/** The topic with this name, or `undefined`. */
export const topicNamed = (body: Tree, name: string): Tree | undefined =>
  topicsOf(body).find((topic) => topic.name === name);

/** A Metadata request for topics by name. From version 4 on it disables auto-creation. */
export function byName(version: number, names: readonly string[]): Tree {
  const topics = names.map((name) => ({ name }));
  return version >= 4 ? { topics, allowAutoTopicCreation: false } : { topics };
}

/** A response without the fields that can change between requests: throttle time, controller id and the order of the brokers. */
export function settled({ throttleTimeMs: _throttle, controllerId: _controller, ...rest }: Tree): Tree {
  return { ...rest, brokers: brokersOf(rest) };
}

/** The brokers of a response, sorted by node id. */
export const brokersOf = (body: Tree): readonly Tree[] =>
  [...((body.brokers ?? []) as readonly Tree[])].sort((a, b) => Number(a.nodeId) - Number(b.nodeId));

/** Repeats the request until the response is as wanted; after 20 seconds it returns the last response. */
export async function metadataUntil(
  client: Client,
  version: number,
  body: Tree,
  wanted: (answer: Tree) => boolean,
): Promise<Tree> {
  let answer = await client.call('Metadata', version, body);
  for (let attempt = 0; attempt < 400 && !wanted(answer); attempt++) {
    await client.sleep(50);
    answer = await client.call('Metadata', version, body);
  }
  return answer;
}
