/** Begins leader epochs without a change of the leader. */
import type { CaseContext } from '../../case.ts';
import { partitionState, untilPartition } from '../cluster/replicas.ts';
import { FakeBroker, unusedBrokerId } from '../peers/fake-broker.ts';
import { errorOfReassignment } from './reassignments.ts';

/** Returns the id of a broker that never serves. In KRaft mode it is registered. */
export async function absentBroker(context: CaseContext): Promise<number> {
  if (context.cluster.zookeeper !== undefined) return unusedBrokerId(context);
  const broker = await FakeBroker.open(context, unusedBrokerId(context));
  await broker.register('first');
  return broker.id;
}

/**
 * Raises the leader epoch of partition 0 by one, and returns it. In KRaft mode it begins and cancels a
 * reassignment to one more broker. In ZooKeeper mode a reassignment to the same replicas does that.
 */
export async function nextLeaderEpoch(
  { client, cluster }: Pick<CaseContext, 'client' | 'cluster'>,
  topic: string,
  absent: number,
): Promise<number> {
  const { replicas, leaderEpoch } = await partitionState(client, topic);
  const targets = cluster.zookeeper === undefined ? [[...replicas, absent], null] : [replicas];
  for (const target of targets) await errorOfReassignment(client, topic, target);
  return (await untilPartition(client, topic, (state) => state.leaderEpoch > leaderEpoch)).leaderEpoch;
}
