/** Begins leader epochs without a change of the leader. */
import type { CaseContext } from '../../case.ts';
import { partitionState, untilPartition } from '../cluster/replicas.ts';
import { FakeBroker, unusedId } from '../peers/fake-broker.ts';
import { errorOfReassignment } from './reassignments.ts';

/** Registers a broker that never serves, and returns its id. */
export async function absentBroker(context: CaseContext): Promise<number> {
  const broker = await FakeBroker.open(context, unusedId(context));
  await broker.register('first');
  return broker.id;
}

/**
 * Begins and cancels a reassignment of partition 0 to one more broker, which raises the leader epoch, and
 * returns that.
 */
export async function nextLeaderEpoch(
  { client }: Pick<CaseContext, 'client'>,
  topic: string,
  absent: number,
): Promise<number> {
  const { replicas, leaderEpoch } = await partitionState(client, topic);
  await errorOfReassignment(client, topic, [...replicas, absent]);
  await errorOfReassignment(client, topic, null);
  return (await untilPartition(client, topic, (state) => state.leaderEpoch > leaderEpoch)).leaderEpoch;
}
