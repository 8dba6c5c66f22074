import type { Client, Connection } from '../../driver/client/client.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';

/**
 * Sends DeleteGroups for one group, and returns the error code. A `Client` retries after a timeout, and the
 * retry may find the group already deleted. A `Connection` sends the request only once.
 */
export const deleteGroup = async (requester: Client | Connection, groupId: string): Promise<number> =>
  firstErrorIn(await requester.call('DeleteGroups', { groupsNames: [groupId] }));
