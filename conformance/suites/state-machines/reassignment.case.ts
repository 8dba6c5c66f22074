import { defineCase } from '../../case.ts';
import { jsonOf } from '../../driver/client/zookeeper.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { createTopicByZnode } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker, requestedPartitions } from '../../testkit/peers/fake-zk-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';
import { isApi } from '../../testkit/peers/own-requests.ts';
import type { Tree } from '../../wire/tree.ts';

const added = 901;

export default defineCase({
  id: 'state-machines/reassignment',
  why: 'Only ZooKeeper records for the next controller which replicas are to be added and removed.',
  checks: ['STM-013'],
  needs: ['zookeeper', 'listen'],
  apis: { Fetch: 15 },
  destructive: true,

  async run(context) {
    // Add a fake broker as a replica. LeaderAndIsr and the topic's znode must name it as an adding replica,
    // and the znode must stop doing so when that broker has fetched up to the log end.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, added);
    const { zookeeper } = fake;
    await createTopicByZnode({ client, zookeeper }, topic, [[node]]);
    const stored = async (): Promise<Tree> => jsonOf(await zookeeper.get(`/brokers/topics/${topic}`));

    expect('STM-013', await errorOfReassignment(client, topic, [node, added]), 'error code').isError('NONE');
    const seen = await fake.eventually((requests) => requests.some(isApi('LeaderAndIsr')));
    const leaderAndIsr = seen.find(isApi('LeaderAndIsr'));
    expect('STM-013', leaderAndIsr?.api, 'request to the new replica').equals('LeaderAndIsr').orStop();
    const [partition] = requestedPartitions(leaderAndIsr!);
    expect('STM-013', partition?.addingReplicas, 'adding replicas in LeaderAndIsr').equals([added]);
    const during = await stored();
    expect('STM-013', during.adding_replicas, 'adding_replicas before it is in sync').equals({ 0: [added] });
    expect('STM-013', during.partitions, 'replicas before it is in sync').equals({ 0: [node, added] });

    const after = await client.eventually(
      async () => {
        await fetchAsFollower(context, fake, { node, topic });
        return await stored();
      },
      ({ adding_replicas: adding }) => Object.keys(adding as Tree).length === 0,
    );
    expect('STM-013', after.adding_replicas, 'adding_replicas when it is in sync').equals({});
    expect('STM-013', after.partitions, 'replicas when it is in sync').equals({ 0: [node, added] });
  },
});
