/** Adds a fake broker to a cluster in either mode, for cases in which it only fetches or is fetched from. */
import type { CaseContext } from '../../case.ts';
import type { Listener } from '../../driver/client/client.ts';
import { untilListed } from '../cluster/replicas.ts';
import { FakeBroker, unusedBrokerId } from './fake-broker.ts';
import { FakeZkBroker } from './fake-zk-broker.ts';

export interface JoinedBroker {
  readonly id: number;
  /** The broker epoch of its registration. */
  readonly epoch: bigint;
  /** Makes the controller consider the broker lost. */
  leave(): Promise<unknown>;
}

/**
 * Registers a broker that can get replicas: at the controller, or in ZooKeeper. Other nodes reach it at the
 * listener, if there is one. In ZooKeeper mode the controller sends its requests there too, and needs no
 * response.
 */
export async function joinCluster(
  context: CaseContext,
  { listener, rack }: { readonly listener?: Listener; readonly rack?: string } = {},
): Promise<JoinedBroker> {
  const id = unusedBrokerId(context);
  const place = rack === undefined ? {} : { rack };
  if (context.cluster.zookeeper === undefined) {
    const broker = await FakeBroker.open(context, id, listener);
    await broker.register('first', place);
    await broker.untilUnfenced();
    return { id, epoch: broker.epoch, leave: () => broker.heartbeat({ wantFence: true }) };
  }

  const broker = await FakeZkBroker.open(context, id, listener);
  await broker.register(context, { ...(await broker.registration(context.cluster.nodes[0]!)), ...place });
  await untilListed(context.client, id, 'MEM-007');
  return { id, epoch: broker.epoch, leave: () => broker.leave() };
}
