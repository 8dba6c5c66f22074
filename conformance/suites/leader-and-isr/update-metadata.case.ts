/**
 * A fake controller sends UpdateMetadata that adds a broker and changes one partition, and then one that
 * removes the broker and deletes the topic. Metadata must show exactly these changes.
 */
import { defineCase } from '../../case.ts';
import { listedBrokers, partitionState } from '../../testkit/cluster/replicas.ts';
import { FakeZkController } from '../../testkit/peers/fake-zk-controller.ts';

export default defineCase({
  id: 'leader-and-isr/update-metadata',
  why: 'A broker that shows old or incomplete metadata sends clients to the wrong broker.',
  checks: ['CTL-030'],
  needs: ['zookeeper'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const [kept, changed] = [topicName('kept'), topicName('changed')];
    for (const topic of [kept, changed]) await client.createTopic(topic, { replicas: [node], partitions: 2 });
    const controller = await FakeZkController.open(context, node);
    const self = (await controller.liveBrokers()).find(({ id }) => id === node)!;
    const liveBrokers = [self, { ...self, id: 77 }];

    const leader = 77;
    await controller.updateMetadata(
      changed,
      { leader, leaderEpoch: 3, replicas: [node, leader] },
      { liveBrokers },
    );
    expect('CTL-030', await listedBrokers(client), 'brokers', 'cluster-state').equals([node, 77]);
    const state = await partitionState(client, changed);
    expect('CTL-030', state.leader, 'leader of the changed partition', 'cluster-state').equals(77);
    expect('CTL-030', state.leaderEpoch, 'leader epoch of the changed partition', 'cluster-state').equals(3);
    const other = await partitionState(client, changed, { partition: 1 });
    expect('CTL-030', other.leader, 'leader of the other partition', 'cluster-state').equals(node);

    const deleted = [0, 1].map((partitionIndex) => ({ partitionIndex, leader: -2 }));
    await controller.updateMetadata(changed, deleted, { liveBrokers: [self] });
    expect(
      'CTL-030',
      await listedBrokers(client),
      'brokers after a request that omits one',
      'cluster-state',
    ).equals([node]);
    const gone = await partitionState(client, changed);
    expect('CTL-030', gone.errorCode, 'error code of a topic without partitions').isError(
      'UNKNOWN_TOPIC_OR_PARTITION',
    );
    expect(
      'CTL-030',
      (await partitionState(client, kept)).leader,
      'leader in the other topic',
      'cluster-state',
    ).equals(node);
  },
});
