/** Gives the leadership of a partition to another replica while all brokers run. */

import type { CaseContext } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { partitionState } from '../cluster/replicas.ts';
import { errorOfElection, reorderReplicas } from './elections.ts';

export const electingApis = { AlterPartitionReassignments: 0, ElectLeaders: 0 };

/** Settings for cases that stop no broker. A busy machine must not move the leadership. */
export const longSessionSettings = { 'broker.session.timeout.ms': '120000' };

/** Settings for cases in which a follower gets no records, and must stay in the ISR. */
export const longLagSettings = { ...longSessionSettings, 'replica.lag.time.max.ms': '300000' };

/** Elects another replica of partition 0. */
export async function moveLeader({ client }: CaseContext, name: string, node: number): Promise<void> {
  const { replicas } = await partitionState(client, name);
  await reorderReplicas(client, name, [node, ...replicas.filter((id) => id !== node)]);
  const elect = async (): Promise<number> => {
    await errorOfElection(client, name, 'preferred');
    return (await partitionState(client, name)).leader;
  };
  await client.waitFor(preparation(`the election of broker ${node}`), elect, (leader) => leader === node);
}
