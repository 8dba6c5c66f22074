/** Moves a partition with one replica to a broker that has never had it. */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { partitionState, untilPartition } from '../../testkit/cluster/replicas.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

export async function movePartition(
  { client, cluster, untestable }: CaseContext,
  topic: string,
): Promise<void> {
  const [from, to] = cluster.nodes as [number, number];
  const placed = await partitionState(client, topic);
  if (placed.replicas.join() !== String(from))
    untestable('Metadata does not show the replica that was assigned');
  if ((await errorOfReassignment(client, topic, [to])) !== NONE) untestable('the reassignment was refused');
  await untilPartition(
    client,
    topic,
    ({ replicas }) => !replicas.includes(from),
    promised('RAS-021', `the end of the move to broker ${to}`),
  );
  await untilServed(client, topic);
}
