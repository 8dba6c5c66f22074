/**
 * In ZooKeeper mode a broker is lost that leads one partition, follows a second, and is the only replica of a
 * third. The controller elects and shrinks the ISRs. When the broker returns, it follows, and rejoins an ISR
 * once it has caught up.
 */
import { defineCase } from '../../case.ts';
import {
  createTopicByZnode,
  eventualStateZnode,
  readStateZnode,
  untilStateZnode,
} from '../../testkit/cluster/zk-topics.ts';
import { FakeZkBroker, requestedPartitions } from '../../testkit/peers/fake-zk-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';
import { isApi } from '../../testkit/peers/own-requests.ts';

const [lost, other] = [901, 902];

export default defineCase({
  id: 'broker-failure/lost-and-returned',
  why: 'Acknowledged records survive only if one of the in-sync replicas continues.',
  checks: ['FAI-001', 'FAI-002', 'FAI-003', 'FAI-005'],
  needs: ['zookeeper', 'listen'],
  apis: { Fetch: 15 },
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    const fake = await FakeZkBroker.register(context, lost);
    const survivor = await FakeZkBroker.register(context, other);
    const { zookeeper } = survivor;
    await fake.untilReceived('UpdateMetadata', 'MEM-008');
    await survivor.untilReceived('UpdateMetadata', 'MEM-008');
    const replicas = [[node, lost], [lost, other, node], [lost]];
    await createTopicByZnode({ client, zookeeper }, topic, replicas);
    const stored = async (): Promise<unknown> =>
      await Promise.all(
        replicas.map(async (_, partition) => {
          const state = await readStateZnode(zookeeper, topic, partition);
          return state && { leader: state.leader, leaderEpoch: state.leaderEpoch, isr: state.isr };
        }),
      );
    for (const partition of replicas.keys()) await untilStateZnode({ client, zookeeper }, topic, partition);
    expect('FAI-001', await stored(), 'leaders, leader epochs and ISRs at first', 'cluster-state')
      .equals([
        { leader: node, leaderEpoch: 0, isr: [node, lost] },
        { leader: lost, leaderEpoch: 0, isr: [lost, other, node] },
        { leader: lost, leaderEpoch: 0, isr: [lost] },
      ])
      .orStop();

    await fake.leave();
    const changed = async (partition: number): Promise<unknown> => {
      const state = await eventualStateZnode(
        { client, zookeeper },
        topic,
        partition,
        ({ leaderEpoch }) => leaderEpoch > 0,
      );
      return state && { leader: state.leader, leaderEpoch: state.leaderEpoch, isr: state.isr };
    };
    const what = 'leader, leader epoch and ISR';
    expect('FAI-001', await changed(1), `${what} of a partition that the lost broker led`, 'other').equals({
      leader: other,
      leaderEpoch: 1,
      isr: [other, node],
    });
    expect('FAI-002', await changed(0), `${what} of a partition that it followed`, 'other').equals({
      leader: node,
      leaderEpoch: 1,
      isr: [node],
    });
    expect('FAI-003', await changed(2), `${what} of a partition without another replica`, 'other').equals({
      leader: -1,
      leaderEpoch: 1,
      isr: [lost],
    });

    const returned = await FakeZkBroker.register(context, lost);
    const seen = await returned.eventually((requests) => requests.some(isApi('LeaderAndIsr')));
    const told = seen
      .filter(({ api }) => api === 'LeaderAndIsr')
      .flatMap((request) => requestedPartitions(request))
      .filter(({ partitionIndex }) => partitionIndex !== 2)
      .map(({ partitionIndex, leader }) => [partitionIndex, leader])
      .sort();
    expect('FAI-005', told, 'partitions and leaders in LeaderAndIsr').equals([
      [0, node],
      [1, other],
    ]);
    const joined = await client.eventually(
      async () => {
        await fetchAsFollower(context, returned, { node, topic });
        return await readStateZnode(zookeeper, topic);
      },
      (state) => state?.isr.length === 2,
    );
    expect('FAI-005', joined?.isr, 'ISR after the broker has caught up', 'cluster-state').equals([
      node,
      lost,
    ]);
    expect('FAI-005', joined?.leader, 'leader', 'cluster-state').equals(node);
  },
});
