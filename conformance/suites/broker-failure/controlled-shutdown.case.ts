/**
 * In ZooKeeper mode a fake broker sends ControlledShutdown. With a wrong epoch or id nothing changes. With
 * the right ones it gives up its leadership and its place in the ISR wherever another replica can take over.
 */
import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { withoutController } from '../../testkit/cluster/zk-controller.ts';
import { createTopicByZnode, readStateZnode, untilStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';

const stopping = 901;

export default defineCase({
  id: 'broker-failure/controlled-shutdown',
  why: 'A delayed request of a former process would take the partitions from the new one.',
  checks: ['SHD-002', 'SHD-003'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, stopping);
    const { zookeeper } = fake;
    await fake.untilReceived('UpdateMetadata', 'MEM-008');
    // It leads partition 0, follows 1, is the only replica of 2, and shares 3 with an absent broker.
    const replicas = [[stopping, node], [node, stopping], [stopping], [stopping, 999]];
    await createTopicByZnode({ client, zookeeper }, topic, replicas);
    for (const partition of replicas.keys()) await untilStateZnode({ client, zookeeper }, topic, partition);
    const shutDown = async (brokerId: number, brokerEpoch: bigint) =>
      await client.call('ControlledShutdown', {
        brokerId,
        brokerEpoch,
      });
    const stored = async (partition: number): Promise<unknown> => {
      const state = await readStateZnode(zookeeper, topic, partition);
      return state && { leader: state.leader, isr: state.isr };
    };

    await independently(
      context,
      async () => {
        const stale = await shutDown(stopping, fake.epoch - 1n);
        expect('SHD-003', stale.errorCode, 'error code for an old broker epoch').isError(
          'STALE_BROKER_EPOCH',
        );
      },
      async () => {
        const unknown = await shutDown(998, -1n);
        expect('SHD-003', unknown.errorCode, 'error code for a broker that is not registered').isError(
          'BROKER_NOT_AVAILABLE',
        );
      },
    );
    expect('SHD-003', await stored(0), 'leader and ISR after the refused requests', 'cluster-state').equals({
      leader: stopping,
      isr: [stopping, node],
    });

    const accepted = await shutDown(stopping, fake.epoch);
    expect('SHD-002', accepted.errorCode, 'error code').isError('NONE');
    const remaining = accepted.remainingPartitions.map((one) => one.partitionIndex);
    expect('SHD-002', remaining, 'partitions that it still leads').equals([3]);
    expect('SHD-002', await stored(0), 'leader and ISR of a partition that it led', 'cluster-state').equals({
      leader: node,
      isr: [node],
    });
    expect(
      'SHD-002',
      await stored(1),
      'leader and ISR of a partition that it followed',
      'cluster-state',
    ).equals({ leader: node, isr: [node] });
    expect(
      'SHD-002',
      await stored(2),
      'leader and ISR of a partition without another replica',
      'cluster-state',
    ).equals({ leader: stopping, isr: [stopping] });

    await withoutController({ client, zookeeper }, cluster.nodes);
    const former = await shutDown(stopping, fake.epoch);
    expect('SHD-003', former.errorCode, 'error code at a broker that is not the controller').isError(
      'STALE_CONTROLLER_EPOCH',
    );
  },
});
