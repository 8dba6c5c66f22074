/**
 * A fake controller sends a broker requests with an old controller epoch or an old broker epoch. Each would
 * change the leader of a partition or delete it. The broker must refuse them, and keep the partition as it
 * is.
 */
import { type CaseContext, defineCase } from '../../case.ts';
import { eachRefusal } from '../../testkit/cluster/independent-refusals.ts';
import { partitionState } from '../../testkit/cluster/replicas.ts';
import { FakeZkController } from '../../testkit/peers/fake-zk-controller.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

/** A partition with two records. */
interface Partition {
  readonly topic: string;
  readonly leaderEpoch: number;
}

export default defineCase({
  id: 'leader-and-isr/stale-epochs',
  why: 'A controller that was replaced, or a request for the process before a restart, must not change anything.',
  checks: ['CTL-010', 'CTL-011'],
  needs: ['zookeeper'],
  axes: { request: ['LeaderAndIsr', 'UpdateMetadata', 'StopReplica'] },

  async run(context) {
    const { client, cluster, expect } = context;
    const [node] = cluster.nodes as [number];
    const controller = await FakeZkController.open(context, node);
    const prepare = async (topic: string): Promise<Partition> => {
      await client.createTopic(topic, { replicas: [node] });
      await client.store(topic, 0, batch(records(2, await wallClock(client))));
      return { topic, leaderEpoch: (await partitionState(client, topic)).leaderEpoch };
    };

    const [brokerEpoch, controllerEpoch] = [controller.brokerEpoch - 1n, controller.epoch - 1];
    const staleBroker = { id: 'CTL-010', error: 'STALE_BROKER_EPOCH' } as const;
    const staleController = { id: 'CTL-011', error: 'STALE_CONTROLLER_EPOCH' } as const;
    const requests = [
      { what: 'an old broker epoch', epochs: { brokerEpoch }, ...staleBroker },
      { what: 'two old epochs', epochs: { brokerEpoch, controllerEpoch }, ...staleBroker },
      { what: 'an old controller epoch', epochs: { controllerEpoch }, ...staleController },
      { what: 'a negative controller epoch', epochs: { controllerEpoch: -1 }, ...staleController },
      {
        what: 'an old controller epoch and broker epoch −1',
        epochs: { controllerEpoch, brokerEpoch: -1n },
        ...staleController,
      },
    ];

    await eachRefusal(context, prepare, requests, async ({ what, epochs, id, error }, partition) => {
      const { topic, leaderEpoch } = partition;
      const { errorCode } = await sendChange(context, controller, partition, epochs);
      expect(id, errorCode, `error code for ${what}`).isError(error);

      // The leader, its epoch and its records are as before.
      const { leader } = await partitionState(client, topic);
      expect(id, leader, `leader in Metadata after ${what}`, 'cluster-state').equals(node);
      const fetched = await client.fetch(topic, 0, 0n, { maxWaitMs: 0, currentLeaderEpoch: leaderEpoch });
      expect(id, fetched.errorCode, 'error code of Fetch with the unchanged leader epoch').isError('NONE');
      expect(id, await client.endOffset(topic, 0), 'log end offset').equals(2n);
      return errorCode;
    });
  },
});

/** Sends the request of this test, with a change that would be visible if the broker made it. */
async function sendChange(
  { axis }: CaseContext,
  controller: FakeZkController,
  { topic, leaderEpoch }: Partition,
  epochs: { readonly brokerEpoch?: bigint; readonly controllerEpoch?: number },
): Promise<{ readonly errorCode: number }> {
  const newEpoch = { leaderEpoch: leaderEpoch + 5 };
  // A broker would ignore a leader that is not live. If it took the new epoch, it would fence the old one.
  if (axis.request === 'LeaderAndIsr')
    return await controller.leaderAndIsr(topic, { ...newEpoch, leader: controller.node }, epochs);
  if (axis.request === 'UpdateMetadata')
    return await controller.updateMetadata(topic, { ...newEpoch, leader: 999 }, epochs);
  return await controller.stopReplica(topic, { leaderEpoch: -2, deletePartition: true }, epochs);
}
