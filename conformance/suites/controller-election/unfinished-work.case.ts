/**
 * While the cluster has no controller, the case writes the znodes of three unfinished operations: a deletion,
 * a reassignment, and a topic without a state. The next controller must take up all three.
 */
import { defineCase } from '../../case.ts';
import type { NodeRequest } from '../../driver/client/client.ts';
import { jsonOf } from '../../driver/client/zookeeper.ts';
import { storedController, withoutController } from '../../testkit/cluster/zk-controller.ts';
import { createTopicByZnode, eventualStateZnode } from '../../testkit/cluster/zk-topics.ts';
import type { ControlPartition } from '../../testkit/peers/fake-zk-broker.ts';
import { FakeZkBroker, requestedPartitions } from '../../testkit/peers/fake-zk-broker.ts';

const added = 901;

export default defineCase({
  id: 'controller-election/unfinished-work',
  why: 'A controller can fail during any operation. The next one finds the unfinished work only in ZooKeeper.',
  checks: ['FOV-003'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const fake = await FakeZkBroker.register(context, added);
    const { zookeeper } = fake;
    const [deleted, moved, created] = [topicName('deleted'), topicName('moved'), topicName('created')];
    await createTopicByZnode({ client, zookeeper }, deleted, [[node]]);
    await createTopicByZnode({ client, zookeeper }, moved, [[node]]);
    const before = await storedController(zookeeper);
    await withoutController({ client, zookeeper }, cluster.nodes);

    const path = `/brokers/topics/${moved}`;
    const reassigned = {
      ...jsonOf(await zookeeper.get(path)),
      partitions: { 0: [node, added] },
      adding_replicas: { 0: [added] },
    };
    await zookeeper.change(
      { create: `/admin/delete_topics/${deleted}` },
      { set: path, data: JSON.stringify(reassigned) },
      {
        create: `/brokers/topics/${created}`,
        data: JSON.stringify({ version: 1, partitions: { 0: [node] } }),
      },
    );
    await zookeeper.change({ delete: '/controller' });

    const isAdded = ({ topic, isNew, addingReplicas }: ControlPartition): boolean =>
      topic === moved && isNew === true && String(addingReplicas) === String(added);
    const isBegun = (requests: readonly NodeRequest[]): boolean =>
      requests.some((request) => requestedPartitions(request).some(isAdded));
    const seen = await fake.eventually(isBegun);
    expect('FOV-003', isBegun(seen), 'the new replica gets LeaderAndIsr with is_new').equals(true);
    const state = await eventualStateZnode(
      { client, zookeeper },
      created,
      0,
      ({ leader }) => leader === node,
    );
    expect('FOV-003', state?.leader, 'leader of the topic without a state', 'cluster-state').equals(node);
    expect('FOV-003', state?.controllerEpoch, 'controller epoch in it').equals(before!.epoch + 1);
    const left = await client.eventually(
      async () => await zookeeper.get(`/brokers/topics/${deleted}`),
      (znode) => znode === undefined,
    );
    expect('FOV-003', left, 'znode of the topic in /admin/delete_topics').isAbsent();
  },
});
