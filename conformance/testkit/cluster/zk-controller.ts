/** Reads and changes the znodes of the controller election: `/controller` and `/controller_epoch`. */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { jsonOf, type Znode, type ZooKeeper } from '../../driver/client/zookeeper.ts';
import { promised } from '../../driver/waits.ts';
import { errorOfCreation, type ZkClients } from './zk-topics.ts';

/** The controller as ZooKeeper has it. */
export interface StoredController {
  readonly brokerId: number;
  readonly epoch: number;
  readonly znode: Znode;
}

/** Reads the controller and its epoch from ZooKeeper; `undefined` if there is none. */
export async function storedController(zookeeper: ZooKeeper): Promise<StoredController | undefined> {
  const znode = await zookeeper.get('/controller');
  const epoch = await zookeeper.get('/controller_epoch');
  if (znode === undefined || epoch === undefined) return undefined;
  return { brokerId: Number(jsonOf(znode).brokerid), epoch: Number(epoch.data), znode };
}

/** Waits until `/controller` is created again, and returns the last controller for the check that follows. */
export const eventualController = async (
  { client, zookeeper }: ZkClients,
  before: StoredController,
): Promise<StoredController | undefined> =>
  await client.eventually(
    async () => await storedController(zookeeper),
    (now) => now !== undefined && now.znode.czxid > before.znode.czxid,
  );

/**
 * Deletes `/controller`, and waits until a broker has won the next election. That broker may have resigned
 * again.
 */
export async function forceElection({ client, zookeeper }: ZkClients): Promise<void> {
  const epoch = async (): Promise<number> => Number((await zookeeper.get('/controller_epoch'))?.data);
  const before = await epoch();
  await zookeeper.change({ delete: '/controller' });
  await client.waitFor(promised('CEL-003', 'an election'), epoch, (now) => now > before);
}

/** Builds the data of the znode `/controller` for this broker. */
export const controllerData = (brokerid: number): string =>
  JSON.stringify({ version: 2, brokerid, timestamp: '0', kraftControllerEpoch: -1 });

/** The data of `/controller` for a broker that does not exist. */
export const absentController = controllerData(999);

/**
 * Writes the id of an absent broker to `/controller`, or other data, so that the cluster has no controller
 * until the znode is deleted. Returns what CreateTopics answers when the former controller has noticed it. If
 * the znode were deleted earlier, the controller would miss the change.
 */
export async function withoutController(
  { client, zookeeper }: ZkClients,
  [node]: readonly number[],
  data = absentController,
): Promise<number> {
  await zookeeper.change({ set: '/controller', data });
  return await client.eventually(
    async () => await errorOfCreation(client, 'ktck-never-created', [[node!]], true),
    (errorCode) => errorCode !== NONE,
  );
}
