/** An unclean election that loses records which are in the remote tier. */

import type { CaseContext } from '../../case.ts';
import { eventualIsr, eventualPartition } from '../../testkit/cluster/replicas.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export const quickUncleanElection = { 'unclean.leader.election.interval.ms': '1000' };

/**
 * Returns a topic after an unclean election. The second broker now leads with 7 records. The third was the
 * leader and is stopped; it has written 23 records, and copied 20.
 */
export async function afterUncleanElection(context: CaseContext): Promise<TieredTopic> {
  const { client, cluster, untestable } = context;
  const [, behind, last] = cluster.nodes as [number, number, number];
  const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' };
  const topic = await TieredTopic.create(context, { replicas: [last, behind], configs });
  await topic.write(7);
  await topic.untilRemote(5n);
  await cluster.stop(behind, 'clean');
  const { isr, leader } = await eventualIsr(client, topic.name, [last]);
  if (isr.length !== 1 || leader !== last) untestable('the partition does not continue with one replica');
  await topic.write(16);
  await topic.untilRemote(20n);

  await cluster.stop(last, 'clean');
  await cluster.start(behind);
  const elected = await eventualPartition(client, topic.name, (state) => state.leader === behind);
  if (elected.leader !== behind) untestable('the subject performs no unclean election');
  return topic;
}
