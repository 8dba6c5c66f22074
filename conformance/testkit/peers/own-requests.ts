/** The requests that arrive at the listener of a fake peer. */
import type { Requests } from '../../../spec/protocol/generated/message-types.ts';
import type { Listener, NodeRequest } from '../../driver/client/client.ts';
import type { WaitLimits } from '../../driver/waits.ts';
import type { Api } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';

/** A received request of a known API. */
export type Incoming<Name extends Api> = Omit<NodeRequest, 'body'> & { readonly body: Requests[Name] };

/** Returns a type guard for requests of this API. */
export const isApi =
  <Name extends Api>(api: Name) =>
  (request: NodeRequest): request is Incoming<Name> =>
    request.api === api;

/**
 * The limits of a wait during which a fake peer serves requests. A listener without requests waits for 20 ms.
 */
export const whileServing = (serve: () => Promise<unknown>, timeoutMs = 60_000): WaitLimits => ({
  pause: serve,
  intervalMs: 20,
  timeoutMs,
});

/**
 * The new requests that name only these topics, which are given by name and by id. A follower keeps sending
 * to the port of a fake leader whose case has ended, and a later case may get the same port.
 */
export async function takeRequestsAbout(
  listener: Listener,
  topics: readonly unknown[],
): Promise<NodeRequest[]> {
  const isOwn = ({ topicId, topic, name }: Tree): boolean =>
    [topicId, topic, name].some((each) => topics.includes(each));
  return (await listener.take()).filter(({ body }) => ((body.topics ?? []) as readonly Tree[]).every(isOwn));
}
