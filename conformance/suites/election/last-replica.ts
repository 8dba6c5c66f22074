/** A partition with two replicas loses the last one in sync. */
import type { CaseContext } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { untilListed, untilPartition } from '../../testkit/cluster/replicas.ts';

/**
 * Starts the stale replica, and waits until the stopped one no longer leads. Brokers that keep the metadata
 * themselves have no majority before this start; any other cluster notices the loss first.
 */
export async function startStaleReplica(
  { client, cluster }: CaseContext,
  topic: string,
  { behind, last }: { readonly behind: number; readonly last: number },
): Promise<void> {
  const awaited = promised('ELE-002', 'a partition without its stopped leader');
  const untilNoticed = async (): Promise<unknown> =>
    await untilPartition(client, topic, ({ leader }) => leader !== last, awaited);
  if (!cluster.linksCarryMetadata) await untilNoticed();
  await cluster.start(behind);
  await untilListed(client, behind);
  await untilNoticed();
}
