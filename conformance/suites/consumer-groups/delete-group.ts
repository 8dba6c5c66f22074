/** DeleteGroups for one group. */
import type { Client } from '../../driver/client/client.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';

/** Returns the error code. */
export const deleteGroup = async (client: Client, groupId: string): Promise<number> =>
  firstErrorIn(await client.call('DeleteGroups', { groupsNames: [groupId] }));
