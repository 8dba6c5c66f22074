import { defineCase } from '../../case.ts';
import { jsonOf } from '../../driver/client/zookeeper.ts';
import { createTopicByZnode, eventualStateZnode, readStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';

const added = 901;
const [reassignments, elections] = ['/admin/reassign_partitions', '/admin/preferred_replica_election'];

export default defineCase({
  id: 'state-machines/old-orders',
  why: 'Scripts of many clusters still write these znodes, and wait until the controller deletes them.',
  checks: ['STM-014', 'STM-015'],
  needs: ['zookeeper', 'listen'],
  apis: { Fetch: 15 },
  config: { 'auto.leader.rebalance.enable': 'false' },
  destructive: true,

  async run(context) {
    // Write the two admin znodes that tools used before the APIs existed: a reassignment that adds a fake
    // broker, and then a preferred election. The controller must carry out each, and delete its znode.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, added);
    const { zookeeper } = fake;
    await fake.untilReceived('UpdateMetadata', 'MEM-008');
    await createTopicByZnode({ client, zookeeper }, topic, [[node]]);
    const writeAdminZnode = async (path: string, partition: object): Promise<void> => {
      const data = JSON.stringify({ version: 1, partitions: [{ topic, partition: 0, ...partition }] });
      await zookeeper.change({ create: path, data });
    };

    await writeAdminZnode(reassignments, { replicas: [added, node] });
    const left = await client.eventually(
      async () => {
        await fetchAsFollower(context, fake, { node, topic });
        await fake.serve();
        return await zookeeper.get(reassignments);
      },
      (znode) => znode === undefined,
    );
    expect('STM-014', left, `${reassignments} after the reassignment`).isAbsent();
    const { partitions } = jsonOf(await zookeeper.get(`/brokers/topics/${topic}`));
    expect('STM-014', partitions, 'replicas').equals({ 0: [added, node] });
    const before = await readStateZnode(zookeeper, topic);
    expect('STM-014', before?.leader, 'leader', 'cluster-state').equals(node);

    await writeAdminZnode(elections, {});
    const after = await eventualStateZnode({ client, zookeeper }, topic, 0, ({ leader }) => leader === added);
    expect('STM-015', after?.leader, 'leader after the election', 'cluster-state').equals(added);
    const done = await client.eventually(
      async () => await zookeeper.get(elections),
      (znode) => znode === undefined,
    );
    expect('STM-015', done, `${elections} after the election`).isAbsent();
  },
});
