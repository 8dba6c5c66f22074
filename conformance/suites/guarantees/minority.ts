/** Leaves one broker alone, so that what it acknowledges can be nowhere else but on shared storage. */
import type { Brokers } from '../../testkit/cluster/brokers.ts';

/**
 * Bytes for a paused process wait in its socket. A follower that pulls has one request waiting, and after this time the leader has answered
 * it without records. A leader that pushes can fill the socket, so such a cluster is tested by killing the others.
 */
export const followerFetchMs = 700;

/** Pauses or kills the brokers, and returns the function that brings them back. */
export async function loseAll(
  brokers: Brokers,
  nodes: readonly number[],
  how: 'pause' | 'kill',
): Promise<() => Promise<void>> {
  await brokers[how](...nodes);
  return async () => await (how === 'pause' ? brokers.resume(...nodes) : brokers.start(...nodes));
}
