import { defineCase } from '../../case.ts';
import { listedBrokers } from '../../testkit/cluster/replicas.ts';
import { createAssigned } from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker, partitionsOf } from '../../testkit/peers/fake-zk-broker.ts';
import type { Tree } from '../../wire/tree.ts';

const joining = 901;

export default defineCase({
  id: 'zookeeper-membership/joining-broker',
  why: 'A broker that gets its replicas before the metadata does not know whom to follow.',
  checks: ['MEM-007', 'MEM-008'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.open(context, joining);
    const { zookeeper } = fake;
    await createAssigned({ client, zookeeper }, topic, [[node], [node, joining]]);
    await fake.register(context);

    const seen = await fake.eventually((requests) => requests.some(({ api }) => api === 'LeaderAndIsr'));
    const [first] = seen;
    const leaderAndIsr = seen.find(({ api }) => api === 'LeaderAndIsr');
    expect('MEM-008', first?.api, 'first request').equals('UpdateMetadata').orStop();
    const ids = (first!.body.liveBrokers as readonly Tree[]).map(({ id }) => Number(id)).sort();
    expect('MEM-007', ids, 'live brokers in the first request').equals([node, joining]);
    const indexes = (request = first!): unknown[] =>
      partitionsOf(request)
        .filter((partition) => partition.topic === topic)
        .map(({ partitionIndex }) => partitionIndex)
        .sort();
    expect('MEM-008', indexes(), 'partitions in the first UpdateMetadata').equals([0, 1]);
    expect('MEM-008', leaderAndIsr?.api, 'later request').equals('LeaderAndIsr').orStop();
    expect('MEM-008', indexes(leaderAndIsr), 'partitions in LeaderAndIsr').equals([1]);

    const listed = async (ids: readonly number[]): Promise<number[]> =>
      await client.eventually(
        async () => await listedBrokers(client),
        (found) => found.join() === ids.join(),
      );
    expect('MEM-007', await listed([node, joining]), 'brokers in Metadata').equals([node, joining]);
    await fake.leave();
    expect('MEM-007', await listed([node]), 'brokers in Metadata after one has left').equals([node]);

    const idle = await FakeZkBroker.register(context, joining + 1);
    expect('MEM-007', await listed([node, idle.id]), 'brokers with one that has no replica').equals([
      node,
      idle.id,
    ]);
    await idle.leave();
    expect('MEM-007', await listed([node]), 'brokers after it has left').equals([node]);
  },
});
