import { FENCED_LEADER_EPOCH, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { FakeZkController } from '../../testkit/peers/fake-zk-controller.ts';
import { readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'leader-and-isr/stop-replica',
  why: 'A broker gets StopReplica whenever it stops, and must find its records again, except when the topic is deleted.',
  checks: ['CTL-020', 'CTL-021', 'CTL-022'],
  needs: ['zookeeper'],

  async run(context) {
    // A fake controller sends StopReplica. An old leader epoch is refused, a plain stop keeps the records,
    // and delete_partition removes them. Leader epoch −2 means that the topic is being deleted.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: [node] });
    await client.store(topic, 0, batch(records(2, await wallClock(client))));
    const controller = await FakeZkController.open(context, node);
    await controller.leaderAndIsr(topic, { leaderEpoch: 5 });

    const old = await controller.stopReplica(topic, { leaderEpoch: 4, deletePartition: true });
    expect('CTL-020', old.partitions, 'results for an old leader epoch', 'error').equals([
      FENCED_LEADER_EPOCH,
    ]);
    expect('CTL-020', await readEndOffset(client, topic), 'log end offset after it').equals(2n);
    const unknown = await controller.stopReplica(topic, { partitionIndex: 7, deletePartition: true });
    expect(
      'CTL-022',
      unknown.partitions,
      'results for a partition that the broker does not have',
      'error',
    ).equals([NONE]);

    const stopped = await controller.stopReplica(topic, { leaderEpoch: 6 });
    expect('CTL-021', stopped.partitions, 'results without delete_partition', 'error').equals([NONE]);
    await controller.leaderAndIsr(topic, { leaderEpoch: 7 });
    expect('CTL-021', await readEndOffset(client, topic), 'log end offset after it').equals(2n);
    const deleted = await controller.stopReplica(topic, { leaderEpoch: -2, deletePartition: true });
    expect('CTL-021', deleted.partitions, 'results with delete_partition', 'error').equals([NONE]);
    await controller.leaderAndIsr(topic, { leaderEpoch: 8, isNew: true });
    expect('CTL-021', await readEndOffset(client, topic), 'log end offset of the new replica').equals(0n);
  },
});
