/** A shared step of the cases in which a partition with two replicas loses its last in-sync replica. */
import type { CaseContext } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { untilListed, untilPartition } from '../../testkit/cluster/replicas.ts';

/**
 * Starts the stale replica `behind`, and waits until the stopped replica `last` no longer leads. If the
 * brokers are also the controllers (`linksCarryMetadata`), they have no majority before this start. Any other
 * cluster notices the loss first.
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
