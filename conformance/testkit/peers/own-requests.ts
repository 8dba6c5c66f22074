/** A follower goes on asking the port of a played leader whose case has ended, and a later case may get the same port. */
import type { Listener, NodeRequest } from '../../driver/client.ts';
import type { Tree } from '../../wire/tree.ts';

/** The requests that have arrived and name no other topics than these, which are given by name and by id. */
export async function takeOwn(listener: Listener, topics: readonly unknown[]): Promise<NodeRequest[]> {
  const isOwn = ({ topicId, topic, name }: Tree): boolean =>
    [topicId, topic, name].some((each) => topics.includes(each));
  return (await listener.take()).filter(({ body }) => ((body.topics ?? []) as readonly Tree[]).every(isOwn));
}
