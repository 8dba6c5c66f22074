import type { RequirementId } from '../../../spec/requirements/index.ts';
import { defineCase } from '../../case.ts';
import { eachRefusal } from '../../testkit/cluster/independent-refusals.ts';
import { partitionState } from '../../testkit/cluster/replicas.ts';
import type { ControlHeader } from '../../testkit/peers/fake-zk-controller.ts';
import { FakeZkController } from '../../testkit/peers/fake-zk-controller.ts';
import { endOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'leader-and-isr/stale-epochs',
  why: 'A controller that was replaced, or a request for the process before a restart, must not change anything.',
  checks: ['CTL-010', 'CTL-011'],
  needs: ['zookeeper'],
  axes: { request: ['LeaderAndIsr', 'UpdateMetadata', 'StopReplica'] },

  async run(context) {
    const { client, cluster, expect, axis } = context;
    const [node] = cluster.nodes as [number];
    const prepare = async (topic: string) => {
      await client.createTopic(topic, { replicas: [node] });
      await client.store(topic, 0, batch(records(2, await wallClock(client))));
      return { topic, leaderEpoch: (await partitionState(client, topic)).leaderEpoch };
    };
    const controller = await FakeZkController.open(context, node);
    const { epoch, brokerEpoch } = controller;
    const send = async (topic: string, leaderEpoch: number, changed: ControlHeader) => {
      const elsewhere = { leader: 999, leaderEpoch: leaderEpoch + 5 };
      // A broker that obeyed this would fence the leader epoch from before. It would ignore a leader that is
      // not live.
      if (axis.request === 'LeaderAndIsr')
        return await controller.leaderAndIsr(topic, { ...elsewhere, leader: node }, changed);
      if (axis.request === 'UpdateMetadata')
        return await controller.updateMetadata(topic, elsewhere, changed);
      return await controller.stopReplica(topic, { leaderEpoch: -2, deletePartition: true }, changed);
    };

    const refused: readonly [RequirementId, string, string, ControlHeader][] = [
      ['CTL-010', 'an old broker epoch', 'STALE_BROKER_EPOCH', { brokerEpoch: brokerEpoch - 1n }],
      [
        'CTL-010',
        'two old epochs',
        'STALE_BROKER_EPOCH',
        { brokerEpoch: brokerEpoch - 1n, controllerEpoch: epoch - 1 },
      ],
      ['CTL-011', 'an old controller epoch', 'STALE_CONTROLLER_EPOCH', { controllerEpoch: epoch - 1 }],
      ['CTL-011', 'a negative controller epoch', 'STALE_CONTROLLER_EPOCH', { controllerEpoch: -1 }],
      [
        'CTL-011',
        'an old controller epoch and broker epoch −1',
        'STALE_CONTROLLER_EPOCH',
        { controllerEpoch: epoch - 1, brokerEpoch: -1n },
      ],
    ];
    await eachRefusal(
      context,
      prepare,
      refused,
      async ([id, what, name, changed], { topic, leaderEpoch }) => {
        const response = await send(topic, leaderEpoch, changed);
        expect(id, response.errorCode, `error code for ${what}`).isError(name);
        const state = await partitionState(client, topic);
        expect(id, state.leader, `leader in Metadata after ${what}`, 'cluster-state').equals(node);
        const { errorCode } = await client.fetch(topic, 0, 0n, {
          maxWaitMs: 0,
          currentLeaderEpoch: leaderEpoch,
        });
        expect(id, errorCode, `error code of Fetch with the unchanged leader epoch`).isError('NONE');
        expect(id, await endOffset(client, topic), 'log end offset').equals(2n);
        return response.errorCode;
      },
    );
  },
});
