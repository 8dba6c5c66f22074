/** Leaves one broker alone, so that what it acknowledges can be nowhere else but on shared storage. */
import type { Brokers } from '../../testkit/cluster/brokers.ts';

/** Pauses or kills the brokers, and returns the function that brings them back. */
export async function loseBrokers(
  brokers: Brokers,
  nodes: readonly number[],
  how: 'pause' | 'kill',
): Promise<() => Promise<void>> {
  await brokers[how](...nodes);
  return async () => await (how === 'pause' ? brokers.resume(...nodes) : brokers.start(...nodes));
}
