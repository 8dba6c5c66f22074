/** DeleteGroups for one group. */
import type { Client, Connection } from '../../driver/client/client.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';

/**
 * Returns the error code. A client retries after a timeout, and may then find no group; a connection does
 * not.
 */
export const deleteGroup = async (requester: Client | Connection, groupId: string): Promise<number> =>
  firstErrorIn(await requester.call('DeleteGroups', { groupsNames: [groupId] }));
