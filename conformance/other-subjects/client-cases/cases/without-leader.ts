import { asList } from '../../../driver/client/destinations.ts';
import type { ClientContext } from '../client-case.ts';
import { leaderless } from '../fuzz/fault-table.ts';
import { withPartitions } from '../proxy/answers.ts';
import type { Fault } from '../proxy/fault.ts';

/** Makes Metadata show this partition without a leader, until the returned fault ends. */
export function withoutLeader({ proxy }: ClientContext, partition: number): Fault {
  return proxy.on('Metadata', async ({ forward }) => {
    const answer = await forward();
    if (asList(answer.topics).length === 0) return undefined;
    return withPartitions(answer, (row) => (row.partitionIndex === partition ? leaderless(row) : row));
  });
}
