/**
 * Starts nodes that wait for each other. If one is refused the others give up, since they might wait for it
 * without end.
 *
 * Errors  the first refusal, when no start is under way any more.
 */
import { setMaxListeners } from 'node:events';

/**
 * Adds each node that has started to `started`, in the order of `starts`; the caller stops them, also after a
 * refusal.
 */
export async function startTogether<Node>(
  starts: readonly ((signal: AbortSignal) => Promise<Node>)[],
  started: Node[],
  signal?: AbortSignal,
): Promise<void> {
  const refused = new AbortController();
  const either = AbortSignal.any(signal === undefined ? [refused.signal] : [refused.signal, signal]);
  setMaxListeners(starts.length, either);
  const nodes = await Promise.all(
    starts.map((start) => start(either).catch((error: unknown) => refused.abort(error))),
  );
  for (const node of nodes) if (node !== undefined) started.push(node);
  either.throwIfAborted();
}
